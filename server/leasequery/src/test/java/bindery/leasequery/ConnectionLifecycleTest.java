package bindery.leasequery;

import static bindery.leasequery.RawRequestor.DATA;
import static bindery.leasequery.RawRequestor.DONE;
import static bindery.leasequery.RawRequestor.REPLY;
import static bindery.leasequery.RawRequestor.query;
import static bindery.query.QueryStoreFixture.address;
import static bindery.query.QueryStoreFixture.exchange;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.leasequery.RawRequestor.Message;
import bindery.leasequery.admission.RequestorRule;
import bindery.leasequery.admission.WaitLimits;
import bindery.leasequery.stats.QueryOutcome;
import bindery.leasequery.stats.Transport;
import bindery.log.v1.Exchange;
import bindery.query.QueryStoreFixture;
import bindery.store.ReadPoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests pipelined queries, half-close, connection limits and timeouts over real sockets. */
final class ConnectionLifecycleTest {
  private static final int CLIENTS = 1_000;
  private static final String LINK = "20010db8000a00000000000000001234";

  // The tests only read the store, so they share it. Each has its own server.
  @AutoClose private static QueryStoreFixture store;

  private LeasequeryFixture fixture;

  @BeforeAll
  static void fillStore(@TempDir Path directory) {
    store =
        QueryStoreFixture.open(directory)
            .link("a", List.of("2001:db8:a::/64"), List.of())
            .link("b", List.of("2001:db8:b::/64"), List.of());
    List<Exchange.Builder> exchanges = new ArrayList<>();
    for (int i = 1; i <= CLIENTS; i++) {
      exchanges.add(exchange(i, "a").addLeases(address("2001:db8:a::" + hexOf(i), 3_600, 7_200)));
    }
    store.feed(exchanges.toArray(new Exchange.Builder[0]));
  }

  @BeforeEach
  void setUp() {
    fixture = new LeasequeryFixture(store);
  }

  private static String hexOf(int number) {
    return Integer.toHexString(number);
  }

  @AfterEach
  void close() {
    fixture.close();
    assertThat(fixture.stats().snapshotsPinned.get()).isZero();
    assertThat(fixture.stats().answers.size()).isZero();
    assertThat(fixture.stats().connectionsOpen.get()).isZero();
  }

  private static String byLink(int transactionId) {
    return query(transactionId, 4, LINK, "");
  }

  private static void assertComplete(List<Message> answer) {
    assertThat(answer).hasSize(CLIENTS + 1);
    assertThat(answer.get(0).type()).isEqualTo(REPLY);
    assertThat(answer.subList(1, CLIENTS)).allMatch(m -> m.type() == DATA);
    assertThat(answer.get(CLIENTS).type()).isEqualTo(DONE);
    assertThat(answer.get(CLIENTS).has(13)).isFalse();
    assertThat(
            answer.subList(0, CLIENTS).stream()
                .map(m -> m.clientOptions(1).get(0))
                .collect(Collectors.toSet()))
        .hasSize(CLIENTS);
  }

  // S-13, V-02: five queries, one more than run concurrently, then FIN.
  @Test
  void halfClose_withFiveQueriesOutstanding_finishesThemAll() throws IOException {
    fixture.start();
    try (RawRequestor requestor = fixture.connect()) {
      StringBuilder queries = new StringBuilder();
      for (int id = 1; id <= 5; id++) {
        queries.append(byLink(id));
      }
      requestor.send(queries.toString()).halfClose();

      List<Message> all = requestor.readAll();
      for (int id = 1; id <= 5; id++) {
        int expectedId = id;
        assertComplete(all.stream().filter(m -> m.transactionId() == expectedId).toList());
      }
    }
  }

  // V-02: a frame truncated by FIN does not affect other queries.
  @Test
  void halfClose_insideAFrame_finishesTheOthers() throws IOException {
    fixture.start();
    try (RawRequestor requestor = fixture.connect()) {
      requestor.send(byLink(1) + byLink(2).substring(0, 20)).halfClose();

      assertComplete(requestor.readAll());
    }
  }

