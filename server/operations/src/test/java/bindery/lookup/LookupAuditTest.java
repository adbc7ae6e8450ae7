package bindery.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.logging.LogRateLimitFilter;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

final class LookupAuditTest {
  @ParameterizedTest
  @CsvSource({"'', 20", "relay edge-7, 50"})
  void refused_isLimitedOnlyWithoutACertificate(String principal, int expected) {
    Logger logger = (Logger) LoggerFactory.getLogger("bindery");
    Level level = logger.getLevel();
    LogRateLimitFilter filter = new LogRateLimitFilter(() -> 0);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.getLoggerContext().addTurboFilter(filter);
    logger.addAppender(lines);
    logger.setLevel(Level.INFO);
    try {
      LookupCaller caller = new LookupCaller("http", principal, "[2001:db8::9]:4000", () -> false);
      for (int i = 0; i < 50; i++) {
        LookupAudit.refused(caller, "/api/v1/leases", "q=" + i);
      }
    } finally {
      logger.setLevel(level);
      logger.detachAppender(lines);
      logger.getLoggerContext().getTurboFilterList().remove(filter);
    }

    assertThat(lines.list)
        .filteredOn(line -> line.getMessage().startsWith("event=lookup_refused "))
        .hasSize(expected);
  }
}
