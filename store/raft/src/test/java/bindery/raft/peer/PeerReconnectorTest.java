package bindery.raft.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.raft.TestCluster;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class PeerReconnectorTest {
  private final List<String> reconnected = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> connected = new CompletableFuture<>();
  private final PeerReconnector reconnector = new PeerReconnector("n1");
  private final Logger logger = (Logger) LoggerFactory.getLogger(PeerReconnector.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @BeforeEach
  void start() {
    log.start();
    logger.addAppender(log);
    reconnector.start(
        member -> {
          reconnected.add(member);
          if (member.equals("slow")) {
            connected.join();
          }
        });
  }

  @AfterEach
  void close() {
    reconnector.close();
    logger.detachAppender(log);
  }

  @Test
  void onReply_afterOutage_reconnectsOnce() {
    missHeartbeats("n2", 1, 9);
    reconnector.onReply("n2", nanos(10));
    reconnector.onReply("n2", nanos(11));
    awaitReconnected("n2");
  }

  @Test
  void onReply_afterShortOrNoOutage_keepsConnection() {
    missHeartbeats("n2", 1, 3);
    reconnector.onReply("n2", nanos(4));
    reconnector.onReply("n3", nanos(100));
    assertNotReconnected("n2", "n3");
  }

  // This node was paused with one heartbeat in flight.
  @Test
  void onReply_afterLocalPause_keepsConnection() {
    missHeartbeats("n2", 1, 1);
    reconnector.onReply("n2", nanos(60));
    assertNotReconnected("n2");
  }

  // On a leader, closing an old connection takes longer than the minimum outage.
  @Test
  void onReply_duringSlowReconnect_causesNoFurtherReconnect() {
    missHeartbeats("slow", 1, 9);
    reconnector.onReply("slow", nanos(10));
    awaitReconnected("slow");
    for (int second = 10; second < 60; second++) {
      reconnector.onReply("slow", nanos(second));
      reconnector.onReply("n2", nanos(second));
    }
    connected.complete(null);
    assertNotReconnected("n2", "slow");
  }

  @Test
  void onNoReply_longOutage_logsTheLossOncePerOutage() {
    reconnector.onReply("n2", nanos(0));
    missHeartbeats("n2", 1, 6);
    assertThat(losses()).isEmpty();

    missHeartbeats("n2", 7, 100);
    assertThat(losses())
        .singleElement()
        .asString()
        .contains("member n2 has not answered peer heartbeats for 6 s");

    reconnector.onReply("n2", nanos(101));
    missHeartbeats("n2", 102, 120);
    assertThat(losses()).hasSize(2);
  }

  @Test
  void onNoReply_memberNeverSeen_getsTimeToStart() {
    missHeartbeats("n2", 1, 31);
    assertThat(losses()).isEmpty();

    missHeartbeats("n2", 32, 40);
    assertThat(losses()).hasSize(1);
  }

  private List<String> losses() {
    synchronized (log) { // the lock under which the appender adds events
      return log.list.stream()
          .map(ILoggingEvent::getFormattedMessage)
          .filter(line -> line.startsWith("event=member_lost "))
          .toList();
    }
  }

  private void missHeartbeats(String member, int from, int to) {
    for (int second = from; second <= to; second++) {
      reconnector.onNoReply(member, nanos(second));
    }
  }

  private void awaitReconnected(String... members) {
    await()
        .atMost(TestCluster.TIMEOUT)
        .untilAsserted(() -> assertThat(reconnected).containsExactly(members));
  }

  // Reconnects happen in the order of the returns, so a last one flushes the queue.
  private void assertNotReconnected(String... members) {
    missHeartbeats("last", 100, 109);
    reconnector.onReply("last", nanos(110));
    await().atMost(TestCluster.TIMEOUT).until(() -> reconnected.contains("last"));
    assertThat(reconnected.subList(reconnected.contains("slow") ? 1 : 0, reconnected.size()))
        .doesNotContain(members)
        .containsExactly("last");
  }

  private static long nanos(int second) {
    return Duration.ofSeconds(second).toNanos();
  }
}
