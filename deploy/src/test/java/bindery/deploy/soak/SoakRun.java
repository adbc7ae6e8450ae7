package bindery.deploy.soak;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.judge.BackupCheck;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.client.SimulatedRelayHop;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.kea.KeaSubnet;
import bindery.deploy.testbed.kea.KeaVersion;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.router.ParsedClientData;
import bindery.deploy.testbed.router.Router;
import bindery.deploy.testbed.router.SocketRequestor;
import bindery.simulator.world.Grant;
import bindery.simulator.world.Ledger;
import bindery.simulator.world.Sighting;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs three nodes, a real Kea with {@code kea-ha} and a subscribed Linux relay in real time, with
 * {@link SoakCustomers} and {@link SoakMaintenance}. Lifetimes, retention and the Raft log are so
 * short that each turns over within minutes.
 *
 * <p>Every second, the next node's answers must match Kea's replies, and every few seconds the
 * relay's routes must too ({@link FeedObserver}). A warning needs a restart as its cause. At the
 * end of two hours or more, the resources must be flat ({@link ResourceSampler}). The run prints
 * each fault at once, continues, and fails at its end.
 */
final class SoakRun {
  private static final Duration RESTART_INTERVAL = Duration.ofMinutes(15);
  private static final int RESTARTS_MIN = 8;
  // The caches and logs fill during the first hour, and only the second half of a run is judged.
  private static final Duration FLAT_LENGTH_MIN = Duration.ofHours(2);
  private static final int ROUTES_EVERY_SECONDS = 5;
  private static final int SAMPLE_EVERY_SECONDS = 23; // in step with no timer of a node
  private static final int HEAP_EVERY_SAMPLES = 8;
  private static final int QUERY_TIMEOUT_MILLIS = 30_000;
  private static final int FAULTS_PRINTED_MAX = 1_000;

  private final Testbed testbed;
  private final Duration length;
  private final Duration interval;
  private final RestartableProcess feeder;
  private final Router router;
  private final Instant start = Instant.now();
  private final Ledger<Grant> ledger = new Ledger<>();
  private final FeedObserver answers = new FeedObserver();
  private final FeedObserver routes = new FeedObserver();
  private final ResourceSampler resources;
  private final SoakMaintenance maintenance;
  private long faultCount;

  private SoakRun(Testbed testbed, Duration length, RestartableProcess feeder, Router router) {
    this.testbed = testbed;
    this.length = length;
    this.feeder = feeder;
    this.router = router;
    // A short trial of the drill has all kinds of restart too.
    boolean isShort = length.dividedBy(RESTART_INTERVAL) < RESTARTS_MIN;
    interval = isShort ? length.dividedBy(RESTARTS_MIN) : RESTART_INTERVAL;
    resources = new ResourceSampler(length);
    maintenance = new SoakMaintenance(testbed, length, interval);
  }

  static void run(Testbed testbed, Duration length, long seed) throws Exception {
    Router.createPorts(SoakCustomers.PORTS);
    // With these sizes and flushes, every cache and log of a node is full within the first hour.
    testbed
        .addStandardCluster()
        .set("leasequery.active", "any")
        .set("feed.retain-ended", "2m")
        .set("raft.snapshot-interval", "4s")
        .set("raft.kept-entries", 200)
        .set("store.cache", "8MiB")
        .set("store.scrub-interval", "10m");
    testbed.start(keaConfig());
    testbed.bindery("settings", "set", "--retain-history", "5m");
    RestartableProcess feeder =
        testbed.startFeeder(
            "kea-ha", "--accept=binding-variables", "--http", SoakWarnings.FEEDER_HTTP);
    feeder.awaitLog("event=kea_reconciled");
    List<String> servers = testbed.nodes().stream().map(Node::leasequeryAddress).toList();
    Router router = new Router(testbed, "relay", servers);
    List<String> options = new ArrayList<>(List.of("--http", SoakWarnings.RELAY_HTTP));
    SoakCustomers.PORTS.forEach(port -> options.add("--link=" + Router.linkAddress(port)));
    router.start(options.toArray(String[]::new)).awaitLog("mode=subscriptions");
    new SoakRun(testbed, length, feeder, router).play(seed);
  }

  private static KeaConfig keaConfig() throws IOException {
    KeaConfig config =
        new KeaConfig(KeaVersion.SID)
            .leaseFile(KeaConfig.LEASE_FILE, 300)
            .set("valid-lifetime", SoakCustomers.LIFETIME_SECONDS)
            .set("preferred-lifetime", SoakCustomers.LIFETIME_SECONDS)
            .withoutLeaseCache()
            .multiThreaded()
            .hook("lease_cmds")
            .haHookToFeeder();
    for (int port : SoakCustomers.PORTS) {
      // Kea reuses each prefix after about 20 minutes, and never reuses an address.
      config.subnets(
          KeaSubnet.numbered(port)
              .addresses("2001:db8:%d:0:1::/80".formatted(port))
              .prefixes("3fff:%d::/44".formatted(port), 56));
    }
    return config;
  }

