package bindery.cli.query;

import static bindery.cli.OneShotLeasequeryServer.reply;
import static bindery.cli.query.QueryOutputTest.answer;
import static bindery.cli.query.QueryOutputTest.binding;
import static bindery.cli.query.QueryOutputTest.hop;
import static bindery.cli.query.QueryOutputTest.runQuery;
import static bindery.wire.MessageBuilder.message;
import static bindery.wire.MessageBuilder.options;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.CommandRun;
import bindery.cli.StubLeasequeryServer;
import bindery.model.Duid;
import bindery.model.Ipv6Prefix;
import bindery.wire.LeaseQuery;
import bindery.wire.MessageBuilder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which routes {@code bindery query -o routes} prints, and which prefixes it skips. */
final class QueryRoutesTest {
  private static final String REQUESTOR = "000300010a0b";
  private static final String CLIENT = "0003000102005e20000b";
  private static final Duid RELAY_ID = Duid.parse("0003000102005e1000aa");
  private static final Duid INNER_RELAY_ID = Duid.parse("0003000102005e1000bb");

  @Test
  void routes_eachPrefix_printsIpCommand() throws IOException {
    CommandRun run =
        runQuery(
            QueryOutputTest::oneHop,
            "relay",
            RELAY_ID.toString(),
            "-o",
            "routes",
            "--interface",
            "eth1");

    assertThat(run.exit()).as(run.err()).isZero();
    assertThat(run.lines())
        .containsExactly(
            "ip -6 route replace 3fff:0:100::/56 via fe80::1 dev eth1 expires 7200",
            "ip -6 route replace 3fff:0:200::/56 via fe80::2 dev eth1");
  }

  @Test
  void routes_nestedRelay_usesInnerRelayAsNextHop() throws IOException {
    MessageBuilder relay =
        hop("2001:db8:ff::1", "2001:db8:ff::b", RELAY_ID)
            .option(9, hop("2001:db8:a::1", "fe80::1", INNER_RELAY_ID));
    Function<LeaseQuery, List<MessageBuilder>> answer =
        query -> answer(query, binding("3fff:0:100::", 7_200, relay));

    CommandRun outer =
        runQuery(answer, "relay", RELAY_ID.toString(), "-o", "routes", "--interface", "eth0");
    CommandRun inner =
        runQuery(answer, "relay", INNER_RELAY_ID.toString(), "-o", "routes", "--interface", "eth0");
    CommandRun link =
        runQuery(answer, "link", "2001:db8:a::1", "-o", "routes", "--interface", "eth0");

    assertThat(outer.out()).contains(" via 2001:db8:ff::b dev eth0 ");
    assertThat(inner.out()).contains(" via fe80::1 dev eth0 ");
    assertThat(link.out()).contains(" via fe80::1 dev eth0 ");
  }

  @Test
  void routes_prefixWithoutRelayData_exits6AndNamesIt() throws IOException {
    MessageBuilder direct =
        options()
            .clientId(Duid.parse(CLIENT))
            .option(46, options().uint32(1))
            .iaPrefix("3fff:0:300::", 56, 10, 20);

    CommandRun run =
        runQuery(
            query -> answer(query, direct),
            "client",
            CLIENT,
            "-o",
            "routes",
            "--interface",
            "eth1");

    assertThat(run.exit()).isEqualTo(6);
    assertThat(run.out()).isEmpty();
    assertThat(run.err()).contains("1 prefix has no route").contains("3fff:0:300::/56");
  }

  @Test
  void routes_answerRetried_countsSkippedPrefixOnce() throws IOException {
    MessageBuilder direct =
        options()
            .clientId(Duid.parse(CLIENT))
            .option(46, options().uint32(1))
            .iaPrefix("3fff:0:300::", 56, 10, 20);
    try (StubLeasequeryServer server =
        StubLeasequeryServer.start(1, query -> List.of(reply(query).option(45, direct)))) {
      CommandRun run =
          CommandRun.of(
              "query",
              "client",
              CLIENT,
              "-o",
              "routes",
              "--interface",
              "eth1",
              "--attempts",
              "2",
              "--duid",
              REQUESTOR,
              "--server",
              server.address());

      assertThat(run.exit()).isEqualTo(6);
      assertThat(server.receivedQueries()).hasSize(2);
      assertThat(run.err()).contains("Error: 1 prefix has no route");
    }
  }

  /** Builds a binding with a prefix and no relay data. */
  private static MessageBuilder direct(String prefix) {
    return options()
        .clientId(Duid.parse(CLIENT))
        .option(46, options().uint32(1))
        .iaPrefix(prefix, 56, 10, 20);
  }

  private static CommandRun routes(
      Function<LeaseQuery, List<MessageBuilder>> answer, String... arguments) throws IOException {
    List<String> all =
        new ArrayList<>(
            List.of("relay", RELAY_ID.toString(), "-o", "routes", "--interface", "eth1"));
    all.addAll(List.of(arguments));
    return runQuery(answer, all.toArray(new String[0]));
  }

