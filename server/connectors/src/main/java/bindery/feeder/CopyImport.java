package bindery.feeder;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.base.Scheduler;
import bindery.v1.FeederStatus;
import bindery.v1.SourceStatus;
import bindery.v1.StatusResponse;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides how the copy of a lease file may replace a source's leases. Nothing shows that a copy is
 * complete, current, or from the source's server. So its resync puts on hold what it omits or has
 * in an older version.
 *
 * <p>Beside a running feeder, that hold would make the history of the server's leases unknown, and
 * routers would get the copy's leases until the feeder undoes the import. It is refused there.
 */
public final class CopyImport {
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);

  private CopyImport() {}

  /**
   * Returns the identity with which the import must open its session.
   *
   * @param options its {@code giveUpAfter} limits the wait for a node
   * @throws ApiException {@code REFUSED} if the source has a running feeder
   */
  public static FeederId admit(ServerList servers, FeederId importer, FeedOptions options)
      throws ApiException, InterruptedException {
    StatusResponse status = awaitStatus(servers, options);
    Optional<SourceStatus> source = findSource(status, importer.source());
    if (source.filter(CopyImport::hasRunningFeeder).isPresent()) {
      throw new ApiException(
          ApiException.Kind.REFUSED,
          "source %s has a running feeder, and the file is a copy; nothing was imported (use another --source, stop the feeder, or add --yes to import it anyway)"
              .formatted(importer.source()));
    }
    // A node without a leader may not have applied the creation of the source yet.
    boolean isNew = source.isEmpty() && !status.getLeader().isEmpty();
    return isNew ? importer : importer.holdingOmitted();
  }

  public static Optional<SourceStatus> findSource(StatusResponse status, String name) {
    return status.getSourcesList().stream().filter(each -> each.getName().equals(name)).findFirst();
  }

  /** Returns true if a long-running feeder is connected. One without a mode shows by its lag. */
  public static boolean hasRunningFeeder(SourceStatus source) {
    return source.hasLagMillis()
        || source.getFeedersList().stream().anyMatch(FeederStatus::getLongRunning);
  }

  // Like the feed itself, the check waits for a node that is starting.
  private static StatusResponse awaitStatus(ServerList servers, FeedOptions options)
      throws ApiException, InterruptedException {
    Scheduler scheduler = options.scheduler();
    long deadline = scheduler.nanoTime() + options.giveUpAfter().toNanos();
    AdminClient admin =
        new AdminClient(servers, options.giveUpAfter().dividedBy(servers.addresses().size()));
    while (true) {
      try {
        return admin.status();
      } catch (ApiException e) {
        if (e.kind() != ApiException.Kind.UNREACHABLE || scheduler.nanoTime() - deadline >= 0) {
          throw e;
        }
      }
      scheduler.sleep(RETRY_INTERVAL);
    }
  }
}
