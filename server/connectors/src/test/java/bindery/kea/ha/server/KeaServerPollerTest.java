package bindery.kea.ha.server;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.SystemScheduler;
import bindery.kea.ha.server.KeaHaClient.HaStatus;
import bindery.model.LeaseKey;
import com.fasterxml.jackson.databind.JsonNode;
import java.net.ConnectException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which changes of a server the poller reports as a possible loss of updates. */
class KeaServerPollerTest {
  @TempDir private Path directory = Path.of("");

  // In seconds. The handoff to and from the poller's thread orders all accesses.
  private long now = 1_000;
  private long started = 900;
  private long reloaded = 950;
  private long delay;
  private String state = "passive-backup";
  private boolean isPartnerSilent;
  private long unsentUpdates;
  private boolean isStopped;

  @Test
  void poll_afterSlowPoll_reportsNoChange() throws Exception {
    assertThat(afterSlowPoll().poll().changes()).isEmpty();
  }

  @Test
  void poll_restartAfterSlowPoll_reportsIt() throws Exception {
    KeaServerPoller poller = afterSlowPoll();
    started = now;
    reloaded = now;
    assertThat(poller.poll().changes()).singleElement().asString().contains("restarted");
  }

  @Test
  void poll_reloadAfterSlowPoll_reportsIt() throws Exception {
    KeaServerPoller poller = afterSlowPoll();
    reloaded = now;
    assertThat(poller.poll().changes()).singleElement().asString().contains("reloaded");
  }

  @Test
  void poll_afterLateHeartbeat_reportsNoChange() throws Exception {
    state = "hot-standby";
    KeaServerPoller poller = afterFirstPoll();
    isPartnerSilent = true;
    assertThat(poller.poll().changes()).isEmpty();
    isPartnerSilent = false;
    assertThat(poller.poll().changes()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"partner-down", "communication-recovery", "terminated"})
  void poll_afterServingAlone_reportsIt(String standaloneState) throws Exception {
    state = "load-balancing";
    KeaServerPoller poller = afterFirstPoll();
    state = standaloneState;
    assertThat(poller.poll().changes()).isEmpty();
    state = "load-balancing";
    assertThat(poller.poll().changes()).singleElement().asString().contains("partner again");
  }

  @Test
  void poll_afterServingAloneBetweenTwoPolls_reportsItOnce() throws Exception {
    state = "hot-standby";
    KeaServerPoller poller = afterFirstPoll();
    unsentUpdates = 1;
    isPartnerSilent = true; // late heartbeats must not postpone the reconciliation
    assertThat(poller.poll().changes()).isEmpty();
    assertThat(poller.poll().changes()).singleElement().asString().contains("partner again");
    assertThat(poller.poll().changes()).isEmpty();
  }

  @Test
  void poll_serverStopsAfterLateHeartbeat_mayHaveServedAlone() throws Exception {
    state = "hot-standby";
    isPartnerSilent = true;
    KeaServerPoller poller = afterFirstPoll();
    isStopped = true;
    assertThat(poller.poll().unreachable()).hasSize(1);
  }

  private KeaServerPoller afterFirstPoll() throws Exception {
    KeaServerPoller poller =
        new KeaServerPoller(
            List.of(new SlowKea()), new UnsyncedServerTracker(directory), new ManualClock());
    assertThat(poller.poll().changes()).isEmpty();
    return poller;
  }

  private KeaServerPoller afterSlowPoll() throws Exception {
    KeaServerPoller poller = afterFirstPoll();
    delay = 8;
    assertThat(poller.poll().changes()).isEmpty();
    delay = 0;
    return poller;
  }

  /** Reports its uptime {@code delay} seconds after its clock. */
  private final class SlowKea implements KeaServer {
    @Override
    public URI uri() {
      return URI.create("http://kea.example/");
    }

    @Override
    public HaStatus fetchStatus() throws ConnectException {
      if (isStopped) {
        throw new ConnectException("connection refused");
      }
      Instant clock = Instant.ofEpochSecond(now);
      now += delay;
      return new HaStatus(
          List.of(state),
          Set.of("kea"),
          Set.of(),
          isPartnerSilent,
          clock,
          now - started,
          now - reloaded,
          unsentUpdates);
    }

    @Override
    public boolean refusesConnections() {
      return isStopped;
    }

    @Override
    public List<JsonNode> fetchPage(String from, int limit) {
      return List.of();
    }

    @Override
    public Optional<JsonNode> fetchLease(LeaseKey key) {
      return Optional.empty();
    }
  }

  private final class ManualClock extends SystemScheduler {
    @Override
    public Instant instant() {
      return Instant.ofEpochSecond(now);
    }

    @Override
    public long nanoTime() {
      return Duration.ofSeconds(now).toNanos();
    }

    @Override
    public void sleep(Duration duration) {
      now += duration.toSeconds();
    }
  }
}
