package bindery.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class LogRateLimitFilterTest {
  private final AtomicLong nanos = new AtomicLong(-5);
  private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
  private final Logger log;

  LogRateLimitFilterTest() {
    LoggerContext context = new LoggerContext();
    context.addTurboFilter(new LogRateLimitFilter(nanos::get));
    log = context.getLogger("bindery.test");
    lines.start();
    log.addAppender(lines);
  }

  private List<String> messages() {
    return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  private void warn(int times) {
    for (int i = 0; i < times; i++) {
      log.warn("event=frame_cut_off from={}", i);
    }
  }

  @Test
  void warnings_overTheLimit_areSuppressedAndCounted() {
    warn(LogRateLimitFilter.LINES_PER_WINDOW + 30);
    assertThat(messages()).hasSize(LogRateLimitFilter.LINES_PER_WINDOW);

    nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
    warn(1);
    assertThat(messages().subList(LogRateLimitFilter.LINES_PER_WINDOW, messages().size()))
        .containsExactly(
            "event=repeats_left_out count=30 of=\"event=frame_cut_off from={}\" this many"
                + " repeats of the quoted message were not logged because of the rate limit",
            "event=frame_cut_off from=0");
  }

  @Test
  void otherStatementsAndLowerLevels_areNotLimited() {
    warn(LogRateLimitFilter.LINES_PER_WINDOW + 1);
    log.error("event=fatal {}", "disk");
    for (int i = 0; i < 100; i++) {
      log.info("event=serving");
    }
    assertThat(messages()).hasSize(LogRateLimitFilter.LINES_PER_WINDOW + 1 + 100);
  }
}
