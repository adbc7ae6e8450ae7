package bindery.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests for how long dropped log lines are a warning. */
final class DroppedLogCheckTest {
  @Test
  void droppedLines_warnFor15Minutes() {
    DroppedLogCheck check = new DroppedLogCheck();

    assertThat(check.run(0, 0)).isEmpty();
    assertThat(check.run(7, 0).orElseThrow().text()).contains("7 log lines");
    assertThat(check.run(7, TimeUnit.MINUTES.toNanos(14))).isPresent();
    assertThat(check.run(7, TimeUnit.MINUTES.toNanos(15))).isEmpty();
    assertThat(check.run(8, TimeUnit.MINUTES.toNanos(16))).isPresent();
  }
}
