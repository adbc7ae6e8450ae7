package bindery.kea.ha;

import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.base.BackgroundRunner;
import bindery.base.Scheduler;
import bindery.feeder.FeedOptions;
import bindery.feeder.FeederEnvironment;
import bindery.feeder.FeederRuntime;
import bindery.feeder.LongRunningFeeder;
import bindery.feeder.SourceWatcher;
import bindery.feeder.SweepCount;
import bindery.http.HttpListener;
import bindery.kea.KeaTasks;
import bindery.kea.check.HaPeerChecks;
import bindery.kea.check.KeaChecker;
import bindery.kea.check.LeaseFileChecks;
import bindery.kea.config.KeaConfigMonitor;
import bindery.kea.config.KeaRequirement;
import bindery.kea.ha.feed.HaFeed;
import bindery.kea.ha.listener.HaListener;
import bindery.kea.ha.options.HaOptions;
import bindery.kea.ha.options.TrackingLimits;
import bindery.kea.ha.reconcile.ReconciliationReporter;
import bindery.kea.ha.server.KeaClient;
import bindery.kea.ha.state.AsyncFileWriter;
import bindery.kea.ha.state.GapFile;
import bindery.kea.ha.state.HaContext;
import bindery.kea.ha.state.KeaClock;
import bindery.v1.Finding;
import bindery.v1.JobStatus;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Feeds Kea's lease updates to the cluster by acting as a backup server in Kea's high availability
 * (HA) setup. It also reconciles the cluster with Kea at startup, after each gap, periodically and
 * on request. Memory is bounded by the feed window, one page of leases and Kea's pending requests.
 */
public final class KeaHaFeeder implements LongRunningFeeder {
  /** Maximum time to close the listener, the feed and the state files. */
  public static final Duration STOP_TIMEOUT =
      HaFeed.DRAIN_TIMEOUT
          .plus(HttpListener.CLOSE_TIMEOUT.multipliedBy(2)) // once to stop listening, once to close
          .plusSeconds(AsyncFileWriter.CLOSE_TIMEOUT_SECONDS);

  private static final Logger LOG = LoggerFactory.getLogger(KeaHaFeeder.class);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration SWEEP_COUNT_TIMEOUT = Duration.ofMinutes(30);
  private static final Duration ACK_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration SAVE_INTERVAL = Duration.ofSeconds(1);
  private static final int QUEUED_BYTES_MAX = 24 << 20;

  private final HaOptions options;
  private final HaTransport transport;
  private final FeederEnvironment environment;
  private final List<KeaClient> keaClients;
  private final KeaConfigMonitor config;
  private final FeederRuntime runtime;
  private final HaContext context;
  private final GapFile gapFile;
  private final HaFeed feed;
  private final ReconciliationReporter reporter;
  private final HaEngine engine;
  private final BackgroundRunner starter;

  private volatile Consumer<InetSocketAddress> onListening = address -> {};
  private volatile @Nullable HaListener listener;
  private volatile @Nullable IOException startFailure;

  @GuardedBy("this") private boolean isStopping;

  /**
   * Creates the feeder without starting it, and loads the gap of an earlier run.
   *
   * @param servers the nodes to feed; the caller closes them
   * @param adminServers the same nodes, for other calls; the caller closes them
   * @throws IOException if the state directory cannot be used
   */
  public KeaHaFeeder(HaOptions options, ServerList servers, ServerList adminServers)
      throws IOException {
    this(
        options,
        TrackingLimits.DEFAULT,
        new HttpTransport(options),
        FeederEnvironment.system(),
        servers,
        adminServers);
  }

