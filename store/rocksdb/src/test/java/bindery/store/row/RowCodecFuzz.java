package bindery.store.row;

import bindery.model.DhcpTime;
import bindery.model.LeaseKey;
import bindery.store.model.StoreException;
import java.util.Arrays;
import java.util.List;

/**
 * Fuzzes the row decoders. Any input must either decode or cause a descriptive {@link
 * StoreException}; a decoded row must round-trip; and an answer copied from it must match the
 * record.
 *
 * <p>The first byte selects the kind of row: binding, lease or client data.
 */
public final class RowCodecFuzz {
  private RowCodecFuzz() {}

  /** Checks one input. */
  public static void fuzzerTestOneInput(byte[] input) {
    if (input.length == 0) {
      return;
    }
    byte[] row = Arrays.copyOfRange(input, 1, input.length);
    switch ((input[0] & 0xff) % 3) {
      case 0 -> fuzzBinding(row);
      case 1 -> fuzzLease(row);
      default -> fuzzClientData(row);
    }
  }

  private static void fuzzBinding(byte[] row) {
    BindingRecord binding;
    try {
      EncodedClientData clientData = new EncodedClientData();
      clientData.wrap(row, 0, row.length);
      binding = BindingCodec.decode(new BindingKey(7, clientData.client()), row);
    } catch (StoreException e) {
      checkMessage(e);
      return;
    }
    // From here on nothing may fail, because the encoder wrote the row.
    byte[] written = BindingCodec.encode(binding, row[0]);
    BindingRecord again = BindingCodec.decode(binding.key(), written);
    check(content(again).equals(content(binding)), "the binding differs after a round trip");
    check(
        Arrays.equals(BindingCodec.encode(again, row[0]), written),
        "the same binding has two encodings");
    checkCopiedLeases(binding, written);
  }

  private static List<Object> content(BindingRecord binding) {
    return List.of(
        binding.key(),
        binding.space(),
        binding.cltt(),
        binding.lastChange(),
        binding.relayData(),
        binding.options(),
        binding.hardwareAddress(),
        binding.scheduledExpiry(),
        List.copyOf(binding.relayIds()),
        List.copyOf(binding.remoteIds()),
        List.copyOf(binding.leases().values()));
  }

  // Exactly the live leases must be copied, with their remaining lifetimes.
  private static void checkCopiedLeases(BindingRecord binding, byte[] row) {
    EncodedClientData clientData = new EncodedClientData();
    clientData.wrap(row, 0, row.length);
    for (long now : new long[] {0, binding.cltt(), binding.earliestEnd()}) {
      clientData.rewind();
      byte[] page = new byte[clientData.leasesSize()];
      int end = clientData.copyLeases(page, 0, page.length, now, now);
      int offset = 0;
      for (LeaseRecord lease : binding.leases().values()) {
        check(clientData.isLive(lease.key(), now) == lease.isLive(now), "live or not: " + lease);
        if (lease.isLive(now)) {
          boolean isAddress = lease.key().kind() == LeaseKey.Kind.ADDRESS;
          int slots = offset + (isAddress ? 20 : 4);
          check(
              BigEndian.getInt(page, slots) == DhcpTime.remaining(lease.preferredEnd(), now)
                  && BigEndian.getInt(page, slots + 4) == DhcpTime.remaining(lease.validEnd(), now),
              "at " + now + " another lifetime of " + lease);
          offset += (isAddress ? 28 : 29) + lease.options().size();
        }
      }
      check(offset == end, end + " octets copied, " + offset + " octets of live leases");
      check(!clientData.hasMoreLeases(now), "leases remain after all were copied");
    }
  }

  private static void fuzzLease(byte[] row) {
    LeaseRow lease;
    try {
      lease = LeaseRow.decode(row);
    } catch (StoreException e) {
      checkMessage(e);
      return;
    }
    check(
        LeaseRow.decode(lease.encode()).equals(asStored(lease)),
        "the lease differs after a round trip");
    check(LeaseRow.hasBinding(row) == (lease.binding() != null), "owned or not: " + lease);
  }

  // A former binding without relay data is read, but never written.
  private static LeaseRow asStored(LeaseRow lease) {
    Tombstone end = lease.tombstone();
    if (end == null || end.former() == null || !end.former().relayData().isEmpty()) {
      return lease;
    }
    return LeaseRow.ended(
        new Tombstone(
            end.client(),
            end.cltt(),
            end.feeder(),
            end.sequence(),
            end.end(),
            end.omittedBy(),
            null,
            end.supersededUntil()));
  }

  private static void fuzzClientData(byte[] row) {
    byte[] page = new byte[80 << 10];
    try {
      EncodedClientData clientData = new EncodedClientData();
      clientData.wrap(row, 0, row.length);
      for (long now : new long[] {0, clientData.cltt(), clientData.lastChange()}) {
        clientData.rewind();
        check(
            clientData.isLive(now) == clientData.hasMoreLeases(now),
            "live without leases, or the reverse");
        int head = clientData.copyHead(page, 0, now);
        for (int turns = 0; clientData.hasMoreLeases(now) && turns < 100; turns++) {
          int end = clientData.copyLeases(page, head, 4 << 10, now, now);
          check(end >= head && end <= head + (4 << 10), "copied up to " + end);
        }
      }
      check(
          clientData.copyOptions(page, 0) == clientData.optionsSize(),
          "the size of the options differs");
      check(
          clientData.copyRelayData(page, 0) == clientData.relayDataSize(),
          "the size of the relay data differs");
    } catch (StoreException e) {
      checkMessage(e);
    }
  }

  private static void checkMessage(StoreException e) {
    String message = String.valueOf(e.getMessage());
    check(
        message.contains("corrupt") || message.contains("newer version"),
        "the error does not name its cause: " + message);
  }

  private static void check(boolean condition, String message) {
    if (!condition) {
      throw new AssertionError(message);
    }
  }
}
