package bindery.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests the log rate limit on a simulated clock. */
final class LineLimitTest {
  private long nanos = 1;
  private final LineLimit limit = new LineLimit(2, Duration.ofMinutes(1), () -> nanos);

  @Test
  void admits_aboveLimitInWindow_suppressesAndCounts() {
    assertThat(limit.admits()).isTrue();
    assertThat(limit.countedOnly()).isEmpty();
    assertThat(limit.admits()).isTrue();
    assertThat(limit.admits()).isFalse();
    assertThat(limit.admits()).isFalse();
    nanos += Duration.ofMinutes(1).toNanos();

    assertThat(limit.admits()).isTrue();
    assertThat(limit.countedOnly()).isEqualTo(" (2 similar messages suppressed)");
    assertThat(limit.countedOnly()).isEmpty();
  }
}
