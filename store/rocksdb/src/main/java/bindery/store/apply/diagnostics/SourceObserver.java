package bindery.store.apply.diagnostics;

import bindery.log.v1.Alive;
import bindery.log.v1.Lease;
import bindery.model.DhcpTime;
import bindery.model.Duid;
import bindery.store.apply.lease.LeaseDecision;
import bindery.store.apply.lease.LinkResolver;
import bindery.store.apply.lease.Overlay;
import bindery.store.model.ItemOrigin;
import bindery.store.model.LeaseConflict;
import bindery.store.model.LinkHint;
import bindery.store.model.SourceObservation;
import bindery.store.rocks.RocksDbHandle;
import bindery.store.row.BindingRecord;
import bindery.store.row.DecodedExchange;
import bindery.store.row.LeaseRecord;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Collects in-memory diagnostics about each source while entries are applied, such as unmatched
 * links, clock skew and lease conflicts. They are for operators: they never affect stored data, and
 * are reset by a restart or a checkpoint install.
 *
 * <p>Costs one rarely contended lock and a few additions per exchange. Memory is bounded by the
 * {@value #SOURCES_MAX} most recently active sources and by the limits of {@link SourceCounters}
 * and {@link LeaseConflictTracker}. The apply thread writes; any thread may read.
 */
public final class SourceObserver {
  private static final int SOURCES_MAX = 1_000;
  private static final int NO_SOURCE = 0;

  // By source id, least recently used first.
  @GuardedBy("this") private final Map<Integer, SourceCounters> sources = new LinkedHashMap<>(16, 0.75f, true);

  @GuardedBy("this") private final LeaseConflictTracker conflictTracker = new LeaseConflictTracker();

  @GuardedBy("this") private SourceCounters statsFor(int source) {
    SourceCounters stats = sources.get(source);
    if (stats == null) {
      if (sources.size() >= SOURCES_MAX) {
        sources.remove(sources.keySet().iterator().next());
      }
      stats = new SourceCounters();
      sources.put(source, stats);
    }
    return stats;
  }

  /**
   * Records an exchange that is about to be applied.
   *
   * @param subnet the link that its subnet id maps to, if any
   * @param decisions its leases, after conflict resolution
   * @param now cluster time, in seconds since 2000
   */
  public synchronized void recordExchange(
      DecodedExchange exchange,
      LinkHint hint,
      OptionalInt subnet,
      List<LeaseDecision> decisions,
      ItemOrigin origin,
      Overlay overlay,
      long now) {
    SourceCounters stats = null;
    for (LeaseDecision decision : decisions) {
      if (decision.update().operation() == Lease.Operation.PUT) {
        if (stats == null) {
          stats = statsFor(origin.source());
          stats.recordPut(exchange.relayed(), !exchange.relayIds().isEmpty());
          recordIfRenewal(stats, decision, now);
        }
        if (decision.link() == LinkResolver.NO_LINK) {
          stats.recordUnlinked(hint, decision.update().key(), now);
        } else if (subnet.isPresent() && subnet.getAsInt() != decision.link()) {
          stats.recordMisplaced(hint, decision.update().key(), now);
        }
        if (!decision.applies() && isRefusedGrant(exchange.client(), decision)) {
          stats.recordRefusedGrant(
              origin.feeder(),
              DhcpTime.end(decision.update().granted(), decision.update().valid()));
        }
        int from =
            decision.applies()
                ? takenFrom(exchange.client(), decision, origin, overlay, now)
                : NO_SOURCE;
        if (from != NO_SOURCE) {
          stats.recordTakeover();
          conflictTracker.add(decision.update().key(), from, origin.source(), now);
        }
      }
    }
  }

  private static void recordIfRenewal(SourceCounters stats, LeaseDecision put, long now) {
    LeaseRecord existing = put.existing();
    long granted = put.update().granted();
    if (existing != null && existing.granted() < granted && existing.isLive(granted)) {
      stats.recordRenewal(
          existing.validEnd() - existing.granted(), granted - existing.granted(), now);
    }
  }

  // An old row of a journal can also name another client, but is older than the stored lease.
  private static boolean isRefusedGrant(@Nullable Duid client, LeaseDecision put) {
    LeaseRecord existing = put.existing();
    BindingRecord binding = put.binding();
    return existing != null
        && binding != null
        && !binding.client().equals(client)
        && existing.granted() <= put.update().granted();
  }

  /** Returns the other source that held the lease live for a different client before this put. */
  private static int takenFrom(
      @Nullable Duid client, LeaseDecision decision, ItemOrigin origin, Overlay overlay, long now) {
    LeaseRecord existing = decision.existing();
    BindingRecord binding = decision.binding();
    if (existing == null
        || binding == null
        || existing.hasSource(origin.source())
        || binding.client().equals(client)
        || !overlay.clocks().mayBeLive(existing, now)) {
      return NO_SOURCE;
    }
    return existing.firstSource();
  }

  public synchronized void recordClockSkew(int source, long skewMillis) {
    statsFor(source).recordClockSkew(skewMillis);
  }

  /** Records a feeder's heartbeat at this cluster time, in seconds since 2000. */
  public synchronized void recordHeartbeat(int source, int feeder, Alive heartbeat, long now) {
    statsFor(source).recordHeartbeat(feeder, heartbeat, now);
  }

  /**
   * Returns a source's diagnostics with the current links at cluster time {@code now}, in seconds
   * since 2000. A heartbeat stays valid for {@code silentAfterSeconds}.
   */
  public synchronized SourceObservation observation(
      int source, LinkResolver links, long now, long silentAfterSeconds) {
    SourceCounters stats = sources.get(source);
    return (stats == null ? new SourceCounters() : stats)
        .observation(links, now, now - silentAfterSeconds);
  }

  /** Returns the lease conflicts that are active at this cluster time, in seconds since 2000. */
  public synchronized List<LeaseConflict> conflicts(long now) {
    return conflictTracker.conflicts(now);
  }

  public static SourceObserver attachedTo(RocksDbHandle database) {
    return database.attachment(SourceObserver.class, SourceObserver::new);
  }
}
