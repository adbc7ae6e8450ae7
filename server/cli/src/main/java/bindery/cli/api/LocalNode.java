package bindery.cli.api;

import bindery.apiclient.ApiSecurity;
import bindery.apiclient.ServerList;
import bindery.model.HostPort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Connects a command to the node of this host, or to another member with this node's certificate.
 *
 * @param file the node's configuration file, for messages
 * @param security returns the TLS settings for a call to the named node; empty without TLS
 * @param isDefault whether a command would connect in the same way without the file
 */
public record LocalNode(
    Path file,
    String cluster,
    String node,
    HostPort address,
    Function<String, Optional<ApiSecurity>> security,
    boolean isDefault) {
  /** Says which node the command uses; empty if that needs no mention. */
  Optional<String> describe() {
    return isDefault
        ? Optional.empty()
        : Optional.of("Using node %s of cluster %s, from %s".formatted(node, cluster, file));
  }

  /** Returns a list of only this node. The caller closes it. */
  ServerList connect(Duration timeout) {
    Optional<ApiSecurity> tls = security.apply(node);
    String hint =
        isDefault
            ? ""
            : " (this is node %s of %s; for another node, specify --server HOST:PORT)"
                .formatted(node, file);
    return new ServerList(
        List.of(address), tls.orElse(null), new WrongPortDiagnoser(tls.isPresent(), hint), timeout);
  }

  /** Returns a list of one other member. The caller closes it. */
  public ServerList connect(String member, HostPort api, Duration timeout) {
    return new ServerList(
        List.of(api), security.apply(member).orElse(null), ServerList.Diagnoser.NONE, timeout);
  }
}