  /** Creates a feeder with other limits, or in a simulation. */
  public KeaHaFeeder(
      HaOptions options,
      TrackingLimits limits,
      HaTransport transport,
      FeederEnvironment environment,
      ServerList servers,
      ServerList adminServers)
      throws IOException {
    this.options = options;
    this.transport = transport;
    this.environment = environment;
    Scheduler scheduler = environment.scheduler();
    Path directory = options.stateDirectory();
    keaClients = options.keaUrls().stream().map(transport::clientFor).toList();
    config =
        new KeaConfigMonitor(
            options.controlSocket(),
            options.configuration(),
            keaClients,
            environment.variables(),
            scheduler);
    KeaClock keaClock = new KeaClock(scheduler, scheduler::nanoTime);
    runtime =
        new FeederRuntime(
            new FeederRuntime.Options(
                "kea",
                options.source(),
                options.feeder(),
                directory,
                Optional.of(directory.resolve("last-session")),
                Optional.of(directory.resolve("cluster")),
                CALL_TIMEOUT,
                FeedOptions.DEFAULT
                    .withItemListener(config::onItem)
                    .withSourceClock(keaClock::knownMillis)
                    .withWindow(limits.queued(), QUEUED_BYTES_MAX)
                    .withTimeouts(OPEN_TIMEOUT, ACK_TIMEOUT)),
            servers,
            adminServers,
            environment);
    context =
        HaContext.create(
            options,
            runtime.coverage(),
            runtime.pages().registry(),
            keaClock,
            scheduler,
            config::relayVariables);
    gapFile = GapFile.open(directory, context.gaps(), scheduler);
    feed = new HaFeed(runtime, options, context, gapFile, this::stopInput);
    reporter = new ReconciliationReporter(context.metrics(), this::awaitSweep, scheduler);
    engine =
        HaEngine.create(
            options,
            limits,
            context,
            keaClients,
            feed,
            runtime.admin(),
            reporter::report,
            runtime::areLinksImported);
    starter = scheduler.newRunner("kea-start");
    runtime
        .pages()
        .setDetails(
            () -> reporter.text() + "next reconciliation: " + engine.loop().describeNext() + "\n");
  }

  /** Sets who learns the bound address once the feeder listens. Call it before {@link #run}. */
  public void onListening(Consumer<InetSocketAddress> callback) {
    onListening = callback;
  }

  @Override
  public FeederRuntime runtime() {
    return runtime;
  }

  @Override
  public void run() throws IOException, ApiException, InterruptedException {
    boolean hasCrashed = false;
    try {
      runtime.start();
      var unused = starter.schedule("kea-start", Duration.ZERO, this::startOrStop);
      runtime.lifecycle().run(feed, OptionalLong.empty());
    } catch (RuntimeException | Error e) {
      hasCrashed = true;
      LOG.error(
          "event=kea_feed_died the feeding thread has died, so the feeder stops; report a bug", e);
      throw e;
    } finally {
      close(hasCrashed);
    }
    IOException failure = startFailure;
    if (failure != null) {
      throw failure;
    }
  }

  private void startOrStop() throws InterruptedException {
    // The feeder cannot queue an update without a session.
    feed.awaitOpen();
    try {
      startInput();
    } catch (IOException e) {
      startFailure = e;
      runtime.stop();
    } catch (RuntimeException | Error e) {
      startFailure = new IOException("internal error at startup (report a bug): " + e, e);
      runtime.stop();
    }
  }

  private synchronized void startInput() throws IOException {
    if (isStopping) {
      return;
    }
    HaListener started = transport.listen(engine.commands(), runtime.pages(), context);
    listener = started;
    context.gaps().openAtStart();
    if (feed.isLagging() && !runtime.guard().isWaiting()) {
      LOG.warn(
          "event=kea_cluster_unreachable cannot open a feed session on any of {} yet; retrying."
              + " Kea's updates are still acknowledged and will be reconciled later",
          runtime.addresses());
    }
    engine.loop().start();
    startKeaTasks(started.address());
    runtime.watchSource(
        newestGrant -> {
          // Unlike a request, a gap keeps the pauses between reconciliations, which protect Kea.
          context.gaps().open(SourceWatcher.IMPORTED);
          return true; // Kea itself has the newest leases
        });
    runtime.repeat(
        "kea-last-grants",
        () -> {
          engine.recentGrants().save();
          return SAVE_INTERVAL;
        });
    engine.leaseFile().start(this::locateLeaseFile, runtime.guard()::isGuest);
    onListening.accept(started.address());
  }

