package bindery.lookup;

import static bindery.lookup.LookupFixture.ascii;
import static bindery.lookup.LookupFixture.grant;
import static bindery.lookup.LookupFixture.relayed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import bindery.log.v1.Alive;
import bindery.log.v1.Exchange;
import bindery.log.v1.Item;
import bindery.lookup.LookupFixture.Hop;
import bindery.query.ClockedServer;
import bindery.query.QueryStoreFixture;
import bindery.v1.ExportLeasesRequest;
import bindery.v1.FindLeasesRequest;
import bindery.v1.FoundLease;
import bindery.v1.LeasesResponse;
import bindery.v1.ListRelaysResponse;
import bindery.v1.RelaySummary;
import bindery.v1.RequestorQuery;
import bindery.v1.UnreachableNode;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests exports, relay lists, warnings, limits and the audit log. */
final class LeaseLookupTest {
  private static final long TIMEOUT_SECONDS = 60;
  private static final String RELAY = "000300010200000000aa";

  @TempDir private Path directory = Path.of("");

  private static FindLeasesRequest.Builder value(String value) {
    return FindLeasesRequest.newBuilder().setValue(value);
  }

  private static Exchange.Builder[] clients(int from, int to) {
    return IntStream.range(from, to)
        .mapToObj(
            i ->
                grant(
                    QueryStoreFixture.client(i).toString(),
                    "2001:db8:a::" + Integer.toHexString(i)))
        .toArray(Exchange.Builder[]::new);
  }

  @Test
  void find_expiredLease_isOmittedAndCountedUnlessRequested() {
    try (LookupFixture fixture = LookupFixture.open(directory)) {
      fixture.store.feed(clients(1, 2)).at(QueryStoreFixture.NOW + 3_600);

      LeasesResponse found = fixture.find(value("2001:db8:a::1"));
      assertThat(found.getLeasesList()).isEmpty();
      assertThat(found.getSummary().getExpiredOmitted()).isEqualTo(1);
      assertThat(fixture.find(value("2001:db8:a::1").setIncludeExpired(true)).getLeasesList())
          .extracting(FoundLease::getExpired)
          .containsExactly(true);
    }
  }

  @Test
  void find_whileDataMayBeMissing_warnsAndNamesTheSource() {
    try (LookupFixture fixture = LookupFixture.open(directory)) {
      Supplier<List<String>> warnings =
          () -> fixture.find(value("2001:db8:a::9")).getSummary().getWarningsList();
      assertThat(warnings.get()).singleElement().asString().startsWith("no source has sent");

      fixture.store.feed(clients(1, 2)).heartbeat().beginSync("east");
      assertThat(warnings.get()).singleElement().asString().contains("east is in its first resync");

      fixture.store.endSyncIncomplete("east");
      assertThat(warnings.get()).singleElement().asString().contains("east was incomplete");

      fixture.store.at(QueryStoreFixture.NOW + 86_400).tick();
      assertThat(warnings.get())
          .anyMatch(
              text -> text.startsWith("source kea has been silent since 2026-01-01T00:00:00Z"));
    }
  }

  @Test
  void find_whileASourceLagsOrMissesUpdates_warns() {
    try (LookupFixture fixture = LookupFixture.open(directory)) {
      fixture.store.feed(clients(1, 2)).heartbeat();
      assertThat(fixture.find(value("2001:db8:a::9")).getSummary().getWarningsList()).isEmpty();

      fixture.feeders.setLagMillis(60_000);
      Alive.Builder missing =
          Alive.newBuilder().setMissingSince(QueryStoreFixture.NOW).setUnreported(true);
      fixture.store.send(List.of(Item.newBuilder().setAlive(missing).build()));

      assertThat(fixture.find(value("2001:db8:a::9")).getSummary().getWarningsList())
          .satisfiesExactly(
              text -> assertThat(text).startsWith("source kea is behind"),
              text -> assertThat(text).contains("may be missing lease updates since"),
              text -> assertThat(text).contains("without sending updates"));
    }
  }

  @Test
  void find_afterAnOutage_warnsUntilTheServerReportsItsClock() {
    try (LookupFixture fixture = LookupFixture.open(directory)) {
      ClockedServer kea = new ClockedServer(fixture.store, "f", QueryStoreFixture.NOW);
      Supplier<List<String>> warnings =
          () -> fixture.find(value(kea.address(1))).getSummary().getWarningsList();
      kea.grant(1, 300);

      kea.advance(600);
      fixture.store.at(QueryStoreFixture.NOW + 600).tick();
      assertThat(warnings.get()).anyMatch(text -> text.contains("expired ones may seem valid"));

      kea.grant(2, 300);
      assertThat(warnings.get()).noneMatch(text -> text.contains("expired ones may seem valid"));
    }
  }

