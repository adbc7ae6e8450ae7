package bindery.leasequery;

import static bindery.leasequery.RawRequestor.option;
import static bindery.leasequery.RawRequestor.query;
import static bindery.query.QueryStoreFixture.address;
import static bindery.query.QueryStoreFixture.exchange;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.leasequery.admission.RequestorRule;
import bindery.leasequery.admission.WaitLimits;
import bindery.leasequery.stats.QueryOutcome;
import bindery.leasequery.stats.Transport;
import bindery.query.QueryScope;
import bindery.query.QueryStoreFixture;
import bindery.store.ReadPoint;
import java.io.IOException;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the per-requestor limits on connections, queries and empty replies. */
final class RequestorLimitsTest {
  private static final String LINK = "20010db8000a00000000000000000000";
  private static final String ANY = "00000000000000000000000000000000";

  private QueryStoreFixture store;
  private LeasequeryFixture fixture;
  private final CompletableFuture<ReadPoint> point = new CompletableFuture<>();

  @BeforeEach
  void setUp(@TempDir Path directory) {
    store = QueryStoreFixture.open(directory).link("a", List.of("2001:db8:a::/64"), List.of());
    store.feed(exchange(1, "a").addLeases(address("2001:db8:a::1", 3_600, 7_200)));
    fixture = new LeasequeryFixture(store);
    fixture.requestors = List.of(RequestorRule.of("127.0.0.0/8"));
  }

  @AfterEach
  void close() {
    fixture.close();
    assertThat(fixture.stats().snapshotsPinned.get()).isZero();
    assertThat(fixture.stats().deferredQueries.get()).isZero();
    assertThat(fixture.stats().connectionsOpen.get()).isZero();
    store.close();
  }

  private static String byLink(int transactionId) {
    return query(transactionId, 4, LINK, "");
  }

  private static String unknownClient(int transactionId) {
    return query(transactionId, 2, ANY, option(1, "0003000102005effffff"));
  }

  private void blockBarriers() {
    fixture.barrier = () -> point;
  }

  private void releaseBarriers() {
    store.barrier().thenAccept(point::complete);
  }

  /** Connects, and waits until the server has that many connections. */
  private RawRequestor connected(int expectedCount) throws IOException {
    RawRequestor requestor = fixture.connect();
    await().until(() -> fixture.stats().connectionsOpen.get() == expectedCount);
    return requestor;
  }

  private static void assertClosed(RawRequestor requestor) throws IOException {
    assertThat(requestor.readAll()).isEmpty();
  }

  @Test
  void connection_overRequestorLimit_isClosedWithoutAffectingOthers() throws IOException {
    fixture.maxConnectionsPerRequestor = 2;
    fixture.waiting = WaitLimits.NONE;
    fixture.start();
    try (RawRequestor one = connected(1);
        RawRequestor two = connected(2);
        RawRequestor three = fixture.connect();
        RawRequestor other = fixture.connectFrom("127.0.0.2")) {
      assertClosed(three);
      assertThat(one.send(byLink(1)).readAnswer()).hasSize(2);
      assertThat(two.send(byLink(1)).readAnswer()).hasSize(2);
      assertThat(other.send(byLink(1)).readAnswer()).hasSize(2);
    }
    assertThat(fixture.stats().requestorShareUsed.get()).isEqualTo(1);
  }

  @Test
  void lastSlot_isReservedForAnotherAddress() throws IOException {
    fixture.maxConnections = 2;
    fixture.waiting = WaitLimits.NONE;
    fixture.start();
    try (RawRequestor one = connected(1);
        RawRequestor two = fixture.connect()) {
      assertClosed(two);
      assertThat(fixture.stats().queueReserved.get()).isEqualTo(1);
      try (RawRequestor other = fixture.connectFrom("127.0.0.2")) {
        assertThat(one.send(byLink(1)).readAnswer()).hasSize(2);
        assertThat(other.send(byLink(1)).readAnswer()).hasSize(2);
      }
    }
    assertThat(fixture.stats().queueReserved.get()).isEqualTo(1);
  }

  // One host can use any number of addresses in a prefix.
  @Test
  void lastSlot_isReservedForAnotherEntry() throws IOException {
    fixture.requestors = List.of(RequestorRule.of("127.0.0.0/24"), RequestorRule.of("127.0.1.1"));
    fixture.maxConnections = 3;
    fixture.waiting = WaitLimits.NONE;
    fixture.start();
    try (RawRequestor one = connected(1);
        RawRequestor two = fixture.connectFrom("127.0.0.2")) {
      assertThat(two.send(byLink(1)).readAnswer()).hasSize(2);
      try (RawRequestor three = fixture.connectFrom("127.0.0.3")) {
        assertClosed(three);
      }
      assertThat(fixture.stats().queueReserved.get()).isEqualTo(1);
      try (RawRequestor other = fixture.connectFrom("127.0.1.1")) {
        assertThat(one.send(byLink(1)).readAnswer()).hasSize(2);
        assertThat(other.send(byLink(1)).readAnswer()).hasSize(2);
      }
    }
  }

