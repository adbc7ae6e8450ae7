package bindery.simulator.day;

import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.feeder.FeederEnvironment;
import bindery.feeder.FeederPages;
import bindery.kea.ha.HaTransport;
import bindery.kea.ha.KeaHaFeeder;
import bindery.kea.ha.listener.HaCommandHandler;
import bindery.kea.ha.listener.HaListener;
import bindery.kea.ha.options.CommitWait;
import bindery.kea.ha.options.HaOptions;
import bindery.kea.ha.options.HaSecurity;
import bindery.kea.ha.options.TrackingLimits;
import bindery.kea.ha.server.KeaClient;
import bindery.kea.ha.state.HaContext;
import bindery.simulator.cluster.SimulatedNode;
import bindery.simulator.kea.HaUpdate;
import bindery.simulator.kea.KeaModelClient;
import bindery.simulator.kea.KeaSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Runs {@code bindery feed kea-ha} as its service does, but without HTTP. Its options have their
 * defaults. Only its queues and pages are smaller, in proportion to the site.
 */
final class HaFeeder implements Feeder, HaTransport {
  private static final InetSocketAddress ADDRESS =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), KeaSettings.FEEDER_PORT);
  private static final Duration ACK_WITHIN = Duration.ofSeconds(2);
  private static final Duration RECONCILE_EVERY = Duration.ofHours(1);
  private static final int PAGE_LEASES = 1_000;

  private final HaOptions options;
  private final TrackingLimits limits;
  private final List<KeaModelClient> keas;
  private final Consumer<String> onResponse;
  private final ServerList servers;
  private final FeederEnvironment environment;
  private Optional<KeaHaFeeder> feeder = Optional.empty();
  private boolean isStopping;
  private Optional<HaCommandHandler> listening = Optional.empty();

  /**
   * Creates the feeder.
   *
   * @param keas the servers in {@code --kea}
   * @param onResponse gets the response to each update
   */
  HaFeeder(
      String name,
      Host host,
      List<KeaModelClient> keas,
      Consumer<String> onResponse,
      TrackingLimits limits,
      ServerList servers,
      FeederEnvironment environment) {
    this.keas = keas;
    this.onResponse = onResponse;
    this.servers = servers;
    this.environment = environment;
    this.limits = limits;
    options =
        new HaOptions(
            SimulatedNode.SOURCE,
            name,
            ADDRESS,
            HaSecurity.INSECURE,
            keas.stream().map(KeaModelClient::uri).toList(),
            CommitWait.AUTO,
            ACK_WITHIN,
            RECONCILE_EVERY,
            Math.min(PAGE_LEASES, limits.conflicts()),
            host.stateDirectory(),
            Optional.of(host.kea().configFile()),
            /* controlSocket= */ Optional.empty(),
            Set.of());
  }

  @Override
  public void run() throws IOException, ApiException, InterruptedException {
    feeder = Optional.of(new KeaHaFeeder(options, limits, this, environment, servers, servers));
    if (!isStopping) {
      feeder.get().run();
    }
  }

  @Override
  public void stop() {
    isStopping = true;
    feeder.ifPresent(running -> running.runtime().stop());
  }

  @Override
  public void reload() {
    feeder.ifPresent(KeaHaFeeder::reload);
  }

  @Override
  public void receive(HaUpdate update) {
    var unused =
        listening.map(commands -> commands.handle(update.toCommand()).thenAccept(onResponse));
  }

  @Override
  public KeaClient clientFor(URI server) {
    return keas.stream().filter(kea -> kea.uri().equals(server)).findFirst().orElseThrow();
  }

  @Override
  public HaListener listen(HaCommandHandler commands, FeederPages pages, HaContext context) {
    listening = Optional.of(commands);
    return new HaListener() {
      @Override
      public InetSocketAddress address() {
        return ADDRESS;
      }

      @Override
      public boolean isResponding() {
        return listening.isPresent();
      }

      @Override
      public void stopListening() {
        listening = Optional.empty();
      }

      @Override
      public void close() {
        stopListening();
      }
    };
  }
}
