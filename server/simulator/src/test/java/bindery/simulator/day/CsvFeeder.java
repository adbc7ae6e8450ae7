package bindery.simulator.day;

import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.feeder.FeederEnvironment;
import bindery.feeder.tail.LeaseFileTailer;
import bindery.feeder.tail.TailerOptions;
import bindery.kea.KeaCsvFeeder;
import bindery.kea.check.LeaseFileChecks;
import bindery.kea.config.KeaConfigMonitor;
import bindery.simulator.cluster.SimulatedNode;
import bindery.simulator.judge.Story;
import bindery.simulator.kea.HaUpdate;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Runs {@code bindery feed kea-csv --follow --position} as its service does. It finds the lease
 * file in Kea's configuration, imports the links and checks Kea. It has no control socket.
 */
final class CsvFeeder implements Feeder {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

  private final String name;
  private final Host host;
  private final ServerList servers;
  private final FeederEnvironment environment;
  private final Story story;

  private Optional<LeaseFileTailer> tailer = Optional.empty();

  CsvFeeder(
      String name, Host host, ServerList servers, FeederEnvironment environment, Story story) {
    this.name = name;
    this.host = host;
    this.servers = servers;
    this.environment = environment;
    this.story = story;
  }

  @Override
  public void run() throws IOException, ApiException, InterruptedException {
    KeaConfigMonitor monitor =
        new KeaConfigMonitor(
            Optional.empty(),
            Optional.of(host.kea().configFile()),
            List.of(),
            environment.variables(),
            environment.scheduler());
    Path file = LeaseFileChecks.locate(monitor.poll(), environment.variables());
    TailerOptions options =
        new TailerOptions(
            SimulatedNode.SOURCE,
            name,
            file,
            /* isAuthoritative= */ true,
            POLL_INTERVAL,
            Optional.of(host.positionFile()),
            CALL_TIMEOUT);
    KeaCsvFeeder feeder = new KeaCsvFeeder(options, monitor, Set.of(), this::report, environment);
    tailer = Optional.of(feeder.newTailer(servers, servers));
    tailer.get().run();
  }

  private void report(String line) {
    if (line.startsWith("starting a full resync")) {
      story.addReaction("The feeder on host " + host.name() + " starts a full resync");
    }
  }

  @Override
  public void stop() {
    tailer.ifPresent(running -> running.runtime().stop());
  }

  @Override
  public void reload() {
    tailer.ifPresent(LeaseFileTailer::reload);
  }

  @Override
  public void receive(HaUpdate update) {}
}
