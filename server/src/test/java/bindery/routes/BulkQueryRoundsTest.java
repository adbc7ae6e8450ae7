package bindery.routes;

import static bindery.wire.MessageBuilder.message;
import static bindery.wire.MessageBuilder.options;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.cli.StubLeasequeryServer;
import bindery.client.ClientOptions;
import bindery.model.Duid;
import bindery.model.HostPort;
import bindery.model.Ipv6Prefix;
import bindery.routes.kernel.InterfaceSnapshot;
import bindery.tls.CapturedLog;
import bindery.wire.LeaseQuery;
import bindery.wire.MessageBuilder;
import bindery.wire.QueryKey;
import bindery.wire.WireVectors;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which bulk queries a relay sends, and how it handles answers and refusals. */
final class BulkQueryRoundsTest {
  private static final Duid REQUESTOR = Duid.parse("000300010a0b");
  private static final Duid CLIENT = Duid.parse("0003000102005e20000b");
  private static final int BASE_TIME = 850_000_000;
  private static final InterfaceSnapshot HOST =
      RouteSamples.host(
          RouteSamples.port("eth0", 1, "2001:db8:ff::9/64"),
          RouteSamples.port("eth1", 2, "2001:db8:a::1/64"),
          RouteSamples.port("eth2", 3, "2001:db8:b::1/64"));

  private static final InterfaceSnapshot MANY_LINKS =
      new InterfaceSnapshot(
          IntStream.range(100, 300)
              .mapToObj(i -> RouteSamples.port("v" + i, i, "2001:db8:" + i + "::1/64"))
              .toList());

  private final RecordingDelegationReceiver receiver = new RecordingDelegationReceiver();

  private static MessageBuilder reply(LeaseQuery query) {
    return message(15, query.transactionId())
        .serverId(WireVectors.SERVER)
        .clientId(query.requestor());
  }

  private static MessageBuilder refusal(LeaseQuery query, int status) {
    return reply(query).option(13, options().uint16(status));
  }

  /** Answers with one prefix that is derived from the queried link. */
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

  private DelegationSync delegationSync(
      StubLeasequeryServer server, List<Duid> relays, InterfaceSnapshot host) {
    return new DelegationSync(
        RouteSamples.options(
            List.of(server.address()), new RelayScope(REQUESTOR, relays, List.of())),
        () -> host,
        receiver,
        System::nanoTime);
  }

  private BulkQueryRounds.Round queryOnce(
      Function<LeaseQuery, List<MessageBuilder>> answer, List<Duid> relays)
      throws IOException, InterruptedException {
    try (StubLeasequeryServer server = StubLeasequeryServer.start(answer);
        DelegationSync delegationSync = delegationSync(server, relays, HOST)) {
      return delegationSync.queryOnce().orElseThrow();
    }
  }

  @Test
  void hostLinks_areQueriedAndDelivered() throws IOException, InterruptedException {
    BulkQueryRounds.Round round = queryOnce(BulkQueryRoundsTest::onePrefix, List.of());

    assertThat(receiver.lines)
        .containsExactly(
            "begins",
            "3fff:f::/56 20",
            "3fff:a::/56 20",
            "3fff:b::/56 20",
            "complete eth0,eth1,eth2");
    assertThat(round.baseTime()).hasValue(BASE_TIME);
  }

  @Test
  void prefixes_thatAFallbackOmits_areQueriedInTurns() throws IOException, InterruptedException {
    int count = 2 * HolderQueries.QUERIES_PER_ROUND;
    receiver.omitted =
        IntStream.range(0, count)
            .mapToObj(i -> Ipv6Prefix.parse("3fff:" + i + "::/56"))
            .collect(Collectors.toCollection(HashSet::new));
    List<QueryKey> asked = new CopyOnWriteArrayList<>();
    Function<LeaseQuery, List<MessageBuilder>> answer =
        query -> {
          if (query.key() instanceof QueryKey.ByAddress) {
            asked.add(query.key());
          }
          return List.of(reply(query));
        };
    try (StubLeasequeryServer server = StubLeasequeryServer.start(answer);
        DelegationSync delegationSync = delegationSync(server, List.of(), HOST)) {
      assertThat(delegationSync.queryOnce()).isPresent();
      assertThat(delegationSync.queryOnce()).isPresent();
      assertThat(asked).hasSize(count).doesNotHaveDuplicates();

      Ipv6Prefix fresh = Ipv6Prefix.parse("3fff:f00::/56");
      receiver.omitted.add(fresh);
      assertThat(delegationSync.queryOnce()).isPresent();
      assertThat(asked.get(count)).isEqualTo(new QueryKey.ByAddress(fresh.address()));
    }
  }

