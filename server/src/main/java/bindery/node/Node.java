package bindery.node;

import bindery.admin.AdminService;
import bindery.admin.HealthMetrics;
import bindery.admin.HttpEndpoint;
import bindery.admin.LastHour;
import bindery.admin.NodeFacts;
import bindery.admin.ReadinessWatch;
import bindery.admin.ReplicaMetrics;
import bindery.admin.SourceWatch;
import bindery.admin.StatusJson;
import bindery.admin.StatusPage;
import bindery.admin.StoreMetrics;
import bindery.feed.FeedService;
import bindery.file.Closing;
import bindery.file.ProgramVersion;
import bindery.grpc.ApiServer;
import bindery.http.HttpListener;
import bindery.kea.ha.HaConnector;
import bindery.kea.ha.HaOptions;
import bindery.leasequery.LeasequeryMetrics;
import bindery.leasequery.LeasequeryOptions;
import bindery.leasequery.LeasequeryPorts;
import bindery.leasequery.LeasequeryServer;
import bindery.model.FutureFailure;
import bindery.raft.Replica;
import bindery.watch.WatchService;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running node: its parts, started in order and stopped in reverse.
 *
 * <p>HTTP comes first and goes last, so that health answers throughout; then the replica with its
 * store, then the leasequery front, then the API, then the endpoint for Kea. When a part cannot go
 * on, the process ends: whoever supervises it starts it again from what is on disk.
 */
