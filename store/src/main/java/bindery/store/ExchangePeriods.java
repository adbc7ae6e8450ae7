package bindery.store;

import bindery.log.v1.LeasePeriod.Reason;
import bindery.model.LeaseKey;
import bindery.store.ToldExchange.ToldLease;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides which lease periods one exchange ends and starts. A renewal in place does neither. See
 * {@link HistoryWriter} for what a period is.
 */
final class ExchangePeriods {
  private final Overlay overlay;
  private final HistoryWriter history;
  private final long cltt;
  private final long now;
  private final long at;
  private final Set<LeaseKey> started = new HashSet<>();

  /** Both times are seconds since 2000: the exchange's CLT and cluster time. */
  ExchangePeriods(Overlay overlay, long cltt, long now) {
    this.overlay = overlay;
    history = overlay.history();
    this.cltt = cltt;
    this.now = now;
    at = Math.min(cltt, now); // the source's clock may be ahead
  }

  /** Returns the lease of a put with the start of its period. Call this before changing a row. */
  LeaseRecord put(LeaseStep step, BindingKey target, LeaseRecord lease) {
    LeaseRecord held = step.held;
    BindingRecord holder = step.holder;
    if (held == null || holder == null) {
      return start(lease, at);
    }
    if (!holder.key().equals(target) || held.validEnd() < at) {
      Reason reason = holder.client().equals(target.client()) ? Reason.MOVED : Reason.REASSIGNED;
      history.endPeriod(holder, held, at, held.cltt(), reason);
      return start(lease, at);
    }
    if (held.isLive(now) && !lease.isLive(now)) {
      // The put shortens the lifetime into the past, so a search by expiry would miss it.
      history.endPeriod(holder, held, lease.validEnd(), cltt, Reason.EXPIRED);
      return start(lease, lease.validEnd());
    }
    return history.startPeriod(lease, held.since());
  }

  private LeaseRecord start(LeaseRecord lease, long since) {
    started.add(lease.key());
    return history.startPeriod(lease, since);
  }

  /** Ends the period of a lease that the exchange ends. */
  void end(BindingRecord holder, LeaseRecord held, ToldLease end) {
    Reason reason =
        switch (end.reason()) {
          case RELEASED -> Reason.RELEASED;
          case DECLINED -> Reason.DECLINED;
          case EXPIRED -> Reason.EXPIRED;
          case REMOVED, UNRECOGNIZED -> Reason.REMOVED;
        };
    // If the server ended it, the CLT is that of an earlier exchange.
    history.endPeriod(holder, held, end.isExchange() ? at : now, cltt, reason);
  }

  /** Restarts the periods of a binding whose relay-IDs or remote-IDs are about to change. */
  void move(BindingRecord binding) {
    for (LeaseRecord lease : List.copyOf(binding.leases().values())) {
      if (!started.contains(lease.key())) {
        history.endPeriod(binding, lease, at, Math.min(lease.cltt(), binding.cltt()), Reason.MOVED);
        overlay.put(binding, history.startPeriod(lease, Math.max(at, lease.since())), false);
      }
    }
  }
}
