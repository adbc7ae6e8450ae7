package bindery.routes.command;

import static bindery.cli.query.QueryOutputTest.answer;
import static bindery.cli.query.QueryOutputTest.binding;
import static bindery.cli.query.QueryOutputTest.hop;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.CommandRun;
import bindery.cli.OneShotLeasequeryServer;
import bindery.cli.StubLeasequeryServer;
import bindery.model.Duid;
import bindery.wire.LeaseQuery;
import bindery.wire.MessageBuilder;
import bindery.wire.QueryKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the options and the dry run of {@code bindery routes}. */
final class RoutesCommandTest {
  private static final Duid RELAY = Duid.parse("0003000102005e1000aa");

  private static CommandRun run(String... arguments) {
    List<String> all = new ArrayList<>(List.of("routes", "--duid", "000300010a0b", "--dry-run"));
    all.addAll(List.of(arguments));
    return CommandRun.of(all.toArray(new String[0]));
  }

  private static CommandRun runAgainst(
      Function<LeaseQuery, List<MessageBuilder>> answer, String... arguments) throws IOException {
    try (StubLeasequeryServer server = StubLeasequeryServer.start(answer)) {
      List<String> all = new ArrayList<>(List.of(arguments));
      all.addAll(List.of("--server", server.address()));
      return run(all.toArray(new String[0]));
    }
  }

  private static List<MessageBuilder> onePrefix(LeaseQuery query) {
    return answer(query, binding("3fff:0:100::", 7_200, hop("2001:db8:a::1", "fe80::1", RELAY)));
  }

  private static List<MessageBuilder> notAllowed(LeaseQuery query) {
    return List.of(
        OneShotLeasequeryServer.reply(query).option(13, MessageBuilder.options().uint16(10)));
  }

  @Test
  @Tag("root") // runs the ip command
  void dryRun_onePrefix_printsIpBatchInput() throws IOException {
    CommandRun run =
        runAgainst(
            RoutesCommandTest::onePrefix,
            "--relay",
            RELAY.toString(),
            "--interface",
            "eth1",
            "--proto",
            "77");

    assertThat(run.exit()).as(run.err()).isZero();
    assertThat(run.lines())
        .containsExactly(
            "route add 3fff:0:100::/56 via fe80::1 dev eth1 proto 77 metric 2048 expires 7200 onlink");
  }

  @ParameterizedTest
  @Tag("root") // runs the ip command
  @CsvSource({
    "--every=1s, '', proto 164 metric 2202",
    "--addresses, '', proto 154 metric 2048",
    "--addresses=false, '',",
    "--every=1s, true, proto 154 metric 2048",
    "--every=1s, false,"
  })
  void dryRun_leasedAddress_isRoutedAsTheOptionSays(
      String option, String variable, @Nullable String expected) throws IOException {
    try (StubLeasequeryServer server = StubLeasequeryServer.start(RoutesCommandTest::onePrefix)) {
      String arguments =
          "routes --duid 000300010a0b --dry-run --interface lo %s --relay %s --server %s"
              .formatted(option, RELAY, server.address());
      CommandRun run =
          CommandRun.with(Map.of("BINDERY_ADDRESSES", variable), "", arguments.split(" ", -1));

      assertThat(run.exit()).as(run.err()).isZero();
      if (expected == null) {
        assertThat(run.out()).contains("/56").doesNotContain("/128");
      } else {
        assertThat(run.out()).contains("2001:db8:a::1000/128 via fe80::1 dev lo " + expected);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "02:00:00:00:00:01, is a MAC address",
    "customer-7, 'expected a prefix such as 3fff:1::/56, an IPv6 address, or a DUID'",
    "3fff::/200, invalid prefix length 200"
  })
  void explain_invalidCustomer_isAUsageError(String customer, String message) {
    CommandRun run = run("--explain", customer);

    assertThat(run.exit()).isEqualTo(2);
    assertThat(run.err()).contains("--explain", message);
  }

  @Test
  @Tag("root") // runs the ip command
  void explain_withAServerThatRefusesOtherQueries_findsTheLeaseInTheBulkAnswer()
      throws IOException {
    CommandRun run =
        runAgainst(
            query ->
                query.key() instanceof QueryKey.ByRelayId ? onePrefix(query) : notAllowed(query),
            "--relay=" + RELAY,
            "--interface=absent0",
            "--explain=3fff:0:100::1");

    assertThat(run.exit()).as(run.err()).isEqualTo(3);
    assertThat(run.lines())
        .contains(
            "3. ok: the bulk answer is complete, and has the lease",
            "4. FAILED: this host has no interface absent0");
  }

  @Test
  @Tag("root") // runs the ip command
  void dryRun_refusedOrUnreachable_usesQueryExitCodes() throws IOException {
    assertThat(runAgainst(RoutesCommandTest::notAllowed, "--relay", RELAY.toString()))
        .satisfies(
            run -> {
              assertThat(run.exit()).isEqualTo(5);
              assertThat(run.err()).contains("the server refused the query: NotAllowed");
            });
    String closedAddress;
    try (StubLeasequeryServer server = StubLeasequeryServer.start(RoutesCommandTest::onePrefix)) {
      closedAddress = server.address();
    }
    assertThat(run("--relay", RELAY.toString(), "--server", closedAddress).exit()).isEqualTo(7);
  }

  // An empty plan would wrongly suggest that no route is missing.
  @Test
  @Tag("root") // runs the ip command
  void dryRun_noLinkOrRelay_fails() {
    CommandRun run = run("--interface", "none0", "--server", "127.0.0.1:1");
    assertThat(run.exit()).isEqualTo(1);
    assertThat(run.err())
        .contains("expected an address that is not link-local, or --link or --relay");
  }

  @Test
  @Tag("root") // runs the ip command
  void server_fromEnvironment_usesQueryServerVariable() throws IOException {
    try (StubLeasequeryServer server = StubLeasequeryServer.start(RoutesCommandTest::onePrefix)) {
      CommandRun run =
          CommandRun.with(
              Map.of("BINDERY_QUERY_SERVER", server.address(), "BINDERY_INTERFACE", "eth1"),
              "",
              "routes",
              "--duid",
              "000300010a0b",
              "--dry-run",
              "--link",
              "2001:db8:a::1");

      assertThat(run.exit()).as(run.err()).isZero();
      assertThat(run.lines()).hasSize(1);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "--proto, 4, expected 5..255",
    "--proto, 256, expected 5..255",
    "--table, 0, expected 1..4294967295",
    "--table, 255, local table",
    "--every, 500ms, --every",
    "--routes-max, 0, expected 1..1000000",
    "--remove-limit, 101%, --remove-limit",
    "--shortest, 0, expected 1..128",
    "--interface, eth1;reboot, --interface",
    "--http, nowhere, --http",
    "--connect-timeout, 2d, --connect-timeout",
    "--link, eth1, not an IPv6 address"
  })
  void option_outOfRange_reportsExpectedValues(String option, String value, String expected) {
    CommandRun run = run(option, value);

    assertThat(run.exit()).as(run.err()).isEqualTo(2);
    assertThat(run.err()).contains(expected);
  }
}
