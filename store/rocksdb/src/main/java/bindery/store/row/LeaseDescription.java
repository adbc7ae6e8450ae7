package bindery.store.row;

import bindery.log.v1.Lease;
import bindery.log.v1.LeasePeriod;
import bindery.model.LeaseKey;
import bindery.model.UpdateLimits;
import bindery.store.model.RejectedItemException;
import bindery.v1.RejectReason;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * Holds the fields of a lease that the store keeps only for lookups and watchers. Leasequery
 * answers do not include them. The rest of the store carries the description whole, so this class
 * has each field's encodings, and decides which changes matter.
 *
 * <p>In a binding's row, it is the last part of a lease (see {@link BindingCodec}):
 *
 * <pre>
 * description = pool-id(varint) size(varint) hostname
 * </pre>
 *
 * <p>Example: {@code 03 03 637065} is pool 3 and the host name "cpe".
 *
 * <p>Replicas of different versions must agree, so a new field must change no result while it is
 * not set.
 *
 * @param poolId the server's pool, unsigned; 0 if not reported
 * @param hostname at most 255 bytes of UTF-8; empty if not reported
 */
public record LeaseDescription(long poolId, String hostname) {
  /** The description of most leases. The factories share it, so that an import allocates less. */
  public static final LeaseDescription EMPTY = new LeaseDescription(0, "");

  private static LeaseDescription of(long poolId, String hostname) {
    return poolId == 0 && hostname.isEmpty() ? EMPTY : new LeaseDescription(poolId, hostname);
  }

  /**
   * Decodes the description of a lease in a log entry.
   *
   * @param key names the lease in the error
   * @throws RejectedItemException if a field is too long
   */
  static LeaseDescription decode(Lease lease, LeaseKey key) throws RejectedItemException {
    if (utf8(lease.getHostname()).length > UpdateLimits.HOSTNAME_BYTES_MAX) {
      throw new RejectedItemException(
          RejectReason.MALFORMED_ITEM,
          "the hostname of %s is too long (expected at most %s bytes)"
              .formatted(key, UpdateLimits.HOSTNAME_BYTES_MAX));
    }
    return of(lease.getPoolId(), lease.getHostname());
  }

  /** Reads what {@link #write} wrote. */
  static LeaseDescription read(RowDecoder in) {
    return of(in.varint(), in.text(BindingCodec.TEXT_MAX));
  }

  /** Skips what {@link #write} wrote. It allocates nothing, because a query's scan calls it. */
  static void skip(RowDecoder in) {
    in.skipVarints(1); // pool-id
    in.skipLengthPrefixed(); // hostname
  }

  void write(RowEncoder out) {
    out.varint(poolId).lengthPrefixed(utf8(hostname));
  }

  /** Writes this part of {@link LeaseRecord#writeForHash}, whose rule for new fields applies. */
  void writeForHash(RowEncoder out) {
    out.u64(poolId).lengthPrefixed(utf8(hostname));
  }

  /** Returns the number of characters in all text fields, for estimates of row and heap sizes. */
  public int textLength() {
    return hostname.length();
  }

  /** Returns true if a feeder may correct a lease only to replace this description by the other. */
  public boolean allowsCorrectionTo(LeaseDescription other) {
    return !hostname.equals(other.hostname);
  }

  /** Returns true if a change to the other description ends the lease's period in the history. */
  public boolean endsPeriodOnChangeTo(LeaseDescription other) {
    return !hostname.equals(other.hostname);
  }

  /** Sets the fields that the history records. It does not record the pool. */
  public void writeToPeriod(LeasePeriod.Builder period) {
    period.setHostname(hostname);
  }

  /** Reads what {@link #writeToPeriod} wrote. */
  public static LeaseDescription ofPeriod(LeasePeriod period) {
    return of(0, period.getHostname());
  }

  /** Returns only the fields that the history records, so that a period keeps them when it ends. */
  public LeaseDescription inHistory() {
    return poolId == 0 ? this : of(0, hostname);
  }

  // The generated equals and hashCode are slow without the C2 compiler.
  @Override
  public boolean equals(Object other) {
    return other instanceof LeaseDescription that
        && poolId == that.poolId
        && hostname.equals(that.hostname);
  }

  @Override
  public int hashCode() {
    return Objects.hash(poolId, hostname);
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
