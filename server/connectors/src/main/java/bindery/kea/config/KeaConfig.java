package bindery.kea.config;

import bindery.kea.lease.RelayVariables;
import bindery.kea.syntax.KeaPrefixParser;
import bindery.model.Bytes;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds the parts of a Kea configuration that the checks and the links need. Nothing changes it
 * after parsing, so threads can share it.
 *
 * @param origin the file or server, for messages
 * @param isFromServer whether it is a response to {@code config-get}
 * @param global the {@code Dhcp6} object without its subnets, with the keys that {@link
 *     KeaConfigParser} keeps
 * @param subnets the subnets outside shared networks
 * @param problems one message for each invalid entry
 * @param isTruncated whether entries were skipped because of the size limit
 */
public record KeaConfig(
    String origin,
    boolean isFromServer,
    JsonNode global,
    List<Subnet> subnets,
    List<Network> networks,
    List<String> problems,
    boolean isTruncated) {
  /**
   * A subnet.
   *
   * @param text the prefix as written
   * @param id 0 if Kea assigns it, or {@link #INVALID_ID}
   * @param prefix null if it is invalid
   * @param pools the prefix delegation pools
   */
  record Subnet(
      String text,
      long id,
      KeaPrefixParser.@Nullable Written prefix,
      List<Ipv6Prefix> pools,
      Selectors selectors,
      SubnetSettings settings) {
    static final long INVALID_ID = -1;
  }

  /** A shared network. Its name is empty if the configuration lacks it. */
  record Network(String name, List<Subnet> subnets, Selectors selectors, SubnetSettings settings) {}

  /** The relay addresses and interface-ids by which Kea chooses a subnet or shared network. */
  record Selectors(List<Ipv6Address> relays, List<Bytes> interfaceIds) {}

  Stream<Subnet> allSubnets() {
    return Stream.concat(
        subnets.stream(), networks.stream().flatMap(network -> network.subnets().stream()));
  }

  /** Returns the prefix and the prefix pools of a subnet; empty if no subnet has this ID. */
  List<Ipv6Prefix> rangesOf(long subnetId) {
    List<Ipv6Prefix> ranges = new ArrayList<>();
    for (Subnet subnet : allSubnets().filter(each -> each.id() == subnetId).toList()) {
      Optional.ofNullable(subnet.prefix()).ifPresent(written -> ranges.add(written.prefix()));
      ranges.addAll(subnet.pools());
    }
    return ranges;
  }

  boolean hasSubnetsOf(KeaConfig other) {
    return subnets.equals(other.subnets) && networks.equals(other.networks);
  }

  boolean hasConfigDatabase() {
    return !global.at("/config-control/config-databases").isEmpty();
  }

  /** Returns the binding variables that can correct the relay data. */
  RelayVariables relayVariables() {
    if (sendsOutdatedVariables()) {
      return RelayVariables.NONE;
    }
    return isSingleWriter() ? definedVariables().withSingleWriter() : definedVariables();
  }

  // Any server can share a database, and nothing in this configuration would show that.
  private boolean isSingleWriter() {
    return global.at("/lease-database/type").asText("memfile").equals("memfile")
        && hook("ha").stream()
            .flatMap(hook -> hook.findValuesAsText("mode").stream())
            .allMatch("passive-backup"::equals);
  }

  /**
   * Describes the first HA relationship in which another server keeps serving clients while this
   * one is stopped; empty if there is none.
   */
  Optional<String> describePartner() {
    for (JsonNode relationship : relationships()) {
      String name = relationship.path("this-server-name").asText();
      String mode = relationship.path("mode").asText();
      if (thisPeer(relationship).path("role").asText().equals("backup")) {
        return Optional.of("server " + name + " is only a backup of another server");
      }
      if (!mode.equals("passive-backup")) {
        return Optional.of("server " + name + " has a " + mode + " partner");
      }
    }
    return Optional.empty();
  }

  private JsonNode relationships() {
    return hook("ha").orElse(MissingNode.getInstance()).at("/parameters/high-availability");
  }

  /** Returns this server's own entry in the peers of a relationship, or a missing node. */
  public static JsonNode thisPeer(JsonNode relationship) {
    for (JsonNode peer : relationship.path("peers")) {
      if (peer.path("name").equals(relationship.get("this-server-name"))) {
        return peer;
      }
    }
    return MissingNode.getInstance();
  }

  /** Kea calls its hooks in order, so an earlier HA hook sends the previous exchange's values. */
  boolean sendsOutdatedVariables() {
    return hook("ha").isPresent()
        && hookIndex("ha") < hookIndex("lease_cmds")
        && !definedVariables().isEmpty();
  }

  RelayVariables definedVariables() {
    return hook("lease_cmds")
        .map(hook -> RelayVariables.of(hook.at("/parameters/binding-variables")))
        .orElse(RelayVariables.NONE);
  }

  /** Returns the entry of a hook library, such as {@code ha}. */
  Optional<JsonNode> hook(String name) {
    return Optional.ofNullable(global.path("hooks-libraries").get(hookIndex(name)));
  }

  // Returns -1 if Kea does not load the library.
  private int hookIndex(String name) {
    JsonNode hooks = global.path("hooks-libraries");
    for (int index = 0; index < hooks.size(); index++) {
      if (hooks.path(index).path("library").asText().contains("libdhcp_" + name + ".")) {
        return index;
      }
    }
    return -1;
  }
}
