package bindery.bench;

import bindery.lookup.LeaseLookup;
import bindery.lookup.LookupCaller;
import bindery.lookup.LookupContext;
import bindery.store.BindingStore;
import bindery.store.ReadPoint;
import bindery.store.rocks.StoreOptions;
import bindery.v1.ExportLeasesRequest;
import bindery.v1.FindLeasesRequest;
import bindery.v1.LeasesResponse;
import bindery.v1.ListRelaysRequest;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Implements {@code bindery bench lookup}, which times lookups directly on a store. A search's time
 * is the median of its runs. The relay list and the export run once, and the export sends nothing.
 */
@Command(
    name = "lookup",
    description =
        "Measures lease find, relay list and lease export on a stopped node's store,"
            + " or on one that bench store created.",
    mixinStandardHelpOptions = true)
final class LookupBench implements Callable<Integer> {
  private static final LookupCaller CALLER = new LookupCaller("bench", "", "local", () -> false);

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "STORE", description = "The store directory, such as data/store.")
  private Path directory = Path.of("");

  @Option(
      names = "--runs",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of runs of each search. Default: ${DEFAULT-VALUE}.")
  private int runs;

  private long results;

  @Override
  public Integer call() {
    // Opening any other directory would create an empty store in it.
    if (!Files.isRegularFile(directory.resolve("generation")) || runs < 1) {
      throw new ParameterException(
          spec.commandLine(),
          runs < 1
              ? "--runs " + runs + " (expected 1 or more)"
              : directory + " is not a store (create one with bindery bench store)");
    }
    try (BindingStore store = BindingStore.open(directory, StoreOptions.DEFAULT);
        LeaseLookup lookup = newLookup(store)) {
      // The MAC address is that of the first generated client. The others resemble stored values.
      find(lookup, "mac", FindLeasesRequest.newBuilder().setAny("02:11:00:00:00:00"));
      find(lookup, "interface_id", FindLeasesRequest.newBuilder().setInterfaceId("ge-0/0/99"));
      find(lookup, "hostname", FindLeasesRequest.newBuilder().setHostname("pc7.example.net"));
      find(lookup, "match_text", FindLeasesRequest.newBuilder().setMatch("GE-0/0/99"));
      find(lookup, "match_digits", FindLeasesRequest.newBuilder().setMatch("99:99:99"));
      measure(
          "relays",
          1,
          () ->
              lookup.listRelays(
                  ListRelaysRequest.getDefaultInstance(),
                  CALLER,
                  response -> results = response.getSummary().getResults()));
      measure(
          "export",
          1,
          () -> lookup.export(ExportLeasesRequest.getDefaultInstance(), CALLER, this::receive));
    }
    return 0;
  }

  private static LeaseLookup newLookup(BindingStore store) {
    return new LeaseLookup(
        new LookupContext(
            "bench",
            store::view,
            () -> CompletableFuture.completedStage(new ReadPoint(0, 0, System.nanoTime())),
            () -> false,
            view -> Map.of(),
            view -> List.of(),
            Duration.ZERO,
            Map::of));
  }

  private void find(LeaseLookup lookup, String name, FindLeasesRequest.Builder request) {
    measure(name, runs, () -> lookup.find(request.build(), CALLER, this::receive));
  }

  private void receive(LeasesResponse response) {
    results = response.getSummary().getResults();
  }

  private void measure(String name, int count, Runnable lookup) {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    List<Double> seconds = new ArrayList<>();
    List<Double> cpuSeconds = new ArrayList<>();
    for (int run = 0; run < count; run++) {
      long started = System.nanoTime();
      long cpuBefore = threads.getCurrentThreadCpuTime();
      lookup.run();
      cpuSeconds.add((threads.getCurrentThreadCpuTime() - cpuBefore) / 1e9);
      seconds.add((System.nanoTime() - started) / 1e9);
    }
    BenchOutput.print(
        spec,
        "{\"bench\":\"lookup\",\"what\":\"%s\",\"results\":%d,\"cpu_seconds_median\":%.3f,%s}%n",
        name,
        results,
        new BenchSamples(cpuSeconds).median(),
        new BenchSamples(seconds).json());
  }
}
