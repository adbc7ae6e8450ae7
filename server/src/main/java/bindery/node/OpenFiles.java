package bindery.node;

import bindery.feed.FeedLimits;
import bindery.grpc.ApiServer;
import bindery.http.PageServer;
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

  /** Warns in the log if the limit of this process is too low. */
  static void check(NodeConfig config) {
    // Java has raised it as far as it may be: what it tells is the hard one.
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
      shortage(system.getMaxFileDescriptorCount(), leasequeryConnections(config))
          .ifPresent(text -> LOG.warn("event=open_files_few {}", text));
    }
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
