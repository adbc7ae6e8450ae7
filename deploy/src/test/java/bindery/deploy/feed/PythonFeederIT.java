package bindery.deploy.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.PackagedProgram.CommandResult;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.feeder.PythonFeeder;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.kea.KeaSubnet;
import bindery.deploy.testbed.kea.KeaVersion;
import bindery.deploy.testbed.network.DisconnectingProxy;
import bindery.deploy.testbed.router.SocketRequestor;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the packaged Python example feeder, which is written from feed.proto alone. Every node must
 * return what it fed, even when nodes or the feeder are killed.
 */
final class PythonFeederIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int WINDOW = 64;
  private static final int MAX_DISCONNECTS = 4;

  @TempDir private static Path directory = Path.of("");
  private static PackagedProgram program;
  @AutoClose private static Cluster cluster;

  @BeforeAll
  static void start() throws Exception {
    program = PackagedProgram.unpack(directory);
    PythonFeeder.generateMessages(program, directory);
    cluster = Cluster.startLikeDev(program, directory.resolve("cluster"));
    KeaConfig config = new KeaConfig(KeaVersion.INSTALLED);
    for (int link = 1; link <= 6; link++) {
      config.subnets(new KeaSubnet(link, subnet(link) + "::/64"));
    }
    Path links = Files.writeString(directory.resolve("links.json"), config.toString());
    program
        .inProcess()
        .runSuccessfully(
            "link",
            "import-kea",
            links.toString(),
            "--source",
            "any",
            "--server",
            cluster.node(1).apiAddress());
  }

  private static String subnet(int link) {
    return "2001:db8:" + link;
  }

  private static List<String> nodes() {
    return cluster.nodes().stream().map(Node::apiAddress).toList();
  }

  /** Starts a feeder with its own source, whose lease list is the file {@code held-LINK}. */
  private static PythonFeeder startFeeder(int link, List<String> nodes, String... extraArguments)
      throws IOException {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "--source",
                "python-" + link,
                "--state",
                directory.resolve("state-" + link).toString(),
                "--held",
                leaseListFile(link).toString(),
                "--window-items",
                String.valueOf(WINDOW)));
    arguments.addAll(List.of(extraArguments));
    return PythonFeeder.start(program, directory, nodes, arguments.toArray(new String[0]));
  }

  private static Path leaseListFile(int link) {
    return directory.resolve("held-" + link);
  }

  private static SortedSet<String> bindingsAt(int node, int link) throws Exception {
    byte[] address = InetAddress.getByName(subnet(link) + "::1").getAddress();
    return SimulatedDhcpServer.formatBindings(
        SocketRequestor.send(
            cluster.node(node).leasequeryPort(), SocketRequestor.byLink(address, true)));
  }

  private static void assertEveryNodeReturns(int link, SortedSet<String> expected)
      throws Exception {
    for (int node = 1; node <= 3; node++) {
      SortedSet<String> actual = bindingsAt(node, link);
      assertThat(actual.stream().filter(line -> !expected.contains(line)).limit(3))
          .as("bindings returned only by n%d", node)
          .isEmpty();
      assertThat(expected.stream().filter(line -> !actual.contains(line)).limit(3))
          .as("bindings missing from n%d", node)
          .isEmpty();
    }
  }

  @Test
  @Tag("main-path")
  void feed_connectedNodeKilled_losesNothing() throws Exception {
    SimulatedDhcpServer server = new SimulatedDhcpServer(subnet(1));
    Files.writeString(leaseListFile(1), server.leaseList(0, 40));
    ScheduledExecutorService sender = Executors.newSingleThreadScheduledExecutor();
    AtomicInteger next = new AtomicInteger(40);
    try (PythonFeeder feeder = startFeeder(1, nodes(), "--alive", "true", "--alive-every", "0.5")) {
      var unused =
          sender.scheduleWithFixedDelay(
              () -> sendNextClient(feeder, server, next), 0, 3, TimeUnit.MILLISECONDS);
      feeder.awaitLogged("session opened at " + cluster.node(1).apiAddress(), 1);
      await().atMost(TIMEOUT).until(() -> bindingsAt(2, 1).size() > 200);
      feeder.awaitLogged("alive", 2);

      cluster.node(1).kill();
      feeder.awaitLogged("lost connection to " + cluster.node(1).apiAddress(), 1);
      feeder.awaitLogged("session opened at ", 2);
      int sentBefore = next.get();
      await().atMost(TIMEOUT).until(() -> next.get() > sentBefore + 300);
      sender.shutdown();
      assertThat(sender.awaitTermination(60, TimeUnit.SECONDS)).isTrue();
      JsonNode counts = feeder.finish(0);
      assertThat(counts.get("rejected").asInt() + counts.get("stale").asInt()).isZero();
    } finally {
      sender.shutdownNow();
    }
    cluster.node(1).start();
    cluster.node(1).awaitReady();
    assertEveryNodeReturns(1, server.expectedBindings(0, next.get()));
    cluster.assertHashesMatch();
    byte[] relay = HexFormat.of().parseHex("0003000102005e1000cc");
    // The other tests feed the same relay-ID on their own links.
    byte[] link = HexFormat.of().parseHex("20010db8000100000000000000000001");
    assertThat(
            SimulatedDhcpServer.formatBindings(
                SocketRequestor.send(
                    cluster.node(1).leasequeryPort(), SocketRequestor.byRelay(relay, link, true))))
        .isEqualTo(
            server.expectedBindings(0, next.get()).stream()
                .filter(line -> line.endsWith("1000cc"))
                .collect(Collectors.toCollection(TreeSet::new)));
  }

  private static void sendNextClient(
      PythonFeeder feeder, SimulatedDhcpServer server, AtomicInteger next) {
    try {
      feeder.send(String.join("", server.events(next.get())));
      next.incrementAndGet();
    } catch (IOException e) {
      throw new UncheckedIOException(e); // stops sending; the exit code shows why
    }
  }

  @Test
  void resync_withFewerLeases_removesTheRestOnlyWhenComplete() throws Exception {
    SimulatedDhcpServer server = new SimulatedDhcpServer(subnet(2));
    Files.writeString(leaseListFile(2), server.leaseList(0, 30));
    try (PythonFeeder feeder = startFeeder(2, nodes(), "--alive", "true", "--alive-every", "0.5")) {
      feeder.awaitLogged("resync complete", 1);
      assertEveryNodeReturns(2, server.expectedBindings(0, 30));

      Files.writeString(leaseListFile(2), server.leaseList(0, 20) + "not a lease\n");
      feeder.send("{\"event\":\"resync\"}\n");
      feeder.awaitLogged("resync incomplete", 1);
      assertEveryNodeReturns(2, server.expectedBindings(0, 30));

      Files.writeString(leaseListFile(2), server.leaseList(0, 20));
      feeder.send("{\"event\":\"resync\"}\n");
      feeder.awaitLogged("resync complete", 2);
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> assertEveryNodeReturns(2, server.expectedBindings(0, 20)));
      feeder.awaitLogged("alive", 2);
      assertThat(feeder.finish(8).get("unreadable").asInt()).isEqualTo(1);
    }
  }

  @Test
  void feed_clusterDown_buffersAtMostOneWindowAndLosesNothing() throws Exception {
    SimulatedDhcpServer server = new SimulatedDhcpServer(subnet(3));
    Files.writeString(leaseListFile(3), "");
    StringBuilder lines = new StringBuilder();
    for (int client = 0; client < 1_000; client++) {
      server.events(client).forEach(lines::append);
    }
    try (PythonFeeder feeder = startFeeder(3, nodes(), "--window-octets", "8192")) {
      feeder.awaitLogged("resync complete", 1);
      for (int node = 1; node <= 3; node++) {
        cluster.node(node).kill();
      }
      CompletableFuture<Void> sending =
          CompletableFuture.runAsync(
              () -> {
                try {
                  feeder.send(lines.toString());
                } catch (IOException e) {
                  throw new UncheckedIOException(e);
                }
              },
              task -> new Thread(task).start());
      feeder.awaitLogged("window full", 1);
      feeder.awaitLogged("lost connection to ", 6);
      assertThat(sending.isDone()).isFalse(); // the feeder has stopped reading
      for (int node = 1; node <= 3; node++) {
        cluster.node(node).start();
      }
      sending.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      JsonNode counts = feeder.finish(0);
      assertThat(counts.get("most_items").asInt()).isBetween(2, WINDOW);
      assertThat(counts.get("most_octets").asInt()).isBetween(1, 8_192);
      assertThat(counts.get("rejected").asInt() + counts.get("stale").asInt()).isZero();
    }
    for (int node = 1; node <= 3; node++) {
      cluster.node(node).awaitReady();
    }
    assertEveryNodeReturns(3, server.expectedBindings(0, 1_000));
    cluster.assertHashesMatch();
  }

  // The proxies drop connections, so neither feeder process knows the outcome of some batches.
  @Test
  void feederRestart_resumesInSameEpoch() throws Exception {
    SimulatedDhcpServer server = new SimulatedDhcpServer(subnet(4));
    Files.writeString(leaseListFile(4), "");
    Path journal = Files.createFile(directory.resolve("journal-4"));
    long seed = System.nanoTime();
    int heartbeats;
    try (DisconnectingProxy proxy1 = startProxy(1, seed);
        DisconnectingProxy proxy2 = startProxy(2, seed);
        DisconnectingProxy proxy3 = startProxy(3, seed)) {
      List<String> proxyAddresses = List.of(proxy1.address(), proxy2.address(), proxy3.address());
      try (PythonFeeder feeder =
          startFeeder(
              4, proxyAddresses, "--events", journal.toString(), "--follow", "--alive", "true")) {
        append(journal, server, 0, 1_500);
        await().atMost(TIMEOUT).until(() -> bindingsAt(1, 4).size() > 100);
        feeder.kill9();
        assertThat(feeder.log()).contains("resync complete");
        heartbeats = (int) feeder.log().lines().filter(line -> line.equals("alive")).count();
      }
      append(journal, server, 1_500, 100);
      try (PythonFeeder feeder = startFeeder(4, proxyAddresses, "--events", journal.toString())) {
        JsonNode counts = feeder.finish(0);
        assertThat(counts.get("rejected").asInt() + counts.get("stale").asInt())
            .as("seed %d: %s", seed, feeder.log())
            .isZero();
        assertThat(feeder.log()).doesNotContain("resync").doesNotContain("last sequence 0");
      }
      assertThat(proxy1.disconnects() + proxy2.disconnects() + proxy3.disconnects()).isPositive();
    }
    assertEveryNodeReturns(4, server.expectedBindings(0, 1_600));
    // Each event uses one sequence number, as do the two resync items and each heartbeat. There is
    // one more if the first process died just before it logged a heartbeat.
    int events = Files.readAllLines(journal).size();
    assertThat(lastSequence(4)).isBetween(events + 2 + heartbeats, events + 3 + heartbeats);
  }

  private static int lastSequence(int link) {
    Matcher matcher =
        Pattern.compile("python-" + link + " +example@(\\d+) ")
            .matcher(
                program
                    .inProcess()
                    .runSuccessfully("source", "list", "--server", cluster.node(1).apiAddress())
                    .out());
    assertThat(matcher.find()).isTrue();
    return Integer.parseInt(matcher.group(1));
  }

  private static DisconnectingProxy startProxy(int node, long seed) throws IOException {
    String api = cluster.node(node).apiAddress();
    return new DisconnectingProxy(
        Integer.parseInt(api.substring(api.lastIndexOf(':') + 1)), MAX_DISCONNECTS, seed + node);
  }

  private static void append(Path journal, SimulatedDhcpServer server, int first, int count)
      throws IOException {
    StringBuilder lines = new StringBuilder();
    for (int client = first; client < first + count; client++) {
      server.events(client).forEach(lines::append);
    }
    Files.writeString(journal, lines, StandardOpenOption.APPEND);
  }

  @Test
  void feed_sequenceGapThenRestoredCluster_resendsThenResyncs() throws Exception {
    SimulatedDhcpServer server = new SimulatedDhcpServer(subnet(5));
    Files.writeString(leaseListFile(5), server.leaseList(0, 400));
    Path journal = Files.createFile(directory.resolve("journal-5"));
    append(journal, server, 0, 400);
    try (TamperingFeedProxy proxy = new TamperingFeedProxy(cluster.node(2).apiAddress());
        PythonFeeder feeder =
            startFeeder(5, List.of(proxy.address()), "--events", journal.toString())) {
      JsonNode counts = feeder.finish(0);
      assertThat(counts.get("rejected").asInt()).isZero();
      assertThat(feeder.log())
          .containsSubsequence(
              "ABORTED: gap in sequence numbers",
              "starting a full resync: the cluster was restored",
              "resync complete");
    }
    assertEveryNodeReturns(5, server.expectedBindings(0, 400));
  }

  @Test
  void feed_itemAboveMessageLimit_exitsAndReportsLimit() throws Exception {
    Files.writeString(leaseListFile(7), "");
    try (PythonFeeder unlimited =
        PythonFeeder.startWithoutSizeLimit(
            program,
            directory,
            nodes(),
            "--source",
            "python-7",
            "--state",
            directory.resolve("state-7").toString(),
            "--held",
            leaseListFile(7).toString())) {
      unlimited.awaitLogged("resync complete", 1);
      unlimited.send(
          "{\"event\":\"confirm\",\"client\":\"0003000102005e200007\",\"cltt\":1764000000,\"options\":\""
              + "00".repeat(2 << 20)
              + "\"}\n");
      unlimited.awaitLogged(
          "exiting: RESOURCE_EXHAUSTED: the request is larger than the limit of 1048576 bytes", 1);
      unlimited.finish(5);
    }
  }

  @Test
  void secondFeederWithSameName_fencesTheFirst() throws Exception {
    Files.writeString(leaseListFile(6), "");
    try (PythonFeeder first = startFeeder(6, nodes())) {
      first.awaitLogged("resync complete", 1);
      CommandResult second =
          program.runWithInput(
              "",
              "feed",
              "json",
              "-",
              "--source",
              "python-6",
              "--feeder",
              "example",
              "--server",
              cluster.node(3).apiAddress());
      assertThat(second.exitCode()).as(second.err()).isZero();
      first.send(String.join("", new SimulatedDhcpServer(subnet(6)).events(1)));
      first.awaitLogged("exiting: FAILED_PRECONDITION", 1);
      assertThat(first.log()).contains("held epoch");
      first.finish(5);
    }
  }
}
