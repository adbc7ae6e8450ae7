package bindery.cli.query;

import static bindery.cli.OneShotLeasequeryServer.reply;
import static bindery.cli.query.QueryCommandFixtures.CLIENT_A;
import static bindery.cli.query.QueryCommandFixtures.CLIENT_B;
import static bindery.cli.query.QueryCommandFixtures.RELAY;
import static bindery.cli.query.QueryCommandFixtures.REQUESTOR;
import static bindery.cli.query.QueryCommandFixtures.answerWith;
import static bindery.cli.query.QueryCommandFixtures.binding;
import static bindery.cli.query.QueryCommandFixtures.query;
import static bindery.cli.query.QueryCommandFixtures.status;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.CommandRun;
import bindery.cli.StubLeasequeryServer;
import bindery.model.Duid;
import bindery.wire.LeaseQuery;
import bindery.wire.MessageBuilder;
import bindery.wire.QueryKey;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests queries with multiple keys, and the options that refine a query. */
final class QueryKeysTest {
  private static String[] with(String[] base, String... more) {
    return Stream.concat(Arrays.stream(base), Arrays.stream(more)).toArray(String[]::new);
  }

  @Test
  @DisplayName("R-18 keys on standard input go over one connection")
  void keys_onStandardInput_shareOneConnection() throws IOException {
    Function<LeaseQuery, List<MessageBuilder>> answer =
        query ->
            ((QueryKey.ByClientId) query.key()).client().equals(Duid.parse(CLIENT_B))
                ? List.of(reply(query))
                : answerWith(binding(CLIENT_A, 5, "2001:db8::1", 100)).apply(query);
    try (StubLeasequeryServer server = StubLeasequeryServer.start(answer)) {
      CommandRun run =
          query(
              "# clients\n\n" + CLIENT_A + "\n" + CLIENT_B + "\n",
              "query",
              "client",
              "-",
              "-o",
              "json",
              "--server",
              server.address());

      assertThat(run.exit()).as(run.err()).isZero();
      assertThat(run.lines()).singleElement().asString().contains("\"query\":\"client " + CLIENT_A);
      assertThat(run.err()).contains("2 queries (1 found nothing), ");
      assertThat(server.connectionCount()).isEqualTo(1);
      assertThat(server.receivedQueries()).hasSize(2);
    }
  }

  @Test
  void keys_serverClosesAfterEachAnswer_areAllAnswered() throws IOException {
    try (StubLeasequeryServer server =
        StubLeasequeryServer.start(1, answerWith(binding(CLIENT_A, 5, "2001:db8::1", 100)))) {
      CommandRun run =
          query(
              (CLIENT_A + "\n").repeat(7),
              "query",
              "client",
              "-",
              "--count",
              "--server",
              server.address());

      assertThat(run.exit()).as(run.err()).isZero();
      assertThat(run.lines()).contains("bindings 7");
      assertThat(server.connectionCount()).isEqualTo(7);
    }
  }

  @Test
  void keys_someRefused_exit5AndNamesThem() throws IOException {
    Function<LeaseQuery, List<MessageBuilder>> answer =
        query ->
            ((QueryKey.ByClientId) query.key()).client().equals(Duid.parse(CLIENT_B))
                ? status(query, 10)
                : answerWith(binding(CLIENT_A, 5, "2001:db8::1", 100)).apply(query);
    try (StubLeasequeryServer server = StubLeasequeryServer.start(answer)) {
      CommandRun run =
          query(CLIENT_A + "\n" + CLIENT_B, "query", "client", "-", "--server", server.address());

      assertThat(run.exit()).isEqualTo(5);
      assertThat(run.err())
          .contains("Error: client " + CLIENT_B + ": the server refused the query: NotAllowed(10)");
      assertThat(run.out()).contains("ASKED FOR").contains("client " + CLIENT_A);
    }
  }

  @Test
  void keys_badLine_isUsageErrorBeforeAnyQuery() throws IOException {
    try (StubLeasequeryServer server = StubLeasequeryServer.start(query -> List.of(reply(query)))) {
      CommandRun run =
          query(CLIENT_A + "\nnothex\n", "query", "client", "-", "--server", server.address());

      assertThat(run.exit()).isEqualTo(2);
      assertThat(run.err()).contains("line 2 of standard input: not a DUID").contains("nothex");
      assertThat(run.err()).startsWith("Error: line 2 of standard input");
      CommandRun count =
          query("nothex\n", "query", "client", "-", "--count", "--server", server.address());
      assertThat(count.out()).isEmpty();
      assertThat(count.err()).startsWith("Error: line 1 of standard input");
      assertThat(server.receivedQueries()).isEmpty();
      assertThat(query("", "query", "client", "-").err()).contains("no key on standard input");
      assertThat(query("0".repeat(5_000), "query", "client", "-").err())
          .contains("line 1 of standard input: longer than 4096");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        RELAY,
        "00:03:00:01:02:00:5e:10:00:aa",
        "0:3:0:1:2:0:5e:10:0:aa",
        "00-03-00-01-02-00-5E-10-00-AA",
        "0x0003000102005E1000AA"
      })
  void duid_commonNotations_areEquivalent(String text) throws IOException {
    try (StubLeasequeryServer server = StubLeasequeryServer.start(query -> List.of(reply(query)))) {
      CommandRun run = query("", "query", "relay", text, "--server", server.address());

      assertThat(run.exit()).as(run.err()).isEqualTo(4);
      assertThat(server.receivedQueries().get(0).key())
          .isEqualTo(new QueryKey.ByRelayId(Duid.parse(RELAY)));
    }
  }

