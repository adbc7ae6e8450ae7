package bindery.store.row;

import bindery.model.Duid;
import bindery.store.model.ItemOrigin;
import org.jspecify.annotations.Nullable;

/**
 * Records that a lease ended, so that a delayed older update cannot restore it.
 *
 * <p>A sweep leaves one, because the source's partner may still deliver a late page of the same
 * resync. It names that resync, so that a later one can restore the lease. That costs two more
 * numbers in each tombstone of a sweep. A source removal leaves none, so that the same file can be
 * fed again.
 *
 * @param client the lease's last client; null if unknown
 * @param cltt CLT of the update that ended it, in seconds since 2000
 * @param feeder id of the feeder that ended it
 * @param sequence sequence number of that update
 * @param end cluster time of the end, in seconds since 2000
 * @param omittedBy the source and sync generation that omitted the lease; null if the end was
 *     reported explicitly
 * @param former the binding that held it; null if the row does not store it
 * @param supersededUntil if a correction ended the lease because its client has a newer one, the
 *     time until which a server may still send copies of it; otherwise 0
 */
public record Tombstone(
    @Nullable Duid client,
    long cltt,
    int feeder,
    long sequence,
    long end,
    @Nullable LeaseSource omittedBy,
    @Nullable FormerBinding former,
    long supersededUntil) {
  public Tombstone(
      @Nullable Duid client,
      long cltt,
      int feeder,
      long sequence,
      long end,
      @Nullable LeaseSource omittedBy,
      @Nullable FormerBinding former) {
    this(client, cltt, feeder, sequence, end, omittedBy, former, 0);
  }

  public Tombstone(@Nullable Duid client, long cltt, int feeder, long sequence, long end) {
    this(client, cltt, feeder, sequence, end, null, null);
  }

  /**
   * Returns true if the lease was removed only because a resync omitted it, and this update comes
   * from another source or a later resync.
   */
  public boolean isInferredByOtherSync(ItemOrigin origin) {
    return omittedBy != null
        && (omittedBy.id() != origin.source() || omittedBy.generation() < origin.generation());
  }

  public boolean isSuperseded() {
    return supersededUntil != 0;
  }

  /** Returns the time from which retention counts, which is its key in the expiry index. */
  public long retainedFrom() {
    return Math.max(supersededUntil, end);
  }
}