  // S-03: with an empty access list there is no other host to reserve it for.
  @Test
  void lastSlot_emptyAccessList_isNotReserved() throws IOException {
    fixture.requestors = List.of();
    fixture.maxConnections = 2;
    fixture.waiting = WaitLimits.NONE;
    fixture.start();
    try (RawRequestor one = connected(1);
        RawRequestor two = fixture.connect()) {
      assertThat(one.send(byLink(1)).readAnswer()).hasSize(2);
      assertThat(two.send(byLink(1)).readAnswer()).hasSize(2);
    }
    assertThat(fixture.stats().queueReserved.get()).isZero();
  }

  @Test
  void lastSlot_singleRequestor_isNotReserved() throws IOException {
    fixture.requestors = List.of(RequestorRule.of("127.0.0.1"));
    fixture.maxConnections = 2;
    fixture.waiting = WaitLimits.NONE;
    fixture.start();
    try (RawRequestor one = fixture.connect();
        RawRequestor two = fixture.connect()) {
      assertThat(one.send(byLink(1)).readAnswer()).hasSize(2);
      assertThat(two.send(byLink(1)).readAnswer()).hasSize(2);
    }
    assertThat(fixture.stats().queueReserved.get()).isZero();
  }

  @Test
  void queriesOfOneRequestor_overItsLimit_waitAndAreAllAnswered() throws IOException {
    fixture.maxQueriesPerRequestor = 3;
    blockBarriers();
    fixture.start();
    List<RawRequestor> requestors = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      requestors.add(fixture.connect().send(byLink(1) + byLink(2)).halfClose());
    }
    await().until(() -> fixture.stats().answers.size() == 3);
    await().until(() -> fixture.stats().deferredQueries.get() >= 1);
    try (RawRequestor other = fixture.connectFrom("127.0.0.2")) {
      other.send(byLink(1)).halfClose();
      await().until(() -> fixture.stats().answers.size() == 4);
      releaseBarriers();
      assertThat(other.readAll()).hasSize(2);
    }
    for (RawRequestor requestor : requestors) {
      assertThat(requestor.readAll()).hasSize(4);
      requestor.close();
    }
  }

  private static List<RequestorRule> withMaxQueries(int maxQueries) {
    return List.of(
        new RequestorRule(
            "127.0.0.1",
            QueryScope.ALL,
            OptionalInt.empty(),
            OptionalInt.of(maxQueries),
            Optional.empty()));
  }

  // A changed limit applies to queries that are already waiting.
  @Test
  void deferredQueries_limitRaised_startImmediately() throws IOException {
    fixture.requestors = withMaxQueries(1);
    blockBarriers();
    fixture.start();
    List<RawRequestor> requestors = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      requestors.add(fixture.connect().send(byLink(1)).halfClose());
    }
    await().until(() -> fixture.stats().deferredQueries.get() == 3);
    assertThat(fixture.stats().answers.size()).isEqualTo(1);
    fixture.server().setRequestors(withMaxQueries(3));
    await().until(() -> fixture.stats().answers.size() == 3);
    assertThat(fixture.stats().deferredQueries.get()).isEqualTo(1);
    releaseBarriers();
    for (RawRequestor requestor : requestors) {
      assertThat(requestor.readAll()).hasSize(2);
      requestor.close();
    }
  }

  // A waiting connection does no I/O, so the server notices the reset only when the query starts.
  @Test
  void deferredQuery_connectionReset_leaksNoPermit() throws IOException {
    fixture.maxQueriesPerRequestor = 1;
    blockBarriers();
    fixture.start();
    try (RawRequestor first = fixture.connect().send(byLink(1))) {
      await().until(() -> fixture.stats().answers.size() == 1);
      RawRequestor second = fixture.connect().send(byLink(1));
      await().until(() -> fixture.stats().deferredQueries.get() == 1);
      second.reset();
      releaseBarriers();
      assertThat(first.readAnswer()).hasSize(2);
      await()
          .until(
              () ->
                  fixture.stats().deferredQueries.get() == 0
                      && fixture.stats().connectionsOpen.get() == 1);
      assertThat(first.send(byLink(2)).readAnswer()).hasSize(2);
    }
  }

  private void assertRejected() throws IOException {
    try (RawRequestor again = fixture.connect()) {
      assertClosed(again.send(byLink(1)));
    } catch (SocketException e) {
      assertThat(e).hasMessageMatching("(?s).*(reset|pipe).*"); // as good as a FIN
    }
  }

  // A requestor cannot pile up barriers by resetting and reconnecting.
  @Test
  void queryAwaitingBarrier_connectionReset_countsUntilBarrierCompletes() throws IOException {
    fixture.requestors = List.of(RequestorRule.of("127.0.0.1"));
    fixture.maxConnections = 1;
    fixture.waiting = WaitLimits.NONE;
    AtomicInteger barriers = new AtomicInteger();
    fixture.barrier =
        () -> {
          barriers.incrementAndGet();
          return point;
        };
    fixture.start();
    RawRequestor aborted = fixture.connect().send(byLink(1));
    await().until(() -> fixture.stats().answers.size() == 1);
    aborted.reset();
    // Every reconnect is rejected.
    for (int i = 0; i < 20; i++) {
      assertRejected();
    }
    assertThat(barriers).hasValue(1);
    releaseBarriers();
    await().until(() -> fixture.stats().connectionsOpen.get() == 0);
    try (RawRequestor again = fixture.connect()) {
      assertThat(again.send(byLink(1)).readAnswer()).hasSize(2);
    }
    assertThat(fixture.stats().queries(Transport.TCP, 4, QueryOutcome.CUT_OFF).get()).isEqualTo(1);
  }

  // A query that was abandoned before its admission does not delay shutdown.
  @Test
  void queryAwaitingBarrier_resetThenShutdown_endsImmediately() throws IOException {
    blockBarriers();
    fixture.start();
    RawRequestor aborted = fixture.connect().send(byLink(1));
    await().until(() -> fixture.stats().answers.size() == 1);
    aborted.reset();
    fixture.close();

    assertThat(fixture.stats().answers.size()).isZero();
    assertThat(fixture.stats().connectionsOpen.get()).isZero();
  }

  // At shutdown a deferred query also gets QueryTerminated, not just a closed connection.
  @Test
  @Tag("slow")
  void deferredQuery_shutdown_isTerminated() throws IOException {
    fixture.maxQueriesPerRequestor = 1;
    blockBarriers();
    fixture.start();
    try (RawRequestor first = fixture.connect().send(byLink(1));
        RawRequestor second = fixture.connect()) {
      await().until(() -> fixture.stats().answers.size() == 1);
      second.send(byLink(7));
      await().until(() -> fixture.stats().deferredQueries.get() == 1);
      fixture.close();

      assertThat(first.readAll())
          .singleElement()
          .satisfies(m -> assertThat(m.status()).isEqualTo(11));
      assertThat(second.readAll())
          .singleElement()
          .satisfies(
              m -> {
                assertThat(m.transactionId()).isEqualTo(7);
                assertThat(m.status()).isEqualTo(11);
                assertThat(m.statusText()).contains("stopping");
              });
    }
  }

  @Test
  void consecutiveEmptyReplies_atLimit_closeConnection() throws IOException {
    fixture.maxEmptyReplies = 3;
    fixture.start();
    try (RawRequestor guessing = fixture.connect()) {
      for (int i = 1; i <= 3; i++) {
        assertThat(guessing.send(unknownClient(i)).read().has(45)).isFalse();
      }
      assertClosed(guessing);
    }
    try (RawRequestor mixed = fixture.connect()) {
      for (int i = 1; i <= 3; i++) {
        assertThat(mixed.send(unknownClient(2 * i)).read().has(45)).isFalse();
        assertThat(mixed.send(byLink(2 * i + 1)).readAnswer()).hasSize(2);
      }
    }
    assertThat(fixture.stats().emptyRepliesExceeded.get()).isEqualTo(1);
  }

  @Test
  void emptyReplies_noLimit_keepConnectionOpen() throws IOException {
    fixture.start();
    try (RawRequestor requestor = fixture.connect()) {
      for (int i = 1; i <= 200; i++) {
        assertThat(requestor.send(unknownClient(i)).read().has(45)).isFalse();
      }
    }
    assertThat(fixture.stats().emptyRepliesExceeded.get()).isZero();
  }

  // S-06
  @Test
  void dataTimeout_inRule_appliesOnlyToThatRequestor() throws IOException {
    fixture.requestors =
        List.of(
            RequestorRule.of("127.0.0.2"),
            new RequestorRule(
                "127.0.0.1",
                QueryScope.ALL,
                OptionalInt.of(1),
                OptionalInt.of(1),
                Optional.of(Duration.ofMillis(200))));
    fixture.start();
    try (RawRequestor shortTimeout = fixture.connect();
        RawRequestor longTimeout = fixture.connectFrom("127.0.0.2")) {
      String half = byLink(1).substring(0, 40);
      longTimeout.send(half);
      shortTimeout.send(half);
      assertClosed(shortTimeout);
      assertThat(longTimeout.send(byLink(1).substring(40)).readAnswer()).hasSize(2);
    }
    assertThat(fixture.stats().stalled.get()).isEqualTo(1);
  }
}
