package bindery.raft.fault;

import bindery.raft.fault.FaultPlan.Step;
import bindery.raft.fault.FaultPlan.Testbed;
import bindery.raft.fault.SupervisedCluster.Violation;
import bindery.util.DaemonThreads;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link FaultPlan} of each seed on its own cluster. A seed mostly waits for timeouts, so
 * several run at once. {@code fault.verbose} also prints the steps of the seeds that pass.
 *
 * <p>A seed fixes the steps, but not the timing of the threads. A failure can need several runs to
 * repeat.
 */
final class CombinedFaults {
  private CombinedFaults() {}

  /** Prints the outcome of each seed, and returns the reports of those that have failed. */
  static List<String> run(List<Long> seeds, int parallel, Path directory)
      throws InterruptedException, ExecutionException {
    Logger ratis = (Logger) LoggerFactory.getLogger("org.apache.ratis");
    Level level = ratis.getLevel();
    if (seeds.size() > 1) {
      ratis.setLevel(Level.ERROR); // it warns of each call to an absent member
    }
    ExecutorService threads = Executors.newFixedThreadPool(parallel, new DaemonThreads("seed"));
    try {
      List<Callable<Optional<String>>> runs = new ArrayList<>();
      seeds.forEach(seed -> runs.add(() -> run(seed, directory.resolve("seed-" + seed))));
      List<String> failures = new ArrayList<>();
      for (Future<Optional<String>> outcome : threads.invokeAll(runs)) {
        outcome.get().ifPresent(failures::add);
      }
      return failures;
    } finally {
      threads.shutdownNow();
      ratis.setLevel(level);
    }
  }

  private static Optional<String> run(long seed, Path directory) throws IOException {
    long startNanos = System.nanoTime();
    try (SupervisedCluster cluster = new SupervisedCluster(seed, directory)) {
      try {
        runSteps(seed, cluster);
      } catch (Exception | AssertionError e) {
        String report = report(seed, cluster, e);
        System.out.println(report);
        return Optional.of(report);
      }
      long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
      System.out.println("seed " + seed + " passed in " + seconds + " s");
      if (Boolean.getBoolean("fault.verbose")) {
        System.out.println(cluster.describe());
      }
      return Optional.empty();
    }
  }

  private static void runSteps(long seed, SupervisedCluster cluster) throws Exception {
    GuaranteeChecker checker = new GuaranteeChecker(cluster);
    Testbed testbed = new Testbed(cluster, new ClusterOperator(cluster), checker);
    for (Step step : FaultPlan.generate(seed)) {
      cluster.log(step.description());
      if (step.isUnderLoad()) {
        checker.sendUpdates();
      }
      step.action().run(testbed);
    }
    if (cluster.hasAnonymousCaller()) {
      throw new IllegalStateException("SimulatedLinks has not recognized a connection's caller");
    }
  }

  private static String report(long seed, SupervisedCluster cluster, Throwable failure) {
    return """
    seed %d FAILED: %s
    %s
    Repeat it with: deploy/fault combined 1 %d
    """
        .formatted(
            seed,
            failure instanceof Violation ? failure.getMessage() : failure,
            cluster.describe(),
            seed);
  }
}
