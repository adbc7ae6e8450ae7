package bindery.store.apply.job;

import bindery.model.DhcpTime;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.store.apply.lease.LeaseRange;
import bindery.store.apply.lease.Overlay;
import bindery.store.rocks.RowIterator;
import bindery.store.rocks.RowReader;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.Keys;
import bindery.store.row.LeaseRecord;
import bindery.store.row.LeaseRow;
import bindery.store.row.LeaseSource;
import bindery.store.source.SourceRecord;
import bindery.store.source.SweepHolds;
import org.jspecify.annotations.Nullable;

/**
 * Ends a delegated prefix that is on hold at all its sources (see {@link SweepHolds}) if it lies
 * inside a prefix that was granted later. The old prefix has the more specific route, so it would
 * take traffic from the new prefix.
 *
 * <p>A renewal is not a later grant. A server may delegate nested prefixes on purpose, and after it
 * has lost them, the outer one may be the first that it reports again.
 *
 * <p>A following feeder's new grant also ends the prefixes inside it that a guest of its source
 * gave to other clients. They would have been refused had they come later.
 *
 * <p>A new grant ends such prefixes in the same write, within the {@link JobLimits}. {@link
 * HoldChecker} finds the rest, and those that were covered before the hold began. Serves one write.
 */
public final class CoveredPrefixRule {
  // Bounds the bindings that are loaded for one prefix. Real delegations nest once or twice.
  private static final int ENCLOSING_MAX = 4;

  private final RowReader reader;
  private final Overlay overlay;
  private final SweepHolds holds;
  private final JobLimits limits;
  private final long now;
  private int reads;
  private int writes;

  /** Creates the rule at cluster time {@code now}, in seconds since 2000. */
  public CoveredPrefixRule(RowReader reader, Overlay overlay, JobLimits limits, long now) {
    this.reader = reader;
    this.overlay = overlay;
    holds = overlay.holds();
    this.limits = limits;
    this.now = now;
  }

  /** Applies the rule to every prefix that lies inside one granted since the last call. */
  public void endInsideNewGrants(SourceRecord source) {
    for (LeaseKey granted : overlay.takeGrantsBesideGuest()) {
      var unused =
          visitInside(
              granted,
              (binding, lease) ->
                  lease.onlySource() == source.id()
                          && source.hasGuest(lease.feeder())
                          && isLiveForOtherClient(granted, binding)
                      ? end(binding, lease)
                      : 0);
    }
    for (LeaseKey granted : overlay.takeGrantsDuringHold()) {
      if (!visitInside(granted, this::endIfCovered)) {
        holds.requestChecks();
        return;
      }
    }
  }

  private boolean visitInside(LeaseKey outer, JobScan.LeaseVisitor visitor) {
    for (int length : overlay.prefixLengths().tailSet(outer.prefix().length() + 1)) {
      if (!visitInside(outer, length, visitor)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Visits the stored prefixes of one length inside another, and returns false at a limit. A length
   * without rows counts against no limit, because replicas may list different unused lengths.
   */
  private boolean visitInside(LeaseKey outer, int length, JobScan.LeaseVisitor visitor) {
    try (RowIterator rows =
        LeaseRange.inside(outer.prefix(), LeaseKey.Kind.PREFIX, length).rows(reader)) {
      while (rows.next()) {
        LeaseKey inner = Keys.parseLease(rows.key());
        if (reads++ >= limits.reads() || writes >= limits.writes() || overlay.isFull()) {
          return false;
        }
        BindingRecord binding = bindingOf(inner);
        if (binding != null) {
          writes += visitor.visit(binding, binding.indexedLease(inner));
        }
      }
    }
    return true;
  }

  /** Applies the rule to one lease, and returns about how many rows it wrote. */
  int endIfCovered(BindingRecord binding, LeaseRecord lease) {
    if (lease.key().kind() != LeaseKey.Kind.PREFIX
        || !holds.isKeptOnlyByHold(lease)
        || !isCovered(lease)) {
      return 0;
    }
    return end(binding, lease);
  }

  private boolean isLiveForOtherClient(LeaseKey outer, BindingRecord inner) {
    BindingRecord binding = bindingOf(outer);
    return binding != null
        && !binding.client().equals(inner.client())
        && overlay.clocks().mayBeLive(binding.indexedLease(outer), now);
  }

  private int end(BindingRecord binding, LeaseRecord lease) {
    // The tombstone gets a sync generation from before the hold, so it does not block the lease if
    // the source reports it again.
    LeaseSource omittedBy = lease.sources().get(0);
    int rows =
        new LeaseSourceRemover(overlay, each -> true, omittedBy, now, now)
            .removeFrom(binding, lease);
    if (binding.leases().isEmpty()) {
      // The next exchange of this entry must not find the attributes of a deleted binding.
      binding.clearAttributes();
    }
    return rows;
  }

  private boolean isCovered(LeaseRecord inner) {
    Ipv6Prefix prefix = inner.key().prefix();
    int enclosing = 0;
    for (int length : overlay.prefixLengths().headSet(prefix.length())) {
      LeaseKey key = withLength(prefix, length);
      BindingRecord binding = enclosing < ENCLOSING_MAX ? bindingOf(key) : null;
      if (binding != null) {
        enclosing++;
        LeaseRecord outer = binding.indexedLease(key);
        if (outer.since() > lastUse(inner)
            && overlay.clocks().mayBeLive(outer, now)
            && !holds.isKeptOnlyByHold(outer)) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns the cluster time at which a server last granted or renewed a lease on hold. */
  private long lastUse(LeaseRecord lease) {
    long onHoldSince = 0;
    for (LeaseSource each : lease.sources()) {
      long since = holds.find(each.id()).orElseThrow().getSweep().getHold().getSince();
      onHoldSince = Math.max(onHoldSince, DhcpTime.ofUnixSeconds(since));
    }
    // A CLT after the start of the hold comes from a clock that was ahead.
    long cltt = overlay.clocks().toClusterTime(lease).cltt();
    return Math.min(onHoldSince, Math.max(lease.since(), cltt));
  }

  private @Nullable BindingRecord bindingOf(LeaseKey lease) {
    LeaseRow row = overlay.lease(lease);
    BindingKey bindingKey = row == null ? null : row.binding();
    return bindingKey == null ? null : overlay.binding(bindingKey);
  }

  private static LeaseKey withLength(Ipv6Prefix prefix, int length) {
    return LeaseKey.ofPrefix(new Ipv6Prefix(prefix.address().masked(length), length));
  }
}
