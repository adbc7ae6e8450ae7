package bindery.simulator;

import bindery.base.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** Plays days on all cores. */
final class ParallelDays {
  private ParallelDays() {}

  /**
   * Returns the results in the order of the days, each of which is a seed or a day's text.
   *
   * @param onResult receives each result as soon as those before it are known
   */
  static List<DayResult> play(List<String> days, Consumer<DayResult> onResult)
      throws InterruptedException {
    ExecutorService threads =
        Scheduler.system().newExecutor("days", Runtime.getRuntime().availableProcessors());
    try {
      List<Future<DayResult>> futures =
          days.stream().map(day -> threads.submit(() -> DayResult.play(day))).toList();
      List<DayResult> results = new ArrayList<>();
      for (Future<DayResult> future : futures) {
        try {
          results.add(future.get());
        } catch (ExecutionException e) {
          throw new IllegalStateException(
              "cannot play the day " + days.get(results.size()), e.getCause());
        }
        onResult.accept(results.get(results.size() - 1));
      }
      return results;
    } finally {
      threads.shutdownNow();
    }
  }

  static List<String> seeds(long first, long last) {
    return LongStream.rangeClosed(first, last).mapToObj(Long::toString).toList();
  }
}
