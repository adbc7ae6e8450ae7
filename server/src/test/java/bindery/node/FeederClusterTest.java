package bindery.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.FreePorts;
import bindery.apiclient.AdminClient;
import bindery.apiclient.ServerList;
import bindery.base.Scheduler;
import bindery.cli.CommandRun;
import bindery.feeder.FeederEnvironment;
import bindery.feeder.tail.LeaseFileTailer;
import bindery.feeder.tail.TailerOptions;
import bindery.kea.KeaTailers;
import bindery.kea.config.KeaConfigMonitor;
import bindery.kea.csv.KeaCsvRows;
import bindery.model.HostPort;
import bindery.tls.CapturedLog;
import bindery.v1.StatusResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests on real nodes that a feeder keeps to its cluster, and notices if that has gone back. */
@Tag("slow")
final class FeederClusterTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @AutoClose private final CapturedLog log = CapturedLog.of("bindery");
  private final List<Feeder> feeders = new ArrayList<>();
  private final Cluster own = new Cluster("own");
  private final Cluster other = new Cluster("other");

  @TempDir private Path directory = Path.of("");

  FeederClusterTest() throws IOException {}

  @AfterEach
  void stopAll() throws Exception {
    for (Feeder feeder : feeders) {
      feeder.stop();
    }
    own.stop();
    other.stop();
  }

  @Test
  void restartedFeeder_otherClusterIsListedFirst_writesOnlyToItsOwn() throws Exception {
    own.start();
    other.start();
    Feeder feeder = new Feeder(1).start(own, other);
    own.awaitLease(feeder.grant());
    feeder.stop();

    feeder.start(other, own);

    own.awaitLease(feeder.grant());
    assertThat(other.status().getSourcesList()).isEmpty();
    assertThat(other.run("link list").out()).doesNotContain("2001:db8:1:");
    assertThat(linesWith("event=other_cluster")).isEmpty();
  }

  @Test
  void ownClusterIsDown_feedsTheOtherAndReturnsAlsoAfterARestart() throws Exception {
    own.start();
    other.start();
    Feeder feeder = new Feeder(1).start(own, other);
    own.awaitLease(feeder.grant());

    own.stop();
    String missed = feeder.grant();
    other.awaitLease(missed);
    own.start();
    own.awaitLease(missed);
    assertThat(linesWith("event=other_cluster")).hasSize(1);

    own.stop();
    other.awaitLease(feeder.grant());
    feeder.stop();
    feeder.start(other, own);
    missed = feeder.grant();
    other.awaitLease(missed);
    assertThat(linesWith("event=other_cluster")).as("the restart needs no new choice").hasSize(2);
    own.start();
    own.awaitLease(missed);
    assertThat(linesWith("event=data_lost")).isEmpty();
  }

  @Test
  void rebuiltCluster_becomesTheFeedersOwn() throws Exception {
    own.start();
    Feeder feeder = new Feeder(1).start(own);
    String lease = feeder.grant();
    own.awaitLease(lease);
    feeder.stop();
    own.stop();
    Files.move(directory.resolve("own"), directory.resolve("other"));
    own.start();

    feeder.start(own);

    own.awaitLease(lease);
    assertThat(own.run("link list").out()).contains("2001:db8:1:");
    assertThat(linesWith("event=data_lost")).isEmpty();

    feeder.stop();
    other.start(); // has the data from before the rebuild
    feeder.start(other, own);
    own.awaitLease(feeder.grant());
  }

  @Test
  void damagedClusterFile_isReplaced() throws Exception {
    own.start();
    Feeder feeder = new Feeder(1);
    Path file = Files.writeString(Path.of(feeder.leases + ".position.cluster"), "no DUID\n");

    own.awaitLease(feeder.start(own).grant());

    assertThat(linesWith("event=cluster_file_unusable")).hasSize(1);
    assertThat(file).content().matches("0004\\p{XDigit}{32}\n");
  }

  @Test
  void revertedCluster_resyncsEverySourceOnceAndNamesTheImports() throws Exception {
    own.start();
    Feeder running = new Feeder(1).start(own);
    Feeder restarted = new Feeder(2).start(own);
    Feeder unaware = new Feeder(3).start(own);
    Path imported = KeaCsvRows.write(directory.resolve("fixed.csv"), row(4, 1));
    String importCommand = "feed kea-csv " + imported + " --source fixed";
    assertThat(own.run(importCommand).exit()).isZero();
    eventually(() -> assertThat(feeders).allMatch(each -> each.tailer().isCaughtUp()));
    own.awaitLease(unaware.grant());
    unaware.stop();
    own.stop();
    copy(directory.resolve("own"), directory.resolve("snapshot"));
    own.start();
    List<String> lost = List.of(running.grant(), restarted.grant());
    lost.forEach(own::awaitLease);
    restarted.stop();
    own.stop();
    Files.move(directory.resolve("own"), directory.resolve("discarded"));
    Files.move(directory.resolve("snapshot"), directory.resolve("own"));

    own.start();
    eventually(() -> assertThat(linesWith("event=data_lost")).isNotEmpty());
    own.awaitLease(lost.get(0));
    StatusResponse afterFirstReport = own.status();
    restarted.start(own);
    unaware.start(own);

    own.awaitLease(lost.get(1));
    eventually(() -> assertThat(feeders).allMatch(each -> each.resyncs() == 2));
    assertThat(own.status().getIncarnation()).isEqualTo(afterFirstReport.getIncarnation());
    assertThat(own.health()).containsPattern("data-lost: .*repeat the imports of source fixed,");
    assertThat(own.run(importCommand + " --yes").exit()).isZero();
    assertThat(own.health()).contains("data-lost: ").doesNotContain("imports of source");
  }

  @Test
  void removedSource_isNoLoss() throws Exception {
    own.start();
    Feeder feeder = new Feeder(1).start(own);
    own.awaitLease(feeder.grant());

    assertThat(own.run("source remove s1 --yes").exit()).isZero();

    own.awaitLease(feeder.grant());
    assertThat(linesWith("event=source_removed")).isNotEmpty();
    assertThat(linesWith("event=data_lost")).isEmpty();
    assertThat(own.health()).doesNotContain("data-lost");
  }

  private List<String> linesWith(String text) {
    return log.lines().stream().filter(line -> line.contains(text)).toList();
  }

  private static void eventually(ThrowingRunnable assertion) {
    await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(250)).untilAsserted(assertion);
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  private static String row(int network, int client) {
    return "2001:db8:%1$d:1::%2$d,00:03:00:01:02:00:00:00:%1$02d:0%2$d,2000000000,3764000000,1,1,0,1,128,0,0,,,0,,1,0,0"
        .formatted(network, client);
  }

  /** A cluster of one node, whose API address stays the same. */
  private final class Cluster {
    private final String name;
    private final String api = FreePorts.nextAddress();
    private @Nullable SingleNodeCluster node;

    Cluster(String name) throws IOException {
      this.name = name;
    }

    void start() throws Exception {
      node = SingleNodeCluster.start(directory.resolve(name), Map.of("api.listen", api));
    }

    void stop() {
      if (node != null) {
        node.close();
        node = null;
      }
    }

    CommandRun run(String command) {
      return CommandRun.of((command + " --server " + api).split(" "));
    }

    String health() {
      CommandRun health = run("health");
      return health.out() + health.err();
    }

    StatusResponse status() throws Exception {
      try (ServerList servers = new ServerList(List.of(HostPort.parse(api)))) {
        return new AdminClient(servers, TIMEOUT).status();
      }
    }

    void awaitLease(String address) {
      eventually(() -> assertThat(run("lease find " + address).exit()).as(address).isZero());
    }
  }

  /** Follows the lease file of one network, and keeps its files across restarts. */
  private final class Feeder {
    private final int network;
    private final Path leases;
    private final List<String> output = new CopyOnWriteArrayList<>();
    private int clients;
    private @Nullable LeaseFileTailer tailer;
    private @Nullable FutureTask<Boolean> run;

    Feeder(int network) {
      this.network = network;
      leases = KeaCsvRows.write(directory.resolve(network + ".csv"), row(network, ++clients));
      feeders.add(this);
    }

    Feeder start(Cluster... listed) throws IOException {
      List<HostPort> addresses = Stream.of(listed).map(each -> HostPort.parse(each.api)).toList();
      ServerList servers = new ServerList(addresses);
      ServerList adminServers = new ServerList(addresses);
      Path config =
          Files.writeString(
              Path.of(leases + ".conf"),
              "{\"Dhcp6\": {\"subnet6\": [{\"id\": 1, \"subnet\": \"2001:db8:%d:1::/64\"}]}}"
                  .formatted(network));
      LeaseFileTailer started =
          KeaTailers.create(
              new TailerOptions(
                  "s" + network,
                  "live",
                  leases,
                  true,
                  Duration.ofMillis(50),
                  Optional.of(Path.of(leases + ".position")),
                  TIMEOUT),
              new KeaConfigMonitor(
                  Optional.empty(), Optional.of(config), List.of(), Map.of(), Scheduler.system()),
              servers,
              adminServers,
              output::add,
              FeederEnvironment.system());
      tailer = started;
      run =
          new FutureTask<>(
              () -> {
                try (servers;
                    adminServers) {
                  started.run();
                }
                return true;
              });
      new Thread(run, "feeder").start();
      return this;
    }

    LeaseFileTailer tailer() {
      return Optional.ofNullable(tailer).orElseThrow();
    }

    /** Appends a lease of a new client, and returns its address. */
    String grant() throws IOException {
      Files.writeString(leases, row(network, ++clients) + "\n", StandardOpenOption.APPEND);
      return "2001:db8:%d:1::%d".formatted(network, clients);
    }

    long resyncs() {
      return output.stream().filter(line -> line.startsWith("starting a full resync")).count();
    }

    void stop() throws Exception {
      if (run != null) {
        tailer().runtime().stop();
        assertThat(run.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
      }
    }
  }
}
