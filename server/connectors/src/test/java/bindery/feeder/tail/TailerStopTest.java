package bindery.feeder.tail;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.apiclient.ServerList;
import bindery.base.Scheduler;
import bindery.base.TestSchedulers;
import bindery.dhcpd.DhcpdFeeder;
import bindery.feeder.FeederEnvironment;
import bindery.kea.FakeCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the time that a stopping tailer leaves for the detection of a snapshot. */
final class TailerStopTest {
  private static final Duration POLL = Duration.ofMillis(20);

  private final AtomicLong aheadMillis = new AtomicLong();
  private final Scheduler scheduler =
      TestSchedulers.withClocks(
          () -> System.currentTimeMillis() + aheadMillis.get(), System::nanoTime);

  @Test
  void stop_justAfterTheClockHasStepped_savesTheNewTime(@TempDir Path directory) throws Exception {
    long steppedSeconds;
    try (FakeCluster cluster = new FakeCluster();
        ServerList servers = new ServerList(List.of(cluster.address()))) {
      LeaseFileTailer tailer = newTailer(directory, servers);
      FutureTask<Boolean> run =
          new FutureTask<>(
              () -> {
                tailer.run();
                return true;
              });
      new Thread(run, "tailer").start();
      try {
        await().until(tailer::isCaughtUp);
        aheadMillis.set(Duration.ofHours(1).toMillis());
        steppedSeconds = scheduler.instant().getEpochSecond();
      } finally {
        tailer.runtime().stop();
        await().until(run::isDone);
      }
    }

    String hostTime = Files.readString(directory.resolve("position.session")).split(" ", -1)[1];
    assertThat(Long.parseLong(hostTime)).isGreaterThanOrEqualTo(steppedSeconds);
  }

  private LeaseFileTailer newTailer(Path directory, ServerList servers) throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("dhcpd6.leases"), "authoring-byte-order little-endian;\n");
    Optional<Path> position = Optional.of(directory.resolve("position"));
    return new DhcpdFeeder(
            new TailerOptions("one", "dhcpd", file, true, POLL, position, Duration.ofSeconds(10)),
            Optional.empty(),
            FeederEnvironment.of(scheduler, Map.of()))
        .newTailer(servers, servers, line -> {});
  }
}
