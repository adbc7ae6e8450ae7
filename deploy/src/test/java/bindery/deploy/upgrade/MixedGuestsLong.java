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
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests a guest and its takeover where the node or a feeder is of the previous release. {@code
 * deploy/upgrade} builds the release and passes the path of its tarball.
 */
final class MixedGuestsLong {
  private static final String LINK = "2001:db8:a::1";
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

  @ParameterizedTest(name = "{0} node, {1} owner, {2} guest")
  @CsvSource({
    "released, current, current",
    "released, released, current",
    "released, current, released",
    "current, released, released",
    "current, released, current",
    "current, current, released"
  })
  void guest_addsItsLeases_andItsTakeoverHoldsWhatItLacks(String node, String first, String second)
      throws Exception {
    try (Cluster cluster = startNode(program(node));
        var owner = follow(program(first), cluster, "resynced", 1, 2, 3);
        var guest = follow(program(second), cluster, "as the guest", 1, 4)) {
      cluster.awaitBindings(1, LINK, 4);

      handOver(owner, guest);
      await()
          .atMost(TIMEOUT)
          .until(() -> cluster.run("source", "list").out().contains("sweep-held"));
      cluster.awaitBindings(1, LINK, 4);

      assertThat(cluster.run("source", "accept-sweep", "--yes", "kea1").exitCode()).isZero();
      cluster.awaitBindings(1, LINK, 2);
    }
  }

  private static PackagedProgram program(String version) {
    return version.equals("released") ? released : current;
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
    String rows = IntStream.of(clients).mapToObj(this::row).collect(Collectors.joining());
    Path file = Files.writeString(Files.createTempFile(directory, "leases", ".csv"), HEADER + rows);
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

  /** Returns the row of a one-hour lease for a client from 0 to 9. */
  private String row(int client) {
    return "2001:db8:a::10%1$d,00:03:00:01:02:00:00:00:00:0%1$d,3600,%2$d,1,3600,0,1,128,0,0,,,0,,1,0\n"
        .formatted(client, granted + 3_600);
  }

  private static void handOver(RestartableProcess owner, RestartableProcess second) {
    owner.close();
    second.reload();
    second.awaitLog("event=feeder_takes_over");
  }
}
