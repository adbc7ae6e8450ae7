package bindery.node;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.leasequery.LeasequeryLimits;
import bindery.leasequery.WaitLimits;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** What requestors may leave unread beside the direct memory of the process. */
final class AnswerMemoryTest {
  private static final long DIRECT = 512L << 20; // the start script's
  private static final Duration SECOND = Duration.ofSeconds(1);

  private static LeasequeryLimits limits(int connections, int outputBytes) {
    return new LeasequeryLimits(
        connections, 10, 4, 16, 0, outputBytes, 1, SECOND, SECOND, SECOND, WaitLimits.NONE);
  }

  @Test
  void answersAboveDirectMemory_areTold_withBothOptionsAndWhatWouldDo() {
    assertThat(AnswerMemory.excess(DIRECT, limits(1_000, 1 << 20)).orElseThrow())
        .contains(
            "leasequery.max-connections",
            "leasequery.output-memory",
            "1000 connections may hold 1000 MiB",
            "512 MiB of direct memory",
            "-XX:MaxDirectMemorySize=2000m");
    assertThat(AnswerMemory.excess(2_000L << 20, limits(1_000, 1 << 20))).isEmpty();
    assertThat(AnswerMemory.tightness(2_000L << 20, limits(1_000, 1 << 20), 0)).isEmpty();
  }

  @Test
  void answersThatLeaveLittleRoom_areAWarning() {
    assertThat(AnswerMemory.excess(DIRECT, limits(300, 1 << 20))).isEmpty();
    assertThat(AnswerMemory.tightness(DIRECT, limits(300, 1 << 20), 0)).isPresent();
    assertThat(AnswerMemory.tightness(DIRECT, limits(10, 1 << 20), 0)).isEmpty();
    // Pages have a largest size: what is allowed beyond it is never taken.
    assertThat(AnswerMemory.tightness(DIRECT, limits(10, 1 << 30), 0)).isEmpty();
  }

  @Test
  void subscriptions_thatLeaveLittleMemory_areAWarning() {
    assertThat(AnswerMemory.tightness(DIRECT, limits(10, 1 << 20), 1_000)).isEmpty();
    assertThat(AnswerMemory.tightness(DIRECT, limits(10, 1 << 20), 6_000).orElseThrow())
        .contains("leasequery.max-active: 6000 subscriptions", "510 MiB", "Size=1020m");
  }

  @Test
  void node_thatWouldHoldMore_doesNotStart_andItsCheckWarns() {
    String connections = "--leasequery-max-connections=" + LeasequeryLimits.COUNT_MAX;
    StringWriter said = new StringWriter();
    CommandLine node = NodeCommand.create().setErr(new PrintWriter(said));

    assertThat(node.execute(connections)).isEqualTo(CommandLine.ExitCode.USAGE);
    assertThat(said.toString()).contains("Error: leasequery.max-connections times");

    // It may have been given other options for Java than the node will have.
    assertThat(node.execute(connections, "--check")).isZero();
    assertThat(said.toString()).contains("Warning: leasequery.max-connections times");
  }
}
