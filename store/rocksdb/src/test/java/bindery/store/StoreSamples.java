package bindery.store;

import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.model.RemoteId;
import bindery.store.model.LinkHint;
import bindery.store.rocks.RowBatch;
import bindery.store.row.BindingCodec;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.ColumnFamily;
import bindery.store.row.Keys;
import bindery.store.row.LeaseDescription;
import bindery.store.row.LeaseRecord;
import bindery.store.row.LeaseRow;
import bindery.store.row.LeaseSource;
import bindery.store.row.Schema;
import java.util.List;

/** Provides sample clients, leases and bindings for the store's tests. */
public final class StoreSamples {
  public static final Duid CLIENT = Duid.parse("00:03:00:01:0a:0b:0c:0d:0e:0f");
  public static final Duid RELAY = Duid.parse("00:02:00:00:ab:cd:01");
  public static final RemoteId REMOTE = RemoteId.parse("32473:7031");

  private StoreSamples() {}

  /** Encodes a binding's row in the newest format. */
  public static byte[] row(BindingRecord binding) {
    return BindingCodec.encode(binding, Schema.ROW_FORMAT_NEWEST);
  }

  /** Encodes a binding's client data in the newest format. */
  public static byte[] clientData(BindingRecord binding) {
    return BindingCodec.encodeClientData(binding, Schema.ROW_FORMAT_NEWEST);
  }

  public static Duid client(int number) {
    return Duid.parse(String.format("00030001%08x", number));
  }

  public static LeaseKey address(String text) {
    return LeaseKey.ofAddress(Ipv6Address.parse(text));
  }

  public static LeaseKey prefix(String text) {
    return LeaseKey.ofPrefix(Ipv6Prefix.parse(text));
  }

  public static LeaseRecord lease(LeaseKey key, long preferredEnd, long validEnd) {
    return new LeaseRecord(
        key,
        1,
        0,
        preferredEnd,
        validEnd,
        0,
        LinkHint.NONE,
        1,
        1,
        List.of(new LeaseSource(1, 0)),
        Bytes.EMPTY,
        LeaseDescription.EMPTY,
        0,
        false,
        false,
        false);
  }

  public static BindingRecord binding(int link, Duid client, LeaseRecord... leases) {
    BindingRecord binding = new BindingRecord(new BindingKey(link, client));
    for (LeaseRecord lease : leases) {
      binding.put(lease);
    }
    return binding;
  }

  /** Puts a binding with all its index rows. */
  public static void put(RowBatch batch, BindingRecord binding) {
    batch.put(ColumnFamily.BINDING, binding.key().toBytes(), row(binding));
    batch.put(ColumnFamily.CLIENT, Keys.client(binding.space(), binding.key()));
    for (Duid relay : binding.relayIds()) {
      batch.put(
          ColumnFamily.RELAY,
          Keys.relay(binding.space(), relay, binding.key()),
          clientData(binding));
    }
    for (RemoteId remote : binding.remoteIds()) {
      batch.put(ColumnFamily.REMOTE, Keys.remote(binding.space(), remote, binding.key()));
    }
    for (LeaseKey lease : binding.leases().keySet()) {
      batch.put(
          ColumnFamily.LEASE,
          Keys.lease(binding.space(), lease),
          LeaseRow.boundTo(binding.key(), 0).encode());
    }
    if (binding.scheduledExpiry() != BindingRecord.NOT_SCHEDULED) {
      batch.put(ColumnFamily.EXPIRY, Keys.expiry(binding.scheduledExpiry(), binding.key()));
    }
  }
}
