package bindery.deploy.testbed.process;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** Tests that the failure of a system test names its step. */
final class NamespaceRunnerIT {
  /** Fails in its second step, in the way that the argument names. */
  static final class FailingRun {
    private FailingRun() {}

    public static void main(String[] arguments) throws InterruptedException {
      checkSecondStep(arguments[0]);
    }

    private static void checkSecondStep(String failure) throws InterruptedException {
      switch (failure) {
        case "assertion" -> throw new AssertionError("wrong\nanswer");
        case "violation" -> {
          new FaultRunReport().violation("stale answer");
          System.exit(1);
        }
        default -> new CountDownLatch(1).await();
      }
    }
  }

  private static final String STEP = "FailingRun.main:\\d+ > FailingRun.checkSecondStep:\\d+";

  @Test
  void failedAssertion_namesStepInFirstLine() {
    assertThatThrownBy(() -> NamespaceRunner.run(FailingRun.class, 5, "assertion"))
        .hasMessageFindingMatch("^\\[FailingRun: FAILED in step " + STEP + ": \\S+ wrong answer\n");
  }

  @Test
  void violation_namesStep() {
    assertThatThrownBy(() -> NamespaceRunner.run(FailingRun.class, 5, "violation"))
        .hasMessageFindingMatch("VIOLATION stale answer \\(in step " + STEP);
  }

  @Test
  void timeout_namesStep() {
    assertThatThrownBy(() -> NamespaceRunner.run(FailingRun.class, Duration.ofSeconds(5), "hang"))
        .hasMessageFindingMatch("FAILED in step " + STEP + ": timed out");
  }
}