  private static Function<LeaseQuery, List<MessageBuilder>> answerWith(
      String prefix, String nextHop) {
    Ipv6Prefix parsed = Ipv6Prefix.parse(prefix);
    return query ->
        answer(
            query,
            binding("3fff:0:100::", 7_200, hop("2001:db8:a::1", "fe80::1", RELAY_ID)),
            options()
                .clientId(Duid.parse(CLIENT))
                .option(46, options().uint32(1))
                .iaPrefix(parsed.address().toString(), parsed.length(), 10, 20)
                .option(
                    47,
                    options()
                        .address("2001:db8:ff::9")
                        .octets(hop("2001:db8:a::1", nextHop, RELAY_ID).build())));
  }

  @ParameterizedTest
  @CsvSource({
    "::/1, not a global or unique-local unicast prefix",
    "fe80::/10, not a global or unique-local unicast prefix",
    "ff00::/8, not a global or unique-local unicast prefix",
    "::ffff:0:0/96, not a global or unique-local unicast prefix",
    "64:ff9b::/96, not a global or unique-local unicast prefix",
    "2000::/3, shorter than /32",
    "2001:c00::/31, shorter than /32",
    "fc00::/7, shorter than /32",
    "2001::/32, 'a Teredo or 6to4 prefix, which is derived from an IPv4 address'",
    "2002:c000:204::/48, 'a Teredo or 6to4 prefix, which is derived from an IPv4 address'"
  })
  void routes_invalidPrefix_isSkippedAndReported(String prefix, String reason) throws IOException {
    CommandRun run = routes(answerWith(prefix, "fe80::2"));

    assertThat(run.exit()).isEqualTo(6);
    assertThat(run.lines()).singleElement().asString().contains(" 3fff:0:100::/56 via fe80::1 ");
    assertThat(run.err()).contains("Error: 1 prefix has no route: " + prefix + " (" + reason);
  }

  @ParameterizedTest
  @ValueSource(strings = {"2001:db8::/32", "2a00:1000::/32", "fd00:1:2::/48", "2001:db8:1:2::/64"})
  void routes_validPrefix_isWritten(String prefix) throws IOException {
    CommandRun run = routes(answerWith(prefix, "fe80::2"));

    assertThat(run.exit()).as(run.err()).isZero();
    assertThat(run.out()).contains("ip -6 route replace " + prefix + " via fe80::2 dev eth1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"::", "::1", "ff02::1:2", "::ffff:192.0.2.1"})
  void routes_invalidNextHop_isSkipped(String nextHop) throws IOException {
    CommandRun run = routes(answerWith("3fff:0:200::/56", nextHop));

    assertThat(run.exit()).isEqualTo(6);
    assertThat(run.lines()).hasSize(1);
    assertThat(run.err())
        .contains("3fff:0:200::/56 (the client's peer-address ", " is not a valid next hop");
  }

  @Test
  void shortest_customLength_limitsRoutedPrefixes() throws IOException {
    assertThat(routes(answerWith("2001:db8:4000::/40", "fe80::2"), "--shortest", "41").err())
        .contains("2001:db8:4000::/40 (shorter than /41, see --shortest)");
    assertThat(routes(answerWith("2a00::/20", "fe80::2"), "--shortest", "20").exit()).isZero();
  }

  @Test
  void routes_answerRetried_reportsOnlyLastAttempt() throws IOException {
    List<LeaseQuery> received = new ArrayList<>();
    try (StubLeasequeryServer server =
        StubLeasequeryServer.start(
            1,
            query -> {
              received.add(query);
              return received.size() == 1
                  ? List.of(reply(query).option(45, direct("3fff:0:300::")))
                  : List.of(
                      reply(query).option(45, direct("3fff:0:400::")),
                      message(16, query.transactionId()));
            })) {
      CommandRun run =
          CommandRun.of(
              "query",
              "client",
              CLIENT,
              "-o",
              "routes",
              "--interface",
              "eth1",
              "--duid",
              REQUESTOR,
              "--server",
              server.address());

      assertThat(run.exit()).isEqualTo(6);
      assertThat(run.err())
          .contains("Error: 1 prefix has no route: 3fff:0:400::/56 (")
          .doesNotContain("3fff:0:300::/56");
    }
  }

  @Test
  void routes_prefixRoutedByAnotherAnswer_isNotReported() throws IOException {
    String input = CLIENT + "\n" + "0003000102005e20000c\n";
    List<LeaseQuery> received = new ArrayList<>();
    try (StubLeasequeryServer server =
        StubLeasequeryServer.start(
            query -> {
              received.add(query);
              return answer(
                  query,
                  received.size() == 1
                      ? direct("3fff:0:300::")
                      : binding("3fff:0:300::", 9, hop("2001:db8:a::1", "fe80::1", RELAY_ID)));
            })) {
      CommandRun run =
          QueryCommandFixtures.query(
              input,
              "query",
              "client",
              "-",
              "--parallel",
              "1",
              "-o",
              "routes",
              "--interface",
              "eth1",
              "--server",
              server.address());

      assertThat(run.exit()).as(run.err()).isZero();
      assertThat(run.out()).contains("3fff:0:300::/56 via fe80::1");
    }
  }
}