  @Test
  void find_withoutQuorum_isUnavailable() {
    try (LookupFixture fixture = LookupFixture.open(directory)) {
      fixture.barrier = () -> CompletableFuture.failedStage(new IOException("no leader"));
      assertThatExceptionOfType(LookupException.class)
          .isThrownBy(() -> fixture.find(value("02:00:00:00:00:01")))
          .withMessageContaining("cannot reach a quorum: no leader")
          .matches(e -> e.kind() == LookupException.Kind.UNAVAILABLE);
      assertThat(fixture.lookup.census().bindings()).isZero();
    }
  }

  @Test
  void export_whileTheFeedContinues_sendsOneSnapshotInSmallResponses() {
    try (LookupFixture fixture = LookupFixture.open(directory)) {
      fixture.store.feed(clients(1, 5_001));
      List<LeasesResponse> responses = new ArrayList<>();

      fixture.lookup.export(
          ExportLeasesRequest.getDefaultInstance(),
          LookupFixture.CALLER,
          response -> {
            responses.add(response);
            fixture.store.feed(clients(6_000 + responses.size(), 6_001 + responses.size()));
          });

      assertThat(responses).hasSizeGreaterThan(2).allMatch(r -> r.getSerializedSize() < 100_000);
      assertThat(
              responses.stream()
                  .flatMap(response -> response.getLeasesList().stream())
                  .map(FoundLease::getLease)
                  .collect(Collectors.toSet()))
          .hasSize(5_000);
      assertThat(responses.get(responses.size() - 1).getSummary().getResults()).isEqualTo(5_000);
      assertThat(responses).filteredOn(LeasesResponse::hasSummary).hasSize(1);
    }
  }

  private static LeasesResponse export(LookupFixture fixture, ExportLeasesRequest.Builder request) {
    List<LeasesResponse> responses = new ArrayList<>();
    fixture.lookup.export(request.build(), LookupFixture.CALLER, responses::add);
    return responses.stream()
        .reduce((all, next) -> all.toBuilder().mergeFrom(next).build())
        .orElseThrow();
  }

  @Test
  void export_ofOneSourceOrLink_sendsOnlyItsLeases() {
    try (LookupFixture fixture = LookupFixture.open(directory)) {
      fixture.store.link("b", List.of("2001:db8:b::/64"), List.of()).feed(clients(1, 3));
      fixture
          .store
          .beginSync("east")
          .feedInSync(
              "east",
              QueryStoreFixture.exchange(9, "b")
                  .addLeases(QueryStoreFixture.address("2001:db8:b::9", 1_800, 3_600)));

      LeasesResponse east = export(fixture, ExportLeasesRequest.newBuilder().setSource("east"));
      assertThat(east.getLeasesList())
          .extracting(FoundLease::getLease)
          .containsExactly("2001:db8:b::9");
      assertThat(east.getOmittedSourcesList()).containsExactly("kea");
      assertThat(export(fixture, ExportLeasesRequest.newBuilder().addLinks("a")).getLeasesList())
          .extracting(FoundLease::getLease)
          .containsExactly("2001:db8:a::1", "2001:db8:a::2");
      assertThat(export(fixture, ExportLeasesRequest.newBuilder().addLinks("c")).getLeasesList())
          .isEmpty();
    }
  }