  @Test
  void link_unknownToServer_isExcludedFromCoverage() throws IOException, InterruptedException {
    queryOnce(
        query ->
            query.linkAddress().toString().contains(":ff:")
                ? List.of(refusal(query, 9))
                : onePrefix(query),
        List.of());

    assertThat(receiver.lines).endsWith("complete eth1,eth2");
  }

  @Test
  void link_thatIsTerminated_keepsItsRoutes_andIsReported()
      throws IOException, InterruptedException {
    try (CapturedLog log = CapturedLog.of("bindery.routes.DelegationSync")) {
      queryOnce(
          query ->
              query.linkAddress().toString().contains(":b:")
                  ? List.of(refusal(query, 11))
                  : onePrefix(query),
          List.of());

      assertThat(receiver.lines).endsWith("complete eth0,eth1");
      assertThat(log.lines())
          .singleElement()
          .asString()
          .contains("event=delegations_partly", ":b:", "QueryTerminated");
    }
  }

  // Like a node, the server closes after QueryTerminated without reading the next query.
  @Test
  void firstLink_terminated_doesNotBlockOtherLinks() throws IOException, InterruptedException {
    try (StubLeasequeryServer server =
            StubLeasequeryServer.start(
                1,
                query ->
                    query.linkAddress().toString().contains(":ff:")
                        ? List.of(refusal(query, 11))
                        : onePrefix(query));
        DelegationSync delegationSync = delegationSync(server, List.of(), HOST)) {
      assertThat(delegationSync.queryOnce()).isPresent();
    }
    assertThat(receiver.lines)
        .containsExactly("begins", "3fff:a::/56 20", "3fff:b::/56 20", "complete eth1,eth2");
  }

  @Test
  void server_refusingAllQueries_isUnavailable() throws IOException, InterruptedException {
    BulkQueryRounds.Round round = queryOnce(query -> List.of(refusal(query, 11)), List.of());

    assertThat(receiver.lines)
        .hasSize(2)
        .last()
        .asString()
        .startsWith("away the server refused the query: QueryTerminated");
    assertThat(round.answered).isEmpty();
  }

  @Test
  void server_knowingNoLink_isUnavailable() throws IOException, InterruptedException {
    queryOnce(query -> List.of(refusal(query, 9)), List.of());

    assertThat(receiver.lines)
        .hasSize(2)
        .last()
        .asString()
        .startsWith("away the server refused the query: NotConfigured");
  }

  @Test
  void relayIds_allAnswered_coverEveryInterface() throws IOException, InterruptedException {
    Duid one = Duid.parse("0003000102005e1000aa");
    Duid other = Duid.parse("0003000102005e1000bb");
    Function<LeaseQuery, List<MessageBuilder>> emptyAnswer = query -> List.of(reply(query));
    queryOnce(emptyAnswer, List.of(one, other));
    queryOnce(
        query ->
            query.key().equals(new QueryKey.ByRelayId(one))
                ? List.of(reply(query))
                : List.of(refusal(query, 7)),
        List.of(one, other));

    assertThat(receiver.lines)
        .containsExactly("begins", "complete eth0,eth1,eth2", "begins", "complete ");
  }

