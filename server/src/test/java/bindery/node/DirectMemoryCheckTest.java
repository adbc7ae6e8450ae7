package bindery.node;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.node.NodeCommand;
import bindery.leasequery.admission.LeasequeryLimits;
import bindery.leasequery.admission.WaitLimits;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Tests the comparison of leasequery output limits with the JVM's direct memory. */
final class DirectMemoryCheckTest {
  private static final long DIRECT = 512L << 20; // the launcher's default
  private static final Duration SECOND = Duration.ofSeconds(1);

  private static LeasequeryLimits limits(int connections, int outputBytes) {
    return new LeasequeryLimits(
        connections, 10, 4, 16, 0, outputBytes, 1, SECOND, SECOND, SECOND, WaitLimits.NONE);
  }

  @Test
  void findError_answersExceedDirectMemory_namesOptionsAndRemedy() {
    assertThat(DirectMemoryCheck.findError(DIRECT, limits(1_000, 1 << 20)).orElseThrow())
        .contains(
            "leasequery.max-connections",
            "leasequery.output-memory",
            "1000 connections can buffer 1000 MiB",
            "512 MiB of direct memory",
            "-XX:MaxDirectMemorySize=2000m");
    assertThat(DirectMemoryCheck.findError(2_000L << 20, limits(1_000, 1 << 20))).isEmpty();
    assertThat(DirectMemoryCheck.findWarning(2_000L << 20, limits(1_000, 1 << 20), 0)).isEmpty();
  }

  @Test
  void findWarning_answersLeaveLittleMemory_warns() {
    assertThat(DirectMemoryCheck.findError(DIRECT, limits(300, 1 << 20))).isEmpty();
    assertThat(DirectMemoryCheck.findWarning(DIRECT, limits(300, 1 << 20), 0)).isPresent();
    assertThat(DirectMemoryCheck.findWarning(DIRECT, limits(10, 1 << 20), 0)).isEmpty();
    // The page size is capped, so output memory beyond it is never allocated.
    assertThat(DirectMemoryCheck.findWarning(DIRECT, limits(10, 1 << 30), 0)).isEmpty();
  }

  @Test
  void findWarning_subscriptionsLeaveLittleMemory_warns() {
    assertThat(DirectMemoryCheck.findWarning(DIRECT, limits(10, 1 << 20), 1_000)).isEmpty();
    assertThat(DirectMemoryCheck.findWarning(DIRECT, limits(10, 1 << 20), 6_000).orElseThrow())
        .contains("leasequery.max-active: 6000 subscriptions", "510 MiB", "Size=1020m");
  }

  @Test
  void node_answersExceedDirectMemory_failsToStartAndCheckWarns() {
    String connections = "--leasequery-max-connections=" + LeasequeryLimits.COUNT_MAX;
    StringWriter stderr = new StringWriter();
    CommandLine node = NodeCommand.create().setErr(new PrintWriter(stderr));

    assertThat(node.execute(connections)).isEqualTo(CommandLine.ExitCode.USAGE);
    assertThat(stderr.toString()).contains("Error: leasequery.max-connections times");

    // The check may run with other JVM options than the node.
    assertThat(node.execute(connections, "--check")).isZero();
    assertThat(stderr.toString()).contains("Warning: leasequery.max-connections times");
  }
}
