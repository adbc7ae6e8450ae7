package bindery.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.Checkout;
import bindery.FreePorts;
import bindery.apiclient.AdminClient;
import bindery.apiclient.ApiException;
import bindery.apiclient.ApiSecurity;
import bindery.apiclient.ServerList;
import bindery.cli.cert.TestCertificates;
import bindery.model.HostPort;
import bindery.node.Node;
import bindery.raft.storage.BootstrapPermit;
import bindery.tls.ReloadingTls;
import bindery.tls.Role;
import bindery.tls.TlsFiles;
import bindery.tls.ValidityPolicy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the {@code tls} section of a node's configuration and its effect on a running node. */
@Tag("slow")
final class TlsConfigTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir private Path directory = Path.of("");

  private NodeConfig load(String text) throws Exception {
    return NodeConfig.load(
        Map.of(), Map.of(), Files.writeString(directory.resolve("bindery.yaml"), text));
  }

  private void assertProblem(String text, String... fragments) {
    assertThatThrownBy(() -> load(text))
        .isInstanceOfSatisfying(
            ConfigException.class,
            e -> assertThat(e.problems()).singleElement().asString().contains(fragments));
  }

  private static String section(TlsFiles files) {
    return "tls: { ca: %s, cert: %s, key: %s }\n"
        .formatted(files.ca(), files.certificate(), files.key());
  }

  @Test
  void load_nonLoopbackListen_needsTlsOrInsecure() throws Exception {
    String nonLoopback = "data: /d\napi: { listen: \"192.0.2.1:5470\" }\n";
    assertProblem(
        nonLoopback,
        "192.0.2.1:5470 is not a loopback address",
        "tls.ca, tls.cert and tls.key",
        "insecure");
    assertThat(load(nonLoopback + "insecure: true").tls()).isEmpty();
    // The files are read later.
    NodeConfig secured =
        load(nonLoopback + "tls: { ca: /none/ca, cert: /none/crt, key: /none/key }");
    assertThat(secured.tls()).isPresent();
    assertThat(secured.fileProblems(ValidityPolicy.REJECT))
        .containsExactly(
            "tls.ca: /none/ca: no such file (expected a PEM file)",
            "tls.cert: /none/crt: no such file (expected a PEM file)",
            "tls.key: /none/key: no such file (expected a PEM file)");
  }

  // The example of the released guide must load unchanged.
  @Test
  void load_documentedCluster_isValid() throws Exception {
    String page =
        Files.readString(
            Checkout.file("deploy", "src", "test", "resources", "released", "install-1.0.0.txt"));
    String file = "cat > /etc/bindery/bindery.yaml <<END\n";
    assertThat(page).contains(file);
    int begin = page.indexOf(file) + file.length();
    NodeConfig config =
        load(page.substring(begin, page.indexOf("\nEND\n", begin)).replace("$(hostname)", "n1"));
    assertThat(config.tls())
        .contains(
            new TlsFiles(
                Path.of("/etc/bindery/tls/ca.crt"),
                Path.of("/etc/bindery/tls/n1.crt"),
                Path.of("/etc/bindery/tls/n1.key"),
                Optional.of(Path.of("/etc/bindery/tls/ca.crl"))));
    assertThat(config.find(LeasequerySettings.TLS_LISTEN).orElseThrow().getPort()).isEqualTo(5_473);
    assertThat(config.warnings()).isEmpty();
  }

  @Test
  void load_incompleteSection_isRefused() {
    assertProblem(
        "tls: { ca: /none/ca, key: /none/key }",
        "tls.ca and tls.key: cannot be used without tls.cert (expected all three");
  }

  @Test
  void load_crlWithoutCertificates_isRefused() {
    assertProblem(
        "tls: { crl: /none/ca.crl }",
        "tls.crl: a CRL has no effect without TLS (expected tls.ca, tls.cert and tls.key");
  }

  @Test
  void load_tlsListenWithoutTls_isRefused() throws Exception {
    assertProblem(
        "leasequery: { listen: \"[::]:547\", tls-listen: \"[::]:5473\" }",
        "leasequery.tls-listen: TLS is not configured (expected tls.ca, tls.cert and tls.key");
    assertProblem(
        "tls: { ca: /a, cert: /b, key: /c }\n"
            + "leasequery: { listen: \"[::]:547\", tls-listen: \"[::]:547\" }",
        "leasequery.tls-listen: port 547 is already used by leasequery.listen");
  }

  @Test
  void node_withTls_authorizesClientsAndWarnsOfExpiry() throws Exception {
    TestCertificates edge = new TestCertificates(directory.resolve("edge"), "bindery");
    TlsFiles own = edge.node("n1", "127.0.0.1");
    Map<String, String> flags = new HashMap<>();
    for (String port : List.of("raft.listen", "api.listen", "http.listen", "leasequery.listen")) {
      flags.put(port, FreePorts.nextAddress());
    }
    flags.put("leasequery.tls-listen", FreePorts.nextAddress());
    flags.put("data", directory.resolve("data").toString());
    BootstrapPermit.write(directory.resolve("data"));
    flags.put("raft.election-timeout", "300ms");
    edge.revoke(Instant.now().minusSeconds(60), "lost");
    Path file =
        Files.writeString(
            directory.resolve("bindery.yaml"),
            section(own).replace(" }", ", crl: " + edge.crl() + " }"));
    ConfigSource source = new ConfigSource(flags, Map.of(), file);
    NodeConfig config = source.load();
    assertThat(config.fileProblems(ValidityPolicy.REJECT)).isEmpty();
    List<HostPort> api =
        List.of(HostPort.parse(NodeConfig.formatAddress(config.get(NodeSettings.API_LISTEN))));
    try (Node node = Node.start(source, config);
        ServerList viewer =
            new ServerList(
                api,
                ApiSecurity.verifyingHostNames(ReloadingTls.open(edge.client("v", Role.VIEWER))));
        ServerList itself =
            new ServerList(api, ApiSecurity.verifyingHostNames(ReloadingTls.open(own)));
        ServerList nonMember =
            new ServerList(
                api,
                ApiSecurity.verifyingHostNames(ReloadingTls.open(edge.node("n9", "127.0.0.1"))));
        ServerList plain = new ServerList(api)) {
      assertThat(node.exitCode()).isZero();
      AdminClient viewerClient = new AdminClient(viewer, Duration.ofSeconds(20));
      assertThat(viewerClient.status().getWarningsList())
          .anySatisfy(warning -> assertThat(warning).contains(own.certificate() + " expires on"));
      assertThatThrownBy(viewerClient::flush)
          .isInstanceOf(ApiException.class)
          .hasMessageContaining(
              "viewer v is not allowed to call Flush (expected a certificate with the role operator)");
      assertThat(new AdminClient(itself, Duration.ofSeconds(20)).status().getNode())
          .isEqualTo("n1");
      assertThatThrownBy(() -> new AdminClient(nonMember, Duration.ofSeconds(20)).status())
          .isInstanceOf(ApiException.class)
          .hasMessageContaining("node n9 is not a member of cluster bindery");
      assertThatThrownBy(() -> new AdminClient(plain, Duration.ofSeconds(20)).status())
          .isInstanceOf(ApiException.class)
          .hasMessageContaining("closed the connection immediately (if the node uses TLS");
      // Certificates that expire soon do not make the node unready.
      await().atMost(TIMEOUT).until(() -> get(config, "/readyz").statusCode() == 200);
      assertThat(get(config, "/readyz?verbose").body())
          .contains("[!]tls warning: the CRL in " + edge.crl() + " was due for an update on ")
          .contains("; " + own.certificate() + " expires on ")
          .contains("; " + own.ca() + " expires on ")
          .endsWith("ready\n");
      assertThat(get(config, "/metrics").body())
          .contains("bindery_tls_revocations_next_update_seconds ")
          .contains("bindery_health_check{check=\"tls\"} 1.0");
    }
  }

  private static HttpResponse<String> get(NodeConfig config, String path) throws Exception {
    return HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(
                    URI.create(
                        "http://"
                            + NodeConfig.formatAddress(config.get(NodeSettings.HTTP_LISTEN))
                            + path))
                .build(),
            HttpResponse.BodyHandlers.ofString());
  }
}
