package bindery.bench;

import bindery.log.v1.Command;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.store.rocks.StoreOptions;
import bindery.store.scan.BindingSelector;
import bindery.store.tool.StoreCompaction;
import com.google.protobuf.InvalidProtocolBufferException;
import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Implements {@code bindery bench store}, which measures the apply rate, scan rate and disk use of
 * a single store, without Raft or network.
 */
@picocli.CommandLine.Command(
    name = "store",
    description =
        "Measures a new store alone, without Raft or network, by applying generated log entries.",
    mixinStandardHelpOptions = true)
final class StoreBench implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "DIR",
      description = "Directory to create for the store. Must not exist.")
  private Path directory = Path.of("");

  @Mixin private ClientsArguments clients = new ClientsArguments();

  @Option(
      names = "--renewals",
      paramLabel = "N",
      defaultValue = "500000",
      description = "Number of renewals of random clients to apply afterwards.")
  private int renewals;

  @Option(
      names = "--entry",
      paramLabel = "N",
      defaultValue = "256",
      description = "Number of updates per log entry.")
  private int perEntry;

  private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
  private final OperatingSystemMXBean process =
      (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

  @Override
  public Integer call() throws InvalidProtocolBufferException {
    if (Files.exists(directory)) {
      throw usageError(directory + " already exists (expected a new directory)");
    }
    if (perEntry < 1 || renewals < 0) {
      throw usageError(
          "--entry %s, --renewals %s (expected --entry 1 or more and --renewals 0 or more)"
              .formatted(perEntry, renewals));
    }
    BenchData data = clients.dataWithOffset(0);
    try (BindingStore store = BindingStore.open(directory, StoreOptions.DEFAULT)) {
      BenchLog log = new BenchLog(store, data);
      measure("fresh", log, data, clients.count(), i -> i);
      SplittableRandom random = new SplittableRandom(1);
      if (renewals > 0) {
        measure("renewals", log, data, renewals, i -> random.nextInt(clients.count()));
      }
      measureScan(store, data);
    }
    long bytes = StoreCompaction.run(directory, StoreOptions.DEFAULT);
    BenchOutput.print(
        spec,
        "{\"bench\":\"store\",\"what\":\"disk\",\"octets\":%d,\"octets_per_lease\":%.1f}%n",
        bytes,
        (double) bytes / clients.count() / BenchData.LEASES_PER_CLIENT);
    return 0;
  }

  private ParameterException usageError(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  private void measure(
      String phase, BenchLog log, BenchData data, int items, IntUnaryOperator clientOf)
      throws InvalidProtocolBufferException {
    long applyNanos = 0;
    long generatingCpu = 0;
    long cpuBefore = process.getProcessCpuTime();
    for (int done = 0; done < items; done += perEntry) {
      long threadCpuBefore = threads.getCurrentThreadCpuTime();
      byte[] encoded = entry(log, data, done, Math.min(items, done + perEntry), clientOf);
      generatingCpu += threads.getCurrentThreadCpuTime() - threadCpuBefore;
      long started = System.nanoTime();
      var unused = log.apply(Command.parseFrom(encoded));
      applyNanos += System.nanoTime() - started;
    }
    double cpuSeconds = (process.getProcessCpuTime() - cpuBefore - generatingCpu) / 1e9;
    long leases = (long) items * BenchData.LEASES_PER_CLIENT;
    BenchOutput.print(
        spec,
        "{\"bench\":\"store\",\"what\":\"%s\",\"leases\":%d,\"seconds\":%.3f,"
            + "\"leases_per_second\":%.0f,\"cpu_microseconds_per_lease\":%.2f}%n",
        phase,
        leases,
        applyNanos / 1e9,
        leases / (applyNanos / 1e9),
        cpuSeconds * 1e6 / leases);
  }

  private static byte[] entry(
      BenchLog log, BenchData data, int from, int to, IntUnaryOperator clientOf) {
    return log.entry(
            IntStream.range(from, to)
                .mapToObj(i -> data.exchange(clientOf.applyAsInt(i), log.now()))
                .toList())
        .toByteArray();
  }

  private void measureScan(BindingStore store, BenchData data) {
    store.flush();
    try (StoreView view = store.view()) {
      ScanBench.measure(
          spec, "relay", view, new BindingSelector.ByRelay(data.relayId(0), List.of()), 31);
    }
  }
}
