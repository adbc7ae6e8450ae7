package bindery.leasequery;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.leasequery.admission.RequestorRule;
import bindery.model.LineLimit;
import bindery.query.QueryStoreFixture;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests the rate limit on warnings that requestors can trigger. */
final class WarningRateLimitTest {
  private static final int UNLISTED_CONNECTIONS = 400;

  @Test
  void warnings_overRateLimit_areSuppressedAndCounted() {
    AtomicLong nanos = new AtomicLong(-1);
    LineLimit limit = LeasequeryServer.newLogLimiter(nanos::get);
    for (int i = 0; i < LeasequeryServer.WARNINGS_PER_SECOND; i++) {
      assertThat(limit.admits()).isTrue();
    }
    for (int i = 0; i < 3_000; i++) {
      assertThat(limit.admits()).isFalse();
    }
    nanos.addAndGet(1_000_000_000L);
    assertThat(limit.admits()).isTrue();
    assertThat(limit.takeLeftOut()).isEqualTo(3_000);
    assertThat(limit.takeLeftOut()).isZero();
  }

  @Test
  void unlistedConnectionFlood_isPartlyLoggedAndFullyCounted(@TempDir Path directory)
      throws Exception {
    Logger logger = (Logger) LoggerFactory.getLogger("bindery.leasequery");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    try (QueryStoreFixture store = QueryStoreFixture.neverFed(directory);
        LeasequeryFixture fixture = new LeasequeryFixture(store)) {
      fixture.requestors = List.of(RequestorRule.of("2001:db8::1"));
      fixture.start();
      for (int i = 0; i < UNLISTED_CONNECTIONS; i++) {
        try (Socket unlisted = new Socket()) {
          unlisted.connect(fixture.address());
          assertThat(unlisted.getInputStream().read()).isEqualTo(-1);
        }
      }
    } finally {
      logger.detachAppender(log);
    }
    long logged = log.list.stream().filter(e -> e.getMessage().contains("not_listed")).count();
    long suppressed =
        log.list.stream()
            .filter(e -> e.getMessage().contains("event=notices_left_out"))
            .mapToLong(e -> ((Number) e.getArgumentArray()[0]).longValue())
            .sum();
    assertThat(logged).isPositive();
    assertThat(suppressed).isPositive();
    assertThat(logged + suppressed).isEqualTo(UNLISTED_CONNECTIONS);
  }
}
