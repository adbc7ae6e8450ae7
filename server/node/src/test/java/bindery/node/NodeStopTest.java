package bindery.node;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.Checkout;
import bindery.leasequery.LeasequeryServer;
import bindery.leasequery.PlannedStop;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

  @ParameterizedTest
  @CsvSource({
    "debian, bindery.service, TimeoutStopSec=",
    "kubernetes, bindery.yaml, terminationGracePeriodSeconds:",
    "container, compose.yaml, stop_grace_period:"
  })
  void shippedStopTimeout_coversTheLongestPlannedStop(String directory, String file, String key)
      throws IOException {
    Matcher seconds =
        Pattern.compile(key + " ?(\\d+)")
            .matcher(Files.readString(Checkout.file("deploy", directory, file)));

    assertThat(seconds.find()).isTrue();
    assertThat(Duration.ofSeconds(Long.parseLong(seconds.group(1))))
        .isGreaterThan(Node.STOP_TIMEOUT)
        .isGreaterThan(
            Node.FATAL_STOP_TIMEOUT.plus(PlannedStop.DELAY_MAX).plus(PlannedStop.FINISH_TIMEOUT));
  }
}
