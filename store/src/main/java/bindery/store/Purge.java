package bindery.store;

import bindery.log.v1.Settings;
import bindery.log.v1.Source;
import bindery.log.v1.StepResult;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Removes expired leases, tombstones and history records that are older than {@code retain-ended}.
 * The leases of a silent source are kept, because its server may have renewed them.
 *
 * <p>Goes by the rows of {@code expiry} that are due, some in each step: each is deleted, or comes
 * back for a later instant, so that a step needs no cursor. It begins where the rows do, see {@link
 * RowBounds}.
 */
final class Purge {
  /** When what is kept for a silent source is looked at again, after ends are kept for. */
  private static final long AGAIN_SECONDS = 600;

  private final RowReader rows;
  private final Overlay overlay;
  private final Set<Integer> silent = new HashSet<>();
  private final long cutoff;
  private final JobLimits limits;
  private final long now;
  private int visited;
  private int writes;

  /**
   * For one step.
   *
   * @param sources all of them
   * @param now cluster time, seconds since 2000
   */
  Purge(
      RowReader rows,
      Overlay overlay,
      List<Source> sources,
      Settings settings,
      JobLimits limits,
      long now) {
    this.rows = rows;
    this.overlay = overlay;
    this.limits = limits;
    this.now = now;
    cutoff = cutoff(settings, now);
    for (Source source : sources) {
      if (Silence.isSilent(source, settings, ClusterTime.ofSecond(now))) {
        silent.add(source.getId());
      }
    }
  }

  private static long cutoff(Settings settings, long now) {
    return Math.max(0, now - StoreSettings.retainEndedSeconds(settings));
  }

  /**
   * Whether some row may be due, by what the store knows of where they begin: up to now, whatever
   * snapshot is read. After the next step it is right in any case.
   */
  static boolean isDue(RowReader rows, Settings settings, long now) {
    RowBounds bounds = rows.generation().bounds();
    long cutoff = cutoff(settings, now);
    return isDue(bounds.expiryStart(), cutoff) || isHistoryDue(bounds.historyStart(), cutoff);
  }

  private static boolean isHistoryDue(byte[] record, long cutoff) {
    return RowBounds.isBefore(record, HistoryKeys.record(cutoff, 0));
  }

  private static boolean isDue(byte[] expiry, long cutoff) {
    return RowBounds.isBefore(expiry, Keys.expiryFrom(cutoff));
  }

  /** Takes one step. */
  StepResult step() {
    boolean isDone = purgeExpired() && purgeHistory();
    if (visited > 0) {
      overlay.history().purgedBefore(cutoff);
    }
    return StepResult.newBuilder()
        .setTaken(true)
        .setVisited(visited)
        .setChanged(visited)
        .setDone(isDone)
        .build();
  }

  private boolean isFull() {
    return visited >= limits.reads() || writes >= limits.writes() || overlay.isFull();
  }

  /** Returns true if nothing more is due. */
  private boolean purgeExpired() {
    RowBounds bounds = rows.generation().bounds();
    try (RowRange range = rows.range(Family.EXPIRY, bounds.expiryStart(), null)) {
      while (range.next()) {
        byte[] key = range.key();
        boolean isDue = isDue(key, cutoff);
        if (!isDue || isFull()) {
          bounds.advanceExpiry(key);
          return !isDue;
        }
        visited++;
        writes += visit(Keys.parseExpiry(key));
      }
    }
    bounds.emptyExpiry();
    return true;
  }

  /** Returns true if nothing more is due. */
  private boolean purgeHistory() {
    RowBounds bounds = rows.generation().bounds();
    try (RowRange range =
        rows.range(Family.HISTORY, bounds.historyStart(), HistoryKeys.recordsEnd())) {
      while (range.next()) {
        byte[] key = range.key();
        boolean isDue = isHistoryDue(key, cutoff);
        if (!isDue || isFull()) {
          bounds.advanceHistory(key);
          return !isDue;
        }
        visited++;
        writes += overlay.history().purge(key, range.value());
      }
    }
    bounds.advanceHistory(null);
    return true;
  }

  private int visit(Keys.ExpiryKey expiry) {
    if (expiry.binding() != null) {
      return forgetEnded(overlay.binding(expiry.binding()));
    }
    if (expiry.lease() != null) {
      overlay.free(expiry.lease());
    }
    return 2;
  }

  private int forgetEnded(BindingRecord binding) {
    int cost = 0;
    boolean keepsForSilent = false;
    for (LeaseRecord lease : List.copyOf(binding.leases().values())) {
      if (lease.validEnd() < cutoff) {
        if (lease.holders().stream().anyMatch(holder -> silent.contains(holder.source()))) {
          keepsForSilent = true;
        } else {
          overlay.purge(binding, lease.key());
          cost++;
        }
      }
    }
    cost += Overlay.rowsOf(binding) + 2;
    overlay.arm(binding, keepsForSilent ? now + AGAIN_SECONDS : 0);
    return cost;
  }
}
