package bindery.deploy.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.judge.MessageAssertions;
import bindery.deploy.testbed.DocCommands;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.MutualTlsCluster;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.feeder.JsonPutLines;
import bindery.deploy.testbed.monitoring.BrowserCertificate;
import bindery.deploy.testbed.monitoring.BrowserTab;
import bindery.deploy.testbed.process.Terminal;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a cluster with mutual TLS through the operator commands that docs/reference/secure.md
 * describes.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class MutualTlsIT {
  private static final int LINES = 300;
  private static final String LINK = "2001:db8:a::1";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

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
        .runSuccessfully(
            "cert", "client", "kea-1", "--role", "feeder", "--source", "kea1", "--dir", pki);
    program
        .inProcess()
        .runSuccessfully("cert", "client", "edge-7", "--role", "viewer", "--dir", pki);
    cluster.awaitAllReady();
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  private static PackagedProgram.CommandResult query(int node, String client) {
    return cluster.run(
        "",
        client,
        "query",
        "link",
        LINK,
        "-o",
        "json",
        "--tls",
        "--server",
        "127.0.0.1:" + cluster.leasequeryTlsPort(node));
  }

  @Test
  @Order(1)
  @Tag("main-path")
  void cluster_isHealthyAndEnforcesRoles() {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> {
              PackagedProgram.CommandResult status =
                  cluster.runInProcess(
                      "edge-7", "status", "--server", cluster.node(1).apiAddress());
              assertThat(status.exitCode()).as(status.err()).isZero();
            });
    PackagedProgram.CommandResult refused =
        cluster.run(
            "",
            "edge-7",
            "link",
            "put",
            "a",
            "2001:db8:a::/64",
            "--server",
            cluster.node(1).apiAddress());
    assertThat(refused.exitCode()).isEqualTo(5);
    assertThat(refused.err()).contains("viewer edge-7 is not allowed to call PutLink");
    assertThat(
            cluster
                .run(
                    "",
                    "alice",
                    "link",
                    "put",
                    "a",
                    "2001:db8:a::/64",
                    "--server",
                    cluster.node(2).apiAddress())
                .exitCode())
        .isZero();

    PackagedProgram.CommandResult other = cluster.feed(1, "kea2", JsonPutLines.of(0, 1));
    assertThat(other.exitCode()).isEqualTo(5);
    assertThat(other.err()).contains("feeder kea-1 of kea1 is not allowed to feed as source kea2");
    PackagedProgram.CommandResult fed = cluster.feed(3, "kea1", JsonPutLines.of(0, LINES));
    assertThat(fed.exitCode()).as(fed.err()).isZero();
  }

  @Test
  @Order(2)
  void query_overTls_isAnsweredByEachNode() {
    for (int node = 1; node <= 3; node++) {
      PackagedProgram.CommandResult answer = query(node, "edge-7");
      assertThat(answer.exitCode()).as(answer.err()).isZero();
      assertThat(answer.lines()).hasSize(LINES);
    }
  }

  private static PackagedProgram.CommandResult putLink(String client, String... link) {
    List<String> put = new ArrayList<>(List.of("link", "put"));
    put.addAll(List.of(link));
    put.addAll(List.of("--server", cluster.node(1).apiAddress()));
    return cluster.runInProcess(client, put.toArray(new String[0]));
  }

  @Test
  @Order(2)
  void backupCertificate_savesVerifiedSnapshots_andChangesNothing() {
    String pki = cluster.caDirectory().toString();
    program
        .inProcess()
        .runSuccessfully("cert", "client", "nightly", "--role", "backup", "--dir", pki);
    String backups = directory.resolve("backups").toString();
    String node = cluster.node(2).apiAddress();

    PackagedProgram.CommandResult saved =
        cluster.run("", "nightly", "snapshot", "save", backups, "--keep", "1", "--server", node);
    PackagedProgram.CommandResult refused =
        cluster.run("", "nightly", "source", "remove", "kea1", "--server", node);

    assertThat(saved.exitCode()).as(saved.err()).isZero();
    assertThat(Path.of(backups)).isDirectoryContaining("glob:**/bindery-*Z.snapshot");
    assertThat(refused.exitCode()).isEqualTo(5);
    assertThat(refused.err()).contains("backup nightly is not allowed to call");
  }

  @Test
  @Order(2)
  void console_search_needsHttpsAndACertificate() throws Exception {
    Path profile = directory.resolve("browser");
    BrowserCertificate.install(profile, cluster.caDirectory(), "edge-7");
    try (BrowserTab tab = BrowserTab.open(profile, "http://" + cluster.node(1).httpAddress())) {
      tab.awaitText("#search", "Search is off", "needs HTTPS");
      assertThat(tab.evaluate("fetch('lookup/relays').then(response => response.status)"))
          .isEqualTo("403");

      tab.navigate(tab.text("#search-denial a"));
      tab.awaitTrue(
          "location.protocol == 'https:' && !!document.querySelector('fieldset:enabled')");
      tab.type("#search-value", JsonPutLines.DUID_FORMAT.formatted(7));
      tab.pressEnter();
      tab.awaitText("#search-results", "2001:db8:a::1007");

      tab.type("#search-value", "2020-02-03T04:05:06Z sshd[7]: from 2001:db8:a::1007 port 22");
      tab.pressEnter();
      tab.awaitText("#timeline-status", "At 2020-02-03 04:05:06 UTC, the holder is unknown");
      assertThat(tab.text("#search-results")).isEmpty();
      tab.evaluate("history.back()");
      tab.awaitText("#search-results", "2001:db8:a::1007");
    }
    cluster
        .node(1)
        .awaitLog(
            log -> assertThat(log).containsPattern("event=lookup by=http .*who=\"viewer edge-7\""));
  }

  @Test
  @Order(3)
  void feeder_linkInsideAnotherSourcesPrefix_isRejectedUntilOperatorCreatesIt() {
    String[] otherSourceLink = {"b", "2001:db8:b::/64", "--subnet", "kea2:1"};
    String[] nestedLink = {"within-b", "2001:db8:b::/80", "--subnet", "kea1:99"};
    assertThat(putLink("alice", otherSourceLink).exitCode()).isZero();

    PackagedProgram.CommandResult refused = putLink("kea-1", nestedLink);
    assertThat(refused.exitCode()).isEqualTo(5);
    assertThat(refused.err())
        .contains(
            "feeder kea-1 of kea1 is not allowed to put link within-b",
            "2001:db8:b::/64 of link b");

    assertThat(putLink("alice", nestedLink).exitCode()).isZero();
    PackagedProgram.CommandResult unchanged = putLink("kea-1", nestedLink);
    assertThat(unchanged.exitCode()).as(unchanged.err()).isZero();
  }

  @Test
  @Order(3)
  void nodeShell_withTheVariablesOfTheReleasedGuide_runsTheRunbooksCommands() throws Exception {
    Path tls = Files.createDirectory(directory.resolve("shell"));
    Files.copy(cluster.caDirectory().resolve("ca.crt"), tls.resolve("ca.crt"));
    for (String suffix : List.of(".crt", ".key")) {
      Files.copy(
          cluster.caDirectory().resolve("edge-7" + suffix), tls.resolve("n1-shell" + suffix));
    }
    Path profile = directory.resolve("profile.sh");
    String step =
        DocCommands.read(Path.of("src/test/resources/released/install-1.0.0.txt")).stream()
            .map(DocCommands.Step::commands)
            .filter(commands -> commands.startsWith("cat > /etc/profile.d/bindery.sh"))
            .findFirst()
            .orElseThrow()
            .replace("/etc/profile.d/bindery.sh", profile.toString())
            .replace("/etc/bindery/tls", tls.toString())
            .replace("SERVER=$(hostname)", "SERVER=" + cluster.node(1).apiAddress())
            .replace("$(hostname)", "n1");
    String commands =
        ". %s && bindery status && bindery health && bindery node --check --config %s"
            .formatted(profile, cluster.node(1).writeConfig());

    try (Terminal terminal = new Terminal(program, directory, step + commands + "; echo exit $?")) {
      assertThat(terminal.awaitScreen())
          .doesNotContain("unknown environment")
          .endsWith("OK\nexit 0\n");
    }
  }

  @Test
  @Order(3)
  void client_withoutValidCertificate_getsExplanatoryError() throws Exception {
    PackagedProgram.CommandResult plaintext =
        program.run("status", "--server", cluster.node(1).apiAddress());
    assertThat(plaintext.exitCode()).isEqualTo(7);
    assertThat(plaintext.err()).contains("if the node uses TLS, specify --ca, --cert and --key");
    MessageAssertions.assertNoJavaInternals(plaintext.err());

    Path foreignCa = directory.resolve("strange");
    program
        .inProcess()
        .runSuccessfully("cert", "ca", "--cluster", "edge", "--dir", foreignCa.toString());
    program
        .inProcess()
        .runSuccessfully(
            "cert", "client", "alice", "--role", "operator", "--dir", foreignCa.toString());
    PackagedProgram.CommandResult foreignClient =
        program.run(
            "status",
            "--server",
            cluster.node(1).apiAddress(),
            "--ca",
            foreignCa.resolve("ca.crt").toString(),
            "--cert",
            foreignCa.resolve("alice.crt").toString(),
            "--key",
            foreignCa.resolve("alice.key").toString());
    assertThat(foreignClient.exitCode()).isEqualTo(7);
    assertThat(foreignClient.err())
        .contains("CN=n1", "is signed by", "which is not a trusted CA in");
    MessageAssertions.assertNoJavaInternals(foreignClient.err());
    cluster.node(1).awaitLog(log -> assertThat(log).contains("event=tls_refused port=api"));
  }

  /** Returns the serial number of the certificate that the server at a port presents. */
  private static String presentedSerial(int port) throws Exception {
    AtomicReference<X509Certificate> presented = new AtomicReference<>();
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, new TrustManager[] {new RecordingTrustManager(presented)}, null);
    try (SSLSocket socket =
        (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port)) {
      socket.startHandshake();
    } catch (IOException e) {
      assertThat(presented.get()).as(e.toString()).isNotNull(); // no client certificate
    }
    return Objects.requireNonNull(presented.get()).getSerialNumber().toString(16);
  }

  private static final class RecordingTrustManager extends X509ExtendedTrustManager {
    private final AtomicReference<X509Certificate> presented;

    RecordingTrustManager(AtomicReference<X509Certificate> presented) {
      this.presented = presented;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {
      presented.set(chain[0]);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {
      presented.set(chain[0]);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) {
      presented.set(chain[0]);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }

  private static String serialOf(Path certificate) throws Exception {
    try (var in = Files.newInputStream(certificate)) {
      X509Certificate parsed =
          (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
      return parsed.getSerialNumber().toString(16);
    }
  }

  @Test
  @Order(4)
  @Tag("main-path")
  void renewedCertificates_areReloadedWithoutRestartOrFailedQuery() throws Exception {
    AtomicBoolean isDone = new AtomicBoolean();
    AtomicInteger queryCount = new AtomicInteger();
    CompletableFuture<List<String>> querying =
        CompletableFuture.supplyAsync(
            () -> {
              List<String> failures = new ArrayList<>();
              while (!isDone.get() || queryCount.get() < 3) {
                PackagedProgram.CommandResult answer = query(queryCount.get() % 3 + 1, "edge-7");
                if (answer.exitCode() != 0 || answer.lines().size() != LINES) {
                  failures.add(answer.exitCode() + " " + answer.err());
                }
                queryCount.incrementAndGet();
              }
              return failures;
            },
            task -> new Thread(task).start());
    String before = presentedSerial(cluster.leasequeryTlsPort(1));
    assertThat(before).isEqualTo(serialOf(cluster.tlsDirectory(1).resolve("n1.crt")));
    await().atMost(TIMEOUT).until(() -> queryCount.get() > 0);

    program.runSuccessfully(
        "cert", "renew", "n1", "n2", "n3", "--dir", cluster.caDirectory().toString());
    for (int node = 1; node <= 3; node++) {
      cluster.installCertificates(node);
    }

    for (int node = 1; node <= 3; node++) {
      int port = cluster.leasequeryTlsPort(node);
      String expected = serialOf(cluster.tlsDirectory(node).resolve("n" + node + ".crt"));
      await().atMost(TIMEOUT).until(() -> presentedSerial(port).equals(expected));
      int nodeNumber = node;
      await()
          .atMost(TIMEOUT)
          .until(() -> cluster.node(nodeNumber).log().contains("event=tls_reloaded"));
    }
    assertThat(serialOf(cluster.tlsDirectory(1).resolve("n1.crt"))).isNotEqualTo(before);
    isDone.set(true);
    assertThat(querying.get()).isEmpty();
    PackagedProgram.CommandResult status =
        cluster.runInProcess(
            "alice",
            "status",
            "--server",
            cluster.node(1).apiAddress(),
            "--server",
            cluster.node(2).apiAddress(),
            "--server",
            cluster.node(3).apiAddress());
    assertThat(status.exitCode()).as(status.err()).isZero();
  }

  @Test
  @Order(5)
  @Tag("main-path")
  void revokedClient_isRejectedWithoutRestart_andOthersAreNot() throws Exception {
    String pki = cluster.caDirectory().toString();
    program
        .inProcess()
        .runSuccessfully("cert", "client", "bob", "--role", "operator", "--dir", pki);
    for (int node = 1; node <= 3; node++) {
      assertThat(
              cluster
                  .runInProcess("bob", "status", "--server", cluster.node(node).apiAddress())
                  .exitCode())
          .isZero();
    }

    program.runSuccessfully("cert", "revoke", "bob", "--dir", pki);
    for (int node = 1; node <= 3; node++) {
      cluster.installCertificates(node);
    }

    for (int node = 1; node <= 3; node++) {
      String api = cluster.node(node).apiAddress();
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () -> {
                PackagedProgram.CommandResult refused =
                    cluster.runInProcess("bob", "status", "--server", api);
                assertThat(refused.exitCode()).isEqualTo(7);
                assertThat(refused.err()).contains("the node rejected the client certificate");
              });
      cluster
          .node(node)
          .awaitLog(log -> assertThat(log).contains("CN=bob", "is revoked by its CA"));
      PackagedProgram.CommandResult other =
          cluster.runInProcess("edge-7", "status", "--server", api);
      assertThat(other.exitCode()).as(other.err()).isZero();
    }
  }

  // Both clusters' CAs are trusted everywhere, as within one company, so only the cluster name in
  // the certificate decides.
  @Test
  @Order(6)
  void nodeOfAnotherCluster_isRejectedByName_andClusterStaysAvailable() throws Exception {
    Path core = directory.resolve("core");
    program
        .inProcess()
        .runSuccessfully("cert", "ca", "--cluster", "core", "--dir", core.toString());
    program.inProcess().runSuccessfully("cert", "node", "n3", "--dir", core.toString());
    Path caBundle = directory.resolve("both.crt");
    Files.writeString(
        caBundle,
        Files.readString(core.resolve("ca.crt"))
            + Files.readString(cluster.caDirectory().resolve("ca.crt")));
    for (int node = 1; node <= 2; node++) {
      Files.copy(
          caBundle,
          cluster.tlsDirectory(node).resolve("ca.crt"),
          StandardCopyOption.REPLACE_EXISTING);
    }
    Files.copy(caBundle, core.resolve("ca.crt"), StandardCopyOption.REPLACE_EXISTING);
    cluster.node(3).stop();

    // With the other cluster's certificate in place of n3's, the configuration check fails.
    cluster.useCertificates(3, core);
    Node impostor = cluster.node(3).set("data", directory.resolve("impostor"));
    PackagedProgram.CommandResult check =
        program.run("node", "--check", "--config", impostor.writeConfig().toString());
    assertThat(check.exitCode()).isEqualTo(2);
    assertThat(check.err())
        .contains("tls.cert: " + core.resolve("n3.crt"))
        .contains("grants no role in cluster edge; it contains bindery:core/node/n3");

    // Start the other cluster's n3 at the address of this cluster's n3.
    impostor.set("cluster", "core").start();
    for (int node = 1; node <= 2; node++) {
      int nodeNumber = node;
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(cluster.node(nodeNumber).log())
                      .contains("event=tls_refused port=raft")
                      .contains(
                          "grants no role in cluster edge; it contains bindery:core/node/n3"));
    }
    PackagedProgram.CommandResult fed = cluster.feed(1, "kea1", JsonPutLines.of(LINES, 1));
    assertThat(fed.exitCode()).as(fed.err()).isZero();
  }
}
