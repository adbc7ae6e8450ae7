package bindery.leasequery;

import static bindery.leasequery.RawRequestor.option;
import static bindery.leasequery.RawRequestor.query;
import static bindery.query.QueryStoreFixture.address;
import static bindery.query.QueryStoreFixture.exchange;
import static bindery.query.QueryStoreFixture.hex;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.TestThreads;
import bindery.leasequery.RawRequestor.Message;
import bindery.leasequery.admission.RequestorRule;
import bindery.leasequery.admission.WaitLimits;
import bindery.leasequery.stats.QueryOutcome;
import bindery.leasequery.stats.Transport;
import bindery.log.v1.Exchange;
import bindery.query.QueryScope;
import bindery.query.QueryStoreFixture;
import bindery.store.ReadPoint;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what happens to connections beyond max-connections, over real sockets. */
@Tag("slow")
final class WaitQueueTest {
  private static final ByteString LARGE_OPTION = hex(option(39, "ab".repeat(16_000)));
  private static final String SMALL_LINK = "20010db8000a00000000000000000000";
  private static final String LARGE_LINK = "20010db8000b00000000000000000000";
  private static final int LARGE = 100; // bindings of 16 kB: more than all buffers hold
  private static final int QUERY_TERMINATED = 11;
  private static final Duration NEVER = Duration.ofHours(1);
  private static final Duration SOON = Duration.ofMillis(100);

  private final List<RawRequestor> requestors = new ArrayList<>();
  private QueryStoreFixture store;
  private LeasequeryFixture fixture;

  @BeforeEach
  void setUp(@TempDir Path directory) {
    store =
        QueryStoreFixture.open(directory)
            .link("a", List.of("2001:db8:a::/64"), List.of())
            .link("b", List.of("2001:db8:b::/64"), List.of());
    List<Exchange.Builder> exchanges = new ArrayList<>();
    exchanges.add(exchange(LARGE + 1, "a").addLeases(address("2001:db8:a::1", 3_600, 7_200)));
    for (int i = 1; i <= LARGE; i++) {
      exchanges.add(
          exchange(i, "b")
              .setOptions(LARGE_OPTION)
              .addLeases(address("2001:db8:b::" + Integer.toHexString(i), 3_600, 7_200)));
    }
    store.feed(exchanges.toArray(new Exchange.Builder[0]));
    fixture = new LeasequeryFixture(store);
    fixture.requestors = List.of(RequestorRule.of("127.0.0.0/8"));
    fixture.waiting = new WaitLimits(2_000, NEVER, NEVER);
    fixture.dataTimeout = NEVER;
  }

  @AfterEach
  void close() throws IOException {
    for (RawRequestor requestor : requestors) {
      requestor.close();
    }
    fixture.close();
    assertThat(fixture.stats().connectionsOpen.get()).isZero();
    assertThat(fixture.stats().connectionsWaiting.get()).isZero();
    assertThat(fixture.stats().slotsUsed.get()).isZero();
    assertThat(fixture.stats().snapshotsPinned.get()).isZero();
    store.close();
  }

  private static String small(int transactionId) {
    return query(transactionId, 4, SMALL_LINK, "");
  }

  private static String large(int transactionId) {
    return query(transactionId, 4, LARGE_LINK, option(6, "0027"));
  }

  private RawRequestor connect(String source) throws IOException {
    RawRequestor requestor = fixture.connectFrom(source);
    requestors.add(requestor);
    return requestor;
  }

  /** Connects, and waits until the server has accepted the connection. */
  private RawRequestor accepted(String source) throws IOException {
    long before = fixture.stats().connectionsAccepted.get();
    RawRequestor requestor = connect(source);
    await().until(() -> fixture.stats().connectionsAccepted.get() > before);
    return requestor;
  }

  /** Occupies a slot, from 127.0.0.1, until the caller reads the answer. */
  private RawRequestor slowReader() throws IOException {
    RawRequestor requestor = new RawRequestor(fixture.address(), 16 << 10);
    requestors.add(requestor);
    requestor.send(large(1));
    await().until(() -> fixture.stats().snapshotsPinned.get() == 1);
    return requestor;
  }

  private RawRequestor startWithTheOnlySlotTaken() throws IOException {
    fixture.maxConnections = 1;
    fixture.start();
    return slowReader();
  }

  private void awaitWaiting(int count) {
    await().until(() -> fixture.stats().connectionsWaiting.get() == count);
  }

  private static void assertTerminated(RawRequestor requestor, String reason) throws IOException {
    List<Message> all = requestor.readAll();
    assertThat(all).hasSize(1);
    assertThat(all.get(0).status()).isEqualTo(QUERY_TERMINATED);
    assertThat(all.get(0).statusText()).contains(reason);
  }

