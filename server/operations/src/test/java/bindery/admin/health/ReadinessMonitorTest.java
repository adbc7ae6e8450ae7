package bindery.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.admin.health.HealthCheck.CheckType;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class ReadinessMonitorTest {
  private final FakeReadiness readiness = new FakeReadiness();
  private final List<Boolean> notifications = new ArrayList<>();
  private final ReadinessMonitor monitor = new ReadinessMonitor(readiness, notifications::add);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final Logger logger = (Logger) LoggerFactory.getLogger(ReadinessMonitor.class);

  @BeforeEach
  void captureLog() {
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void stop() {
    logger.detachAppender(log);
    monitor.close();
  }

  @Test
  void poll_changes_areReportedOnceWithTheReason() {
    monitor.poll();
    monitor.poll();
    readiness.readinessChecks.add(HealthCheck.failed(CheckType.READ_BARRIER, "nobody answers"));
    monitor.poll();
    monitor.poll();
    readiness.readinessChecks.remove(1);
    monitor.poll();

    assertThat(notifications).containsExactly(true, false, true);
    assertThat(log.list.stream().map(ILoggingEvent::getFormattedMessage))
        .containsOnlyOnce(
            "event=not_ready read-barrier: nobody answers; the node is not ready to serve"
                + " until these checks pass; run bindery health");
  }

  @Test
  void poll_startingNode_logsNothing() {
    readiness.readinessChecks.add(HealthCheck.failed(CheckType.START, "the node is starting"));
    monitor.poll();

    assertThat(notifications).containsExactly(false);
    assertThat(log.list).isEmpty();
  }

  @Test
  void poll_stoppingNode_isReportedWithoutAWarning() {
    monitor.poll();
    readiness.isStopping = true;
    readiness.readinessChecks.add(HealthCheck.failed(CheckType.START, "the node is stopping"));
    monitor.poll();

    assertThat(notifications).containsExactly(true, false);
    assertThat(log.list).noneMatch(event -> event.getMessage().contains("event=not_ready"));
  }

  @Test
  void poll_warnings_leaveTheNodeReady() {
    readiness.advisoryChecks.add(HealthCheck.warning(CheckType.FEED, "kea is silent"));
    monitor.poll();

    assertThat(notifications).containsExactly(true);
  }
}
