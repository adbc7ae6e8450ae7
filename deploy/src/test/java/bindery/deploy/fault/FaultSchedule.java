package bindery.deploy.fault;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Generates a reproducible random sequence of faults from a seed. */
final class FaultSchedule {
  private static final int DELAY_MILLIS_MAX = 2_000;
  private static final int HOLD_MILLIS_MIN = 300;
  private static final int HOLD_MILLIS_MAX = 6_000;

  private FaultSchedule() {}

  /**
   * One fault.
   *
   * @param isAtLeader whether to inject it at the current leader, if any, instead of {@code host}
   * @param delay the delay after the previous injection
   * @param hold the time until the repair; faults overlap if it exceeds the next one's delay
   * @param seed for the fault's own random choices
   */
  record Step(
      FaultKind fault, int host, boolean isAtLeader, Duration delay, Duration hold, long seed) {}

  static List<Step> generate(long seed, int faults) {
    Random random = new Random(seed);
    int weights = 0;
    for (FaultKind fault : FaultKind.values()) {
      weights += fault.weight();
    }
    List<Step> steps = new ArrayList<>();
    for (int i = 0; i < faults; i++) {
      int hold = HOLD_MILLIS_MIN + random.nextInt(HOLD_MILLIS_MAX - HOLD_MILLIS_MIN);
      steps.add(
          new Step(
              fault(random.nextInt(weights)),
              1 + random.nextInt(FaultCluster.HOSTS),
              random.nextBoolean(),
              Duration.ofMillis(random.nextInt(DELAY_MILLIS_MAX)),
              Duration.ofMillis(hold),
              random.nextLong()));
    }
    return steps;
  }

  private static FaultKind fault(int weightOffset) {
    int remaining = weightOffset;
    for (FaultKind fault : FaultKind.values()) {
      remaining -= fault.weight();
      if (remaining < 0) {
        return fault;
      }
    }
    throw new IllegalArgumentException(weightOffset + " exceeds the sum of the weights");
  }
}