  // S-03
  @Test
  void connectionOverTheLimit_waitsAndIsAnswered() throws IOException {
    RawRequestor slow = startWithTheOnlySlotTaken();
    RawRequestor waiting = connect("127.0.0.2").send(small(1)).halfClose();
    awaitWaiting(1);
    assertThat(fixture.stats().snapshotsPinned.get()).isOne();

    assertThat(slow.readAnswer()).hasSize(LARGE + 1);
    assertThat(waiting.readAll()).hasSize(2);
    assertThat(fixture.stats().slotWaits.sumSeconds()).isPositive();
  }

  @Test
  void relaysThatStayConnected_shareOneBarrierAndAreAllAnswered() throws IOException {
    CompletableFuture<ReadPoint> barrier = new CompletableFuture<>();
    fixture.barrier = () -> barrier;
    fixture.start();
    for (int i = 0; i < 500; i++) {
      connect("127.0." + (1 + i / 250) + "." + (1 + i % 250)).send(small(1));
    }
    await().until(() -> fixture.stats().answers.size() == 500);
    assertThat(fixture.stats().slotsUsed.get()).isZero();
    store.barrier().thenAccept(barrier::complete);

    for (RawRequestor requestor : requestors) {
      assertThat(requestor.readAnswer()).hasSize(2);
    }
  }

  @Test
  void manyConnectionsOfOneAddress_areAllAnswered() throws IOException {
    fixture.start();
    for (int i = 0; i < 200; i++) {
      connect("127.0.0.2").send(small(1));
    }
    for (RawRequestor requestor : requestors) {
      assertThat(requestor.readAnswer()).hasSize(2);
    }
  }

  @Test
  void queryThatWaitsTooLong_isTerminated() throws IOException {
    fixture.waiting = new WaitLimits(10, SOON, NEVER);
    RawRequestor slow = startWithTheOnlySlotTaken();

    assertTerminated(connect("127.0.0.2").send(small(1)), "the server is busy");
    assertThat(fixture.stats().waitTimeouts.get()).isOne();
    assertThat(slow.readAnswer()).hasSize(LARGE + 1);
  }

  @Test
  void queryBehindItsRequestorsLimit_timesOutWhileConnectionsAreOverTheLimit() throws IOException {
    fixture.waiting = new WaitLimits(10, SOON, NEVER);
    fixture.maxQueriesPerRequestor = 1;
    startWithTheOnlySlotTaken();

    assertTerminated(connect("127.0.0.1").send(small(1)), "the server is busy");
  }

  // T-24
  @Test
  void fullQueue_closesNewConnections_andOneAddressCannotFillIt() throws IOException {
    fixture.maxConnections = 1;
    fixture.maxConnectionsPerRequestor = 1;
    fixture.waiting = new WaitLimits(4, NEVER, NEVER);
    fixture.start();
    List<RawRequestor> open = new ArrayList<>();
    open.add(accepted("127.0.0.2"));
    open.add(accepted("127.0.0.2"));
    assertThat(connect("127.0.0.2").readAll()).isEmpty();
    open.add(accepted("127.0.0.3"));
    open.add(accepted("127.0.0.4"));
    assertThat(connect("127.0.0.4").readAll()).isEmpty();
    open.add(accepted("127.0.0.5"));
    assertThat(connect("127.0.0.6").readAll()).isEmpty();

    assertThat(fixture.stats().requestorShareUsed.get()).isOne();
    assertThat(fixture.stats().queueReserved.get()).isOne();
    assertThat(fixture.stats().queueFull.get()).isOne();
    for (RawRequestor requestor : open) {
      assertThat(requestor.send(small(1)).readAnswer()).hasSize(2);
    }
  }

  // RFC 5460 7.4
  @Test
  void overTheLimit_theLongestIdleConnectionIsClosed() throws IOException {
    fixture.maxConnections = 2;
    fixture.waiting = new WaitLimits(10, NEVER, SOON);
    fixture.start();
    RawRequestor older = accepted("127.0.0.2");
    RawRequestor longestIdle = accepted("127.0.0.3");
    assertThat(longestIdle.send(small(1)).readAnswer()).hasSize(2);
    await().until(() -> fixture.stats().answers.size() == 0);
    assertThat(older.send(small(1)).readAnswer()).hasSize(2);
    RawRequestor third = connect("127.0.0.4");

    assertThat(longestIdle.readAll()).isEmpty();
    assertThat(third.send(small(1)).readAnswer()).hasSize(2);
    assertThat(older.send(small(2)).readAnswer()).hasSize(2);
    assertThat(fixture.stats().idleEvicted.get()).isOne();
  }

  @Test
  void connectionsThatSendWaitOrRead_areNotClosedAsIdle() throws IOException {
    fixture.waiting = new WaitLimits(10, NEVER, Duration.ofSeconds(2));
    RawRequestor slow = startWithTheOnlySlotTaken();
    RawRequestor waiting = connect("127.0.0.2").send(small(1));
    RawRequestor sending = connect("127.0.0.3").send(small(1).substring(0, 20));
    awaitWaiting(1);

    assertThat(connect("127.0.0.4").readAll()).isEmpty();
    assertThat(fixture.stats().idleEvicted.get()).isOne();
    sending.send(small(1).substring(20));
    assertThat(slow.readAnswer()).hasSize(LARGE + 1);
    assertThat(waiting.readAnswer()).hasSize(2);
    assertThat(sending.readAnswer()).hasSize(2);
  }

