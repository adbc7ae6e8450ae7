package bindery.kea.ha.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.apiclient.ServerList;
import bindery.kea.FakeCluster;
import bindery.kea.ha.FakeKeaHaServer;
import bindery.kea.ha.HaFeederFixture;
import bindery.kea.ha.KeaHaFeeder;
import bindery.kea.ha.RunningHaFeeder;
import bindery.kea.ha.server.KeaHaClient;
import bindery.tls.KeyPairFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests TLS and basic authentication between Kea and the HA feeder, over real connections. */
@Tag("slow")
final class HaSecurityTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Optional<Path> NONE = Optional.empty();

  @TempDir private static Path files = Path.of("");
  private static CertificateFiles certificates;

  @TempDir private Path directory = Path.of("");

  @BeforeAll
  static void createCertificates() throws Exception {
    certificates = new CertificateFiles(files);
  }

  private static Path certificateFile(String alias) throws Exception {
    return certificates.certificate(alias);
  }

  private static HaSecurity.SecuritySettings tls(
      @Nullable Path certificate,
      @Nullable Path key,
      @Nullable Path clientCa,
      @Nullable Path keaCa) {
    return new HaSecurity.SecuritySettings(
        Optional.empty(),
        NONE,
        Optional.empty(),
        NONE,
        Optional.ofNullable(certificate),
        Optional.ofNullable(key),
        Optional.ofNullable(clientCa),
        Optional.ofNullable(keaCa));
  }

  private static HaSecurity.SecuritySettings password(@Nullable String user, @Nullable Path file) {
    return new HaSecurity.SecuritySettings(
        Optional.ofNullable(user),
        Optional.ofNullable(file),
        Optional.empty(),
        NONE,
        NONE,
        NONE,
        NONE,
        NONE);
  }

  private static List<String> problems(HaSecurity.SecuritySettings settings) {
    List<String> problems = new ArrayList<>();
    var unused = settings.load(problems);
    return problems;
  }

  private static HaSecurity loadValid(HaSecurity.SecuritySettings settings) {
    List<String> problems = new ArrayList<>();
    HaSecurity security = settings.load(problems);
    assertThat(problems).isEmpty();
    return security;
  }

  private interface Body {
    void run(RunningHaFeeder feeder, FakeCluster cluster) throws Exception;
  }

  private void withFeeder(URI kea, HaSecurity security, Body body) throws Exception {
    try (FakeCluster cluster = new FakeCluster();
        ServerList servers = new ServerList(List.of(cluster.address()));
        ServerList adminServers = new ServerList(List.of(cluster.address()));
        RunningHaFeeder feeder =
            new RunningHaFeeder(
                new KeaHaFeeder(
                    new HaOptions(
                        "kea1",
                        "kea-ha",
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        security,
                        List.of(kea),
                        CommitWait.AUTO,
                        Duration.ofSeconds(5),
                        Duration.ofHours(1),
                        10,
                        directory,
                        Optional.empty(),
                        Optional.empty(),
                        Set.of()),
                    servers,
                    adminServers))) {
      body.run(feeder, cluster);
    }
  }

  private static HttpResponse<String> post(RunningHaFeeder feeder, SSLContext tls)
      throws IOException, InterruptedException {
    URI uri = URI.create("https://127.0.0.1:" + feeder.address().getPort() + "/");
    return HttpClient.newBuilder()
        .sslContext(tls)
        .build()
        .send(
            HttpRequest.newBuilder(uri)
                .timeout(TIMEOUT)
                .header("Content-Type", "application/json")
                .POST(
                    HttpRequest.BodyPublishers.ofString(
                        HaFeederFixture.bulkApply(List.of(), List.of(FakeKeaHaServer.lease(1)))))
                .build(),
            HttpResponse.BodyHandlers.ofString());
  }

  // Mutual TLS in both directions, with one certificate for both roles, as Kea configures it.
  @Test
  void https_mutualTls_allowsUpdatesAndReconciliation() throws Exception {
    Path ca = certificateFile("authority");
    KeyPairFiles own = new KeyPairFiles(certificateFile("own"), certificates.key("own"));
    SSLContext keaContext = KeaTls.client(Optional.of(ca), Optional.of(own));
    HaSecurity security = loadValid(tls(own.certificate(), own.key(), ca, ca));
    try (FakeKeaHaServer kea = FakeKeaHaServer.https(keaContext)) {
      kea.addLease(7);
      withFeeder(
          kea.uri(),
          security,
          (feeder, cluster) -> {
            await().atMost(TIMEOUT).until(() -> cluster.activeLeases().contains(7));
            HttpResponse<String> response = post(feeder, keaContext);
            assertThat(response.statusCode()).isEqualTo(200);
            assertThat(response.body()).contains("Bulk apply of 1 IPv6 leases completed.");
            assertThat(cluster.activeLeases()).contains(1);
          });
    }
  }

  @Test
  void https_clientWithoutTheRightCertificate_isRefused() throws Exception {
    Path ca = certificateFile("authority");
    HaSecurity security = loadValid(tls(certificateFile("own"), certificates.key("own"), ca, null));
    SSLContext withoutCertificate = KeaTls.client(Optional.of(ca), Optional.empty());
    SSLContext withUntrustedCertificate =
        KeaTls.client(
            Optional.of(ca),
            Optional.of(
                new KeyPairFiles(certificateFile("stranger"), certificates.key("stranger"))));
    withFeeder(
        URI.create("http://127.0.0.1:9/"),
        security,
        (feeder, cluster) -> {
          assertThatThrownBy(() -> post(feeder, withoutCertificate))
              .isInstanceOf(IOException.class);
          assertThatThrownBy(() -> post(feeder, withUntrustedCertificate))
              .isInstanceOf(IOException.class);
          assertThat(cluster.items()).noneMatch(item -> item.hasExchange());
        });
  }

  @Test
  void https_withoutClientCa_acceptsAnyClient() throws Exception {
    HaSecurity security =
        loadValid(tls(certificateFile("own"), certificates.key("own"), null, null));
    withFeeder(
        URI.create("http://127.0.0.1:9/"),
        security,
        (feeder, cluster) ->
            assertThat(
                    post(
                            feeder,
                            KeaTls.client(
                                Optional.of(certificateFile("authority")), Optional.empty()))
                        .statusCode())
                .isEqualTo(200));
  }

  @Test
  void kea_certificateFromOtherCa_isNotTrusted() throws Exception {
    KeyPairFiles untrusted =
        new KeyPairFiles(certificateFile("stranger"), certificates.key("stranger"));
    try (FakeKeaHaServer kea =
        FakeKeaHaServer.https(
            KeaTls.client(Optional.of(certificateFile("stranger")), Optional.of(untrusted)))) {
      KeaHaClient server =
          new KeaHaClient(
              kea.uri(), loadValid(tls(null, null, null, certificateFile("authority"))));
      assertThatThrownBy(() -> server.fetchStatus())
          .isInstanceOf(IOException.class)
          .hasMessageContaining(kea.uri().toString())
          .hasMessageContaining("certificat");
      assertThat(kea.commands).isEmpty();
    }
  }

  @Test
  void files_invalid_areAllReportedByOption() throws Exception {
    Path missing = directory.resolve("missing.crt");
    Path notPem = Files.writeString(directory.resolve("prose.pem"), "no PEM at all");
    Path own = certificateFile("own");
    assertThat(problems(tls(missing, certificates.protectedKey("own"), notPem, directory)))
        .containsExactly(
            "--kea-certificate: " + missing + ": no such file (expected a PEM file)",
            "--kea-key: "
                + files.resolve("own.protected.key")
                + ": password-protected keys are not supported (expected an unencrypted key that"
                + " only this user can read; convert it with: openssl pkcs8 -topk8"
                + " -nocrypt -in "
                + files.resolve("own.protected.key")
                + " -out NEW)",
            "--client-authority: "
                + notPem
                + ": contains no certificate (expected a PEM block"
                + " that starts with -----BEGIN CERTIFICATE-----)",
            "--kea-authority: " + directory + ": is a directory (expected a PEM file)");
    assertThat(problems(tls(own, certificates.key("stranger"), null, null)))
        .containsExactly(
            "--kea-key: "
                + files.resolve("stranger.key")
                + ": the private key does not match the first certificate in "
                + own
                + " (expected that certificate's key)");
    assertThat(problems(tls(own, own, null, null)))
        .singleElement()
        .asString()
        .startsWith("--kea-key: " + own + ": contains no private key");
    assertThat(problems(tls(own, null, null, null)))
        .containsExactly("--kea-certificate: cannot be used alone (expected --kea-key too)");
    assertThat(problems(tls(null, null, own, null)))
        .singleElement()
        .asString()
        .contains("--client-authority: requires HTTPS");
  }

  @Test
  void key_legacyFormat_reportsHowToConvert() throws Exception {
    Path key =
        Files.writeString(
            directory.resolve("old.key"),
            "-----BEGIN EC PRIVATE KEY-----\nAAAA\n-----END EC PRIVATE KEY-----\n");
    Path damaged =
        Files.writeString(
            directory.resolve("damaged.key"),
            "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n");
    assertThat(problems(tls(certificateFile("own"), key, null, null)))
        .singleElement()
        .asString()
        .contains("openssl pkcs8 -topk8 -nocrypt");
    assertThat(problems(tls(certificateFile("own"), damaged, null, null)))
        .singleElement()
        .asString()
        .contains(damaged + ": the private key is damaged");
  }

  @Test
  void password_isReadAndNeverPrinted() throws Exception {
    Path file = Files.writeString(directory.resolve("password"), "  s3cret\n");
    HaSecurity security = loadValid(password("kea1", file));
    assertThat(security.requiredCredentials().orElseThrow().header())
        .isEqualTo("Basic a2VhMTpzM2NyZXQ=");
    assertThat(security.toString()).contains("kea1").doesNotContain("s3cret");

    Path empty = Files.writeString(directory.resolve("empty"), "\n");
    assertThat(problems(password("kea1", empty)))
        .containsExactly(
            "--password-file: "
                + empty
                + ": the file is empty (expected a file that contains the password of user kea1)");
    assertThat(problems(password("kea1", directory.resolve("none"))))
        .singleElement()
        .asString()
        .contains("--password-file: ", "no such file");
    assertThat(problems(password("kea1", null)))
        .containsExactly("--user: cannot be used alone (expected --password-file too)");
    assertThat(problems(password("a:b", file))).singleElement().asString().contains("colon");
  }
}
