package bindery.admin.health;

import bindery.feed.SessionSnapshot;
import bindery.log.v1.Feeder;
import bindery.log.v1.Source;
import bindery.peer.v1.NodeReport;
import bindery.peer.v1.SourceReport;
import bindery.raft.model.ReplicaStatus.MemberStatus;
import bindery.store.model.SourceMode;
import bindery.v1.Open;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Decides which sources are disconnected and tracks their lag and resyncs, from this node's feeder
 * sessions and the other members' reports. It keeps its state in memory. Times come from the
 * monotonic clock. Not thread-safe.
 *
 * <p>A source is disconnected if it has had a long-running feeder, and no node has had contact with
 * one for {@link #DISCONNECTED_AFTER}. A feeder that does not declare its mode counts as contact.
 *
 * <p>The lack of contact proves nothing while feeders cannot connect or this node cannot see them:
 * without a leader, or after a start or a pause. A source then becomes disconnected only after
 * {@link #RECONNECT_TIME}, or if another member reports so.
 *
 * <p>The store remembers that a source has had such a feeder, so the warning survives a restart of
 * the cluster.
 */
final class FeederTracker {
  /**
   * Exceeds the 15 s in which a feeder notices a frozen node, and the 18 s for the reverse. One
   * limit thus covers every failure, and raises nothing during a failover or restart.
   */
  static final Duration DISCONNECTED_AFTER = Duration.ofSeconds(25);

  /** How long the cluster must have had a quorum before a source can become disconnected. */
  static final Duration RECONNECT_TIME = Duration.ofSeconds(20);

  /** An election takes less time, so it does not count as an outage. */
  static final Duration OUTAGE_MIN = Duration.ofSeconds(5);

  private static final long NO_LAG = -1; // below every reported lag

  private final Map<Integer, TrackedSource> tracked = new HashMap<>();
  private long updatedNanos;
  private long leaderSeenNanos;
  private long outageNanos;

  FeederTracker(long nowNanos) {
    updatedNanos = nowNanos;
    leaderSeenNanos = nowNanos;
    outageNanos = nowNanos;
  }

  private static final class TrackedSource {
    final ContactTracker contact = new ContactTracker();
    final ResyncTracker sync = new ResyncTracker();
    Source source;
    boolean isLongRunning;
    long longRunningSinceNanos;
    boolean isDisconnected;
    boolean isDisconnectedElsewhere;
    long localLagMillis = NO_LAG;
    long remoteLagMillis = NO_LAG;

    TrackedSource(Source source) {
      this.source = source;
    }

    void markLongRunningIf(boolean condition, long nowNanos) {
      if (condition && !isLongRunning) {
        isLongRunning = true;
        longRunningSinceNanos = nowNanos;
      }
    }
  }

  /**
   * Takes one observation and returns this node's report. Call it at least every second.
   *
   * @param sessions the open sessions of this node, and those that ended since the last call
   */
  List<SourceReport> update(
      List<Source> sources,
      List<SessionSnapshot> sessions,
      List<MemberStatus> members,
      boolean hasLeader,
      long nowNanos) {
    if (hasLeader) {
      leaderSeenNanos = nowNanos;
    }
    if (isCutOff(nowNanos) || nowNanos - updatedNanos >= OUTAGE_MIN.toNanos()) {
      outageNanos = nowNanos;
    }
    updatedNanos = nowNanos;

    Map<String, TrackedSource> byName = refresh(sources, nowNanos);
    members.stream()
        .filter(member -> !member.self())
        .forEach(member -> addMember(member, nowNanos));
    for (SessionSnapshot session : sessions) {
      TrackedSource entry = byName.get(session.source());
      if (entry != null) {
        addSession(entry, session, nowNanos);
      }
    }
    for (TrackedSource entry : tracked.values()) {
      entry.isDisconnected = isDisconnected(entry, nowNanos);
    }
    return tracked.values().stream()
        .map(entry -> report(entry, nowNanos))
        .filter(report -> report.getLongRunning() || report.hasSync())
        .toList();
  }

  /** Returns true if this node has been without a leader for longer than an election takes. */
  boolean isCutOff(long nowNanos) {
    return nowNanos - leaderSeenNanos >= OUTAGE_MIN.toNanos();
  }

  private Map<String, TrackedSource> refresh(List<Source> sources, long nowNanos) {
    Map<String, TrackedSource> byName = new HashMap<>();
    for (Source source : sources) {
      TrackedSource entry =
          tracked.computeIfAbsent(source.getId(), id -> new TrackedSource(source));
      entry.source = source;
      entry.markLongRunningIf(SourceMode.isLongRunning(source), nowNanos);
      entry.isDisconnectedElsewhere = false;
      entry.localLagMillis = NO_LAG;
      entry.remoteLagMillis = NO_LAG;
      byName.put(source.getName(), entry);
    }
    tracked.values().removeIf(entry -> !entry.equals(byName.get(entry.source.getName())));
    return byName;
  }

  private void addMember(MemberStatus member, long nowNanos) {
    long receivedNanos = nowNanos - TimeUnit.MILLISECONDS.toNanos(member.lastSeenMillis());
    for (SourceReport report : member.report().map(NodeReport::getSourcesList).orElse(List.of())) {
      TrackedSource entry = tracked.get(report.getId());
      if (entry == null) {
        continue; // one of the two nodes is behind in applying the log
      }
      entry.markLongRunningIf(report.getLongRunning(), nowNanos);
      entry.contact.addMember(member.member().name(), report, receivedNanos);
      entry.isDisconnectedElsewhere |=
          report.getDisconnected() && ReplicaHealthChecks.isRecentlySeen(member);
      if (report.hasLocalLagMillis() && ReplicaHealthChecks.isRecentlySeen(member)) {
        entry.remoteLagMillis = Math.max(entry.remoteLagMillis, report.getLocalLagMillis());
      }
      if (report.hasSync()) {
        entry.sync.add(entry.source, report.getSync(), nowNanos);
      }
    }
  }

  private static void addSession(TrackedSource entry, SessionSnapshot session, long nowNanos) {
    entry.markLongRunningIf(session.mode() == Open.Mode.LONG_RUNNING, nowNanos);
    boolean isFenced = false;
    for (Feeder feeder : entry.source.getFeedersList()) {
      if (feeder.getName().equals(session.feeder())) {
        isFenced = feeder.getSession() > session.session();
        if (feeder.getSession() == session.session()) {
          entry.sync.addLocal(entry.source, feeder, session, nowNanos);
        }
      }
    }
    // A fenced stream can stay open for as long as its feeder sends nothing.
    if (session.mode() != Open.Mode.ONE_TIME && !isFenced) {
      entry.contact.addLocal(session.endNanos(), nowNanos);
      entry.localLagMillis = Math.max(entry.localLagMillis, session.lagMillis().orElse(NO_LAG));
    }
  }

  private boolean isDisconnected(TrackedSource entry, long nowNanos) {
    if (!entry.isLongRunning || entry.contact.hasContactWithin(DISCONNECTED_AFTER, nowNanos)) {
      return false;
    }
    return entry.isDisconnected
        || entry.isDisconnectedElsewhere
        || (nowNanos - entry.longRunningSinceNanos >= DISCONNECTED_AFTER.toNanos()
            && nowNanos - outageNanos >= RECONNECT_TIME.toNanos());
  }

  private static SourceReport report(TrackedSource entry, long nowNanos) {
    SourceReport.Builder report =
        SourceReport.newBuilder()
            .setId(entry.source.getId())
            .setLongRunning(entry.isLongRunning)
            .setDisconnected(entry.isDisconnected);
    if (entry.localLagMillis != NO_LAG) {
      report.setLocalLagMillis(entry.localLagMillis);
    }
    long lagMillis = Math.max(entry.localLagMillis, entry.remoteLagMillis);
    if (lagMillis != NO_LAG) {
      report.setLagMillis(lagMillis);
    }
    entry.contact.describe(report, nowNanos);
    entry.sync.report(entry.source, nowNanos).ifPresent(report::setSync);
    return report.build();
  }
}
