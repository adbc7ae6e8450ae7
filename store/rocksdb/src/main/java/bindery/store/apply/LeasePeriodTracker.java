package bindery.store.apply;

import bindery.log.v1.LeasePeriod.Reason;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.history.ClientLine;
import bindery.store.history.HistoryWriter;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.DecodedExchange.DecodedLease;
import bindery.store.row.LeaseRecord;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides which lease history periods one exchange ends and starts. A renewal in place does
 * neither. See {@link HistoryWriter} for the definition of a period.
 */
final class LeasePeriodTracker {
  private final Overlay overlay;
  private final HistoryWriter history;
  private final long cltt;
  private final long now;
  private final long effectiveTime;
  private final Set<LeaseKey> started = new HashSet<>();

  /** Both times are seconds since 2000: the exchange's CLT and cluster time. */
  LeasePeriodTracker(Overlay overlay, long cltt, long now) {
    this.overlay = overlay;
    history = overlay.history();
    this.cltt = cltt;
    this.now = now;
    effectiveTime = Math.min(cltt, now); // the source's clock may be ahead
  }

  /** Returns the lease of a put with the start of its period. Call this before changing a row. */
  LeaseRecord put(LeaseDecision decision, BindingKey target, LeaseRecord lease) {
    LeaseRecord existing = decision.existing;
    BindingRecord holder = decision.holder;
    if (existing == null || holder == null) {
      return start(lease, effectiveTime);
    }
    if (!isSameLocation(holder, target, decision.line) || existing.validEnd() < effectiveTime) {
      Reason reason = holder.client().equals(target.client()) ? Reason.MOVED : Reason.REASSIGNED;
      history.endPeriod(holder, existing, effectiveTime, existing.cltt(), reason);
      return start(lease, effectiveTime);
    }
    if (existing.isLive(now) && !lease.isLive(now)) {
      // The put shortens the lifetime into the past, so a search by expiry would miss it.
      history.endPeriod(holder, existing, lease.validEnd(), cltt, Reason.EXPIRED);
      return start(lease, lease.validEnd());
    }
    if (!holder.key().equals(target)) {
      started.add(lease.key()); // its period already has the target's line
    }
    // An earlier lease of this exchange may have restarted the period.
    return history.startPeriod(lease, holder.leases().getOrDefault(lease.key(), existing).since());
  }

  // A lease can change its binding without a move, for example when its peer-address changes.
  private static boolean isSameLocation(BindingRecord holder, BindingKey target, ClientLine line) {
    return holder.key().equals(target)
        || (holder.key().primary().equals(target.primary())
            && ClientLine.of(holder).isSameLine(line));
  }

  /** Ends the period of a prefix that the client's prefix of another length replaces. */
  void replace(BindingRecord holder, LeaseRecord existing, Duid client) {
    Reason reason = holder.client().equals(client) ? Reason.REMOVED : Reason.REASSIGNED;
    history.endPeriod(holder, existing, effectiveTime, existing.cltt(), reason);
  }

  private LeaseRecord start(LeaseRecord lease, long since) {
    started.add(lease.key());
    return history.startPeriod(lease, since);
  }

  void end(BindingRecord holder, LeaseRecord existing, DecodedLease end) {
    Reason reason =
        switch (end.reason()) {
          case RELEASED -> Reason.RELEASED;
          case DECLINED -> Reason.DECLINED;
          case EXPIRED -> Reason.EXPIRED;
          case REMOVED, UNRECOGNIZED -> Reason.REMOVED;
        };
    // If the server ended it, the CLT is that of an earlier exchange.
    history.endPeriod(holder, existing, end.involvesClient() ? effectiveTime : now, cltt, reason);
  }

  /** Restarts the periods of a binding whose relay-IDs, remote-IDs or line are about to change. */
  void move(BindingRecord binding) {
    for (LeaseRecord lease : List.copyOf(binding.leases().values())) {
      if (!started.contains(lease.key())) {
        history.endPeriod(
            binding, lease, effectiveTime, Math.min(lease.cltt(), binding.cltt()), Reason.MOVED);
        overlay.put(
            binding, history.startPeriod(lease, Math.max(effectiveTime, lease.since())), false);
      }
    }
  }
}
