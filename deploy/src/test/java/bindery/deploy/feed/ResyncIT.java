package bindery.deploy.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.feeder.Feeders;
import bindery.deploy.testbed.router.SocketRequestor;
import bindery.deploy.testbed.router.SocketRequestor.Answer;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests full resyncs and re-homing onto a newly added link, from the commands to the answers of
 * every node.
 */
final class ResyncIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String UNCHANGED = "bindery_feed_unchanged_total";

  /** More bindings than one job step processes. */
  private static final int MANY = 12_000;

  @TempDir private static Path directory = Path.of("");

  private static PackagedProgram program;
  @AutoClose private static Cluster cluster;

  @BeforeAll
  static void startCluster() throws Exception {
    program = PackagedProgram.unpack(directory);
    cluster = Cluster.startLikeDev(program, directory.resolve("cluster"));
  }

  private static String line(String subnet, int client) {
    return """
        {"op":"put","client":"0003000102005e20%04x","address":"%s::%x","iaid":1,\
        "preferred":4294967295,"valid":4294967295,"cltt":1764000000}
        """
        .formatted(client, subnet, 0x1000 + client);
  }

  private static String lines(String subnet, int count) {
    return lines(subnet, 1, count);
  }

  private static String lines(String subnet, int first, int last) {
    StringBuilder lines = new StringBuilder();
    for (int i = first; i <= last; i++) {
      lines.append(line(subnet, i));
    }
    return lines.toString();
  }

  private static PackagedProgram.CommandResult run(String input, int node, String... arguments) {
    String[] all = new String[arguments.length + 2];
    System.arraycopy(arguments, 0, all, 0, arguments.length);
    all[arguments.length] = "--server";
    all[arguments.length + 1] = cluster.node(node).apiAddress();
    PackagedProgram runner = arguments[0].equals("feed") ? program : program.inProcess();
    PackagedProgram.CommandResult result = runner.runWithInput(input, all);
    assertThat(result.exitCode()).as(String.join(" ", arguments) + ": " + result.err()).isZero();
    return result;
  }

  private static Set<String> clientsAt(int node, String link) throws Exception {
    byte[] address = InetAddress.getByName(link).getAddress();
    Answer answer =
        SocketRequestor.send(
            cluster.node(node).leasequeryPort(), SocketRequestor.byLink(address, false));
    Set<String> clients = new TreeSet<>();
    answer.clientData().forEach(data -> assertThat(clients.add(data.client())).isTrue());
    return clients;
  }

  private static void awaitClientCountOnAllNodes(String link, int count) {
    for (int node = 1; node <= 3; node++) {
      int nodeNumber = node;
      await()
          .atMost(TIMEOUT)
          .ignoreExceptions() // QueryTerminated during re-homing
          .untilAsserted(() -> assertThat(clientsAt(nodeNumber, link)).hasSize(count));
    }
  }

  @Test
  @Tag("main-path")
  void resync_withFewerLeases_removesTheRestOnEveryNode() {
    run("", 1, "link", "put", "resync", "2001:db8:e::/64");
    run(lines("2001:db8:e", 30), 1, "feed", "json", "-", "--sync", "--source", "r");
    awaitClientCountOnAllNodes("2001:db8:e::1", 30);
    run(lines("2001:db8:e", 20), 2, "feed", "json", "-", "--sync", "--source", "r");
    awaitClientCountOnAllNodes("2001:db8:e::1", 20);
    assertThat(run("", 3, "source", "list").out()).contains("r ").contains("fed");
    run("", 3, "source", "remove", "r");
    awaitClientCountOnAllNodes("2001:db8:e::1", 0);
    assertThat(run("", 2, "source", "list").out()).doesNotContain("r ");
  }

  @Test
  void resync_ofUnchangedLeases_replicatesOnlyTheirKeys_andStillRemovesTheRest() throws Exception {
    run("", 1, "link", "put", "same", "2001:db8:d::/64");
    run(lines("2001:db8:d", 2_000), 2, "feed", "json", "-", "--sync", "--source", "same");
    awaitClientCountOnAllNodes("2001:db8:d::1", 2_000);

    // Repeated, because a follower that has not applied the session yet sends everything in full.
    await()
        .atMost(TIMEOUT)
        .until(
            () -> {
              double before = cluster.node(2).metric(UNCHANGED);
              run(lines("2001:db8:d", 1_990), 2, "feed", "json", "-", "--sync", "--source", "same");
              return cluster.node(2).metric(UNCHANGED) - before > 1_900;
            });

    awaitClientCountOnAllNodes("2001:db8:d::1", 1_990);
    assertThat(run("", 1, "hash").exitCode()).isZero();
  }

  @Test
  void resync_ofUnchangedLeases_survivesTheDeathOfTheLeader() throws Exception {
    String subnet = "2001:db8:c";
    run("", 1, "link", "put", "killed", subnet + "::/64");
    run(lines(subnet, 1, 6_000), 1, "feed", "json", "-", "--sync", "--source", "killed");
    awaitClientCountOnAllNodes(subnet + "::1", 6_000);
    Node leader = cluster.leader();
    double before = leader.metric(UNCHANGED);
    List<Node> leaderFirst = new ArrayList<>(cluster.nodes());
    Collections.rotate(leaderFirst, -leaderFirst.indexOf(leader));
    List<String> arguments = List.of("json", "-", "--sync", "--source", "killed");

    try (var feeder = Feeders.create(program, directory, "killed", arguments, leaderFirst)) {
      try (Writer input = new OutputStreamWriter(feeder.startWithInput(), StandardCharsets.UTF_8)) {
        input.append(lines(subnet, 1, 2_000)).flush();
        await().atMost(TIMEOUT).until(() -> leader.metric(UNCHANGED) > before);
        input.append(lines(subnet, 2_001, 4_000)).flush(); // some are in flight at the kill
        leader.kill();
        leader.start();
        input.append(lines(subnet, 4_001, 5_990));
      }
      assertThat(feeder.awaitExit(Duration.ofMinutes(4))).as(feeder::log).isZero();
    }
    leader.awaitReady();

    awaitClientCountOnAllNodes(subnet + "::1", 5_990);
    String servers = leaderFirst.stream().map(Node::apiAddress).collect(Collectors.joining(","));
    program.inProcess().runSuccessfully("hash", "--server", servers);
  }

  @Test
  @Tag("main-path")
  void link_addedAfterItsBindings_rehomesThemInStepsOnEveryNode() {
    run(lines("2001:db8:f", MANY), 1, "feed", "json", "-", "--source", "late");
    PackagedProgram.CommandResult put = run("", 2, "link", "put", "late", "2001:db8:f::/64");
    assertThat(put.err()).contains("bindings moved so far; the rest are moved in the background");
    awaitClientCountOnAllNodes("2001:db8:f::1", MANY);
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> assertThat(run("", 3, "status", "-o", "json").out()).contains("\"jobs\":[]"));
  }
}
