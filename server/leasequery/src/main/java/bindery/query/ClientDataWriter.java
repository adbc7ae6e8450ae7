package bindery.query;

import bindery.model.LeaseKey;
import bindery.model.OptionCode;
import bindery.store.row.EncodedClientData;
import bindery.util.Plural;
import bindery.wire.Frame;

/**
 * Encodes a stored binding, or as much of it as fits in one message, as the client-options of
 * OPTION_CLIENT_DATA.
 *
 * <p>Relay data and options go in the binding's first message. If they leave no space for a lease,
 * they are omitted, options before relay data. A lease is never omitted. Not thread-safe.
 */
public final class ClientDataWriter {
  private static final int OPTION_HEADER = Frame.OPTION_HEADER_SIZE;
  // IAPREFIX with lifetimes, length, prefix and options.
  private static final int LEASE_BYTES_MAX = OPTION_HEADER + 25 + LeaseKey.OPTIONS_SIZE_MAX;

  private final RequestedOptions requested;
  private byte[] options = new byte[0];

  public ClientDataWriter(RequestedOptions requested) {
    this.requested = requested;
  }

  /** Returns an upper bound of the encoded size in bytes, without message headers. */
  public long sizeMax(EncodedClientData row) {
    return (long) row.headSize()
        + row.leasesSize()
        + (requested.wantsRelayData() ? OPTION_HEADER + row.relayDataSize() : 0)
        + (requested.wantsOptions() ? row.optionsSize() : 0);
  }

  /**
   * Writes the client's identity and as many of its remaining live leases as fit, and returns the
   * offset after them.
   *
   * @param end the offset that the message must not exceed
   * @param isFirst whether this is the binding's first message
   * @param now decides which leases are live, in seconds since 2000; the same for all messages of a
   *     binding
   * @param from the base of lifetimes and ages; at most {@code now}
   */
  public int write(
      byte[] page, int at, int end, EncodedClientData row, boolean isFirst, long now, long from) {
    int leasesStart = row.copyHead(page, at, from);
    int available = end - leasesStart;
    int relaySize = 0;
    int optionsSize = 0;
    if (isFirst) {
      row.rewind();
      int spare = available - Math.min(row.leasesSize(), LEASE_BYTES_MAX);
      if (requested.wantsRelayData() && row.relayDataSize() > 0) {
        relaySize = OPTION_HEADER + row.relayDataSize();
        relaySize = relaySize <= spare ? relaySize : 0;
      }
      if (requested.wantsOptions() && row.optionsSize() > 0) {
        optionsSize = copyRequestedOptions(row);
        optionsSize = optionsSize <= spare - relaySize ? optionsSize : 0;
      }
    }
    int position =
        row.copyLeases(page, leasesStart, available - relaySize - optionsSize, now, from);
    if (position == leasesStart && row.hasMoreLeases(now)) {
      throw new IllegalStateException(
          "no lease fits in the remaining %s of the message: %s"
              .formatted(Plural.of(available - relaySize - optionsSize, "byte"), row));
    }
    if (relaySize > 0) {
      page[position] = (byte) (OptionCode.LQ_RELAY_DATA >>> 8);
      page[position + 1] = (byte) OptionCode.LQ_RELAY_DATA;
      page[position + 2] = (byte) (row.relayDataSize() >>> 8);
      page[position + 3] = (byte) row.relayDataSize();
      position = row.copyRelayData(page, position + OPTION_HEADER);
    }
    System.arraycopy(options, 0, page, position, optionsSize);
    return position + optionsSize;
  }

  private int copyRequestedOptions(EncodedClientData row) {
    int size = row.optionsSize();
    if (options.length < size) {
      options = new byte[size];
    }
    row.copyOptions(options, 0);
    return requested.filterInPlace(options, size);
  }
}