final class Node implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Node.class);

  private static final Duration OTHER_PARTS_STOP_MAX =
      ApiServer.CLOSE_MAX
          .plus(Replica.CLOSE_MAX)
          .plus(HttpListener.CLOSE_MAX)
          .plus(HaConnector.CLOSE_MAX);

  /** Between a fatal fault and the end of the process: as long as all parts may take to close. */
  static final Duration FATAL_STOP_MAX = LeasequeryServer.CLOSE_MAX.plus(OTHER_PARTS_STOP_MAX);

  /** How long a second one to stop the node waits for the first. */
  static final Duration STOP_MAX = Duration.ofSeconds(70);

  /** How far the node is. */
  enum State {
    STARTING,
    SERVING,
    STOPPING
  }

  private final ConfigSource source;
  private final NodeConfig config;
  private final PrometheusRegistry metrics = new PrometheusRegistry();

  // The node may have to stop while it starts.
  private final Closing parts =
      new Closing(
          (part, e) -> LOG.error("event=stop_failed part={}", part.getClass().getSimpleName(), e));

  private final CountDownLatch startEnded = new CountDownLatch(1);
  private final CountDownLatch ended = new CountDownLatch(1);
  private final AtomicReference<@Nullable String> fault = new AtomicReference<>();
  private final AtomicReference<State> state = new AtomicReference<>(State.STARTING);
  private final StatusPage page = new StatusPage();
  private final NodeHealth health = new NodeHealth(state::get);
  private volatile @Nullable NodeTls tls;
  private volatile @Nullable LeasequeryServer front;
  private volatile @Nullable KeaEndpoint keaEndpoint;

  private Node(ConfigSource source, NodeConfig config) {
    this.source = source;
    this.config = config;
  }

  /**
   * Starts all parts.
   *
   * @param source what the configuration was read from; its file is watched
   * @throws NodeStartException if one cannot start; the others are stopped again
   */
  static Node start(ConfigSource source, NodeConfig config) throws NodeStartException {
    Node node = new Node(source, config);
    try {
      node.startParts();
      return node;
    } catch (IOException | RuntimeException | OutOfMemoryError e) {
      node.close();
      throw new NodeStartException(
          MemoryWatch.shortage(e).orElseGet(() -> String.valueOf(e.getMessage())), e);
    } finally {
      node.startEnded.countDown();
    }
  }

  /** Takes in what was started; closes it instead if the node has to stop meanwhile. */
  private <T extends AutoCloseable> T add(T part) throws IOException {
    if (!parts.addOrClose(part, () -> state.get() == State.STARTING)) {
      throw stopped();
    }
    return part;
  }

  private IOException stopped() {
    String reason = fault.get();
    return new IOException(reason == null ? "told to stop during the start" : reason);
  }

  private void startParts() throws IOException {
    LOG.info(
        "event=starting version={} cluster={} node={} data={}",
        ProgramVersion.get(),
        config.seat().cluster(),
        config.seat().node(),
        config.seat().data());
    OpenFiles.check(config);
    AnswerMemory.tightness(
            AnswerMemory.direct(),
            config.leasequery().limits(),
            config.leasequery().active().maxSubscriptions())
        .ifPresent(text -> LOG.warn("event=answer_memory_tight {}", text));
    add(MemoryWatch.start(this::fail));
    Optional<NodeTls> secured = startTls();
    HealthMetrics.register(metrics, config.seat().node(), ProgramVersion.get(), health);
    add(HttpEndpoint.start(config.http(), health, metrics, page));
    LeasequeryOptions options = PartOptions.leasequery(config, secured);
    LeasequeryPorts ports = add(LeasequeryPorts.take(options));
    Replica replica = startReplica(secured);
    LeasequeryServer leasequery = startLeasequery(ports, options, replica);
    startApi(replica, leasequery, secured);
    startKeaEndpoint(secured);
    if (!state.compareAndSet(State.STARTING, State.SERVING)) {
      throw stopped();
    }
    LOG.info("event=serving node={}", config.seat().node());
  }

  private Optional<NodeTls> startTls() throws IOException {
    if (config.tls().isEmpty()) {
      return Optional.empty();
    }
    NodeTls secured =
        add(NodeTls.start(config.tls().get(), config.seat().cluster(), config.seat().node()));
    tls = secured;
    health.watch(secured);
    secured.register(metrics);
    return Optional.of(secured);
  }

  private Replica startReplica(Optional<NodeTls> secured) throws IOException {
    Replica replica = add(Replica.start(PartOptions.replica(config, secured), this::fail));
    health.watch(replica);
    secured.ifPresent(own -> own.admit(replica::isMember));
    ReplicaMetrics.register(metrics, replica);
    StoreMetrics.register(metrics, replica.store()::view);
    add(SourceWatch.start(replica.store()::view));
    return replica;
  }

  private LeasequeryServer startLeasequery(
      LeasequeryPorts ports, LeasequeryOptions options, Replica replica) throws IOException {
    LeasequeryServer leasequery =
        add(
            LeasequeryServer.start(
                ports,
                options,
                new ReplicaBarrier(replica),
                replica.store()::view,
                replica.store(),
                e -> fail("the store cannot be trusted: " + e.getMessage())));
    front = leasequery;
    health.watch(leasequery);
    var unused =
        leasequery
            .listening()
            .exceptionally(
                e -> {
                  fail(String.valueOf(FutureFailure.cause(e).getMessage()));
                  return null;
                });
    LeasequeryMetrics.register(
        metrics, leasequery.stats(), leasequery.withheld(), leasequery::staleReads);
    add(ConfigWatch.start(source, config, leasequery::setRequestors));
    return leasequery;
  }

  private void startApi(Replica replica, LeasequeryServer leasequery, Optional<NodeTls> secured)
      throws IOException {
    NodeFacts facts =
        new NodeFacts(
            config.seat().node(),
            ProgramVersion.get(),
            leasequery.stats()::connections,
            leasequery.stats()::answersInProgress,
            health,
            this::warnings,
            config.feed().given());
    showPage(facts, replica, leasequery);
    AdminService admin = add(new AdminService(replica, facts));
    WatchService watch = add(new WatchService(replica.store(), replica.store()::view));
    ApiServer api =
        add(
            ApiServer.start(
                config.api(),
                FeedService.of(replica, metrics),
                List.of(admin, watch),
                secured.map(NodeTls::api),
                metrics));
    add(ReadinessWatch.start(health, api::setReady));
  }

  private void startKeaEndpoint(Optional<NodeTls> secured) throws IOException {
    if (config.keaHa().isEmpty()) {
      return;
    }
    List<String> problems = new ArrayList<>();
    HaOptions options =
        config.keaHa().get().options(config.seat().node(), config.seat().data(), problems);
    if (!problems.isEmpty()) {
      throw new IOException(String.join("; ", problems));
    }
    keaEndpoint =
        add(
            KeaEndpoint.start(
                options, config.api(), secured.map(NodeTls::ownApi).orElse(null), metrics));
  }

  private void showPage(NodeFacts facts, Replica running, LeasequeryServer leasequery)
      throws IOException {
    LastHour hour = add(NodeFigures.start(running, leasequery.stats()));
    page.show(
        new StatusJson(
            facts,
            config.http(),
            running,
            leasequery.stats()::answersUnderWay,
            Logging.recentEvents(),
            hour));
  }

  private List<String> warnings() {
    List<String> warnings = new ArrayList<>(config.warnings());
    LeasequeryServer running = front;
    if (running != null && running.isLoopbackOnly()) {
      warnings.add(
          "leasequery.requestors names nobody: only this host may ask (name the relays there)");
    }
    NodeTls secured = tls;
    if (secured != null) {
      warnings.addAll(secured.warnings());
    }
    KeaEndpoint endpoint = keaEndpoint;
    if (endpoint != null) {
      endpoint.fault().ifPresent(warnings::add);
    }
    warnings.addAll(health.warnings());
    return warnings;
  }

  /** Notes that the node cannot go on, and lets it end. The first reason counts. */
  private void fail(String reason) {
    if (fault.compareAndSet(null, reason)) {
      LOG.error("event=fatal {}", reason);
      Thread last =
          new Thread(
              () -> {
                try {
                  if (!ended.await(FATAL_STOP_MAX.toSeconds(), TimeUnit.SECONDS)
                      || !startEnded.await(FATAL_STOP_MAX.toSeconds(), TimeUnit.SECONDS)) {
                    Runtime.getRuntime().halt(1);
                  }
                } catch (InterruptedException e) {
                  Runtime.getRuntime().halt(1);
                }
              },
              "fatal");
      last.setDaemon(true);
      Thread stop = new Thread(this::close, "fatal-stop");
      stop.setDaemon(true);
      try {
        last.start();
        stop.start();
      } catch (OutOfMemoryError e) {
        Runtime.getRuntime().halt(1); // it lacks threads to stop with: it ends as by a crash
      }
    }
  }

  /** Waits until the node has stopped. Returns {@link #exitCode}. */
  int awaitEnd() throws InterruptedException {
    ended.await();
    return exitCode();
  }

  /** The exit code: 0 as asked, 1 after a fault. */
  int exitCode() {
    return fault.get() == null ? 0 : 1;
  }

  /**
   * Stops all parts, in the reverse order of their start. A second call waits for the first, for
   * {@link #STOP_MAX} at most.
   */
  @Override
  public void close() {
    if (state.getAndSet(State.STOPPING) == State.STOPPING) {
      awaitStopped();
      return;
    }
    LOG.info("event=stopping node={}", config.seat().node());
    parts.now();
    LOG.info("event=stopped node={}", config.seat().node());
    ended.countDown();
  }

  private void awaitStopped() {
    try {
      if (!ended.await(STOP_MAX.toSeconds(), TimeUnit.SECONDS)) {
        LOG.error("event=stop_slow not stopped within {} s", STOP_MAX.toSeconds());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
