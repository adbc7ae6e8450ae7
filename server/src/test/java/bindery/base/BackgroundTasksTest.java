package bindery.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.Checkout;
import bindery.FreePorts;
import bindery.apiclient.ServerList;
import bindery.cli.cert.TestCertificates;
import bindery.client.ClientOptions;
import bindery.client.LeasequeryClient;
import bindery.client.UnreachableException;
import bindery.feeder.FeederEnvironment;
import bindery.feeder.tail.LeaseFileTailer;
import bindery.feeder.tail.TailerOptions;
import bindery.kea.FakeCluster;
import bindery.kea.KeaTailers;
import bindery.kea.config.KeaConfigMonitor;
import bindery.kea.csv.KeaCsvRows;
import bindery.kea.ha.FakeKeaHaServer;
import bindery.kea.ha.RunningHaFeeder;
import bindery.model.Duid;
import bindery.model.HostPort;
import bindery.node.Node;
import bindery.node.config.ConfigSource;
import bindery.raft.storage.BootstrapPermit;
import bindery.tls.CapturedLog;
import bindery.tls.TlsFiles;
import bindery.wire.ActiveQuery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** Makes the periodic tasks of a real node and of both Kea feeders throw. */
final class BackgroundTasksTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  // These tasks run other tasks as their steps.
  private static final Set<String> ROUNDS = Set.of("housekeeping");

  private static final Set<String> TASKS =
      Set.of(
          """
          configuration cluster-duid joining-members
          membership admission-heartbeats heartbeats disk-health metadata-repair join-marker
          unsaved-term checkpoint-marker
          removal-check checkpoint-expiry checkpoint-install checkpoint-cleanup
          read-barrier clock-skew divergence connection-stall local-stall follower-stall partition
          bootstrap snapshot jobs
          apply-lag slow-followers disk-check commit-watermark leader-loss-check store-scrub
          memory-probe tls-reload config-reload node-report problem-check readiness-check
          metric-history read-point-refresh active-query-check host-addresses
          source-changes link-import findings kea-maintenance kea-last-grants select-cluster
          """
              .split("\\s+"));

  private static final Set<String> TAILER_TASKS =
      Set.of(
          "feed-progress",
          "findings",
          "link-import",
          "kea-probe",
          "select-cluster",
          "source-changes");

  // Only other programs run these, or a node in a state or with a Kea that this test lacks.
  private static final Set<String> OTHER_TASKS =
      Set.of(
          """
          check-owner deadlock-check feed-ping feed-timeout kea-lease-file last-session
          monitor-routes progress-line progress-log raft-stop-check watchdog
          """
              .split("\\s+"));

  private final Consumer<String> original = BackgroundRunner.beforeRun;
  private final String leasequery = FreePorts.nextAddress();
  @AutoClose private final CapturedLog log = CapturedLog.of("bindery");
  @AutoClose private final FakeKeaHaServer kea = new FakeKeaHaServer();
  @TempDir private Path directory = Path.of("");

  BackgroundTasksTest() throws IOException {}

  @BeforeEach
  void forwardJdkLog() {
    SLF4JBridgeHandler.install();
  }

  @AfterEach
  void restore() {
    BackgroundRunner.beforeRun = original;
    SLF4JBridgeHandler.uninstall();
  }

  @Test
  void everyRepeatedTask_isListed() throws IOException {
    Pattern task = Pattern.compile("(?:\\.repeat\\w*|new Step)\\(\\s*\"([a-z-]+)\"");
    Set<String> unlisted = new HashSet<>();
    for (Path file : Checkout.javaSources("main")) {
      task.matcher(Files.readString(file)).results().forEach(each -> unlisted.add(each.group(1)));
    }
    assertThat(unlisted).contains("housekeeping", "membership");
    List.of(ROUNDS, TASKS, TAILER_TASKS, OTHER_TASKS).forEach(unlisted::removeAll);

    assertThat(unlisted).as("add a task of a node to TASKS").isEmpty();
  }

  @Test
  @Tag("slow")
  void node_everyTaskThrows_logsEachAndKeepsRunningAll() throws Exception {
    kea.configure("{ \"subnet6\": [ { \"id\": 5, \"subnet\": \"2001:db8:5::/64\" } ] }");
    kea.addLease(7);
    ConfigSource source = configuration();
    try (Node node = Node.start(source, source.load());
        FakeCluster cluster = new FakeCluster();
        ServerList servers = new ServerList(List.of(cluster.address()));
        RunningHaFeeder feeder =
            new RunningHaFeeder(directory.resolve("kea-ha"), kea.uri(), servers)) {
      await().atMost(TIMEOUT).until(() -> linesWith("event=kea_reconciled") > 0);
      await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(this::subscribe);

      // Each task gets its turn although all the others keep throwing, also those before it.
      awaitRuns(TASKS, /* failing= */ TASKS);
      awaitRuns(ROUNDS, /* failing= */ ROUNDS);
      Set<String> all = new HashSet<>(TASKS);
      all.addAll(ROUNDS);
      awaitRuns(all, /* failing= */ Set.of());

      assertThat(all).filteredOn(name -> linesWith("task=" + name + " ") == 0).isEmpty();
      assertThat(node.exitCode()).isZero();
      long reconciliations = linesWith("event=kea_reconciled");
      feeder.reload();
      await().atMost(TIMEOUT).until(() -> linesWith("event=kea_reconciled") > reconciliations);
    }
  }

  @Test
  @Tag("slow")
  void tailer_everyTaskThrows_keepsFeedingUntilItsStreamLosesATimer() throws Exception {
    try (FakeCluster cluster = new FakeCluster();
        ServerList servers = new ServerList(List.of(cluster.address()));
        BackgroundRunner thread = new BackgroundRunner("tailer")) {
      LeaseFileTailer tailer = tailer(servers);
      FutureTask<Boolean> run =
          new FutureTask<>(
              () -> {
                tailer.run();
                return true;
              });
      var unused = thread.schedule("tailer", Duration.ZERO, run::run);
      await().atMost(TIMEOUT).until(tailer::isCaughtUp);

      awaitRuns(TAILER_TASKS, /* failing= */ TAILER_TASKS);
      awaitRuns(TAILER_TASKS, /* failing= */ Set.of());
      assertThat(TAILER_TASKS).filteredOn(name -> linesWith("task=" + name + " ") == 0).isEmpty();
      assertThat(run).isNotDone();

      awaitRuns(Set.of("feed-timeout"), /* failing= */ Set.of("feed-timeout"));
      assertThat(run)
          .failsWithin(TIMEOUT)
          .withThrowableThat()
          .withMessageContaining("task=feed-timeout");
    }
  }

  private LeaseFileTailer tailer(ServerList servers) {
    Path leases = KeaCsvRows.write(directory.resolve("leases.csv"));
    return KeaTailers.create(
        new TailerOptions(
            "kea1", "kea-csv", leases, true, Duration.ofMillis(50), Optional.empty(), TIMEOUT),
        new KeaConfigMonitor(
            Optional.of(directory.resolve("socket")),
            Optional.empty(),
            List.of(),
            Map.of(),
            Scheduler.system()),
        servers,
        servers,
        line -> {},
        FeederEnvironment.system());
  }

  private static void awaitRuns(Set<String> awaited, Set<String> failing) {
    Set<String> started = ConcurrentHashMap.newKeySet();
    BackgroundRunner.beforeRun =
        name -> {
          started.add(name);
          if (failing.contains(name)) {
            // An Error, because a guard against exceptions would miss it.
            throw new NoClassDefFoundError("injected");
          }
        };
    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(started).containsAll(awaited));
  }

  // The first active leasequery starts a task.
  private void subscribe() throws UnreachableException {
    try (LeasequeryClient client =
        LeasequeryClient.connect(List.of(HostPort.parse(leasequery)), ClientOptions.DEFAULTS)) {
      Duid requestor = Duid.parse("00:03:00:01:00:11:22:33:44:55");
      var unused = client.follow(ActiveQuery.ofAll(1, requestor), message -> false);
    }
  }

  private long linesWith(String text) {
    return log.lines().stream().filter(line -> line.contains(text)).count();
  }

  private ConfigSource configuration() throws Exception {
    TlsFiles tls = new TestCertificates(directory.resolve("ca"), "bindery").node("n1", "127.0.0.1");
    Map<String, String> flags = new HashMap<>();
    for (String listener : List.of("raft.", "api.", "http.", "leasequery.tls-")) {
      flags.put(listener + "listen", FreePorts.nextAddress());
    }
    flags.put("leasequery.listen", leasequery);
    flags.put("leasequery.active", "any");
    flags.put("data", directory.resolve("data").toString());
    BootstrapPermit.write(directory.resolve("data"));
    flags.put("raft.election-timeout", "300ms");
    Path file =
        Files.writeString(
            directory.resolve("bindery.yaml"),
            "tls: { ca: %s, cert: %s, key: %s }\n"
                .formatted(tls.ca(), tls.certificate(), tls.key()));
    return new ConfigSource(flags, Map.of(), file);
  }
}