  // S-17
  @Test
  void queries_octetByOctet_areAnswered() throws IOException {
    fixture.start();
    try (RawRequestor requestor = fixture.connect()) {
      requestor.sendOctetByOctet(byLink(1) + byLink(2));

      List<Message> all = requestor.halfClose().readAll();
      assertComplete(all.stream().filter(m -> m.transactionId() == 1).toList());
      assertComplete(all.stream().filter(m -> m.transactionId() == 2).toList());
    }
  }

  // S-80, S-82: more queries than run concurrently, all in one segment.
  @Test
  void queries_overLimitInOneSegment_areAllAnswered() throws IOException {
    fixture.start();
    try (RawRequestor requestor = fixture.connect()) {
      StringBuilder queries = new StringBuilder();
      for (int id = 1; id <= 40; id++) {
        queries.append(byLink(id));
      }
      requestor.send(queries.toString()).halfClose();

      List<Message> all = requestor.readAll();
      assertThat(all).hasSize(40 * (CLIENTS + 1));
      for (int id = 1; id <= 40; id++) {
        int expectedId = id;
        assertComplete(all.stream().filter(m -> m.transactionId() == expectedId).toList());
      }
    }
  }

  // S-82: queries over the limit stay unread, even while the barrier hangs.
  @Test
  @Tag("slow")
  void queries_beyondTheLimit_areLeftUnread() throws IOException {
    CompletableFuture<ReadPoint> point = new CompletableFuture<>();
    fixture.barrier = () -> point;
    fixture.start();
    try (RawRequestor requestor = fixture.connect()) {
      StringBuilder queries = new StringBuilder();
      for (int id = 1; id <= 200; id++) {
        queries.append(byLink(id));
      }
      requestor.send(queries.toString()).halfClose();
      await().until(() -> fixture.stats().answers.size() == 4);
      await()
          .during(Duration.ofMillis(200))
          .atMost(Duration.ofSeconds(60))
          .until(() -> fixture.stats().answers.size() == 4);

      store.barrier().thenAccept(point::complete);
      assertThat(requestor.readAll()).hasSize(200 * (CLIENTS + 1));
    }
  }

  // V-23
  @Test
  void transactionId_stillOutstanding_isDiscardedAndTheFirstAnswerFinished() throws IOException {
    CompletableFuture<ReadPoint> point = new CompletableFuture<>();
    fixture.barrier = () -> point;
    fixture.start();
    try (RawRequestor requestor = fixture.connect()) {
      requestor.send(byLink(1) + byLink(1) + byLink(2));
      await()
          .until(
              () -> fixture.stats().queries(Transport.TCP, 4, QueryOutcome.DISCARDED).get() == 1);
      store.barrier().thenAccept(point::complete);

      assertComplete(requestor.readAll());
    }
  }

