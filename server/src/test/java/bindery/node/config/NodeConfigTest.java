package bindery.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.Checkout;
import bindery.leasequery.active.ActiveQueryOptions;
import bindery.leasequery.admission.RequestorRule;
import bindery.node.ComponentOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how a node's configuration is read and checked. */
final class NodeConfigTest {
  @TempDir private Path directory = Path.of("");

  private static NodeConfig load(
      Map<String, String> flags, Map<String, String> environment, @Nullable Path file)
      throws ConfigException {
    return NodeConfig.load(flags, environment, file);
  }

  private Path file(String text) throws IOException {
    return Files.writeString(directory.resolve("bindery.yaml"), text);
  }

  @Test
  void load_nothingGiven_isSingleNodeOnLoopback() throws ConfigException {
    NodeConfig config = load(Map.of(), Map.of("XDG_STATE_HOME", "/state"), null);

    assertThat(config.identity().members()).hasSize(1);
    assertThat(config.identity().members().get(0).address()).isEqualTo("127.0.0.1:5471");
    assertThat(config.identity().dataDirectory()).isEqualTo(Path.of("/state/bindery/n1"));
    assertThat(config.get(LeasequerySettings.LISTEN).getPort()).isEqualTo(547);
    assertThat(config.get(LeasequerySettings.LISTEN).getAddress().isLoopbackAddress()).isTrue();
    assertThat(config.get(LeasequerySettings.MAX_CONNECTIONS)).isEqualTo(10);
    assertThat(config.get(LeasequerySettings.DATA_TIMEOUT)).isEqualTo(Duration.ofSeconds(30));
    assertThat(config.get(NodeSettings.API_LISTEN).getPort()).isEqualTo(5470);
    assertThat(config.get(NodeSettings.HTTP_LISTEN).getPort()).isEqualTo(5472);
    assertThat(config.feed().initial().getSweepLimitPermille()).isEqualTo(100);
    assertThat(config.feed().initial().getRetainEndedSeconds()).isEqualTo(86_400);
    assertThat(config.feed().explicit().getAllFields()).isEmpty();
    assertThat(config.warnings()).isEmpty();
  }

  @Test
  void load_typicalFile_isRead() throws Exception {
    Path file =
        file(
            """
            cluster: edge-north
            node: n1
            data: /var/lib/bindery
            insecure: true
            members: { n1: "10.0.0.1:5471", n2: "10.0.0.2:5471", n3: "10.0.0.3:5471" }
            raft:       { listen: "10.0.0.1:5471", election-timeout: 1s }
            api:        { listen: "10.0.0.1:5470" }
            http:       { listen: "127.0.0.1:5472" }
            leasequery: { listen: "[::]:547", reads: bounded, max-staleness: unlimited,
                          requestors: [ "2001:db8:ff::1", "2001:db8:a::/48" ] }
            feed:       { retain-ended: 24h, source-silent-after: 15m, sweep-limit: 2.5% }
            """);

    NodeConfig config = load(Map.of(), Map.of(), file);

    assertThat(config.identity().members()).extracting("name").containsExactly("n1", "n2", "n3");
    assertThat(config.get(LeasequerySettings.READS))
        .isEqualTo(LeasequerySettings.ReadConsistency.BOUNDED);
    assertThat(config.list(LeasequerySettings.REQUESTORS))
        .extracting(RequestorRule::from)
        .containsExactly("2001:db8:ff::1", "2001:db8:a::/48");
    assertThat(config.feed().initial().getSweepLimitPermille()).isEqualTo(25);
    assertThat(config.feed().explicit()).isEqualTo(config.feed().initial());
  }

  // The documented examples must load unchanged.
  @Test
  void load_documentedExamples_areValid() throws Exception {
    String page = Files.readString(Checkout.file("docs", "reference", "configure.md"));
    List<NodeConfig> configs = new ArrayList<>();
    for (MatchResult block :
        Pattern.compile("```yaml\n(.*?)```", Pattern.DOTALL).matcher(page).results().toList()) {
      configs.add(load(Map.of(), Map.of(), file(block.group(1))));
    }

    assertThat(configs).hasSize(3);
    assertThat(configs.get(0).identity().members()).hasSize(3);
    assertThat(configs.get(0).list(LeasequerySettings.REQUESTORS))
        .extracting(RequestorRule::from)
        .contains("127.0.0.1");
    assertThat(configs.get(0).get(LeasequerySettings.LISTEN).getAddress().isLoopbackAddress())
        .isFalse();
    assertThat(configs.get(1).list(LeasequerySettings.REQUESTORS)).hasSize(4);
    assertThat(configs.get(2).get(LeasequerySettings.ACTIVE))
        .isEqualTo(ActiveQueryOptions.Offer.ANY);
  }

