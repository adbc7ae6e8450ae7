package bindery.simulator.day;

import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.feeder.FeederEnvironment;
import bindery.feeder.tail.LeaseFileTailer;
import bindery.feeder.tail.TailerOptions;
import bindery.kea.csv.KeaLeaseJournal;
import bindery.kea.lease.RelayVariables;
import bindery.simulator.cluster.SimulatedNode;
import bindery.simulator.kea.KeaModel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Runs {@code bindery feed kea-csv --follow --position}. */
final class CsvFeeder implements Feeder {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private final LeaseFileTailer tailer;

  CsvFeeder(KeaModel kea, Path stateDirectory, ServerList servers, FeederEnvironment environment) {
    TailerOptions options =
        new TailerOptions(
            SimulatedNode.SOURCE,
            "kea-csv",
            kea.leaseFile(),
            /* isAuthoritative= */ true,
            POLL_INTERVAL,
            Optional.of(stateDirectory.resolve("position")),
            Duration.ofSeconds(10));
    tailer =
        new LeaseFileTailer(
            options,
            new KeaLeaseJournal(
                kea.leaseFile(),
                POLL_INTERVAL,
                () -> RelayVariables.NONE,
                environment.scheduler()::nanoTime),
            servers,
            servers,
            line -> {},
            heartbeat -> List.of(),
            environment);
    tailer.confirmFileWith(kea::isRunning);
  }

  @Override
  public void run() throws IOException, ApiException, InterruptedException {
    tailer.run();
  }

  @Override
  public void stop() {
    tailer.stop();
  }

  @Override
  public void reload() {
    tailer.requestResync();
  }
}
