package bindery.kea;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.apiclient.ServerList;
import bindery.base.Scheduler;
import bindery.base.TestSchedulers;
import bindery.feeder.FeederEnvironment;
import bindery.feeder.tail.LeaseFileTailer;
import bindery.feeder.tail.SavedPositionReader;
import bindery.feeder.tail.TailerOptions;
import bindery.kea.config.KeaConfigMonitor;
import bindery.kea.csv.KeaLeaseFileSimulator;
import bindery.kea.csv.KeaLeaseJournal;
import bindery.kea.lease.RelayVariables;
import bindery.v1.Finding;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;

/**
 * Provides tailer tests with a Kea lease file, a fake cluster and a way to run the tailer between
 * them.
 */
abstract class TailerTestBase {
  static final long CLTT = 1_788_000_000L;

  final Path directory;
  final KeaLeaseFileSimulator kea;
  final Path positionFile;
  final FakeCluster cluster = new FakeCluster();
  private final List<RunningTailer> runs = new CopyOnWriteArrayList<>();
  final List<String> statusLines = new CopyOnWriteArrayList<>();

  /** Advances the tailer's monotonic clock. */
  final AtomicLong skippedNanos = new AtomicLong();

  TailerTestBase(Path directory) throws IOException {
    this.directory = directory;
    kea = KeaLeaseFileSimulator.create(directory);
    positionFile = directory.resolve("position");
  }

  @AfterEach
  void stop() {
    cluster.resumeAcks();
    runs.forEach(RunningTailer::stop);
    cluster.close();
  }

  TailerOptions options() {
    return options(true);
  }

  TailerOptions options(boolean isAuthoritative) {
    return new TailerOptions(
        "kea1",
        "kea-csv",
        kea.base,
        isAuthoritative,
        Duration.ofMillis(20),
        Optional.of(positionFile),
        Duration.ofSeconds(10));
  }

  /** A tailer running on its own thread. */
  final class RunningTailer {
    private final ServerList servers = new ServerList(List.of(cluster.address()));
    private final ServerList adminServers = new ServerList(List.of(cluster.address()));
    private final LeaseFileTailer tailer;
    private final CompletableFuture<Void> completion = new CompletableFuture<>();

    RunningTailer(TailerOptions options) {
      this(options, Optional.empty(), Optional.empty());
    }

    RunningTailer(Optional<Path> controlSocket, Optional<Path> configuration) {
      this(options(), controlSocket, configuration);
    }

    private RunningTailer(
        TailerOptions options, Optional<Path> controlSocket, Optional<Path> configuration) {
      tailer =
          KeaTailers.create(
              options,
              new KeaConfigMonitor(
                  controlSocket, configuration, List.of(), Map.of(), Scheduler.system()),
              servers,
              adminServers,
              statusLines::add,
              FeederEnvironment.of(
                  TestSchedulers.withNanoTime(() -> System.nanoTime() + skippedNanos.get()),
                  Map.of()));
      Thread thread =
          new Thread(
              () -> {
                try {
                  tailer.run();
                  completion.complete(null);
                } catch (Exception e) {
                  completion.completeExceptionally(e);
                } finally {
                  servers.close();
                  adminServers.close();
                }
              },
              "follower");
      thread.setDaemon(true);
      thread.start();
      runs.add(this);
    }

    RunningTailer awaitCaughtUp() {
      await()
          .atMost(Duration.ofSeconds(20))
          .until(() -> tailer.isCaughtUp() || completion.isDone());
      assertThat(completion).isNotDone();
      return this;
    }

    void switchTo(Path file, Optional<String> loss) {
      tailer.switchTo(
          file,
          new KeaLeaseJournal(
              file, options().pollInterval(), () -> RelayVariables.NONE, System::nanoTime),
          loss);
    }

    List<Finding> findings() {
      return tailer.findings();
    }

    void requestResync() {
      tailer.reload();
    }

    void stop() {
      tailer.runtime().stop();
      await().atMost(Duration.ofSeconds(20)).until(completion::isDone);
    }

    Throwable failure() {
      assertThatThrownBy(() -> completion.get(20, TimeUnit.SECONDS))
          .isInstanceOf(ExecutionException.class);
      return completion.handle((nothing, failure) -> failure).join();
    }
  }

  RunningTailer start() {
    return new RunningTailer(options());
  }

  void awaitActiveLeases(Integer... numbers) {
    await()
        .atMost(Duration.ofSeconds(20))
        .untilAsserted(() -> assertThat(cluster.activeLeases()).containsExactlyInAnyOrder(numbers));
  }

  long savedLine() throws Exception {
    return SavedPositionReader.line(positionFile, options());
  }

  void awaitSavedLine(long line) {
    await()
        .atMost(Duration.ofSeconds(20))
        .ignoreExceptions()
        .untilAsserted(() -> assertThat(savedLine()).isEqualTo(line));
  }
}
