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
import static bindery.wire.MessageBuilder.message;
import static bindery.wire.MessageBuilder.options;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.CommandRun;
import bindery.cli.StubLeasequeryServer;
import bindery.cli.feed.FeedJsonCommandTest;
import bindery.model.Ipv6Address;
import bindery.wire.LeaseQuery;
import bindery.wire.MessageBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests queries to several servers: failover, merged answers and comparison. */
final class QueryServersTest {
  @Test
  @DisplayName("Kea's layout: a Success status in every message, one message per lease")
  void diff_keaAndBinderyMessageLayouts_areEqual() throws IOException {
    Function<LeaseQuery, List<MessageBuilder>> leaseByLease =
        query ->
            List.of(
                reply(query)
                    .option(13, "0000")
                    .option(45, binding(CLIENT_A, 5, "2001:db8::1", 100)),
                message(17, query.transactionId())
                    .option(45, binding(CLIENT_A, 5, "2001:db8::2", 100)),
                message(16, query.transactionId()));
    try (StubLeasequeryServer kea = StubLeasequeryServer.start(leaseByLease);
        StubLeasequeryServer other =
            StubLeasequeryServer.start(
                answerWith(
                    binding(CLIENT_A, 5, "2001:db8::2", 100).iaAddress("2001:db8::1", 100, 100)))) {
      CommandRun run =
          query(
              "",
              "query",
              "relay",
              RELAY,
              "--diff",
              "--server",
              kea.address(),
              "--server",
              other.address());

      assertThat(run.exit()).as(run.err()).isZero();
      assertThat(run.out()).isEmpty();
      assertThat(run.err()).contains("2 leases compared, 0 differ");
    }
  }

  @Test
  void diff_leasesThatDiffer_areWrittenInEachFormatAndExit1() throws IOException {
    try (StubLeasequeryServer first =
            StubLeasequeryServer.start(
                answerWith(
                    binding(CLIENT_A, 5, "2001:db8::1", 100),
                    binding(CLIENT_A, 5, "2001:db8::2", 100)));
        StubLeasequeryServer second =
            StubLeasequeryServer.start(
                answerWith(
                    binding(CLIENT_B, 5, "2001:db8::2", 100),
                    binding(CLIENT_B, 5, "2001:db8::3", 100)))) {
      String[] base = {
        "query", "relay", RELAY, "--diff", "--server", first.address() + "," + second.address()
      };
      CommandRun table = query("", base);
      CommandRun json = query("", with(base, "-o", "json"));
      CommandRun csv = query("", with(base, "-o", "csv"));
      CommandRun count = query("", with(base, "--count"));

      assertThat(table.exit()).isEqualTo(1);
      assertThat(table.out())
          .contains("only at " + first.address() + "  2001:db8::1")
          .contains(
              "    " + second.address() + ":  client " + CLIENT_B + "  valid 1m 40s  heard 5s ago");
      assertThat(table.err()).contains("3 leases compared, 3 differ (1 only at ");
      assertThat(json.lines()).hasSize(3);
      assertThat(json.lines().get(1))
          .isEqualTo(
              "{\"address\":\"2001:db8::2\",\"difference\":\"client\",\"first\":{\"server\":\""
                  + first.address()
                  + "\",\"client\":\""
                  + CLIENT_A
                  + "\",\"preferred\":100,\"valid\":100,\"clt_age\":5},\"second\":{\"server\":\""
                  + second.address()
                  + "\",\"client\":\""
                  + CLIENT_B
                  + "\",\"preferred\":100,\"valid\":100,\"clt_age\":5}}");
      assertThat(csv.lines().get(3))
          .isEqualTo("address,2001:db8::3,only_second,,,," + CLIENT_B + ",100,5");
      assertThat(count.lines()).containsExactly("leases 3", "differences 3");
    }
  }

