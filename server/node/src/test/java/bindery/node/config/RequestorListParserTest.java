package bindery.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.leasequery.admission.RequestorRule;
import bindery.model.Duid;
import bindery.query.QueryScope;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RequestorListParserTest {
  private static RequestorRule unrestricted(String from, Integer... alwaysSent) {
    return new RequestorRule(
        from,
        new QueryScope(Set.of(), List.of(), Set.of(), Set.of(), Set.of(alwaysSent), Set.of()),
        OptionalInt.empty(),
        OptionalInt.empty(),
        Optional.empty());
  }

  @Test
  void parse_alwaysSend_defaultsToTheRelayData() {
    assertThat(
            RequestorListParser.parse(
                """
                ["::1", {from: "::2"}, {from: "::3", "always-send": []},
                 {from: "::4", "always-send": [39]}]
                """))
        .containsExactly(
            unrestricted("::1", 47),
            unrestricted("::2", 47),
            unrestricted("::3"),
            unrestricted("::4", 39));
  }

  @Test
  void parse_hiddenRelayData_isAcceptedWithoutAlwaysSend() {
    assertThat(RequestorListParser.parse("[{from: \"::1\", \"hidden-options\": [47]}]"))
        .singleElement()
        .satisfies(rule -> assertThat(rule.scope().hiddenOptions()).containsExactly(47));
  }

  @Test
  void parse_plainPrefixes_areUnrestricted() {
    assertThat(RequestorListParser.parse("::1, 192.0.2.0/24"))
        .containsExactly(unrestricted("::1", 47), unrestricted("192.0.2.0/24", 47));
  }

  @Test
  void file_entryWithEveryKey_isParsed(@TempDir Path directory) throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("bindery.yaml"),
            """
            leasequery:
              requestors:
                - "::1"
                - from: 2001:db8:ff::/48
                  query-types: [3, 5]
                  links: [edge-1]
                  relay-ids: ["0003000102005e1000aa"]
                  hidden-options: [39]
                  max-connections: 2
                  max-queries: 3
                  data-timeout: 60s
            """);

    assertThat(NodeConfig.load(Map.of(), Map.of(), file).list(LeasequerySettings.REQUESTORS))
        .containsExactly(
            unrestricted("::1", 47),
            new RequestorRule(
                "2001:db8:ff::/48",
                new QueryScope(
                    Set.of(3, 5),
                    List.of("edge-1"),
                    Set.of(Duid.parse("0003000102005e1000aa")),
                    Set.of(39),
                    Set.of(47),
                    Set.of()),
                OptionalInt.of(2),
                OptionalInt.of(3),
                Optional.of(Duration.ofSeconds(60))));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "relay1 | not a prefix",
        "::1,::1 | is listed twice",
        "fe80::1%eth0 | fe80::1%eth0 includes an interface name",
        "fe80::1%eth0/64 | (expected fe80::1/64, which matches on every interface)",
        "[{\"from\":\"fe80::1%1\"}] | from: fe80::1%1 includes an interface name",
        "2001:db8::5/32 | 2001:db8::5/32 has bits set beyond its prefix length (expected 2001:db8::/32, or 2001:db8::5 for the single address)",
        "[\"192.0.2.5/25\"] | (expected 192.0.2.0/25, or 192.0.2.5 for the single address)",
        "[{\"from\":\"2001:db8::5/32\"}] | from: 2001:db8::5/32 has bits set beyond its prefix length",
        "[{\"from\":\"::1\",\"links\":[\"edge 1\"]}] | links: invalid link name \"edge 1\" (expected",
        "[{\"fro\":\"::1\"}] | entry 1: fro: unknown key (did you mean from?)",
        "[{\"query-types\":[3]}] | from: missing or not a string",
        "[{\"from\":\"::1\",\"query-types\":[6]}] | query-types: 6 (expected 1..5)",
        "[{\"from\":\"::1\",\"query-types\":[]}] | omit the key for no restriction",
        "[{\"from\":\"::1\",\"relay-ids\":[\"zz\"]}] | relay-ids",
        "[{\"from\":\"::1\",\"max-queries\":0}] | max-queries: 0, too small",
        "[{\"from\":\"::1\",\"data-timeout\":\"soon\"}] | data-timeout",
        "[{\"from\":\"::1\",\"links\":\"a\"}] | links",
        "[{\"from\":\"::1\",\"always-send\":47}] | always-send: 47 (expected a list such as [47], or []",
        "[7] | expected a prefix",
        "[{\"from\" | not a valid JSON array"
      })
  void parse_invalidInput_reportsTheError(String text, String expected) {
    assertThatThrownBy(() -> RequestorListParser.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(expected);
  }
}
