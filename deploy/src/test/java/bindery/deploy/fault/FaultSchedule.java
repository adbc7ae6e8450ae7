package bindery.deploy.fault;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Generates a reproducible random sequence of faults from a seed. */
final class FaultSchedule {
  private static final int DELAY_MILLIS_MAX = 2_000;
  private static final int HOLD_MILLIS_MIN = 300;
  private static final int HOLD_MILLIS_MAX = 6_000;
  private static final int FAULTS_PER_ROLLBACK = 40;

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

  /**
   * Spreads a rolling upgrade evenly between these steps. At least one host is rolled back, and all
   * run this build at the end.
   */
  static List<Step> withUpgrade(long seed, List<Step> faults) {
    Random random = new Random(seed);
    List<Integer> hosts = new ArrayList<>();
    for (int host = 1; host <= FaultCluster.HOSTS; host++) {
      hosts.add(host);
    }
    Collections.shuffle(hosts, random);
    List<Step> changes = new ArrayList<>();
    hosts.forEach(host -> changes.add(versionChange(FaultKind.UPGRADE, host, random)));
    for (int i = 0; i <= faults.size() / FAULTS_PER_ROLLBACK; i++) {
      int position = random.nextInt(changes.size());
      Step change = changes.get(position);
      // After its upgrade a host goes back and forward again, and after its rollback the reverse.
      FaultKind opposite =
          change.fault() == FaultKind.UPGRADE ? FaultKind.ROLLBACK : FaultKind.UPGRADE;
      changes.add(position + 1, versionChange(opposite, change.host(), random));
      changes.add(position + 2, versionChange(change.fault(), change.host(), random));
    }
    List<Step> steps = new ArrayList<>(faults);
    for (int i = changes.size(); i > 0; i--) {
      steps.add(i * faults.size() / (changes.size() + 1), changes.get(i - 1));
    }
    return steps;
  }

  private static Step versionChange(FaultKind kind, int host, Random random) {
    Duration delay = Duration.ofMillis(random.nextInt(DELAY_MILLIS_MAX));
    return new Step(
        kind, host, false, delay, Duration.ofMillis(HOLD_MILLIS_MIN), random.nextLong());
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