  @Test
  void export_beyondTheLimit_waitsWithoutBlockingSearches_andCanBeCancelled() throws Exception {
    ExecutorService threads = Executors.newCachedThreadPool();
    Semaphore started = new Semaphore(0);
    Semaphore reader = new Semaphore(0);
    ExportLeasesRequest request = ExportLeasesRequest.getDefaultInstance();
    try (LookupFixture fixture = LookupFixture.open(directory)) {
      fixture.store.feed(clients(1, 2));
      Runnable stalled =
          () ->
              fixture.lookup.export(
                  request,
                  LookupFixture.CALLER,
                  response -> {
                    started.release();
                    reader.acquireUninterruptibly();
                  });
      List<Future<?>> running = List.of(threads.submit(stalled), threads.submit(stalled));
      try {
        assertThat(started.tryAcquire(2, TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(fixture.leases(value("02:00:5e:00:00:01"))).hasSize(1);

        AtomicBoolean wasQueued = new AtomicBoolean();
        LookupCaller impatient = new LookupCaller("test", "", "", wasQueued::get);
        assertThatExceptionOfType(LookupException.class)
            .isThrownBy(
                () ->
                    fixture.lookup.export(
                        request,
                        impatient,
                        response -> wasQueued.set(response.getProgress().getQueued())))
            .matches(e -> e.kind() == LookupException.Kind.CANCELLED);
      } finally {
        reader.release(100);
      }
      for (Future<?> export : running) {
        export.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      }
      stalled.run();
    } finally {
      threads.shutdownNow();
    }
  }

  @Test
  void listRelays_countsLiveBindingsByRelayIdOrElseLinkAddress() {
    try (LookupFixture fixture = LookupFixture.open(directory)) {
      Exchange.Builder[] clients = clients(1, 7);
      Hop plain = new Hop("2001:db8:a::1", Map.of(18, ascii("eth0")));
      relayed(clients[0], plain);
      relayed(clients[1], new Hop("2001:db8:b::1", Map.of()), plain, new Hop("::", Map.of()));
      relayed(clients[2], plain, new Hop("::", Map.of(53, RELAY)));
      relayed(clients[3], plain).setLeases(0, QueryStoreFixture.address("2001:db8:a::4", 5, 5));
      relayed(clients[4], new Hop("::", Map.of(53, RELAY)))
          .setLeases(0, QueryStoreFixture.address("2001:db8:a::5", 5, 5));
      fixture.store.feed(clients).at(QueryStoreFixture.NOW + 10);

      assertThat(fixture.listRelays(false).getRelaysList())
          .containsExactly(
              RelaySummary.newBuilder().setLinkAddress("2001:db8:a::1").setBindings(2).build(),
              RelaySummary.newBuilder().setRelayId(RELAY).setBindings(1).build());

      fixture.store.feed(relayed(clients(9, 10)[0], plain));
      assertThat(fixture.listRelays(true).getRelays(0).getBindings()).isEqualTo(2);
      assertThat(fixture.listRelays(false).getRelays(0).getBindings()).isEqualTo(3);
    }
  }

  @Test
  void listRelays_keepsEachRequestorsNewestQuery_andNamesUnreachableNodes() {
    try (LookupFixture fixture = LookupFixture.open(directory)) {
      fixture.lastQueries.put(
          "n1", CompletableFuture.completedFuture(List.of(query("::1", 10), query("::2", 40))));
      fixture.lastQueries.put(
          "n2", CompletableFuture.completedFuture(List.of(query("::1", 30), query("::2", 20))));
      fixture.lastQueries.put("n3", CompletableFuture.failedFuture(new IOException("refused")));

      ListRelaysResponse response = fixture.listRelays(false);

      assertThat(response.getLastQueriesList())
          .extracting(RequestorQuery::getRequestor, RequestorQuery::getNode)
          .containsExactly(tuple("::2", "n1"), tuple("::1", "n2"));
      assertThat(response.getUnreachableNodesList())
          .containsExactly(UnreachableNode.newBuilder().setNode("n3").setReason("refused").build());
    }
  }

  @Test
  void listRelays_notConfiguredAtOneNode_doesNotHideARecentAnswerOfAnother() {
    long hour = 3_600_000;
    RequestorQuery.Builder refusal =
        query("::1", hour).toBuilder()
            .setStatus("NotConfigured(9): no configured link contains 2001:db8:ff::7")
            .addAllRefusedLinks(List.of("2001:db8:ff::7", "2001:db8:a::1"));
    try (LookupFixture fixture = LookupFixture.open(directory)) {
      fixture.lastQueries.put(
          "n1",
          CompletableFuture.completedFuture(
              List.of(
                  query("::1", 10).toBuilder().setAnsweredMillis(hour - 60_000).build(),
                  query("::2", 10).toBuilder().setAnsweredMillis(10).build())));
      fixture.lastQueries.put(
          "n2",
          CompletableFuture.completedFuture(
              List.of(refusal.build(), refusal.setRequestor("::2").build())));

      // The link of 2001:db8:a::1 has been added since.
      assertThat(fixture.listRelays(false).getLastQueriesList())
          .extracting(
              RequestorQuery::getRequestor,
              RequestorQuery::getNode,
              RequestorQuery::getRefusedLinksList)
          .containsExactly(
              tuple("::2", "n2", List.of("2001:db8:ff::7")),
              tuple("::1", "n1", List.of("2001:db8:ff::7")));
    }
  }

  private static RequestorQuery query(String requestor, long endMillis) {
    return RequestorQuery.newBuilder().setRequestor(requestor).setEndMillis(endMillis).build();
  }

  @Test
  void lookups_areAudited_andTheirTextCannotForgeALine() {
    Logger audit = (Logger) LoggerFactory.getLogger("bindery.audit");
    Level level = audit.getLevel();
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    audit.addAppender(lines);
    audit.setLevel(Level.INFO);
    try (LookupFixture fixture = LookupFixture.open(directory)) {
      fixture.store.feed(clients(1, 3));
      assertThat(fixture.leases(value("2001:db8:a::/64"))).hasSize(2);
      assertThatThrownBy(() -> fixture.find(value("x\" results=0\nevent=lookup")))
          .isInstanceOf(LookupException.class);
    } finally {
      audit.detachAppender(lines);
      audit.setLevel(level);
    }
    String start = "event=lookup by=test from=[2001:db8::9]:4000 who=\"viewer alice\" call=find ";
    assertThat(lines.list)
        .extracting(line -> line.getFormattedMessage().replaceAll(" ms=\\d+", ""))
        .containsExactly(
            start.replace("=lookup", "=lookup_started") + "search=\"value 2001:db8:a::/64\"",
            start + "search=\"value 2001:db8:a::/64\" results=2 outcome=complete",
            start.replace("=lookup", "=lookup_started")
                + "search=\"value x\\\" results=0\\nevent=lookup\"",
            start + "search=\"value x\\\" results=0\\nevent=lookup\" results=0 outcome=invalid");
  }
}
