package bindery.leasequery;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.leasequery.admission.RequestorRule;
import bindery.logging.LogRateLimitFilter;
import bindery.query.QueryStoreFixture;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests the rate limit on warnings that requestors can trigger. */
final class WarningRateLimitTest {
  private static final int UNLISTED_CONNECTIONS = 400;

  @Test
  void unlistedConnectionFlood_isPartlyLoggedAndFullyCounted(@TempDir Path directory)
      throws Exception {
    Logger logger = (Logger) LoggerFactory.getLogger("bindery.leasequery");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    AtomicLong nanos = new AtomicLong();
    logger.getLoggerContext().addTurboFilter(new LogRateLimitFilter(nanos::get));
    try (QueryStoreFixture store = QueryStoreFixture.neverFed(directory);
        LeasequeryFixture fixture = new LeasequeryFixture(store)) {
      fixture.requestors = List.of(RequestorRule.of("2001:db8::1"));
      fixture.start();
      for (int i = 0; i < UNLISTED_CONNECTIONS; i++) {
        if (i == UNLISTED_CONNECTIONS - 1) {
          nanos.set(Duration.ofMinutes(1).toNanos());
        }
        try (Socket unlisted = new Socket()) {
          unlisted.connect(fixture.address());
          assertThat(unlisted.getInputStream().read()).isEqualTo(-1);
        }
      }
    } finally {
      logger.detachAppender(log);
      logger.getLoggerContext().resetTurboFilterList();
    }
    long logged = log.list.stream().filter(e -> e.getMessage().contains("not_listed")).count();
    long suppressed =
        log.list.stream()
            .filter(e -> e.getMessage().contains("event=repeats_left_out"))
            .mapToLong(e -> ((Number) e.getArgumentArray()[0]).longValue())
            .sum();
    assertThat(logged).isPositive();
    assertThat(suppressed).isPositive();
    assertThat(logged + suppressed).isEqualTo(UNLISTED_CONNECTIONS);
  }
}