  // S-03, T-24: without a wait queue, the eleventh connection is closed until another one ends.
  @Test
  void connection_overLimit_isClosed() throws IOException {
    fixture.waiting = WaitLimits.NONE;
    fixture.requestors = List.of(RequestorRule.of("127.0.0.1"));
    fixture.start();
    List<RawRequestor> ten = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      ten.add(fixture.connect());
    }
    await().until(() -> fixture.stats().connectionsOpen.get() == 10);
    try (RawRequestor eleventh = fixture.connect()) {
      assertClosedUnanswered(eleventh);
    }
    for (RawRequestor requestor : ten) {
      assertComplete(requestor.send(byLink(1)).readAnswer());
    }
    ten.get(0).close();
    await().until(() -> fixture.stats().connectionsOpen.get() == 9);
    try (RawRequestor next = fixture.connect()) {
      assertComplete(next.send(byLink(1)).readAnswer());
    }
    for (RawRequestor requestor : ten) {
      requestor.close();
    }
    assertThat(fixture.stats().queueFull.get()).isEqualTo(1);
  }

  private static void assertClosedUnanswered(RawRequestor requestor) throws IOException {
    int octet;
    try {
      octet = requestor.socket().getInputStream().read();
    } catch (java.net.SocketException e) {
      return; // a reset is as good as a FIN
    }
    assertThat(octet).isEqualTo(-1);
  }

  // S-04, V-21
  @Test
  void connection_unlistedAddress_isClosedImmediately() throws IOException {
    fixture.requestors = List.of(RequestorRule.of("2001:db8::/32"));
    fixture.start();
    try (RawRequestor requestor = fixture.connect()) {
      assertClosedUnanswered(requestor);
    }
    assertThat(fixture.stats().requestorsRejected.get()).isEqualTo(1);
    assertThat(fixture.stats().connectionsAccepted.get()).isZero();
  }

  // S-06, V-03, D-11: trickling bytes do not restart the timeout.
  @Test
  void frame_trickling_isClosedAtTheDataTimeout() throws IOException {
    fixture.dataTimeout = Duration.ofMillis(600);
    fixture.stopClock().start();
    ScheduledExecutorService ticks = Executors.newSingleThreadScheduledExecutor();
    AtomicInteger sent = new AtomicInteger();
    try (RawRequestor requestor = fixture.connect().send("ffff0e")) {
      var unused =
          ticks.scheduleAtFixedRate(
              () -> {
                try {
                  requestor.send("00");
                  sent.incrementAndGet();
                } catch (IOException e) {
                  throw new UncheckedIOException(e);
                }
              },
              20,
              20,
              TimeUnit.MILLISECONDS);

      await().until(() -> sent.get() > 0);
      // Many steps, so that several bytes arrive within the timeout.
      fixture.advanceClockUntil(fixture.dataTimeout.dividedBy(30), fixture.stats().stalled, 1);

      assertClosedUnanswered(requestor);
    } finally {
      ticks.shutdownNow();
    }
    assertThat(fixture.stats().stalled.get()).isEqualTo(1);
  }

  // S-06, V-03
  @Test
  void frame_neverCompleted_isClosedAtTheDataTimeout() throws IOException {
    fixture.dataTimeout = Duration.ofMillis(300);
    fixture.stopClock().start();
    try (RawRequestor requestor = fixture.connect()) {
      requestor.send(byLink(1).substring(0, 10));
      fixture.advanceClockUntil(fixture.dataTimeout, fixture.stats().stalled, 1);

      assertThat(requestor.readAll()).isEmpty();
    }
    assertThat(fixture.stats().stalled.get()).isEqualTo(1);
  }

  // S-10
  @Test
  void connection_idle_isClosedAtTheIdleTimeout() throws IOException {
    fixture.idleTimeout = Duration.ofMillis(300);
    fixture.stopClock().start();
    try (RawRequestor requestor = fixture.connect()) {
      assertComplete(requestor.send(byLink(1)).readAnswer());
      fixture.advanceClockUntil(fixture.idleTimeout, fixture.stats().idleClosed, 1);
      assertThat(requestor.readAll()).isEmpty();
    }
    assertThat(fixture.stats().idleClosed.get()).isOne();
    assertThat(fixture.stats().stalled.get()).isZero();
  }

  // T-23: idle connections opened later are closed while this one stays open.
  @Test
  void connection_withAQueryOutstanding_isNotIdle() throws IOException {
    CompletableFuture<ReadPoint> point = new CompletableFuture<>();
    fixture.barrier = () -> point;
    fixture.idleTimeout = Duration.ofMillis(300);
    fixture.stopClock().start();
    try (RawRequestor querying = fixture.connect()) {
      querying.send(byLink(1));
      await().until(() -> fixture.stats().answers.size() == 1);
      for (int closed = 1; closed <= 2; closed++) {
        try (RawRequestor idle = fixture.connect()) {
          fixture.advanceClockUntil(fixture.idleTimeout, fixture.stats().idleClosed, closed);
          assertThat(idle.readAll()).isEmpty();
        }
      }
      store.barrier().thenAccept(point::complete);

      assertComplete(querying.readAnswer());
      fixture.advanceClockUntil(fixture.idleTimeout, fixture.stats().idleClosed, 3);
      assertThat(querying.readAll()).isEmpty();
    }
  }

  // V-26
  @Test
  void barrier_fails_isQueryTerminatedThenClosed() throws IOException {
    fixture.barrier =
        () -> CompletableFuture.failedStage(new IllegalStateException("no leader is known"));
    fixture.start();
    try (RawRequestor requestor = fixture.connect()) {
      requestor.send(byLink(1));

      List<Message> all = requestor.readAll();
      assertThat(all).hasSize(1);
      assertThat(all.get(0).type()).isEqualTo(REPLY);
      assertThat(all.get(0).status()).isEqualTo(11);
      assertThat(all.get(0).statusText()).contains("no leader is known"); // S-48
      assertThat(all.get(0).has(45)).isFalse();
    }
  }
}
