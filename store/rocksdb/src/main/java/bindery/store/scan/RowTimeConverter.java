package bindery.store.scan;

import bindery.store.rocks.RowReader;
import bindery.store.row.BindingCodec;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.EncodedClientData;
import bindery.store.row.LeaseRecord;
import bindery.store.row.SourceClocks;
import java.util.function.Supplier;

/**
 * Converts the rows of one read to cluster time, and remembers whether one had an uncertain expiry.
 * Costs a point read for each row if the sources' clocks differ. Not thread-safe.
 */
final class RowTimeConverter {
  private final RowReader reader;
  private final SourceClocks clocks;
  private final long now;
  private boolean hasUncertainExpiry;

  /** Reads at the time {@code now}, in seconds since 2000. */
  RowTimeConverter(RowReader reader, SourceClocks clocks, long now) {
    this.reader = reader;
    this.clocks = clocks;
    this.now = now;
  }

  void convert(EncodedClientData row, Supplier<BindingKey> key) {
    if (!clocks.tryConvert(row, now)) {
      convertBySource(row, key.get());
    }
  }

  private void convertBySource(EncodedClientData row, BindingKey key) {
    BindingRecord binding = BindingCodec.decode(key, BindingSearch.readRow(reader, key));
    for (LeaseRecord lease : binding.leases().values()) {
      hasUncertainExpiry |= clocks.isExpiryUncertain(lease, now);
    }
    row.wrap(clocks.toClusterTime(binding));
  }

  boolean hasUncertainExpiry() {
    return hasUncertainExpiry;
  }
}
