package bindery.kea.ha.server;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.SystemScheduler;
import bindery.kea.ha.server.KeaHaClient.HaStatus;
import bindery.model.LeaseKey;
import com.fasterxml.jackson.databind.JsonNode;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the poller detects restarts and reloads of a server that responds slowly. */
class KeaServerPollerTest {
  @TempDir private Path directory = Path.of("");

  // In seconds. The handoff to and from the poller's thread orders all accesses.
  private long now = 1_000;
  private long started = 900;
  private long reloaded = 950;
  private long delay;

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

  private KeaServerPoller afterSlowPoll() throws Exception {
    KeaServerPoller poller =
        new KeaServerPoller(
            List.of(new SlowKea()), new UnsyncedServerTracker(directory), new ManualClock());
    assertThat(poller.poll().changes()).isEmpty();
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
    public HaStatus fetchStatus() {
      Instant clock = Instant.ofEpochSecond(now);
      now += delay;
      return new HaStatus(
          List.of("passive-backup"),
          Set.of("kea"),
          Set.of(),
          false,
          clock,
          now - started,
          now - reloaded,
          0);
    }

    @Override
    public boolean refusesConnections() {
      return false;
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