  private static String[] with(String[] base, String... more) {
    return Stream.concat(Arrays.stream(base), Arrays.stream(more)).toArray(String[]::new);
  }

  @Test
  void diff_oneAnswerIncomplete_comparesNothing() throws IOException {
    try (StubLeasequeryServer first =
            StubLeasequeryServer.start(answerWith(binding(CLIENT_A, 5, "2001:db8::1", 100)));
        StubLeasequeryServer second =
            StubLeasequeryServer.start(
                1,
                query ->
                    List.of(reply(query).option(45, binding(CLIENT_A, 5, "2001:db8::2", 1))))) {
      CommandRun run =
          query(
              "",
              "query",
              "relay",
              RELAY,
              "--diff",
              "--attempts",
              "1",
              "--server",
              first.address(),
              "--server",
              second.address());

      assertThat(run.exit()).isEqualTo(6);
      assertThat(run.out()).isEmpty();
      assertThat(run.err()).contains("cannot compare the servers").contains(second.address());
    }
  }

  @Test
  @DisplayName("R-17 all servers are merged; the newest CLT wins")
  void all_twoServers_writesOneAnswer(@TempDir Path temporary) throws IOException {
    try (StubLeasequeryServer first =
            StubLeasequeryServer.start(
                answerWith(
                    binding(CLIENT_A, 500, "2001:db8::1", 100),
                    binding(CLIENT_A, 5, "2001:db8::2", 100)));
        StubLeasequeryServer second =
            StubLeasequeryServer.start(answerWith(binding(CLIENT_B, 50, "2001:db8::1", 300)))) {
      CommandRun run =
          CommandRun.with(
              Map.of("TMPDIR", temporary.toString()),
              "",
              "query",
              "relay",
              RELAY,
              "--all",
              "-o",
              "json",
              "--duid",
              REQUESTOR,
              "--server",
              first.address() + "," + second.address());

      assertThat(run.exit()).as(run.err()).isZero();
      assertThat(run.lines()).hasSize(2);
      assertThat(run.lines().get(0))
          .contains("2001:db8::2")
          .contains(CLIENT_A)
          .contains(first.address());
      assertThat(run.lines().get(1))
          .contains("2001:db8::1")
          .contains(CLIENT_B)
          .contains(second.address());
      assertThat(run.err()).contains("the servers report different clients for 1 lease");
      assertThat(first.receivedQueries().get(0).baseTimeRequested()).isTrue();
      try (Stream<Path> remaining = Files.list(temporary)) {
        assertThat(remaining).isEmpty();
      }
    }
  }

  @Test
  void all_oneServerUnreachable_writesTheOthersAndExits6() throws IOException {
    try (StubLeasequeryServer first =
        StubLeasequeryServer.start(answerWith(binding(CLIENT_A, 5, "2001:db8::1", 100)))) {
      CommandRun run =
          query(
              "",
              "query",
              "relay",
              RELAY,
              "--all",
              "--attempts",
              "1",
              "-o",
              "json",
              "--server",
              first.address() + "," + FeedJsonCommandTest.closedPort());

      assertThat(run.exit()).isEqualTo(6);
      assertThat(run.lines()).hasSize(1);
      assertThat(run.err()).contains("cannot connect to");
    }
  }

  @Test
  @DisplayName("R-10 a server without the link does not make a merged answer incomplete")
  void all_oneServerKnowsNoSuchLink_isComplete() throws IOException {
    try (StubLeasequeryServer first =
            StubLeasequeryServer.start(answerWith(binding(CLIENT_A, 5, "2001:db8::1", 100)));
        StubLeasequeryServer second = StubLeasequeryServer.start(query -> status(query, 9))) {
      CommandRun run =
          query(
              "",
              "query",
              "link",
              "2001:db8::1",
              "--all",
              "--server",
              first.address() + "," + second.address());

      assertThat(run.exit()).isZero();
      assertThat(run.err()).contains("NotConfigured(9)");
      CommandRun alone =
          query(
              "",
              "query",
              "link",
              "2001:db8::1",
              "--all",
              "--server",
              second.address() + "," + second.address());
      assertThat(alone.exit()).isEqualTo(5);
    }
  }

