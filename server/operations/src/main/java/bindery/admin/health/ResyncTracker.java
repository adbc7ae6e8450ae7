package bindery.admin.health;

import bindery.feed.SessionSnapshot;
import bindery.log.v1.Feeder;
import bindery.log.v1.Source;
import bindery.peer.v1.SyncReport;
import bindery.v1.SyncProgress;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the latest known progress of one source's resync. The node that has the feeder's session
 * measures it, and the other nodes copy it from peer heartbeats. Not thread-safe.
 */
final class ResyncTracker {
  private static final Duration STALLED_AFTER = Duration.ofSeconds(10);
  private static final Comparator<SyncReport> OLDEST_FIRST =
      Comparator.comparingLong(SyncReport::getGeneration)
          .thenComparingLong(SyncReport::getSession)
          .thenComparingLong(report -> report.getProgress().getLeases());

  private @Nullable SyncReport latest;
  private long advancedNanos;

  // The local session that continues a resync, and the leases that earlier sessions had sent.
  private long resumedSession;
  private long earlierLeases;

  static boolean isOpen(Source source, SyncReport sync) {
    return source.getFeedersList().stream()
        .anyMatch(
            feeder -> feeder.getSyncOpen() && feeder.getSyncGeneration() == sync.getGeneration());
  }

  void add(Source source, SyncReport report, long nowNanos) {
    if (isOpen(source, report)
        && (latest == null
            || !isOpen(source, latest)
            || OLDEST_FIRST.compare(report, latest) > 0)) {
      latest = report;
      advancedNanos = nowNanos;
    }
  }

  /** Adds the measurement of a session on this node, which must be the feeder's current one. */
  void addLocal(Source source, Feeder feeder, SessionSnapshot session, long nowNanos) {
    if (session.sync().isEmpty()) {
      return;
    }
    SyncProgress.Builder progress = session.sync().get().toBuilder();
    if (session.isSyncResumed()) {
      if (latest != null
          && latest.getGeneration() == feeder.getSyncGeneration()
          && latest.getSession() < session.session()) {
        resumedSession = session.session();
        earlierLeases = latest.getProgress().getLeases();
      }
      if (resumedSession == session.session()) {
        progress.setLeases(progress.getLeases() + earlierLeases);
      }
    }
    add(
        source,
        SyncReport.newBuilder()
            .setGeneration(feeder.getSyncGeneration())
            .setSession(session.session())
            .setProgress(progress)
            .build(),
        nowNanos);
  }

  Optional<SyncReport> report(Source source, long nowNanos) {
    if (latest == null || !isOpen(source, latest)) {
      return Optional.empty();
    }
    SyncReport.Builder report = latest.toBuilder();
    if (nowNanos - advancedNanos >= STALLED_AFTER.toNanos()) {
      report.getProgressBuilder().clearLeasesPerSecond().clearSecondsLeft();
    }
    return Optional.of(report.build());
  }
}
