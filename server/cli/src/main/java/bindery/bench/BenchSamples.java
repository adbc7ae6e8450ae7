package bindery.bench;

import java.util.List;
import java.util.Locale;

/**
 * Computes the median, minimum and maximum over the runs of a benchmark.
 *
 * @param values one per run, in order; not empty
 */
record BenchSamples(List<Double> values) {
  /** Enough runs that most use JIT-compiled code, in both the node and the benchmark. */
  static final String DEFAULT_RUNS = "101";

  /** Returns the median; the upper middle value for an even number of runs. */
  double median() {
    return values.stream().sorted().toList().get(values.size() / 2);
  }

  double min() {
    return values.stream().min(Double::compare).orElseThrow();
  }

  double max() {
    return values.stream().max(Double::compare).orElseThrow();
  }

  /** Formats the statistics, in seconds, as members of a JSON object. */
  String json() {
    return String.format(
        Locale.ROOT,
        "\"seconds_first\":%.6f,\"seconds_median\":%.6f,\"seconds_min\":%.6f,"
            + "\"seconds_max\":%.6f,\"runs\":%d",
        values.get(0),
        median(),
        min(),
        max(),
        values.size());
  }
}