  private void startKeaTasks(InetSocketAddress address) {
    KeaChecker checker =
        new KeaChecker(
            config,
            new HaPeerChecks(
                address,
                options.keaUrls(),
                options.security().tlsFiles(),
                context.metrics()::leaseUpdates),
            options.accepted(),
            Optional.of(options.stateDirectory().resolve("checks")),
            context.scheduler()::nanoTime);
    checker.includeProblems(engine.missed()::problems);
    checker.includeProblems(this::findRefusedPasswords);
    KeaTasks tasks =
        new KeaTasks(
            runtime,
            config,
            change ->
                LOG.info(
                    "event=kea_link {} (while importing links from Kea's configuration into the"
                        + " cluster)",
                    change),
            line -> LOG.info("event=kea_links {}", line));
    tasks.links().onBackupAck(context.commitWait()::update);
    tasks.start(
        checker,
        findings -> {
          // The feeder reconciles every minute while a check shows that updates do not arrive.
          engine.unreported().setSuspected(findings.stream().anyMatch(Finding::getMissesUpdates));
          return findings;
        });
  }

  private Map<KeaRequirement, String> findRefusedPasswords() {
    Map<KeaRequirement, String> problems = new EnumMap<>(KeaRequirement.class);
    List<String> refusing =
        keaClients.stream().filter(KeaClient::hasRefusedPassword).map(KeaClient::name).toList();
    if (!refusing.isEmpty()) {
      problems.put(KeaRequirement.KEA_PASSWORD, HaPeerChecks.describeRefusedPassword(refusing));
    }
    if (context.refusedPassword().isCurrent()) {
      problems.put(
          KeaRequirement.FEEDER_PASSWORD, "the feeder refuses the password that Kea sends");
    }
    return problems;
  }

  // A configuration from Kea's HA listener may name the files of another host.
  private Path locateLeaseFile() throws IOException, InterruptedException {
    if (options.configuration().isEmpty() && options.controlSocket().isEmpty()) {
      throw new IOException("it has neither Kea's configuration file nor its control socket");
    }
    return LeaseFileChecks.locate(config.poll(), environment.variables());
  }

  private Optional<JobStatus> awaitSweep() throws InterruptedException {
    if (runtime.guard().isGuest()) {
      return Optional.of(JobStatus.getDefaultInstance()); // a guest has no sweep
    }
    return SweepCount.await(
        runtime.admin(),
        options.source(),
        runtime.items().revision(),
        SWEEP_COUNT_TIMEOUT,
        context.scheduler());
  }

  @Override
  public void requestResync() {
    LOG.info(
        "event=kea_reconcile_requested a reconciliation was requested; it starts once Kea and the"
            + " cluster respond");
    engine.loop().requestReconciliation();
  }

  /** Also blocks for a few seconds if the listener is stuck. */
  @Override
  public boolean isResponding() {
    var unused = feed.isLagging(); // each update needs the feed's lock
    HaListener current = listener;
    return LongRunningFeeder.super.isResponding() && (current == null || current.isResponding());
  }

  private synchronized void stopInput() {
    if (isStopping) {
      return;
    }
    isStopping = true;
    starter.close();
    Optional.ofNullable(listener).ifPresent(HaListener::stopListening);
    engine.leaseFile().close();
    engine.loop().close();
    reporter.close();
    runtime.close();
  }

  // The listener closes after the feed has drained, so that Kea gets its responses.
  private void close(boolean hasCrashed) {
    stopInput();
    feed.close();
    HaListener started = listener;
    if (started != null) {
      started.close();
    }
    // After a crash, the next run must find the files as a killed process leaves them.
    if (started != null && !hasCrashed) {
      engine.recentGrants().onCleanStop();
      if (runtime.guard().isWaiting()) {
        gapFile.forgetIdleWait();
      }
    }
    gapFile.close();
  }
}
