package bindery.raft.task;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ClockSkewMonitorTest {
  private final ClockSkewMonitor monitor = new ClockSkewMonitor();

  @Test
  void shouldLog_clockInSync_isFalse() {
    assertThat(monitor.shouldLog(0)).isFalse();
    assertThat(monitor.shouldLog(-999)).isFalse();
    assertThat(monitor.shouldLog(1_999)).isFalse();
  }

  @Test
  void shouldLog_clockSkewed_isTrueOncePerChange() {
    assertThat(monitor.shouldLog(2_000)).isTrue();
    assertThat(monitor.shouldLog(2_010)).isFalse();
    assertThat(monitor.shouldLog(1_990)).as("at the limit").isFalse();
    assertThat(monitor.shouldLog(2_000)).isFalse();
    assertThat(monitor.shouldLog(3_000)).as("beyond the limit").isTrue();
    assertThat(monitor.shouldLog(-3_600_000)).as("in the other direction").isTrue();
    assertThat(monitor.shouldLog(-3_600_000)).isFalse();
  }

  @Test
  void shouldLog_clockBackInSync_isTrueOnce() {
    assertThat(monitor.shouldLog(-2_500)).isTrue();
    assertThat(monitor.shouldLog(-500)).isTrue();
    assertThat(monitor.shouldLog(-500)).isFalse();
    assertThat(monitor.shouldLog(-2_500)).isTrue();
  }
}