  private void play(long seed) throws Exception {
    FutureTask<Boolean> schedule =
        new FutureTask<>(
            () -> {
              maintenance.run();
              return true;
            });
    Thread thread = new Thread(schedule, "maintenance");
    thread.setDaemon(true);
    thread.start();
    try (SoakCustomers customers = new SoakCustomers(seed, ledger);
        SoakWarnings warnings = new SoakWarnings(testbed, processes(testbed.nodes()))) {
      long secondsPerReport = interval.toSeconds();
      for (long second = 1; elapsed().compareTo(length) < 0 || !hasEnded(schedule); second++) {
        TimeUnit.MILLISECONDS.sleep(Duration.ofSeconds(second).minus(elapsed()).toMillis());
        hasEnded(schedule);
        customers.serve();
        check(second, warnings);
        if (second % secondsPerReport == 0) {
          report(customers);
        }
      }
      judgeResources();
      report(customers);
    }
    BackupCheck.run(testbed.program(), testbed.directory(), testbed.cluster().node(1).apiAddress());
    assertThat(faultCount).as("the number of faults; see the lines with FAULT").isZero();
  }

  // Throws the schedule's failure.
  private static boolean hasEnded(Future<Boolean> schedule) throws Exception {
    return schedule.isDone() && schedule.get();
  }

  private void check(long second, SoakWarnings warnings) throws IOException {
    maintenance.withServingNodes(nodes -> judgeAnswers(nodes.get((int) (second % nodes.size()))));
    if (second % ROUTES_EVERY_SECONDS == 0) {
      judgeRoutes();
    }
    if (second % SAMPLE_EVERY_SECONDS == 0) {
      boolean withHeap = second / SAMPLE_EVERY_SECONDS % HEAP_EVERY_SAMPLES == 0;
      maintenance.withServingNodes(nodes -> sample(nodes, withHeap));
      judgeWarnings(warnings);
    }
  }

  private void judgeAnswers(Node node) {
    long from = Instant.now().getEpochSecond();
    try {
      List<ParsedClientData> clients = new ArrayList<>();
      for (int port : SoakCustomers.PORTS) {
        clients.addAll(query(node, port));
      }
      long to = Instant.now().getEpochSecond();
      List<Sighting> seen = new ArrayList<>();
      for (ParsedClientData data : clients) {
        data.leases()
            .forEach(
                (lease, left) ->
                    seen.add(FeedObserver.ofAnswer(lease, data.client(), left.valid(), from, to)));
      }
      fault(node.name(), answers.judge(ledger.byAddress(), seen, from, to));
    } catch (IOException e) {
      fault(node.name(), List.of("a query failed: " + e));
    }
  }

  private static List<ParsedClientData> query(Node node, int port) throws IOException {
    byte[] link = SimulatedRelayHop.parseAddress(Router.linkAddress(port));
    SocketRequestor.Answer answer =
        SocketRequestor.send(
            node.leasequerySocketAddress(),
            SocketRequestor.byLink(link, false),
            QUERY_TIMEOUT_MILLIS,
            QUERY_TIMEOUT_MILLIS);
    if (answer.finalStatus() != 0) {
      throw new IOException("status " + answer.finalStatus());
    }
    return answer.clientData();
  }

  private void judgeRoutes() {
    long from = Instant.now().getEpochSecond();
    // The kernel can skip a route if the table changes during the listing, so two are joined.
    List<Sighting> seen = new ArrayList<>(router.sightings());
    seen.addAll(router.sightings());
    List<List<Grant>> prefixes =
        ledger.byAddress().stream().filter(it -> it.get(0).lease().startsWith("prefix/")).toList();
    fault("routes", routes.judge(prefixes, seen, from, Instant.now().getEpochSecond()));
  }

  private void judgeWarnings(SoakWarnings warnings) throws IOException {
    boolean wasExplained = maintenance.explainsWarnings();
    List<String> found = new ArrayList<>(warnings.logged());
    if (!wasExplained) {
      found.addAll(warnings.active());
    }
    if (wasExplained || maintenance.explainsWarnings()) {
      found.forEach(warning -> log("explained: " + warning));
    } else {
      fault("warning", found);
    }
  }

  private void judgeResources() {
    if (length.compareTo(FLAT_LENGTH_MIN) < 0) {
      log(
          "NOT CHECKED: the growth of resources, which needs a run of at least %d minutes"
              .formatted(FLAT_LENGTH_MIN.toMinutes()));
    } else {
      fault("resources", resources.growing());
    }
  }

  private void sample(List<Node> nodes, boolean withHeap) throws IOException {
    for (RestartableProcess process : processes(nodes)) {
      process.requireAlive();
      resources.sampleProcess(elapsed(), process);
      if (withHeap) {
        resources.sampleHeap(elapsed(), process);
      }
    }
    nodes.forEach(node -> resources.sampleDisk(elapsed(), node.process(), node.dataDirectory()));
    resources.sampleDisk(elapsed(), feeder, testbed.stateDirectory());
  }

  private List<RestartableProcess> processes(List<Node> nodes) {
    return Stream.concat(nodes.stream().map(Node::process), Stream.of(feeder, router.service()))
        .toList();
  }

  private Duration elapsed() {
    return Duration.between(start, Instant.now());
  }

  private void fault(String check, List<?> faults) {
    for (Object fault : faults) {
      if (++faultCount <= FAULTS_PRINTED_MAX) {
        log("FAULT " + check + ": " + fault);
      }
    }
  }

  private void report(SoakCustomers customers) {
    log(
        "%d faults; %s%n  answers: %s%n  routes: %s%nMedians of each quarter of the run:%n%s"
            .formatted(faultCount, customers, answers, routes, resources));
  }

  static void log(String text) {
    System.out.println(Instant.now().truncatedTo(ChronoUnit.SECONDS) + " " + text);
  }
}