  @Test
  void halfClose_severalKeys_areAllAnswered() throws IOException {
    try (StubLeasequeryServer server = StubLeasequeryServer.start(query -> List.of(reply(query)))) {
      CommandRun run =
          query(
              CLIENT_A + "\n" + CLIENT_B,
              "query",
              "client",
              "-",
              "--half-close",
              "--server",
              server.address());

      assertThat(run.exit()).as(run.err()).isEqualTo(4);
      assertThat(server.receivedQueries()).hasSize(2);
    }
  }

  @Test
  void query_unknownType_listsValidTypes() {
    CommandRun run = query("", "query", "subnet");

    assertThat(run.exit()).isEqualTo(2);
    assertThat(run.err()).contains("Commands: relay, link, remote, client, address");
  }

  @Test
  @DisplayName("every option of a query is on the wire")
  void options_all_areSent() throws IOException {
    try (StubLeasequeryServer server = StubLeasequeryServer.start(query -> List.of(reply(query)))) {
      query(
          "",
          "query",
          "relay",
          RELAY,
          "--link",
          "2001:db8:a::1",
          "--options",
          "client-fqdn,23",
          "--base-time",
          "--start-time",
          "2000-01-01T00:00:10Z",
          "--end-time",
          "946684820",
          "--server",
          server.address());

      LeaseQuery received = server.receivedQueries().get(0);
      assertThat(received.requestedOptions()).containsExactly(23, 39);
      assertThat(received.baseTimeRequested()).isTrue();
      assertThat(received.startTime()).isEqualTo(OptionalLong.of(10));
      assertThat(received.endTime()).isEqualTo(OptionalLong.of(20));
      assertThat(received.requestor()).isEqualTo(Duid.parse(REQUESTOR));
    }
  }

  @Test
  void vss_eachKind_isSent() throws IOException {
    Map<String, String> kinds =
        Map.of(
            "name:blue", "0044000500626c7565",
            "id:00000100000002", "004400080100000100000002",
            "global", "00440001ff");
    for (Map.Entry<String, String> kind : kinds.entrySet()) {
      try (StubLeasequeryServer server =
          StubLeasequeryServer.start(query -> List.of(reply(query)))) {
        query("", "query", "relay", RELAY, "--vss", kind.getKey(), "--server", server.address());

        assertThat(server.messages().get(0).hex()).endsWith(kind.getValue());
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--diff | expected two, for example",
        "--all --diff | expected at most one",
        "-o routes | -o routes --interface eth1",
        "-o routes --interface a/b | expected 1..15",
        "--interface eth1 | --interface requires -o routes",
        "--shortest 40 | --shortest requires -o routes",
        "-o routes --interface eth1 --shortest 129 | --shortest: 129 (expected 1..128)",
        "--options client-fqnd | did you mean client-fqdn?",
        "--options 70000 | expected a code in 1..65535",
        "--start-time yesterday | expected for example 2026-11-28T10:00:00Z",
        "--start-time 1999-01-01T00:00:00Z | expected a time between 2000-01-01",
        "--start-time 1s --end-time 1h | is after --end-time",
        "--slack 1s | --slack requires --diff",
        "--vss blue | expected name:TEXT",
        "--attempts 0 | --attempts: invalid number of attempts: 0 (expected 1..1000)",
        "--parallel 65 | --parallel: invalid number of outstanding queries: 65",
        "--connect-timeout 999h | --connect-timeout:",
        "-o pcap --count | --count cannot be used with -o pcap",
        "-o pcap --diff --server a --server b | expected table, json or csv",
        "--server a:b:c:d | a:b:c:d"
      })
  void arguments_invalid_reportExpectedValues(String options, String expectedMessage) {
    CommandRun run =
        query("", with(new String[] {"query", "client", CLIENT_A}, options.split(" ")));

    assertThat(run.exit()).as(run.err()).isEqualTo(2);
    assertThat(run.err()).contains(expectedMessage);
  }

  @Test
  void link_givenByName_pointsToTheListOfLinks() {
    CommandRun run = query("", "query", "link", "campus");

    assertThat(run.exit()).as(run.err()).isEqualTo(2);
    assertThat(run.err()).contains("campus", "bindery link list");
  }
}