  @Test
  void nextQueryOfTheSlotsHolder_queuesBehindOthers() throws IOException {
    CompletableFuture<ReadPoint> second = new CompletableFuture<>();
    CompletableFuture<ReadPoint> first = new CompletableFuture<>();
    Queue<CompletionStage<ReadPoint>> barriers =
        new ConcurrentLinkedQueue<>(List.of(first, second, store.barrier()));
    fixture.barrier = barriers::remove;
    fixture.maxConnections = 1;
    fixture.start();
    RawRequestor slow = new RawRequestor(fixture.address(), 16 << 10);
    requestors.add(slow);
    slow.send(large(1));
    await().until(() -> barriers.size() == 2); // or both queries would share a barrier
    slow.send(large(2));
    await().until(() -> barriers.size() == 1);
    store.barrier().thenAccept(first::complete);
    await().until(() -> fixture.stats().snapshotsPinned.get() == 1);
    RawRequestor other = connect("127.0.0.2").send(small(1));
    awaitWaiting(1);
    store.barrier().thenAccept(second::complete);

    assertThat(slow.readAnswer()).hasSize(LARGE + 1).allMatch(m -> m.transactionId() == 1);
    assertThat(other.readAnswer()).hasSize(2);
    assertThat(slow.readAnswer()).hasSize(LARGE + 1);
  }

  @Test
  void largeQuery_isReadOnlyWithASlot() throws IOException {
    RawRequestor slow = startWithTheOnlySlotTaken();
    String padding = option(6, "0027".repeat(2_000));
    RawRequestor large =
        connect("127.0.0.2").send(query(1, 4, SMALL_LINK, padding) + small(2) + small(3));
    awaitWaiting(1);
    assertThat(fixture.stats().answers.size()).isOne();

    assertThat(slow.readAnswer()).hasSize(LARGE + 1);
    assertThat(large.readAnswer()).hasSize(2);
    assertThat(large.readAnswer()).hasSize(2);
    assertThat(large.readAnswer()).hasSize(2);
    await().until(() -> fixture.stats().slotsUsed.get() == 0);
  }

  @Test
  void largeQueryThatWaitsTooLong_isClosed() throws IOException {
    fixture.waiting = new WaitLimits(10, SOON, NEVER);
    startWithTheOnlySlotTaken();

    assertThat(connect("127.0.0.2").send("ffff0e").readAll()).isEmpty();
    assertThat(fixture.stats().waitTimeouts.get()).isOne();
  }

  @Test
  void waitingConnectionThatIsReset_leavesTheQueue() throws IOException {
    startWithTheOnlySlotTaken();
    RawRequestor aborted = connect("127.0.0.2").send(small(1));
    awaitWaiting(1);
    aborted.reset();

    await().until(() -> fixture.stats().connectionsOpen.get() == 1);
    assertThat(fixture.stats().connectionsWaiting.get()).isZero();
    assertThat(fixture.stats().queries(Transport.TCP, 4, QueryOutcome.CUT_OFF).get()).isOne();
  }

  @Test
  void waitingQuery_isTerminatedWhenTheNodeStops() throws IOException {
    RawRequestor slow = startWithTheOnlySlotTaken();
    RawRequestor waiting = connect("127.0.0.2").send(small(1)).halfClose();
    awaitWaiting(1);
    CompletableFuture<Void> stopped =
        CompletableFuture.runAsync(fixture::close, TestThreads.NEW_THREAD);

    assertTerminated(waiting, "stopping");
    slow.reset();
    stopped.join();
  }

  @Test
  void waitingQuery_isTerminatedWhenItsRequestorIsUnlisted() throws IOException {
    startWithTheOnlySlotTaken();
    RawRequestor waiting = connect("127.0.0.2").send(small(1));
    awaitWaiting(1);
    fixture.server().setRequestors(List.of(RequestorRule.of("127.0.0.1")));

    assertTerminated(waiting, "removed from the access list");
  }

  @Test
  void waitingQuery_isAnsweredWhenItsLimitIsRaised() throws IOException {
    fixture.maxConnectionsPerRequestor = 1;
    fixture.start();
    slowReader();
    RawRequestor waiting = connect("127.0.0.1").send(small(1));
    awaitWaiting(1);
    RequestorRule raised =
        new RequestorRule(
            "127.0.0.0/8",
            QueryScope.ALL,
            OptionalInt.of(2),
            OptionalInt.empty(),
            Optional.empty());
    fixture.server().setRequestors(List.of(raised));

    assertThat(waiting.readAnswer()).hasSize(2);
  }
}
