package bindery.deploy.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.MutualTlsCluster;
import bindery.deploy.testbed.feeder.PythonFeeder;
import bindery.deploy.testbed.process.FakeTimeClock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the benchmark, the lease file tailer and the Python example feeder against a cluster that
 * uses mutual TLS.
 */
final class MutualTlsFeedIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir private static Path directory = Path.of("");

  private static PackagedProgram program;
  private static MutualTlsCluster cluster;

  @BeforeAll
  static void startCluster() throws Exception {
    program = PackagedProgram.unpack(directory);
    cluster = new MutualTlsCluster(program, Files.createDirectories(directory.resolve("cluster")));
    cluster.startAll();
    String pki = cluster.caDirectory().toString();
    program
        .inProcess()
        .runSuccessfully("cert", "client", "alice", "--role", "operator", "--dir", pki);
    program
        .inProcess()
        .runSuccessfully("cert", "client", "edge-7", "--role", "viewer", "--dir", pki);
    cluster.awaitAllReady();
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  @Test
  void benchmark_overTls_feedsOnlyWithPermittedRole() {
    PackagedProgram.CommandResult fed = bench("alice");
    assertThat(fed.exitCode()).as(fed.err()).isZero();
    assertThat(fed.out()).contains("\"updates\":200,", "\"not_accepted\":0}");

    PackagedProgram.CommandResult refused = bench("edge-7");
    assertThat(refused.exitCode()).isNotZero();
    assertThat(refused.err()).contains("viewer edge-7 is not allowed to");
  }

  private static PackagedProgram.CommandResult bench(String client) {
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
        cluster.node(1).apiAddress());
  }

  // The certificate of a non-member node passes the handshake, but every call fails with
  // UNAUTHENTICATED.
  @Test
  void tailingFeeders_certificateRejected_retryUntilItIsReplaced() throws Exception {
    PythonFeeder.generateMessages(program, directory);
    Path pki = cluster.caDirectory();
    program
        .inProcess()
        .runSuccessfully("cert", "node", "n9", "--address", "127.0.0.1", "--dir", pki.toString());
    program
        .inProcess()
        .runSuccessfully(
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
            List.of(
                "feed",
                "kea-csv",
                leases,
                "--source",
                "csv",
                "--server",
                cluster.node(1).apiAddress()));
    assertThat(cluster.run("", "n9", csv.toArray(new String[0])).exitCode()).isEqualTo(5);

    csv.add("--follow");
    csv.addAll(cluster.tlsOptions("n9"));
    String empty = Files.writeString(directory.resolve("empty"), "").toString();
    List<String> example = new ArrayList<>(cluster.tlsOptions("n9"));
    example.addAll(
        List.of(
            "--source",
            "py",
            "--state",
            directory + "/py.state",
            "--held",
            empty,
            "--events",
            empty,
            "--follow"));
    Path log = directory.resolve("csv.log");
    try (var tailer = program.start(log, Map.of(), csv.toArray(new String[0]));
        PythonFeeder python =
            PythonFeeder.start(
                program,
                directory,
                List.of(cluster.node(1).apiAddress()),
                example.toArray(new String[0]))) {
      python.awaitLogged("UNAUTHENTICATED", 2);
      await().atMost(TIMEOUT).until(() -> tailer.log().contains("node n9 is not a member"));
      for (String suffix : List.of(".key", ".crt")) {
        Files.move(
            pki.resolve("renewed" + suffix),
            pki.resolve("n9" + suffix),
            StandardCopyOption.ATOMIC_MOVE);
      }

      python.awaitLogged("resync complete", 1);
      await()
          .atMost(TIMEOUT)
          .until(
              () ->
                  cluster
                      .runInProcess(
                          "alice", "source", "list", "--server", cluster.node(1).apiAddress())
                      .out()
                      .contains("kea-csv"));
      assertThat(tailer.isAlive()).isTrue();
    }
  }

  @Test
  void nodeAndFeeder_certificatesExpired_startAndRecoverAfterRenewal() throws Exception {
    String pki = cluster.caDirectory().toString();
    cluster.node(3).stop();
    runTwoYearsAgo("cert", "renew", "n3", "--dir", pki);
    runTwoYearsAgo("cert", "client", "late", "--role", "feeder", "--source", "late", "--dir", pki);
    cluster.installCertificates(3);
    Path config = cluster.node(3).writeConfig();
    PackagedProgram.CommandResult check =
        program.run("node", "--config", config.toString(), "--check");
    assertThat(check.exitCode()).isEqualTo(2);
    assertThat(check.err()).contains("expired on");
    String leases = program.home().resolve("sample/kea-leases6.csv").toString();
    List<String> feed =
        new ArrayList<>(
            List.of(
                "feed",
                "kea-csv",
                leases,
                "--source",
                "late",
                "--feeder",
                "late",
                "--server",
                cluster.node(3).apiAddress()));
    feed.addAll(cluster.tlsOptions("late"));
    assertThat(program.run(feed.toArray(new String[0])).exitCode()).isEqualTo(2);

    cluster.node(3).start();
    feed.add("--follow");
    Path log = directory.resolve("late.log");
    try (var tailer = program.start(log, Map.of(), feed.toArray(new String[0]))) {
      String warning = "event=tls_certificate_invalid";
      await()
          .atMost(TIMEOUT)
          .until(() -> cluster.node(3).log().contains(warning) && tailer.log().contains(warning));
      await()
          .atMost(TIMEOUT)
          .until(() -> (cluster.node(1).log() + cluster.node(2).log()).contains("expired on"));

      program.runSuccessfully("cert", "renew", "n3", "late", "--dir", pki);
      cluster.installCertificates(3);
      cluster.node(3).awaitReady();
      await().atMost(TIMEOUT).until(() -> tailer.log().contains("resynced"));
    }
  }

  private static void runTwoYearsAgo(String... arguments) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder(program.commandLine(arguments)).redirectErrorStream(true);
    FakeTimeClock.attach(
        builder.environment(), Files.writeString(directory.resolve("clock"), "-730d"));
    Path log = directory.resolve("past.log");
    Process process = builder.redirectOutput(log.toFile()).start();
    await().atMost(TIMEOUT).until(() -> !process.isAlive());
    assertThat(process.exitValue()).as(Files.readString(log)).isZero();
  }

  @Test
  void pythonExample_overTls_feedsItsSource() throws Exception {
    PythonFeeder.generateMessages(program, directory);
    program
        .inProcess()
        .runSuccessfully(
            "cert",
            "client",
            "dhcp9",
            "--role",
            "feeder",
            "--source",
            "dhcp9",
            "--dir",
            cluster.caDirectory().toString());
    List<String> nodes = List.of(cluster.node(1).apiAddress(), cluster.node(2).apiAddress());
    Path leaseList = Files.writeString(directory.resolve("held"), "");
    List<String> arguments = new ArrayList<>(cluster.tlsOptions("dhcp9"));
    arguments.addAll(
        List.of(
            "--source",
            "dhcp9",
            "--state",
            directory + "/dhcp9.state",
            "--held",
            leaseList.toString()));
    try (PythonFeeder feeder =
        PythonFeeder.start(program, directory, nodes, arguments.toArray(new String[0]))) {
      feeder.awaitLogged("resync complete", 1);
      feeder.send(
          """
          {"event":"grant","client":"0003000102005e2000d9","cltt":1764000000,"leases":[{"prefix":"3fff:d9::/56","iaid":1,"preferred":4294967295,"valid":4294967295}]}
          """);
      assertThat(feeder.finish(0).get("rejected").asInt()).isZero();
    }
    PackagedProgram.CommandResult result =
        cluster.run(
            "",
            "edge-7",
            "query",
            "client",
            "0003000102005e2000d9",
            "--tls",
            "--server",
            "127.0.0.1:" + cluster.leasequeryTlsPort(3));
    assertThat(result.out()).as(result.err()).contains("3fff:d9::/56");

    // The certificate is not valid for another source, and incomplete TLS options are reported
    // immediately.
    arguments.set(arguments.indexOf("dhcp9"), "kea1");
    try (PythonFeeder other =
        PythonFeeder.start(program, directory, nodes, arguments.toArray(new String[0]))) {
      other.awaitLogged("feeder dhcp9 of dhcp9 is not allowed to feed as source kea1", 1);
    }
    try (PythonFeeder incomplete =
        PythonFeeder.start(
            program,
            directory,
            nodes,
            arguments.subList(2, arguments.size()).toArray(new String[0]))) {
      incomplete.awaitLogged("missing --ca (expected --ca, --cert and --key together)", 1);
    }
  }
}
