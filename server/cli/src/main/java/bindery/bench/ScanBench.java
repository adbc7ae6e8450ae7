package bindery.bench;

import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.store.rocks.StoreOptions;
import bindery.store.scan.BindingCursor;
import bindery.store.scan.BindingSelector;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Implements {@code bindery bench scan}, which times reading a query's rows directly from a stopped
 * node's store.
 */
@Command(
    name = "scan",
    description = "Measures how fast a query's rows are read directly from a stopped node's store.",
    mixinStandardHelpOptions = true)
final class ScanBench implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "STORE", description = "The node's store directory, data/store.")
  private Path store = Path.of("");

  @Option(
      names = "--runs",
      paramLabel = "N",
      defaultValue = BenchSamples.DEFAULT_RUNS,
      description = "Number of runs; the median is reported.")
  private int runs;

  @Override
  public Integer call() {
    BenchData data = new BenchData(1);
    try (BindingStore opened = BindingStore.open(store, StoreOptions.DEFAULT);
        StoreView view = opened.view()) {
      int link = view.topology().containing(data.linkAddress(0)).get(0);
      measure(spec, "relay", view, new BindingSelector.ByRelay(data.relayId(0), List.of()), runs);
      measure(spec, "link", view, new BindingSelector.ByLink(List.of(link)), runs);
      measure(
          spec,
          "remote",
          view,
          new BindingSelector.ByRemote(data.sharedRemoteId(0), List.of()),
          runs);
    }
    return 0;
  }

  static void measure(
      CommandSpec spec, String name, StoreView view, BindingSelector selector, int runs) {
    List<Double> seconds = new ArrayList<>();
    long rows = 0;
    for (int run = 0; run < Math.max(1, runs); run++) {
      long started = System.nanoTime();
      rows = count(view, selector);
      seconds.add((System.nanoTime() - started) / 1e9);
    }
    BenchSamples timings = new BenchSamples(seconds);
    BenchOutput.print(
        spec,
        "{\"bench\":\"scan\",\"by\":\"%s\",\"rows\":%d,\"leases_per_second\":%.0f,%s}%n",
        name,
        rows,
        rows * BenchData.LEASES_PER_CLIENT / timings.median(),
        timings.json());
  }

  private static long count(StoreView view, BindingSelector selector) {
    long rows = 0;
    try (BindingCursor cursor = view.scan(selector, true, view.clusterTime().second())) {
      while (cursor.next()) {
        rows++;
      }
    }
    return rows;
  }
}
