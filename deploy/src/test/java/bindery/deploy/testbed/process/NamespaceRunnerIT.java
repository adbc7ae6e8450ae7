package bindery.deploy.testbed.process;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** Tests that the failure of a system test names its step. */
final class NamespaceRunnerIT {
  /** Fails in its second step, in the way that the argument names. */
  static final class FailingRun {
    private static final int PIPE_BYTES = 65_536;

    private FailingRun() {}

    public static void main(String[] arguments) throws InterruptedException {
      checkSecondStep(arguments[0]);
    }

    private static void checkSecondStep(String failure) throws InterruptedException {
      switch (failure) {
        case "assertion" -> throw new AssertionError("wrong\nanswer");
        case "verbose" -> {
          System.out.print("\n".repeat(PIPE_BYTES));
          System.out.println("last line");
          Runtime.getRuntime().halt(1);
        }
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
  void exitWithAFullPipe_reportsTheLastLine() {
    assertThatThrownBy(() -> NamespaceRunner.run(FailingRun.class, 5, "verbose"))
        .hasMessageContaining("last line");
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
