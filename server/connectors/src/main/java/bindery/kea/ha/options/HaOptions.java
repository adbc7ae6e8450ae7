package bindery.kea.ha.options;

import bindery.kea.config.KeaRequirement;
import bindery.util.Plural;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Holds the settings of the Kea HA feeder.
 *
 * @param feeder the feeder name within the source; Kea's configuration may use another peer name
 * @param listen the address that Kea sends updates to
 * @param keaUrls the URLs of Kea's HA listeners, both for a pair; the first active server is used
 * @param commitWait when a response to Kea waits for the commit
 * @param ackWithin how long a response to Kea waits for the commit; below Kea's own 10 s timeout
 * @param reconcileEvery the time from one reconciliation to the next scheduled one
 * @param pageLeases leases per page requested from Kea, 1..10,000
 * @param stateDirectory the directory for state that must survive a restart
 * @param configuration the Kea file to sync links from; if empty, the control socket is used, or
 *     else the HA listener
 * @param controlSocket Kea's control socket, for fetching its configuration
 * @param accepted the requirements whose findings are not reported
 */
public record HaOptions(
    String source,
    String feeder,
    InetSocketAddress listen,
    HaSecurity security,
    List<URI> keaUrls,
    CommitWait commitWait,
    Duration ackWithin,
    Duration reconcileEvery,
    int pageLeases,
    Path stateDirectory,
    Optional<Path> configuration,
    Optional<Path> controlSocket,
    Set<KeaRequirement> accepted) {
  /** Leaves a margin below Kea's own timeout of 10 s. */
  public static final Duration ACK_WITHIN_MAX = Duration.ofSeconds(8);

  public static final int PAGE_LEASES_MAX = 10_000;

  /** Explains to the operator why the listener should be on Kea's own host. */
  public static final String REMOTE_RISK =
      "if Kea cannot reach this host, it waits 10s for each lease update and queues the rest in"
          + " memory without limit, and DHCP clients get no reply if Kea waits for its backup"
          + " servers; in production, run the service bindery-kea-ha on Kea's host";

  public HaOptions {
    keaUrls = List.copyOf(keaUrls);
    check(!keaUrls.isEmpty(), "no Kea URL is configured (expected at least one)");
    check(
        ackWithin.toMillis() > 0 && ackWithin.compareTo(ACK_WITHIN_MAX) <= 0,
        "ack-within is " + ackWithin.toMillis() + " ms (expected more than 0 and at most 8 s)");
    check(
        reconcileEvery.compareTo(Duration.ofSeconds(1)) >= 0,
        "reconcile-every is " + reconcileEvery.toMillis() + " ms (expected 1 s or more)");
    check(
        pageLeases >= 1 && pageLeases <= PAGE_LEASES_MAX,
        "page is " + Plural.of(pageLeases, "lease") + " (expected 1..10000)");
  }

  public static URI parseUrl(String text) {
    try {
      URI url = new URI(text);
      if (List.of("http", "https").contains(String.valueOf(url.getScheme()))
          && url.getHost() != null) {
        return url;
      }
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException(invalidUrlMessage(text), e);
    }
    throw new IllegalArgumentException(invalidUrlMessage(text));
  }

  private static String invalidUrlMessage(String text) {
    return "invalid URL \"" + text + "\" (expected for example http://127.0.0.1:8005/)";
  }

  private static void check(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }
}