  @Test
  void all_serversKnowDifferentLinks_isCompleteUnlessUnknownToAll() throws IOException {
    Function<LeaseQuery, List<MessageBuilder>> knowsA =
        query ->
            query.linkAddress().equals(Ipv6Address.parse("2001:db8:a::1"))
                ? answerWith(binding(CLIENT_A, 5, "2001:db8:a::2", 100)).apply(query)
                : status(query, 9);
    Function<LeaseQuery, List<MessageBuilder>> knowsB =
        query ->
            query.linkAddress().equals(Ipv6Address.parse("2001:db8:b::1"))
                ? answerWith(binding(CLIENT_B, 5, "2001:db8:b::2", 100)).apply(query)
                : status(query, 9);
    try (StubLeasequeryServer first = StubLeasequeryServer.start(knowsA);
        StubLeasequeryServer second = StubLeasequeryServer.start(knowsB)) {
      String[] all = {
        "query",
        "link",
        "-",
        "--all",
        "-o",
        "json",
        "--server",
        first.address() + "," + second.address()
      };
      CommandRun known = query("2001:db8:a::1\n2001:db8:b::1\n", all);
      CommandRun unknown = query("2001:db8:a::1\n2001:db8:c::1\n", all);

      assertThat(known.exit()).as(known.err()).isZero();
      assertThat(known.lines()).hasSize(2);
      assertThat(unknown.exit()).isEqualTo(5);
      assertThat(unknown.lines()).hasSize(1);
    }
  }

  @Test
  void first_oneUnreachable_failsOver() throws IOException {
    try (StubLeasequeryServer server =
        StubLeasequeryServer.start(answerWith(binding(CLIENT_A, 5, "2001:db8::1", 100)))) {
      CommandRun run =
          query(
              "",
              "query",
              "client",
              CLIENT_A,
              "--first",
              "-o",
              "json",
              "--server",
              FeedJsonCommandTest.closedPort() + "," + server.address());

      assertThat(run.exit()).isZero();
      assertThat(run.lines()).hasSize(1);
      assertThat(run.err()).contains("from " + server.address());
    }
  }

  @Test
  void attempts_queryTerminated_isReportedAndRetried() throws IOException {
    try (StubLeasequeryServer server = StubLeasequeryServer.start(query -> status(query, 11))) {
      CommandRun run =
          query("", "query", "client", CLIENT_A, "--attempts", "2", "--server", server.address());

      assertThat(run.exit()).isEqualTo(5);
      assertThat(run.err()).contains("QueryTerminated(11); trying again in 1.");
      assertThat(server.receivedQueries()).hasSize(2);
    }
  }

  @Test
  void count_everyAttemptInterrupted_reportsLastAttemptOnlyInSummary() throws IOException {
    try (StubLeasequeryServer server =
        StubLeasequeryServer.start(
            1,
            query -> List.of(reply(query).option(45, binding(CLIENT_A, 5, "2001:db8::1", 100))))) {
      String[] base = {
        "query", "client", CLIENT_A, "--attempts", "2", "--server", server.address()
      };
      CommandRun first = query("", with(base, "--count"));
      CommandRun all = query("", with(base, "--count", "--all"));

      assertThat(first.exit()).isEqualTo(6);
      assertThat(first.out()).isEmpty();
      assertThat(first.err()).contains("1 binding, 1 lease");
      assertThat(all.exit()).isEqualTo(6);
      assertThat(all.out()).isEmpty();
      assertThat(all.err()).contains("1 binding, 1 lease");
      assertThat(server.receivedQueries()).hasSize(4);
    }
  }