  @ParameterizedTest
  @CsvSource({
    "feed.retain-ended, 500ms, whole seconds",
    "feed.source-silent-after, 1500ms, whole seconds",
    "raft.election-timeout, 99ms, too small (expected a duration from 100ms to 1h",
    "raft.snapshot-interval, 1ms, too small (expected a duration from 1s to 365d",
    "leasequery.udp-listen, [::]:547, a specific address of this host",
    "leasequery.udp-listen, [ff02::1:2]:547, a specific address of this host",
    "leasequery.max-connections, 100001, too large (expected a number",
    "leasequery.barrier-timeout, 2d, too large (expected a duration from 10ms to 1d",
    "leasequery.output-memory, 198KiB, expected at least 792KiB",
    "store.cache, 1MiB, too small (expected a size from 8MiB",
    "leasequery.requestors, ::ffff:127.0.0.1, plain IPv4",
    "leasequery.requestors, n1.example, not a prefix"
  })
  void load_unsafeValue_isRejectedWithItsOption(String key, String value, String expected) {
    assertThatThrownBy(() -> load(Map.of(key, value), Map.of(), null))
        .isInstanceOfSatisfying(
            ConfigException.class,
            e ->
                assertThat(e.problems())
                    .singleElement()
                    .asString()
                    .contains(key.substring(key.indexOf('.') + 1))
                    .contains(expected));
  }

  @Test
  void load_requestorsInEnvironment_listensBeyondLoopback() throws Exception {
    assertThat(
            load(Map.of(), Map.of("BINDERY_LEASEQUERY_REQUESTORS", "2001:db8::/32"), null)
                .get(LeasequerySettings.LISTEN)
                .getAddress()
                .isLoopbackAddress())
        .isFalse();
    assertThat(
            load(Map.of(), Map.of(), null)
                .get(LeasequerySettings.LISTEN)
                .getAddress()
                .isLoopbackAddress())
        .isTrue();
  }

  @Test
  void load_sameOptionEverywhere_flagWinsOverEnvironmentOverFile() throws Exception {
    Path file = file("leasequery: { max-connections: 20 }");
    Map<String, String> environment = Map.of("BINDERY_LEASEQUERY_MAX_CONNECTIONS", "30");

    assertThat(load(Map.of(), Map.of(), file).get(LeasequerySettings.MAX_CONNECTIONS))
        .isEqualTo(20);
    assertThat(load(Map.of(), environment, file).get(LeasequerySettings.MAX_CONNECTIONS))
        .isEqualTo(30);
    assertThat(
            load(Map.of("leasequery.max-connections", "40"), environment, file)
                .get(LeasequerySettings.MAX_CONNECTIONS))
        .isEqualTo(40);
  }

  // Every value that an option accepts must also be accepted by the component that uses it.
  @Test
  void load_limitsAtTheirBounds_areAccepted() throws Exception {
    for (String key :
        List.of("data-timeout", "idle-timeout", "max-answer-time", "barrier-timeout", "max-wait")) {
      for (String value : List.of("10ms", "1d")) {
        var unused = load(Map.of("leasequery." + key, value), Map.of(), null);
      }
    }
    for (String key :
        List.of(
            "max-connections",
            "max-connections-per-requestor",
            "max-waiting",
            "max-queries-per-requestor",
            "udp-max-queries",
            "udp-max-queries-per-requestor",
            "udp-max-rate")) {
      for (String value : List.of("1", "100000")) {
        var unused =
            load(
                Map.of("leasequery." + key, value, "leasequery.udp-listen", "[::1]:547"),
                Map.of(),
                null);
      }
    }
    NodeConfig largest =
        load(
            Map.of(
                "leasequery.max-queries-per-connection", "1024",
                "leasequery.output-memory", "1GiB",
                "leasequery.least-progress", "1GiB"),
            Map.of(),
            null);
    assertThat(ComponentOptions.limits(largest).pageBytes()).isPositive();
    assertThat(
            load(
                    Map.of(
                        "leasequery.max-queries-per-connection", "1",
                        "leasequery.output-memory", "198KiB",
                        "leasequery.least-progress", "1B"),
                    Map.of(),
                    null)
                .get(LeasequerySettings.LEAST_PROGRESS))
        .isEqualTo(1);
  }

