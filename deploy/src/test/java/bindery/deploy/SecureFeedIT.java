package bindery.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What else feeds a cluster on mutual TLS: the benchmark, and the example in Python. */
final class SecureFeedIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir private static Path folder;

  private static PackagedProgram program;
  private static SecureCluster cluster;

  @BeforeAll
  static void startCluster() throws Exception {
    program = PackagedProgram.unpack(folder);
    cluster = new SecureCluster(program, Files.createDirectories(folder.resolve("cluster")));
    cluster.startAll();
    String pki = cluster.authority().toString();
    program.ok("cert", "client", "alice", "--role", "operator", "--dir", pki);
    program.ok("cert", "client", "edge-7", "--role", "viewer", "--dir", pki);
    cluster.awaitAllReady();
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  @Test
  void benchmark_overTls_feedsAsItsCertificateAllows() {
    PackagedProgram.Outcome fed = bench("alice");
    assertThat(fed.exit()).as(fed.err()).isZero();
    assertThat(fed.out()).contains("\"updates\":200,", "\"not_accepted\":0}");

    PackagedProgram.Outcome refused = bench("edge-7");
    assertThat(refused.exit()).isNotZero();
    assertThat(refused.err()).contains("viewer edge-7 may not");
  }

  private static PackagedProgram.Outcome bench(String client) {
    return cluster.run(
        "",
        client,
        "bench",
        "feed",
        "--clients",
        "200",
        "--feeders",
        "2",
        "--server",
        cluster.api(1));
  }

  // A node that is no member passes the handshake, and each of its calls is UNAUTHENTICATED.
  @Test
  void followingFeeders_retryARefusedCertificateUntilItIsReplaced() throws Exception {
    PythonFeeder.generate(program, folder);
    Path pki = cluster.authority();
    program.ok("cert", "node", "n9", "--address", "127.0.0.1", "--dir", pki.toString());
    program.ok(
        "cert",
        "client",
        "renewed",
        "--role",
        "feeder",
        "--source",
        "csv",
        "--source",
        "py",
        "--dir",
        pki.toString());
    String leases = program.home().resolve("sample/kea-leases6.csv").toString();
    List<String> csv =
        new ArrayList<>(
            List.of("feed", "kea-csv", leases, "--source", "csv", "--server", cluster.api(1)));
    assertThat(cluster.run("", "n9", csv.toArray(new String[0])).exit()).isEqualTo(5);

    csv.add("--follow");
    csv.addAll(cluster.as("n9"));
    String empty = Files.writeString(folder.resolve("empty"), "").toString();
    List<String> example = new ArrayList<>(cluster.as("n9"));
    example.addAll(
        List.of(
            "--source",
            "py",
            "--state",
            folder + "/py.state",
            "--held",
            empty,
            "--events",
            empty,
            "--follow"));
    Path log = folder.resolve("csv.log");
    Process follower = program.start(log, List.of(), csv.toArray(new String[0]));
    try (PythonFeeder python =
        PythonFeeder.start(
            program, folder, List.of(cluster.api(1)), example.toArray(new String[0]))) {
      python.awaitSaid("UNAUTHENTICATED", 2);
      await().atMost(TIMEOUT).until(() -> Files.readString(log).contains("node n9 is no member"));
      for (String suffix : List.of(".key", ".crt")) {
        Files.move(
            pki.resolve("renewed" + suffix),
            pki.resolve("n9" + suffix),
            StandardCopyOption.ATOMIC_MOVE);
      }

      python.awaitSaid("resync complete", 1);
      await()
          .atMost(TIMEOUT)
          .until(
              () ->
                  cluster
                      .run("", "alice", "source", "list", "--server", cluster.api(1))
                      .out()
                      .contains("kea-csv"));
      assertThat(follower.isAlive()).isTrue();
    } finally {
      follower.destroyForcibly().waitFor();
    }
  }

  @Test
  void pythonExample_overTls_feedsItsSource() throws Exception {
    PythonFeeder.generate(program, folder);
    program.ok(
        "cert",
        "client",
        "dhcp9",
        "--role",
        "feeder",
        "--source",
        "dhcp9",
        "--dir",
        cluster.authority().toString());
    List<String> nodes = List.of(cluster.api(1), cluster.api(2));
    Path held = Files.writeString(folder.resolve("held"), "");
    List<String> arguments = new ArrayList<>(cluster.as("dhcp9"));
    arguments.addAll(
        List.of(
            "--source", "dhcp9", "--state", folder + "/dhcp9.state", "--held", held.toString()));
    try (PythonFeeder feeder =
        PythonFeeder.start(program, folder, nodes, arguments.toArray(new String[0]))) {
      feeder.awaitSaid("resync complete", 1);
      feeder.tell(
          """
          {"event":"grant","client":"0003000102005e2000d9","cltt":1764000000,"leases":[{"prefix":"3fff:d9::/56","iaid":1,"preferred":4294967295,"valid":4294967295}]}
          """);
      assertThat(feeder.finish(0).get("rejected").asInt()).isZero();
    }
    PackagedProgram.Outcome told =
        cluster.run(
            "",
            "edge-7",
            "query",
            "client",
            "0003000102005e2000d9",
            "--tls",
            "--server",
            "127.0.0.1:" + cluster.securePort(3));
    assertThat(told.out()).as(told.err()).contains("3fff:d9::/56");

    // As another's source its certificate does not do, and half of the files is told of at once.
    arguments.set(arguments.indexOf("dhcp9"), "kea1");
    try (PythonFeeder other =
        PythonFeeder.start(program, folder, nodes, arguments.toArray(new String[0]))) {
      other.awaitSaid("feeder dhcp9 of dhcp9 may not feed as source kea1", 1);
    }
    try (PythonFeeder half =
        PythonFeeder.start(
            program,
            folder,
            nodes,
            arguments.subList(2, arguments.size()).toArray(new String[0]))) {
      half.awaitSaid("without --ca (expected --ca, --cert and --key together)", 1);
    }
  }
}