  @Test
  void count_unreachableOrRefused_printsNoTotalsInAnyFormat() throws IOException {
    try (StubLeasequeryServer refusing = StubLeasequeryServer.start(query -> status(query, 10))) {
      Map<String, Integer> exitCodes =
          Map.of(FeedJsonCommandTest.closedPort(), 7, refusing.address(), 5);
      exitCodes.forEach(
          (server, exitCode) -> {
            String[] base = {
              "query", "client", CLIENT_A, "--count", "--attempts", "1", "--server", server
            };
            for (String option : List.of("-otable", "-ojson", "-ocsv", "--all")) {
              CommandRun run = query("", with(base, option));

              assertThat(run.exit()).as(run.err()).isEqualTo(exitCode);
              assertThat(run.out()).as(option).isEmpty();
              assertThat(run.err()).as(option).contains("Error: ").doesNotContain("0 bindings");
            }
          });
    }
  }

  @Test
  void countOfAll_printsCountOnlyIfEveryServerAnswers() throws IOException {
    try (StubLeasequeryServer server =
            StubLeasequeryServer.start(answerWith(binding(CLIENT_A, 5, "2001:db8::1", 100)));
        StubLeasequeryServer empty = StubLeasequeryServer.start(query -> List.of(reply(query)))) {
      String[] base = {"query", "client", CLIENT_A, "--count", "--all", "--attempts", "1"};
      String closed = FeedJsonCommandTest.closedPort();
      CommandRun partial = query("", with(base, "--server", server.address() + "," + closed));
      CommandRun whole =
          query("", with(base, "--server", server.address() + "," + empty.address()));
      CommandRun nothing = query("", with(base, "--server", empty.address()));

      assertThat(partial.exit()).isEqualTo(6);
      assertThat(partial.out()).isEmpty();
      assertThat(partial.err()).contains("merged: 1 binding");
      assertThat(whole.exit()).isZero();
      assertThat(whole.lines()).contains("bindings 1");
      assertThat(nothing.exit()).isEqualTo(4);
      assertThat(nothing.lines()).contains("bindings 0");
    }
  }

  @Test
  void all_serversFailInDifferentWays_exits6() throws IOException {
    try (StubLeasequeryServer refusing = StubLeasequeryServer.start(query -> status(query, 10))) {
      String closed = FeedJsonCommandTest.closedPort();
      for (String mode : List.of("--all", "--diff")) {
        for (String servers :
            List.of(refusing.address() + "," + closed, closed + "," + refusing.address())) {
          CommandRun run =
              query("", "query", "client", CLIENT_A, mode, "--attempts", "1", "--server", servers);

          assertThat(run.exit()).as(run.err()).isEqualTo(6);
        }
        CommandRun sameFailure =
            query(
                "",
                "query",
                "client",
                CLIENT_A,
                mode,
                "--attempts",
                "1",
                "--server",
                closed + "," + closed);
        assertThat(sameFailure.exit()).as(sameFailure.err()).isEqualTo(7);
      }
    }
  }

  @Test
  void all_missingTempDirectory_isReported() throws IOException {
    MessageBuilder large =
        binding(CLIENT_A, 5, "2001:db8::1", 100)
            .option(47, options().address("2001:db8::9").octets(new byte[60_000]));
    MessageBuilder[] many = new MessageBuilder[300]; // more than fits in the memory budget
    Arrays.fill(many, large);
    try (StubLeasequeryServer server = StubLeasequeryServer.start(answerWith(many))) {
      CommandRun run =
          CommandRun.with(
              Map.of("TMPDIR", "/not/there"),
              "",
              "query",
              "client",
              CLIENT_A,
              "--all",
              "--duid",
              REQUESTOR,
              "--server",
              server.address() + "," + server.address());

      assertThat(run.exit()).isEqualTo(1);
      assertThat(run.err())
          .contains(
              "Error: cannot write temporary files in /not/there: no such directory (set TMPDIR to"
                  + " another directory)");
    }
  }
}