  @Test
  void load_shortDataTimeout_warns() throws Exception {
    assertThat(load(Map.of("leasequery.data-timeout", "5s"), Map.of(), null).warnings())
        .singleElement()
        .asString()
        .contains("data-timeout");
    String perRequestor = "[{\"from\":\"2001:db8::1\",\"data-timeout\":\"29s\"}]";
    assertThat(load(Map.of("leasequery.requestors", perRequestor), Map.of(), null).warnings())
        .singleElement()
        .asString()
        .contains("data-timeout of 2001:db8::1 is below 30s");
  }

  // TCP and UDP can use the same port number.
  @Test
  void load_udpOnThePortOfTcp_isRead() throws Exception {
    NodeConfig config =
        load(
            Map.of("leasequery.listen", "[::1]:547", "leasequery.udp-listen", "[::1]:547"),
            Map.of(),
            null);

    assertThat(config.get(LeasequerySettings.UDP_LISTEN).getPort()).isEqualTo(547);
    assertThat(load(Map.of(), Map.of(), null).find(LeasequerySettings.UDP_LISTEN)).isEmpty();
  }

  @Test
  void sampleFile_asWritten_setsNothing() throws Exception {
    NodeConfig config =
        load(Map.of(), Map.of("XDG_STATE_HOME", "/state"), file(SampleConfig.generate()));

    NodeConfig defaults =
        load(
            // without a file the default is loopback
            Map.of("leasequery.listen", "[::]:547"), Map.of("XDG_STATE_HOME", "/state"), null);

    assertThat(config.identity()).isEqualTo(defaults.identity());
    assertThat(config.feed()).isEqualTo(defaults.feed());
    assertThat(NodeSettings.all())
        .allSatisfy(setting -> assertThat(config.find(setting)).isEqualTo(defaults.find(setting)));
  }

  @Test
  void sampleFile_fullyUncommented_isValid() throws Exception {
    String text =
        SampleConfig.generate()
            .lines()
            .map(NodeConfigTest::uncomment)
            .reduce("", (a, b) -> a + b + "\n");

    NodeConfig config = load(Map.of("insecure", "true"), Map.of(), file(text));

    assertThat(config.identity().members()).hasSize(3);
  }

  private static String uncomment(String line) {
    return line.replaceFirst("^( *)#([a-z])", "$1$2");
  }

  @Test
  void sampleFile_inThePackage_matchesTheGeneratedOne() throws IOException {
    assertThat(Files.readString(Checkout.file("deploy", "etc", "bindery.yaml")))
        .as("deploy/etc/bindery.yaml; regenerate it with: bindery node --print-sample")
        .isEqualTo(SampleConfig.generate());
  }

  @Test
  void load_unresolvableMemberHost_isOnlyAWarning() throws Exception {
    NodeConfig config =
        load(
            Map.of(
                "members", "n1=127.0.0.1:5471,n2=no.such.host.invalid:5471",
                "raft.listen", "127.0.0.1:5471"),
            Map.of(),
            null);

    assertThat(MemberDnsCheck.findUnresolved(config.identity().members()))
        .singleElement()
        .asString()
        .startsWith("members: n2=no.such.host.invalid:5471: ")
        .contains("the lookup is repeated");
  }

  @Test
  void load_unresolvableOwnHost_failsUnlessRaftListenIsSet() throws Exception {
    Map<String, String> flags = Map.of("members", "n1=no.such.host.invalid:5471,n2=127.0.0.2:5471");
    assertThatThrownBy(() -> load(flags, Map.of(), null))
        .isInstanceOfSatisfying(
            ConfigException.class,
            e ->
                assertThat(e.problems())
                    .singleElement()
                    .asString()
                    .contains("n1=no.such.host.invalid:5471", "raft.listen"));

    Map<String, String> listening = new HashMap<>(flags);
    listening.put("raft.listen", "127.0.0.1:5471");
    assertThat(load(listening, Map.of(), null).identity().members()).hasSize(2);
  }
}
