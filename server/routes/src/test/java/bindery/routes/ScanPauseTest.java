package bindery.routes;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that endless changes cannot stop a scan. */
final class ScanPauseTest {
  @Test
  @Timeout(60)
  void scan_afterItsLimit_waitsNoMore() {
    Duration limit = Duration.ofMillis(10);
    ScanPause pause = new ScanPause(limit);
    pause.pause();
    pause.awaitResume();
    long waited = pause.waitedNanos();
    assertThat(waited).isGreaterThanOrEqualTo(limit.toNanos());

    pause.resume();
    pause.pause();
    pause.awaitResume();
    assertThat(pause.waitedNanos()).isEqualTo(waited);
  }
}
