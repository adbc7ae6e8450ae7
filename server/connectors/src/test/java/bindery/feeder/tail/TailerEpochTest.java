package bindery.feeder.tail;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.base.TestSchedulers;
import bindery.dhcpd.DhcpdFeeder;
import bindery.feeder.FeederEnvironment;
import bindery.kea.FakeCluster;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a tailer without a saved position that starts a day behind, while the cluster is down. */
final class TailerEpochTest {
  private final FakeCluster cluster = new FakeCluster();
  private final ServerList servers = new ServerList(List.of(cluster.address()));
  private final AtomicLong behindMillis = new AtomicLong(Duration.ofDays(1).toMillis());
  private final LeaseFileTailer tailer;
  private final FutureTask<Boolean> run;

  TailerEpochTest(@TempDir Path directory) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("dhcpd6.leases"), "authoring-byte-order little-endian;\n");
    Duration poll = Duration.ofMillis(20);
    tailer =
        new DhcpdFeeder(
                new TailerOptions(
                    "one", "dhcpd", file, true, poll, Optional.empty(), Duration.ofSeconds(10)),
                Optional.empty(),
                FeederEnvironment.of(
                    TestSchedulers.withClocks(
                        () -> System.currentTimeMillis() - behindMillis.get(), System::nanoTime),
                    Map.of()))
            .newTailer(servers, servers, line -> {});
    run =
        new FutureTask<>(
            () -> {
              tailer.run();
              return true;
            });
  }

  @BeforeEach
  void start() {
    cluster.refuse(Status.UNAVAILABLE);
    new Thread(run, "tailer").start();
    await().until(() -> cluster.refusedStreams() >= 2);
  }

  @AfterEach
  void stop() {
    tailer.runtime().stop();
    await().until(run::isDone);
    servers.close();
    cluster.close();
  }

  private void correctClockAndConnect(long heldEpoch) {
    cluster.simulateOtherFeeder(heldEpoch);
    behindMillis.set(0);
    cluster.accept();
    await().until(() -> tailer.isCaughtUp() || run.isDone());
  }

  @Test
  void epochFromBeforeTheStart_isReplaced() {
    correctClockAndConnect(System.currentTimeMillis() - Duration.ofHours(1).toMillis());

    assertThat(tailer.isCaughtUp()).isTrue();
  }

  @Test
  void epochOfAFeederThatStartedLater_fencesThisOne() {
    correctClockAndConnect(System.currentTimeMillis());

    assertThat(run).isDone();
    assertThatThrownBy(run::get)
        .hasCauseInstanceOf(ApiException.class)
        .hasMessageContaining("held epoch");
  }
}