  @Test
  void manyLinks_ofWhichSomeFail_areAllAnsweredOnce() throws IOException, InterruptedException {
    Map<String, Integer> refusals = Map.of("2001:db8:120::1", 9, "2001:db8:200::1", 11);
    try (StubLeasequeryServer server =
            StubLeasequeryServer.start(
                query -> {
                  Integer status = refusals.get(query.linkAddress().toString());
                  return status == null ? onePrefix(query) : List.of(refusal(query, status));
                });
        DelegationSync delegationSync = delegationSync(server, List.of(), MANY_LINKS)) {
      BulkQueryRounds.Round round = delegationSync.queryOnce().orElseThrow();

      assertThat(round.answered).hasSize(198);
      assertThat(round.unknown).containsOnlyKeys(RouteSamples.link("2001:db8:120::1"));
      assertThat(round.failed).containsOnlyKeys(RouteSamples.link("2001:db8:200::1"));
      assertThat(receiver.lines).filteredOn(line -> line.startsWith("3fff:")).hasSize(198);
    }
  }

  private static List<MessageBuilder> terminatedByNode(LeaseQuery query) {
    MessageBuilder reply = refusal(query, 11);
    return List.of(
        query.baseTimeRequested() ? reply.option(100, options().uint32(BASE_TIME)) : reply);
  }

  @ParameterizedTest(name = "after {0} answers")
  @ValueSource(ints = {0, 50})
  void cluster_thatCannotWrite_isQueriedWithoutBaseTime_forOneRound(int answers)
      throws IOException, InterruptedException {
    AtomicInteger writesLeft = new AtomicInteger(answers);
    Function<LeaseQuery, List<MessageBuilder>> answer =
        query -> {
          if (!query.baseTimeRequested()) {
            return List.of(reply(query));
          }
          return writesLeft.getAndDecrement() > 0 ? onePrefix(query) : terminatedByNode(query);
        };
    try (StubLeasequeryServer server = StubLeasequeryServer.start(answer);
        DelegationSync sync = delegationSync(server, List.of(), MANY_LINKS)) {
      BulkQueryRounds.Round round = sync.queryOnce().orElseThrow();

      assertThat(round.answered).hasSize(200);
      assertThat(round.failed).isEmpty();
      assertThat(round.withoutBaseTime).hasSize(200 - answers);
      assertThat(round.answeredByFallback()).isEmpty();

      writesLeft.set(200);
      assertThat(sync.queryOnce().orElseThrow().baseTime()).hasValue(BASE_TIME);
    }
  }

  @Test
  void links_thatFailEitherWay_leaveTheOthersTheirBaseTime()
      throws IOException, InterruptedException {
    try (StubLeasequeryServer server =
            StubLeasequeryServer.start(
                query ->
                    query.linkAddress().toString().contains("db8:1")
                        ? terminatedByNode(query)
                        : onePrefix(query));
        DelegationSync sync = delegationSync(server, List.of(), MANY_LINKS)) {
      BulkQueryRounds.Round round = sync.queryOnce().orElseThrow();

      assertThat(round.answered).hasSize(100);
      assertThat(round.failed).hasSize(100);
      assertThat(round.baseTime()).hasValue(BASE_TIME);
      assertThat(server.receivedQueries())
          .filteredOn(query -> !query.baseTimeRequested())
          .hasSize(7);
    }
  }

  @Test
  void link_unknownToAllServers_doesNotMoveTheRelayToTheLastServer()
      throws IOException, InterruptedException {
    Function<LeaseQuery, List<MessageBuilder>> answer =
        query ->
            query.linkAddress().toString().contains(":ff:")
                ? List.of(refusal(query, 9))
                : onePrefix(query);
    RelayScope scope = new RelayScope(REQUESTOR, List.of(), List.of());
    try (StubLeasequeryServer near = StubLeasequeryServer.start(answer);
        StubLeasequeryServer far = StubLeasequeryServer.start(answer);
        DelegationSync sync =
            new DelegationSync(
                RouteSamples.options(List.of(near.address(), far.address()), scope),
                () -> HOST,
                receiver,
                System::nanoTime)) {
      assertThat(sync.queryOnce().orElseThrow().answered).hasSize(2);
      assertThat(far.receivedQueries()).hasSize(1);
    }
  }

