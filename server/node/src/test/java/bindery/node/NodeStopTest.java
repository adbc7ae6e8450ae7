package bindery.node;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.leasequery.LeasequeryServer;
import org.junit.jupiter.api.Test;

/** Checks that a node's stop timeouts cover all of its components. */
final class NodeStopTest {
  // The replica and the store close after the leasequery server; an earlier halt would lose a
  // flush.
  @Test
  void fatalStopTimeout_coversTheLeasequeryServerAndLaterComponents() {
    assertThat(Node.FATAL_STOP_TIMEOUT)
        .isGreaterThan(LeasequeryServer.CLOSE_TIMEOUT.plusSeconds(25));
    assertThat(Node.STOP_TIMEOUT).isGreaterThan(Node.FATAL_STOP_TIMEOUT);
  }
}
