package bindery.node;

import bindery.base.FileShortage;
import bindery.feed.FeedLimits;
import bindery.grpc.ApiServer;
import bindery.http.PageServer;
import bindery.leasequery.admission.LeasequeryLimits;
import bindery.node.config.NodeConfig;
import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that the process's open file limit covers all connections and data files at once. With a
 * lower limit, unauthenticated connections could keep the node from writing its Raft log.
 */
final class FileDescriptorBudget {
  /** Descriptors for the store, the Raft log, peers, Kea and the JVM. */
  static final int RESERVED = 1_024;

  private static final Logger LOG = LoggerFactory.getLogger(FileDescriptorBudget.class);

  private FileDescriptorBudget() {}

  /** Returns the open file limit; {@link Long#MAX_VALUE} if Java cannot read it. */
  static long limit() {
    try {
      // The JVM has raised the soft limit to the hard limit.
      return ManagementFactory.getOperatingSystemMXBean()
              instanceof UnixOperatingSystemMXBean system
          ? system.getMaxFileDescriptorCount()
          : Long.MAX_VALUE;
    } catch (RuntimeException | LinkageError | InternalError e) {
      // Java fails to create this bean if it cannot find its cgroup. HealthMetrics logs that.
      return Long.MAX_VALUE;
    }
  }

  static void check(NodeConfig config) {
    int waiting = leasequeryLimits(limit(), config).waiting().maxWaiting();
    String lowered =
        waiting < ComponentOptions.limits(config).waiting().maxWaiting()
            ? "; leasequery.max-waiting has been lowered to " + waiting
            : "";
    findShortage(limit(), leasequeryConnections(config))
        .ifPresent(text -> LOG.warn("event=open_files_few {}{}", text, lowered));
  }

  /**
   * Returns the configured limits, with a shorter wait queue if waiting relays could otherwise take
   * the files that the store and the Raft log need.
   */
  static LeasequeryLimits leasequeryLimits(long limit, NodeConfig config) {
    LeasequeryLimits limits = ComponentOptions.limits(config);
    long missing = Math.max(0, RESERVED + leasequeryConnections(config) - limit);
    return limits.withMaxWaiting((int) Math.max(0, limits.waiting().maxWaiting() - missing));
  }

  /** Returns how many leasequery connections may be open, waiting ones and subscriptions too. */
  static int leasequeryConnections(NodeConfig config) {
    return ComponentOptions.limits(config).maxOpen()
        + ComponentOptions.active(config).maxSubscriptions();
  }

  static Optional<String> findShortage(long limit, int leasequeryConnections) {
    long needed =
        (long) leasequeryConnections
            + ApiServer.connectionsMax(FeedLimits.DEFAULT.streamsMax())
            + PageServer.CONNECTIONS_MAX
            + RESERVED;
    return limit >= needed
        ? Optional.empty()
        : Optional.of(
            String.format(
                "the open file limit of this process is %s (expected at least %s for all"
                    + " connections and data files); %s",
                limit, needed, FileShortage.RAISE));
  }
}
