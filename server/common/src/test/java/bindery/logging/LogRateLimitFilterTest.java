package bindery.logging;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.tls.CapturedLog;
import bindery.tls.TlsRefusals;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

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
    warn(LogRateLimitFilter.LINES_PER_MINUTE + 30);
    assertThat(messages()).hasSize(LogRateLimitFilter.LINES_PER_MINUTE);

    nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
    warn(1);
    assertThat(messages().subList(LogRateLimitFilter.LINES_PER_MINUTE, messages().size()))
        .containsExactly(
            "event=repeats_left_out count=30 of=\"event=frame_cut_off from={}\" this many"
                + " repeats of the quoted message were not logged because of the rate limit",
            "event=frame_cut_off from=0");
  }

  @Test
  void otherStatementsAndLowerLevels_areNotLimited() {
    warn(LogRateLimitFilter.LINES_PER_MINUTE + 1);
    log.error("event=fatal {}", "disk");
    for (int i = 0; i < 100; i++) {
      log.info("event=serving");
    }
    assertThat(messages()).hasSize(LogRateLimitFilter.LINES_PER_MINUTE + 1 + 100);
  }

  @ParameterizedTest
  @ValueSource(strings = {"bindery.audit", "bindery.message"})
  void auditAndStatusLines_areNeverLimited(String name) {
    Logger unlimited = log.getLoggerContext().getLogger(name);
    unlimited.addAppender(lines);
    for (int i = 0; i < 100; i++) {
      unlimited.warn("{}", i);
    }
    assertThat(messages()).hasSize(100);
  }

  @Test
  void listedEvent_isLimitedForEachStatementAndItsOwnPeriod() {
    for (int minute = 0; minute <= 10; minute++) {
      log.warn("event=lease_file_missing waiting {}", minute);
      if (minute == 3) {
        log.warn("event=lease_file_missing deleted");
      }
      nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
    }
    assertThat(messages())
        .map(line -> line.split(" of=", 2)[0])
        .containsExactly(
            "event=lease_file_missing waiting 0",
            "event=lease_file_missing deleted",
            "event=repeats_left_out count=9",
            "event=lease_file_missing waiting 10");
  }

  @Test
  void failedTask_isLoggedOnceForEachNameAndClassOfException() {
    List<String> summaries = List.of("a X: first", "a X: second", "b X: third", "a Y: fourth");
    summaries.forEach(summary -> log.error("event=scrub_failed {}", "task=" + summary));
    summaries.forEach(summary -> log.error("event=task_failed task=" + summary));

    assertThat(messages()).hasSize(6).noneMatch(line -> line.contains("second"));
  }

  @Test
  void tlsRefusals_areLoggedOnceForEachPortAddressAndReason_upToTheStatementsLimit() {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    context.addTurboFilter(new LogRateLimitFilter(nanos::get));
    try (CapturedLog refusals = CapturedLog.ofTlsRejections()) {
      for (int port = 40_000; port < 40_100; port++) {
        TlsRefusals.log("api", "[2001:db8::1]:" + port, "expired");
        TlsRefusals.log("api", "[2001:db8::1]:" + port, "revoked");
        TlsRefusals.log("api", "[2001:db8::2]:" + port, "expired");
        TlsRefusals.log("raft", "[2001:db8::1]:" + port, "expired");
      }
      assertThat(refusals.lines())
          .hasSize(4)
          .first()
          .asString()
          .startsWith(
              "WARN event=tls_refused port=api from=[2001:db8::1]:40000 times=1 reason=\"expired\"");

      for (int host = 0; host < 5_000; host++) {
        TlsRefusals.log("api", "[2001:db8:1::" + host + "]:1", "expired");
      }
      assertThat(refusals.lines()).hasSize(LogRateLimitFilter.LINES_PER_MINUTE);
    } finally {
      context.resetTurboFilterList();
    }
  }

  @Test
  void tlsRefusal_countsItsOwnRepeats() {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    context.addTurboFilter(new LogRateLimitFilter(nanos::get));
    try (CapturedLog refusals = CapturedLog.ofTlsRejections()) {
      for (int second = 0; second <= 60; second += 10) {
        TlsRefusals.log("api", "192.0.2.1:" + (40_000 + second), "expired");
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(10));
      }
      assertThat(refusals.lines())
          .map(line -> line.split(" reason=", 2)[0])
          .containsExactly(
              "WARN event=tls_refused port=api from=192.0.2.1:40000 times=1",
              "WARN event=tls_refused port=api from=192.0.2.1:40060 times=6");
    } finally {
      context.resetTurboFilterList();
    }
  }
}