  @Test
  void relay_onAFallbackServer_returnsToTheNodes() throws IOException, InterruptedException {
    AtomicBoolean hasQuorum = new AtomicBoolean();
    RelayScope scope = new RelayScope(REQUESTOR, List.of(), List.of());
    try (StubLeasequeryServer node =
            StubLeasequeryServer.start(
                query -> hasQuorum.get() ? onePrefix(query) : terminatedByNode(query));
        StubLeasequeryServer fallback = StubLeasequeryServer.start(query -> List.of(reply(query)));
        DelegationSync sync =
            new DelegationSync(
                RouteSamples.options(List.of(node.address(), fallback.address()), scope),
                () -> HOST,
                receiver,
                System::nanoTime)) {
      assertThat(sync.queryOnce().orElseThrow().answeredByFallback()).hasSize(3);
      hasQuorum.set(true);
      await().pollInSameThread().until(() -> sync.queryOnce().orElseThrow().baseTime().isPresent());
      assertThat(sync.queryOnce().orElseThrow().baseTime()).hasValue(BASE_TIME);
    }
  }

  /** Answers like Kea, which sends no base-time and knows neither the uplink nor link b. */
  private static List<MessageBuilder> onlyLinkA(LeaseQuery query) {
    return List.of(
        query.linkAddress().toString().contains(":a:") ? reply(query) : refusal(query, 9));
  }

  private DelegationSync nodeThenFallback(
      StubLeasequeryServer node, StubLeasequeryServer fallback) {
    return new DelegationSync(
        RouteSamples.options(
            List.of(node.address(), fallback.address()),
            new RelayScope(REQUESTOR, List.of(), List.of())),
        () -> HOST,
        receiver,
        System::nanoTime);
  }

  @Test
  void rounds_atAFallbackServer_doNotWaitForTheNodes_evenForRefusedLinks()
      throws IOException, InterruptedException {
    AtomicBoolean isStalled = new AtomicBoolean();
    AtomicInteger stalledQueries = new AtomicInteger();
    Function<LeaseQuery, List<MessageBuilder>> answer =
        query -> {
          if (!isStalled.get()) {
            return terminatedByNode(query);
          }
          stalledQueries.incrementAndGet();
          return List.of();
        };
    try (StubLeasequeryServer node = StubLeasequeryServer.start(answer);
        StubLeasequeryServer fallback = StubLeasequeryServer.start(BulkQueryRoundsTest::onlyLinkA);
        DelegationSync sync = nodeThenFallback(node, fallback)) {
      assertThat(sync.queryOnce().orElseThrow().answeredByFallback()).hasSize(1);
      isStalled.set(true);

      for (int i = 0; i < 3; i++) {
        BulkQueryRounds.Round round = sync.queryOnce().orElseThrow();

        assertThat(stalledQueries).as("only the background check").hasValueLessThan(2);
        assertThat(round.answeredByFallback()).hasSize(1);
        // The skipped node may know this link.
        assertThat(round.failed).containsKey(RouteSamples.link("2001:db8:b::1"));
      }
    }
  }

  @Test
  void link_unknownToTheFallbackServer_isAnsweredOnceANodeCanRead()
      throws IOException, InterruptedException {
    AtomicBoolean canRead = new AtomicBoolean();
    try (StubLeasequeryServer node =
            StubLeasequeryServer.start(
                query ->
                    canRead.get() && !query.baseTimeRequested()
                        ? List.of(reply(query))
                        : terminatedByNode(query));
        StubLeasequeryServer fallback = StubLeasequeryServer.start(BulkQueryRoundsTest::onlyLinkA);
        DelegationSync sync = nodeThenFallback(node, fallback)) {
      assertThat(sync.queryOnce().orElseThrow().answered).hasSize(1);
      canRead.set(true);

      QuerySubject link = RouteSamples.link("2001:db8:b::1");
      await()
          .pollInSameThread()
          .until(() -> sync.queryOnce().orElseThrow().answered.containsKey(link));
    }
  }

