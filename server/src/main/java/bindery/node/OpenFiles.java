package bindery.node;

import bindery.feed.FeedLimits;
import bindery.grpc.ApiServer;
import bindery.http.PageServer;
import bindery.leasequery.LeasequeryLimits;
import bindery.model.FileShortage;
import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files that this process may have open: whether they are as many as all its connections and
 * its data need at one time. With fewer, strangers who connect could keep it from writing its log.
 */
final class OpenFiles {
  /** For the store, the Raft log, the other members, Kea, and the program itself. */
  static final int OWN = 1_024;

  private static final Logger LOG = LoggerFactory.getLogger(OpenFiles.class);

  private OpenFiles() {}

  /** Returns how many files this process may have open. */
  static long limit() {
    // The JVM has raised the soft limit to the hard limit.
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
        ? system.getMaxFileDescriptorCount()
        : Long.MAX_VALUE;
  }

  /** Logs a warning if the limit of this process is too low. */
  static void check(NodeConfig config) {
    int waiting = leasequeryLimits(limit(), config).waiting().maxWaiting();
    String lowered =
        waiting < config.leasequery().limits().waiting().maxWaiting()
            ? "; leasequery.max-waiting is lowered to " + waiting
            : "";
    shortage(limit(), leasequeryConnections(config))
        .ifPresent(text -> LOG.warn("event=open_files_few {}{}", text, lowered));
  }

  /**
   * Returns the configured limits, with a shorter wait queue if waiting relays could otherwise take
   * the files that the store and the Raft log need.
   */
  static LeasequeryLimits leasequeryLimits(long limit, NodeConfig config) {
    LeasequeryLimits limits = config.leasequery().limits();
    long missing = Math.max(0, OWN + leasequeryConnections(config) - limit);
    return limits.withMaxWaiting((int) Math.max(0, limits.waiting().maxWaiting() - missing));
  }

  /** Returns how many leasequery connections may be open, waiting ones and subscriptions too. */
  static int leasequeryConnections(NodeConfig config) {
    return config.leasequery().limits().maxOpen() + config.leasequery().active().maxSubscriptions();
  }

  /**
   * What is wrong with that limit; empty if it is enough.
   *
   * @param leasequeryConnections how many requestors may have
   */
  static Optional<String> shortage(long limit, int leasequeryConnections) {
    long needed =
        (long) leasequeryConnections
            + ApiServer.connectionsMax(FeedLimits.DEFAULT.streamsMax())
            + PageServer.CONNECTIONS_MAX
            + OWN;
    return limit >= needed
        ? Optional.empty()
        : Optional.of(
            "this process may have "
                + limit
                + " files open (expected at least "
                + needed
                + ", for all connections and its data): "
                + FileShortage.RAISE);
  }
}
