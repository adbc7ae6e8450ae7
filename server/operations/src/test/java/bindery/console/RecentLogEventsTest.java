package bindery.console;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.console.RecentLogEvents.Event;
import org.junit.jupiter.api.Test;

/** Tests the order, capacity and escaping of the recent log events. */
final class RecentLogEventsTest {
  private final RecentLogEvents events = new RecentLogEvents();

  @Test
  void all_isTheNewestFirst() {
    events.add(new Event(1, "INFO", "event=starting"));
    events.add(new Event(2, "WARN", "event=clock-off"));

    assertThat(events.all())
        .containsExactly(
            new Event(2, "WARN", "event=clock-off"), new Event(1, "INFO", "event=starting"));
  }

  @Test
  void add_beyondTheLimit_dropsTheOldest() {
    for (int i = 0; i < RecentLogEvents.CAPACITY + 5; i++) {
      events.add(new Event(i, "INFO", "event=x"));
    }
    assertThat(events.all()).hasSize(RecentLogEvents.CAPACITY);
    assertThat(events.all().get(0).millis()).isEqualTo(RecentLogEvents.CAPACITY + 4);
    assertThat(events.all().get(RecentLogEvents.CAPACITY - 1).millis()).isEqualTo(5);
  }

  @Test
  void add_untrustedText_isEscaped() {
    events.add(new Event(1, "WARN", "event=refused a\nevent=fatal \u202e\u001b[2J"));
    assertThat(events.all().get(0).text())
        .isEqualTo("event=refused a\\nevent=fatal \\u202e\\u001b[2J");
  }

  @Test
  void add_longText_isTruncated() {
    events.add(new Event(1, "INFO", "x".repeat(500)));
    events.add(new Event(2, "INFO", "x".repeat(501)));

    assertThat(events.all().get(1).text()).isEqualTo("x".repeat(500));
    assertThat(events.all().get(0).text()).isEqualTo("x".repeat(500) + "...");
  }
}
