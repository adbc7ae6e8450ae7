package bindery.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import bindery.kea.ha.options.CommitWait;
import bindery.node.config.ConfigException;
import bindery.node.config.NodeConfig;
import bindery.node.config.NodeSettings;
import bindery.tls.ValidityPolicy;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the {@code kea-ha} section of a node's configuration. */
final class KeaHaConfigTest {
  @TempDir private Path directory = Path.of("");

  private NodeConfig load(String text) throws Exception {
    return NodeConfig.load(
        Map.of(),
        Map.of(),
        Files.writeString(directory.resolve("bindery.yaml"), text),
        KeaHaPlugin.INSTANCE);
  }

  private Optional<KeaHaConfig> loadSection(String text) throws Exception {
    return KeaHaConfig.of(load(text));
  }

  private List<String> problems(String text) throws IOException {
    return catchThrowableOfType(ConfigException.class, () -> load(text)).problems();
  }

  @Test
  void load_sectionAbsent_isDisabled() throws Exception {
    assertThat(loadSection("node: n1")).isEmpty();
  }

  @Test
  void load_listenAndUrl_isEnough() throws Exception {
    KeaHaConfig endpoint =
        loadSection("kea-ha: { listen: \"127.0.0.1:8765\", urls: [ \"http://127.0.0.1:8005/\" ] }")
            .orElseThrow();

    assertThat(endpoint.urls()).containsExactly(URI.create("http://127.0.0.1:8005/"));
    assertThat(endpoint.source()).isEqualTo("kea");
    assertThat(endpoint.commitWait()).isEqualTo(CommitWait.AUTO);
    assertThat(endpoint.ackWithin()).isEqualTo(Duration.ofSeconds(2));
    assertThat(endpoint.reconcileEvery()).isEqualTo(Duration.ofHours(1));
    assertThat(endpoint.pageLeases()).isEqualTo(1_000);
    assertThat(endpoint.config()).isEmpty();
  }

  @Test
  void load_severalErrors_reportsAll() throws Exception {
    assertThat(
            problems(
                """
                kea-ha: { listen: "127.0.0.1:8765", urls: [ "127.0.0.1", "ftp://kea/" ], page: 0,
                          ack-within: 9s, user: "a:b", liste: x }
                """))
        .anySatisfy(p -> assertThat(p).contains("kea-ha.urls", "\"127.0.0.1\""))
        .anySatisfy(p -> assertThat(p).contains("kea-ha.urls", "\"ftp://kea/\""))
        .anySatisfy(p -> assertThat(p).contains("kea-ha.page", "1 to 10000"))
        .anySatisfy(p -> assertThat(p).contains("kea-ha.ack-within", "10ms to 8s"))
        .anySatisfy(p -> assertThat(p).contains("kea-ha.user", "without a colon"))
        .anySatisfy(p -> assertThat(p).contains("kea-ha.liste", "kea-ha.listen"))
        .hasSize(6);
    assertThat(problems("kea-ha: { listen: \"127.0.0.1:5470\" }"))
        .anySatisfy(p -> assertThat(p).contains("kea-ha.listen: kea-ha.urls must also be set"))
        .anySatisfy(p -> assertThat(p).contains("port 5470 is already used by api.listen"))
        .hasSize(2);
  }

  @Test
  void load_nonLoopbackListen_needsHttpsOrInsecureAndWarns() throws Exception {
    String nonLoopback =
        "kea-ha: { listen: \"192.0.2.1:8765\", urls: [ \"http://192.0.2.1:8005/\" ]";

    assertThat(problems(nonLoopback + " }"))
        .singleElement()
        .asString()
        .contains("192.0.2.1:8765 is not a loopback address, and HTTPS is not configured");
    assertThat(load("insecure: true\n" + nonLoopback + " }").warnings())
        .anySatisfy(
            w -> assertThat(w).contains("kea-ha.listen is not a loopback address").contains("10s"));
  }

  @Test
  void load_nonLoopbackListenWithHttps_needsAuthenticationOfKeaOrInsecure() throws Exception {
    String https =
        "kea-ha: { listen: \"192.0.2.1:8765\", urls: [ \"http://192.0.2.1:8005/\" ],"
            + " certificate: /c, key: /k";

    assertThat(problems(https + " }"))
        .singleElement()
        .asString()
        .contains("without a certificate or a password (expected kea-ha.client-authority, or");
    assertThat(loadSection(https + ", client-authority: /a }")).isPresent();
    assertThat(loadSection(https + ", user: kea1, password-file: /p }")).isPresent();
    assertThat(loadSection("insecure: true\n" + https + " }")).isPresent();
  }

  @Test
  void load_loopbackListen_warnsThatKeaDependsOnTheNode() throws Exception {
    assertThat(
            load("kea-ha: { listen: \"[::1]:8765\", urls: [ \"http://[::1]:8005/\" ] }").warnings())
        .singleElement()
        .asString()
        .contains("while the node is frozen", "bindery-kea-ha");
  }

  @Test
  void load_withoutListen_warns() throws Exception {
    assertThat(load("kea-ha: { source: kea1 }").warnings())
        .containsExactly(
            "kea-ha.source has no effect because kea-ha.listen is not set; this node does not listen for Kea");
  }

  @Test
  void fileProblems_nameTheOptionWithoutLeakingSecrets() throws Exception {
    Path key = Files.writeString(directory.resolve("key"), "s3cret");
    NodeConfig config =
        load(
            """
            kea-ha: { listen: "127.0.0.1:8765", urls: [ "http://127.0.0.1:8005/" ],
                      user: kea1, password-file: %s, certificate: %s, key: %s }
            """
                .formatted(directory.resolve("none"), directory.resolve("no.crt"), key));

    assertThat(config.fileProblems(ValidityPolicy.REJECT))
        .anySatisfy(
            p -> assertThat(p).startsWith("kea-ha.password-file: ").contains("no such file"))
        .anySatisfy(p -> assertThat(p).startsWith("kea-ha.certificate: ").contains("no such file"))
        .anySatisfy(
            p -> assertThat(p).startsWith("kea-ha.key: ").contains("contains no private key"))
        .hasSize(3)
        .noneSatisfy(p -> assertThat(p).contains("s3cret"));
    assertThat(
            NodeSettings.all(KeaHaPlugin.INSTANCE).stream().map(config::find).toList()
                + " "
                + KeaHaConfig.of(config))
        .doesNotContain("s3cret");
  }
}
