package bindery.store.row;

import bindery.store.StoreSamples;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/**
 * Measures encoding and decoding a row, copying its leases into an answer, and building its keys,
 * in nanoseconds for a binding with one address and one prefix. Run by {@code deploy/bench/micro}.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class RowBenchmark {
  private static final long NOW = 1_000;

  private final BindingRecord binding =
      StoreSamples.binding(
          7,
          StoreSamples.CLIENT,
          StoreSamples.lease(StoreSamples.address("2001:db8::1"), 2_000, 3_000),
          StoreSamples.lease(StoreSamples.prefix("2001:db8:100::/56"), 2_000, 3_000));
  private final byte[] row;
  private final RowEncoder out = new RowEncoder(1_024);
  private final EncodedClientData clientData = new EncodedClientData();
  private final byte[] page = new byte[1 << 10];

  /** Encodes the sample row. */
  public RowBenchmark() {
    binding.setIds(List.of(StoreSamples.RELAY), List.of(StoreSamples.REMOTE));
    row = StoreSamples.row(binding);
  }

  /** Encodes a binding. */
  @Benchmark
  public int encode() {
    out.clear();
    return BindingCodec.write(binding, Schema.ROW_FORMAT_NEWEST, out);
  }

  /** Decodes a row. */
  @Benchmark
  public Object decode() {
    return BindingCodec.decode(binding.key(), row);
  }

  /** Copies both leases into a page, with their remaining lifetimes. */
  @Benchmark
  public int patch() {
    clientData.wrap(row, 0, row.length);
    clientData.rewind();
    return clientData.copyLeases(page, 0, page.length, NOW, NOW);
  }

  /** Builds the index keys of a binding. */
  @Benchmark
  public Object keys() {
    return List.of(
        Keys.relay(Keys.GLOBAL_SPACE, StoreSamples.RELAY, binding.key()),
        Keys.remote(Keys.GLOBAL_SPACE, StoreSamples.REMOTE, binding.key()),
        Keys.client(Keys.GLOBAL_SPACE, binding.key()),
        Keys.expiry(NOW, binding.key()));
  }
}
