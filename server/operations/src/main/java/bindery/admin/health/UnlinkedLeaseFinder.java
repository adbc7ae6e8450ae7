package bindery.admin.health;

import bindery.log.v1.Job;
import bindery.peer.v1.UnlinkedLeases;
import bindery.peer.v1.UnlinkedReport;
import bindery.store.StoreView;
import bindery.store.scan.BindingDetails.LeaseDetails;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.function.LongSupplier;

/**
 * Searches the store for live leases without a link. There are normally no such rows, so a search
 * is one seek. Expired or recently moved rows make it slow, and it then runs less often, so that it
 * takes about 1% of the time. Not thread-safe.
 */
final class UnlinkedLeaseFinder {
  static final int LEASES_MAX = 1_000;
  private static final int PAUSE_FACTOR = 100;
  // A pause of the process during a search must not stop the searches for hours.
  private static final Duration PAUSE_MAX = Duration.ofMinutes(1);

  private final LongSupplier nanoClock;
  private UnlinkedReport latest = UnlinkedReport.getDefaultInstance();
  private long nextNanos;

  UnlinkedLeaseFinder(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    nextNanos = nanoClock.getAsLong();
  }

  /** Searches if it is time to, and returns the latest result. An interrupt aborts the search. */
  UnlinkedReport poll(StoreView view) {
    long start = nanoClock.getAsLong();
    if (start - nextNanos >= 0) {
      // After an error, such as a damaged file, the next try is a long pause later.
      nextNanos = start + PAUSE_MAX.toNanos();
      latest = search(view);
      long end = nanoClock.getAsLong();
      nextNanos = end + Math.min(PAUSE_FACTOR * (end - start), PAUSE_MAX.toNanos());
    }
    return latest;
  }

  static UnlinkedReport search(StoreView view) {
    UnlinkedReport.Builder report =
        UnlinkedReport.newBuilder().setLinksChanged(view.linksChanged());
    if (view.jobs().stream().anyMatch(Job::hasRehome)) {
      return report.build(); // the leases may be on their way to a new link
    }
    long now = view.clusterTime().second();
    List<LeaseDetails> live = new ArrayList<>();
    boolean isComplete =
        view.search(UnlinkedLeaseFinder::abortIfInterrupted)
            .withoutLink(
                (binding, lease) -> {
                  if (lease.stored().validEnd() > now) {
                    live.add(lease);
                  }
                  return live.size() < LEASES_MAX;
                });
    Map<Integer, UnlinkedLeases.Builder> bySource = new HashMap<>();
    for (LeaseDetails lease : live) {
      for (int source : lease.sources()) {
        UnlinkedLeases.Builder leases =
            bySource.computeIfAbsent(
                source,
                unused -> UnlinkedLeases.newBuilder().setExample(lease.stored().key().toString()));
        leases.setCount(leases.getCount() + 1);
      }
    }
    bySource.forEach((source, leases) -> report.putSources(source, leases.build()));
    return report.setTruncated(!isComplete).build();
  }

  private static void abortIfInterrupted() {
    if (Thread.currentThread().isInterrupted()) {
      throw new CancellationException("the node is stopping");
    }
  }
}
