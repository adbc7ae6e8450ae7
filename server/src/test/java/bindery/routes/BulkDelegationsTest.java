package bindery.routes;

import static bindery.wire.MessageBuilder.message;
import static bindery.wire.MessageBuilder.options;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.LastingServer;
import bindery.client.ClientOptions;
import bindery.model.Duid;
import bindery.model.HostPort;
import bindery.tls.LogLines;
import bindery.wire.LeaseQuery;
import bindery.wire.MessageBuilder;
import bindery.wire.QueryKey;
import bindery.wire.Vectors;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a relay asks for, and what it makes of answers and refusals. */
final class BulkDelegationsTest {
  private static final Duid ME = Duid.parse("000300010a0b");
  private static final Duid CLIENT = Duid.parse("0003000102005e20000b");
  private static final int BASE_TIME = 850_000_000;
  private static final HostInterfaces HOST =
      Samples.host(
          Samples.port("eth0", 1, "2001:db8:ff::9/64"),
          Samples.port("eth1", 2, "2001:db8:a::1/64"),
          Samples.port("eth2", 3, "2001:db8:b::1/64"));

  private final RecordingReceiver told = new RecordingReceiver();

  private static MessageBuilder reply(LeaseQuery query) {
    return message(15, query.transactionId()).serverId(Vectors.SERVER).clientId(query.requestor());
  }

  private static MessageBuilder refusal(LeaseQuery query, int status) {
    return reply(query).option(13, options().uint16(status));
  }

  /** One prefix, named after the link that was asked for. */
  private static List<MessageBuilder> onePrefix(LeaseQuery query) {
    String third = query.linkAddress().toString().substring(9, 10);
    return List.of(
        reply(query)
            .option(100, options().uint32(BASE_TIME))
            .option(
                45,
                options()
                    .clientId(CLIENT)
                    .option(46, options().uint32(120))
                    .iaPrefix("3fff:" + third + "::", 56, 10, 20)),
        message(16, query.transactionId()));
  }

  private FollowedDelegations source(LastingServer server, List<Duid> relays, HostInterfaces host) {
    return new FollowedDelegations(
        Samples.options(List.of(server.address()), new RelayScope(ME, relays, List.of())),
        () -> host,
        told,
        System::nanoTime);
  }

  private BulkDelegations.Round ask(
      Function<LeaseQuery, List<MessageBuilder>> answer, List<Duid> relays)
      throws IOException, InterruptedException {
    try (LastingServer server = LastingServer.start(answer);
        FollowedDelegations source = source(server, relays, HOST)) {
      return source.askOnce().orElseThrow();
    }
  }

  @Test
  void links_ofThisHost_areAskedForAndTold() throws IOException, InterruptedException {
    BulkDelegations.Round round = ask(BulkDelegationsTest::onePrefix, List.of());

    assertThat(told.lines)
        .containsExactly(
            "begins",
            "3fff:f::/56 20",
            "3fff:a::/56 20",
            "3fff:b::/56 20",
            "complete eth0,eth1,eth2");
    assertThat(round.baseTime()).hasValue(BASE_TIME);
  }

  @Test
  void link_thatTheServerDoesNotKnow_keepsItsRoutesAndNoOther()
      throws IOException, InterruptedException {
    ask(
        query ->
            query.linkAddress().toString().contains(":ff:")
                ? List.of(refusal(query, 9))
                : onePrefix(query),
        List.of());

    assertThat(told.lines).endsWith("complete eth1,eth2");
  }

  @Test
  void link_thatIsTerminated_keepsItsRoutes_andIsReported()
      throws IOException, InterruptedException {
    try (LogLines log = LogLines.of("bindery.routes.FollowedDelegations")) {
      ask(
          query ->
              query.linkAddress().toString().contains(":b:")
                  ? List.of(refusal(query, 11))
                  : onePrefix(query),
          List.of());

      assertThat(told.lines).endsWith("complete eth0,eth1");
      assertThat(log.lines())
          .singleElement()
          .asString()
          .contains("event=delegations_partly", ":b:", "QueryTerminated");
    }
  }

  // As a node does: it closes behind that, before it has read the next query.
  @Test
  void link_thatIsTerminatedFirst_keepsNoOtherFromItsRoutes()
      throws IOException, InterruptedException {
    try (LastingServer server =
            LastingServer.start(
                1,
                query ->
                    query.linkAddress().toString().contains(":ff:")
                        ? List.of(refusal(query, 11))
                        : onePrefix(query));
        FollowedDelegations source = source(server, List.of(), HOST)) {
      assertThat(source.askOnce()).isPresent();
    }
    assertThat(told.lines)
        .containsExactly("begins", "3fff:a::/56 20", "3fff:b::/56 20", "complete eth1,eth2");
  }

