package bindery.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests when a source warning is logged. */
final class SourceWarningLoggerTest {
  private static final SourceWarning CLOCK = warning(SourceWarning.Kind.CLOCK, "1s");
  private static final SourceWarning SILENT = warning(SourceWarning.Kind.SILENT, "9s");

  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final Logger logger = (Logger) LoggerFactory.getLogger(SourceWarningLogger.class);
  private final SourceWarningLogger warningLogger = new SourceWarningLogger();

  private static SourceWarning warning(SourceWarning.Kind kind, String text) {
    return new SourceWarning(kind, List.of("kea"), "", text, text, "Fix it", true, false);
  }

  @BeforeEach
  void captureLog() {
    logger.setLevel(Level.INFO);
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void stop() {
    logger.detachAppender(log);
    logger.setLevel(null);
  }

  /** Reports the warnings at the given time and returns the resulting log messages. */
  private List<String> update(Duration time, SourceWarning... warnings) {
    log.list.clear();
    warningLogger.update(List.of(warnings), time.toNanos());
    return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  @Test
  void update_persistentWarning_isLoggedHourly() {
    assertThat(update(Duration.ZERO, CLOCK))
        .containsExactly("event=source_warning warning=clock 1s. Fix it");
    assertThat(update(Duration.ofMinutes(30), warning(SourceWarning.Kind.CLOCK, "2s"))).isEmpty();
    assertThat(update(Duration.ofMinutes(60), warning(SourceWarning.Kind.CLOCK, "3s")))
        .containsExactly("event=source_warning warning=clock 3s. Fix it");
  }

  @Test
  void update_clearedWarning_isLoggedOnce() {
    update(Duration.ZERO, CLOCK, SILENT);

    assertThat(update(Duration.ofSeconds(10), SILENT))
        .containsExactly(
            "event=source_warning_over warning=clock source=kea this warning about the"
                + " source has cleared");
    assertThat(update(Duration.ofSeconds(20), SILENT)).isEmpty();
  }

  @Test
  void update_secondDisconnection_isLoggedAtOnce() {
    SourceWarning disconnected = warning(SourceWarning.Kind.DISCONNECTED, "gone");
    update(Duration.ZERO, disconnected);
    update(Duration.ofMinutes(1));

    assertThat(update(Duration.ofMinutes(2), disconnected)).hasSize(1);
    assertThat(update(Duration.ofMinutes(3), disconnected)).isEmpty();
  }

  @Test
  void update_flappingWarning_isLoggedEveryTenMinutes() {
    update(Duration.ZERO, CLOCK);
    update(Duration.ofMinutes(1));
    assertThat(update(Duration.ofMinutes(2), CLOCK)).isEmpty();
    assertThat(update(Duration.ofMinutes(3))).isEmpty();

    assertThat(update(Duration.ofMinutes(10), CLOCK)).hasSize(1);
    assertThat(update(Duration.ofMinutes(11))).hasSize(1);
    assertThat(update(Duration.ofMinutes(25))).isEmpty();
    assertThat(update(Duration.ofMinutes(26), CLOCK)).hasSize(1);
  }
}
