package bindery.deploy.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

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

/**
 * Runs a node and feeders with one name, each of a release or of this checkout. {@code
 * deploy/upgrade} builds the release and passes the path of its tarball.
 */
abstract class MixedFeedersTestBase {
  static final String LINK = "2001:db8:a::1";
  private static final String HEADER =
      "address,duid,valid_lifetime,expire,subnet_id,pref_lifetime,lease_type,iaid,prefix_len,fqdn_fwd,fqdn_rev,hostname,hwaddr,state,user_context,hwtype,hwaddr_source\n";

  static PackagedProgram released;
  static PackagedProgram current;

  private final long granted = Instant.now().getEpochSecond() - 60;
  @TempDir private Path directory = Path.of("");

  @BeforeAll
  static void install(@TempDir Path programs) throws Exception {
    released = MixedVersionCluster.unpackRelease(programs);
    current = PackagedProgram.unpack(programs);
  }

  static PackagedProgram program(String version) {
    return version.equals("released") ? released : current;
  }

  Cluster startNode(PackagedProgram program) {
    Cluster cluster =
        Cluster.onLoopback(program, directory.resolve("cluster"), 1, Ports.freeBase()).start();
    cluster.awaitServing(1);
    assertThat(cluster.run("link", "put", "a", "2001:db8:a::/64").exitCode()).isZero();
    return cluster;
  }

  /** Starts a feeder with the leases of these clients, and waits for a line of its log. */
  RestartableProcess follow(PackagedProgram program, Cluster cluster, String line, int... clients)
      throws IOException {
    return follow(program, cluster, line, leaseFile(rows(0, clients)));
  }

  /** Starts a feeder for a lease file, and waits for a line of its log. */
  RestartableProcess follow(PackagedProgram program, Cluster cluster, String line, Path file) {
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

  /** Creates a new lease file with these rows. */
  Path leaseFile(String rows) throws IOException {
    return Files.writeString(Files.createTempFile(directory, "leases", ".csv"), HEADER + rows);
  }

  /** Returns the rows of one-hour leases for clients from 0 to 9, backdated by these seconds. */
  String rows(int backdatedSeconds, int... clients) {
    return IntStream.of(clients)
        .mapToObj(client -> row(client, granted - backdatedSeconds))
        .collect(Collectors.joining());
  }

  private static String row(int client, long grantedAt) {
    return "2001:db8:a::10%1$d,00:03:00:01:02:00:00:00:00:0%1$d,3600,%2$d,1,3600,0,1,128,0,0,,,0,,1,0\n"
        .formatted(client, grantedAt + 3_600);
  }

  static void handOver(RestartableProcess owner, RestartableProcess second) {
    owner.close();
    second.reload();
    second.awaitLog("event=feeder_takes_over");
  }
}