  @Test
  void server_thatRefusesAll_isAway() throws IOException, InterruptedException {
    BulkDelegations.Round round = ask(query -> List.of(refusal(query, 11)), List.of());

    assertThat(told.lines).hasSize(2).last().asString().startsWith("away refused: QueryTerminated");
    assertThat(round.answered).isEmpty();
  }

  @Test
  void server_thatKnowsNoLink_isAway() throws IOException, InterruptedException {
    ask(query -> List.of(refusal(query, 9)), List.of());

    assertThat(told.lines).hasSize(2).last().asString().startsWith("away refused: NotConfigured");
  }

  @Test
  void relayId_thatWasAnswered_isAboutEveryInterface() throws IOException, InterruptedException {
    Duid one = Duid.parse("0003000102005e1000aa");
    Duid other = Duid.parse("0003000102005e1000bb");
    Function<LeaseQuery, List<MessageBuilder>> nothing = query -> List.of(reply(query));
    ask(nothing, List.of(one, other));
    ask(
        query ->
            query.key().equals(new QueryKey.ByRelayId(one))
                ? List.of(reply(query))
                : List.of(refusal(query, 7)),
        List.of(one, other));

    assertThat(told.lines)
        .containsExactly("begins", "complete eth0,eth1,eth2", "begins", "complete ");
  }

  @Test
  void manyLinks_ofWhichSomeFail_areAllAnsweredOnce() throws IOException, InterruptedException {
    HostInterfaces many =
        new HostInterfaces(
            IntStream.range(100, 300)
                .mapToObj(i -> Samples.port("v" + i, i, "2001:db8:" + i + "::1/64"))
                .toList());
    Map<String, Integer> refusals = Map.of("2001:db8:120::1", 9, "2001:db8:200::1", 11);
    try (LastingServer server =
            LastingServer.start(
                query -> {
                  Integer status = refusals.get(query.linkAddress().toString());
                  return status == null ? onePrefix(query) : List.of(refusal(query, status));
                });
        FollowedDelegations source = source(server, List.of(), many)) {
      BulkDelegations.Round round = source.askOnce().orElseThrow();

      assertThat(round.answered).hasSize(198);
      assertThat(round.unknown).containsOnlyKeys(Samples.link("2001:db8:120::1"));
      assertThat(round.failed).containsOnlyKeys(Samples.link("2001:db8:200::1"));
      assertThat(told.lines).filteredOn(line -> line.startsWith("3fff:")).hasSize(198);
    }
  }

  /** Polls twelve times, and returns the queries. */
  private static List<LeaseQuery> poll(int bindings) throws IOException, InterruptedException {
    Function<LeaseQuery, List<MessageBuilder>> answer =
        query -> {
          List<MessageBuilder> messages = new ArrayList<>(onePrefix(query));
          MessageBuilder more =
              message(17, query.transactionId())
                  .option(
                      45,
                      options()
                          .clientId(CLIENT)
                          .option(46, options().uint32(120))
                          .iaPrefix("3fff::", 56, 10, 20));
          messages.addAll(
              1, Collections.nCopies(query.startTime().isEmpty() ? bindings - 1 : 0, more));
          return messages;
        };
    try (LastingServer server = LastingServer.start(answer);
        BulkDelegations bulk =
            new BulkDelegations(
                List.of(HostPort.parse(server.address())),
                ClientOptions.DEFAULTS,
                new RelayScope(ME, List.of(), List.of()))) {
      for (int i = 0; i < 12; i++) {
        assertThat(bulk.poll(Set.of(Samples.link("2001:db8:a::1")), (subject, data) -> {}).answered)
            .hasSize(1);
      }
      return server.asked();
    }
  }

  @Test
  void polling_ofALargeAnswer_requestsChangesAndEveryTenthTimeAll()
      throws IOException, InterruptedException {
    List<LeaseQuery> asked = poll(BulkDelegations.SMALL_ANSWER_MAX + 1);

    assertThat(asked.stream().map(LeaseQuery::startTime).map(OptionalLong::isEmpty))
        .containsExactly(
            true, false, false, false, false, false, false, false, false, false, true, false);
    assertThat(asked.get(1).startTime()).hasValue(BASE_TIME - 60);
  }

  @Test
  void polling_ofASmallAnswer_requestsAllEachTime() throws IOException, InterruptedException {
    assertThat(poll(2)).hasSize(12).allMatch(query -> query.startTime().isEmpty());
  }

  @Test
  void host_withoutAnyLink_saysWhatIsMissing() throws IOException, InterruptedException {
    try (LastingServer server = LastingServer.start(BulkDelegationsTest::onePrefix);
        FollowedDelegations source = source(server, List.of(), Samples.host())) {
      assertThat(source.askOnce()).isEmpty();
    }
    assertThat(told.lines).singleElement().asString().contains("--link");
  }
}