  @Test
  void unknownLink_whileOneNodeLags_isNotRetriedWithoutBaseTime()
      throws IOException, InterruptedException {
    RelayScope scope = new RelayScope(REQUESTOR, List.of(), List.of());
    try (StubLeasequeryServer healthy =
            StubLeasequeryServer.start(
                query ->
                    query.linkAddress().toString().contains(":ff:")
                        ? List.of(refusal(query, 9).option(100, options().uint32(BASE_TIME)))
                        : onePrefix(query));
        StubLeasequeryServer lagging =
            StubLeasequeryServer.start(BulkQueryRoundsTest::terminatedByNode);
        DelegationSync sync =
            new DelegationSync(
                RouteSamples.options(List.of(healthy.address(), lagging.address()), scope),
                () -> HOST,
                receiver,
                System::nanoTime)) {
      assertThat(sync.queryOnce().orElseThrow().answered).hasSize(2);
      assertThat(lagging.receivedQueries()).hasSize(1);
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
    try (StubLeasequeryServer server = StubLeasequeryServer.start(answer);
        BulkQueryRounds bulk =
            new BulkQueryRounds(
                List.of(HostPort.parse(server.address())),
                ClientOptions.DEFAULTS,
                new RelayScope(REQUESTOR, List.of(), List.of()))) {
      for (int i = 0; i < 12; i++) {
        assertThat(
                bulk.poll(
                        Set.of(RouteSamples.link("2001:db8:a::1")),
                        (subject, data, isFromFallback) -> {})
                    .answered)
            .hasSize(1);
      }
      return server.receivedQueries();
    }
  }

  @Test
  void polling_ofALargeAnswer_requestsChangesAndEveryTenthTimeAll()
      throws IOException, InterruptedException {
    List<LeaseQuery> queries = poll(BulkQueryRounds.SMALL_ANSWER_MAX + 1);

    assertThat(queries.stream().map(LeaseQuery::startTime).map(OptionalLong::isEmpty))
        .containsExactly(
            true, false, false, false, false, false, false, false, false, false, true, false);
    assertThat(queries.get(1).startTime()).hasValue(BASE_TIME - 60);
  }

  @Test
  void polling_ofASmallAnswer_requestsAllEachTime() throws IOException, InterruptedException {
    assertThat(poll(2)).hasSize(12).allMatch(query -> query.startTime().isEmpty());
  }

  @Test
  void host_withoutLinks_suggestsLinkOption() throws IOException, InterruptedException {
    try (StubLeasequeryServer server = StubLeasequeryServer.start(BulkQueryRoundsTest::onePrefix);
        DelegationSync delegationSync = delegationSync(server, List.of(), RouteSamples.host())) {
      assertThat(delegationSync.queryOnce()).isEmpty();
    }
    assertThat(receiver.lines).singleElement().asString().contains("--link");
  }

  @ParameterizedTest(name = "named: {0}")
  @ValueSource(booleans = {false, true})
  void fallbackServer_removesNothing_andItsUnknownLinksAreLoggedOnce(boolean isNamed)
      throws IOException, InterruptedException {
    RoutePipelineFixture relay = new RoutePipelineFixture(10);
    AtomicBoolean isFallback = new AtomicBoolean();
    RelayScope scope =
        new RelayScope(REQUESTOR, List.of(), isNamed ? HOST.links(Optional.empty()) : List.of());
    Function<LeaseQuery, List<MessageBuilder>> answer =
        query -> {
          String link = query.linkAddress().toString();
          if (link.contains(":ff:") || (isFallback.get() && link.contains(":b:"))) {
            return List.of(refusal(query, 9));
          }
          return isFallback.get() ? List.of(reply(query)) : onePrefix(query);
        };
    try (StubLeasequeryServer server = StubLeasequeryServer.start(answer);
        CapturedLog log = CapturedLog.of("bindery.routes.DelegationSync");
        DelegationSync sync =
            new DelegationSync(
                RouteSamples.options(List.of(server.address()), scope),
                () -> HOST,
                new DelegationTracker(relay.plan, relay.table, () -> {}, () -> 0),
                System::nanoTime)) {
      for (int round = 0; round < 3; round++) {
        assertThat(sync.queryOnce()).isPresent();
        isFallback.set(true);
      }

      assertThat(relay.table.claimingSubjects()).hasSize(2);
      assertThat(log.lines())
          .hasSize(isNamed ? 2 : 1)
          .last()
          .asString()
          .contains("WARN event=links_not_configured", "[2001:db8:b::1]");
    }
  }
}
