package bindery.deploy.upgrade;

import static bindery.deploy.testbed.cluster.Cluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.Ports;
import bindery.deploy.testbed.process.RestartableProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests two feeders with one name where the node or one feeder is of 0.7.0, which has no guests.
 * {@code deploy/upgrade} builds the release and passes the path of its tarball.
 */
final class MixedFeedersLong {
  private static final String LINK = "2001:db8:a::1";
  private static final int EXIT_UNKNOWN = 6;
  private static final String HEADER =
      "address,duid,valid_lifetime,expire,subnet_id,pref_lifetime,lease_type,iaid,prefix_len,fqdn_fwd,fqdn_rev,hostname,hwaddr,state,user_context,hwtype,hwaddr_source\n";

  private static PackagedProgram released;
  private static PackagedProgram current;

  private final long granted = Instant.now().getEpochSecond() - 60;
  @TempDir private Path directory = Path.of("");

  @BeforeAll
  static void install(@TempDir Path programs) throws Exception {
    released = MixedVersionCluster.unpackRelease(programs);
    current = PackagedProgram.unpack(programs);
  }

  private Cluster startNode(PackagedProgram program) {
    Cluster cluster =
        Cluster.onLoopback(program, directory.resolve("cluster"), 1, Ports.freeBase()).start();
    cluster.awaitServing(1);
    assertThat(cluster.run("link", "put", "a", "2001:db8:a::/64").exitCode()).isZero();
    return cluster;
  }

  /** Starts a feeder with the leases of these clients, and waits for a line of its log. */
  private RestartableProcess follow(
      PackagedProgram program, Cluster cluster, String line, int... clients) throws IOException {
    Path file = Files.createTempFile(directory, "leases", ".csv");
    Files.writeString(
        file,
        IntStream.of(clients).mapToObj(this::row).collect(Collectors.joining("", HEADER, "")));
    RestartableProcess feeder =
        program.start(
            Path.of(file + ".log"),
            Map.of(),
            "feed",
            "kea-csv",
            file.toString(),
            "--follow",
            "--source=kea1",
            "--server",
            cluster.node(1).apiAddress());
    try {
      feeder.awaitLog(line);
      return feeder;
    } catch (RuntimeException | AssertionError e) {
      feeder.close();
      throw e;
    }
  }

  private String row(int client) {
    return "2001:db8:a::10%1$d,00:03:00:01:02:00:00:00:00:0%1$d,3600,%2$d,1,3600,0,1,128,0,0,,,0,,1,0\n"
        .formatted(client, granted + 3_600);
  }

  private static void handOver(RestartableProcess owner, RestartableProcess second) {
    owner.close();
    second.reload();
    second.awaitLog("event=feeder_takes_over");
  }

  private static int history(Cluster cluster, long second) {
    return cluster.run("lease", "history", "2001:db8:a::101", "--at", "@" + second).exitCode();
  }

  private static String lastItem(Cluster cluster) {
    String sources = cluster.run("source", "list", "-o", "json").out();
    return Pattern.compile("\"last_item\\w*\":\\d+")
        .matcher(sources)
        .results()
        .findFirst()
        .orElseThrow()
        .group();
  }

  @Test
  void newFeeders_atAReleasedNode_wait_andReportTheGapOfATakeover() throws Exception {
    try (Cluster cluster = startNode(released);
        var owner = follow(current, cluster, "resynced", 1, 2, 3);
        var second = follow(current, cluster, "this feeder sends nothing", 1, 4)) {
      long whileWaiting = Instant.now().getEpochSecond();
      await().atMost(TIMEOUT).until(() -> history(cluster, whileWaiting) == 0);
      cluster.awaitBindings(1, LINK, 3);

      handOver(owner, second);

      cluster.awaitBindings(1, LINK, 2);
      assertThat(history(cluster, whileWaiting)).isEqualTo(EXIT_UNKNOWN);
      // The gap was reported in a heartbeat, so the source now needs further ones.
      String resynced = lastItem(cluster);
      await().atMost(TIMEOUT).until(() -> !lastItem(cluster).equals(resynced));
      assertThat(cluster.run("health").err()).doesNotContain("kea1 may be missing");
    }
  }

  @Test
  void newFeeder_isTheGuestOfAReleasedOne_andHoldsWhatItLacks() throws Exception {
    try (Cluster cluster = startNode(current);
        var owner = follow(released, cluster, "resynced", 1, 2, 3);
        var second = follow(current, cluster, "as the guest", 1, 4)) {
      cluster.awaitBindings(1, LINK, 4);

      handOver(owner, second);

      await()
          .atMost(TIMEOUT)
          .until(() -> cluster.run("source", "list").out().contains("sweep-held"));
      cluster.awaitBindings(1, LINK, 4);
    }
  }

  @Test
  void releasedFeeder_waitsForANewOne_andKeepsItsSweep() throws Exception {
    try (Cluster cluster = startNode(current);
        var owner = follow(current, cluster, "resynced", 1, 2, 3);
        var second = follow(released, cluster, "event=feeder_name_in_use", 1, 4)) {
      cluster.awaitBindings(1, LINK, 3);

      handOver(owner, second);

      cluster.awaitBindings(1, LINK, 2);
    }
  }
}
