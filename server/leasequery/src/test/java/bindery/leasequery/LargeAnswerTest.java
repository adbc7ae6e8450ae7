package bindery.leasequery;

import static bindery.leasequery.RawRequestor.DATA;
import static bindery.leasequery.RawRequestor.DONE;
import static bindery.leasequery.RawRequestor.REPLY;
import static bindery.leasequery.RawRequestor.query;
import static bindery.query.QueryStoreFixture.address;
import static bindery.query.QueryStoreFixture.exchange;
import static bindery.query.QueryStoreFixture.hex;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.TestThreads;
import bindery.leasequery.RawRequestor.Message;
import bindery.leasequery.stats.QueryOutcome;
import bindery.leasequery.stats.Transport;
import bindery.log.v1.Exchange;
import bindery.query.QueryStoreFixture;
import bindery.store.ReadPoint;
import bindery.store.StoreView;
import com.google.protobuf.ByteString;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests answers that exceed all buffers, with slow readers, resets, time limits and server
 * shutdown.
 */
@Tag("slow")
final class LargeAnswerTest {
  private static final int LARGE = 1_200;
  private static final String LARGE_LINK = "20010db8000b00000000000000001234";
  // Makes each binding about 16,000 bytes, 19 MB in total.
  private static final ByteString BULKY = hex(RawRequestor.option(39, "ab".repeat(16_000)));
  private static final String WITH_BULK = RawRequestor.option(6, "0027");

  private QueryStoreFixture store;
  private LeasequeryFixture fixture;

  @BeforeEach
  void setUp(@TempDir Path directory) {
    store = QueryStoreFixture.open(directory).link("b", List.of("2001:db8:b::/64"), List.of());
    feedLargeLink();
    fixture = new LeasequeryFixture(store);
  }

  private void feedLargeLink() {
    List<Exchange.Builder> exchanges = new ArrayList<>();
    for (int i = 1; i <= LARGE; i++) {
      exchanges.add(
          exchange(i, "b")
              .setOptions(BULKY)
              .addLeases(address("2001:db8:b::" + Integer.toHexString(i), 3_600, 7_200)));
    }
    store.feed(exchanges.toArray(new Exchange.Builder[0]));
  }

  @AfterEach
  void close() {
    fixture.close();
    assertThat(fixture.stats().snapshotsPinned.get()).isZero();
    assertThat(fixture.stats().answers.size()).isZero();
    assertThat(fixture.stats().connectionsOpen.get()).isZero();
    store.close();
  }

  // Closing a socket with unread input would reset it and lose the end of the answer.
  @Test
  void drain_withUnreadInput_deliversWholeAnswer() throws IOException {
    fixture.start();
    try (RawRequestor requestor = new RawRequestor(fixture.address(), 16 << 10)) {
      requestor.send(query(1, 4, LARGE_LINK, WITH_BULK) + "0000" + "ff".repeat(20_000));

      assertThat(requestor.readAll()).hasSize(LARGE + 1);
    }
  }

  // S-07: a requestor that does not read holds only a few pages, and nothing after the timeout.
  @Test
  void slowReader_isCutOffAndItsSnapshotReleased() throws IOException {
    fixture.dataTimeout = Duration.ofSeconds(2);
    fixture.stopClock().start();
    try (RawRequestor requestor = new RawRequestor(fixture.address(), 16 << 10)) {
      requestor.send(query(1, 4, LARGE_LINK, WITH_BULK));
      await().until(() -> fixture.stats().snapshotsPinned.get() == 1);
      await().until(() -> fixture.stats().bytesSent.get() > 0);

      fixture.advanceClockUntil(fixture.dataTimeout, fixture.stats().stalled, 1);
      await().until(() -> fixture.stats().connectionsOpen.get() == 0);
      assertThat(fixture.stats().stalled.get()).isEqualTo(1);
      assertThat(fixture.stats().snapshotsPinned.get()).isZero();
      assertThat(fixture.stats().queries(Transport.TCP, 4, QueryOutcome.CUT_OFF).get())
          .isEqualTo(1);
      // Only the kernel buffer and the buffered pages were filled, not the whole answer.
      assertThat(fixture.stats().bytesSent.get()).isLessThan(LARGE * 16_000L);
      assertThatThrownBy(requestor::readAll).isInstanceOf(IOException.class);
    }
  }

  // S-07, D-11: occasional reads below least-progress are not enough.
  @Test
  void slowReader_belowMinProgress_isDisconnected() throws IOException {
    fixture.dataTimeout = Duration.ofSeconds(1);
    fixture.minProgressBytes = 8 << 20;
    fixture.stopClock().start();
    ScheduledExecutorService ticks = Executors.newSingleThreadScheduledExecutor();
    try (RawRequestor requestor = new RawRequestor(fixture.address(), 16 << 10)) {
      requestor.send(query(1, 4, LARGE_LINK, WITH_BULK));
      SlowReader reader = new SlowReader(requestor);
      var unused = ticks.scheduleAtFixedRate(reader, 100, 100, TimeUnit.MILLISECONDS);

      await().until(() -> reader.count.get() > 0);
      // Many steps, so that the reader reads several times within the timeout.
      fixture.advanceClockUntil(fixture.dataTimeout.dividedBy(50), fixture.stats().stalled, 1);
      await().until(() -> fixture.stats().connectionsOpen.get() == 0);
      assertThat(fixture.stats().stalled.get()).isEqualTo(1);
      assertThat(fixture.stats().queries(Transport.TCP, 4, QueryOutcome.CUT_OFF).get())
          .isEqualTo(1);
      assertThat(fixture.stats().snapshotsPinned.get()).isZero();
    } finally {
      ticks.shutdownNow();
    }
  }

  // S-81: answers of one connection take turns page by page, and each keeps its own order.
  @Test
  void answers_ofOneConnection_areInterleaved() throws IOException {
    CompletableFuture<ReadPoint> point = new CompletableFuture<>();
    fixture.barrier = () -> point;
    fixture.start();
    try (RawRequestor requestor = fixture.connect()) {
      requestor
          .send(query(1, 4, LARGE_LINK, WITH_BULK) + query(2, 4, LARGE_LINK, WITH_BULK))
          .halfClose();
      await().until(() -> fixture.stats().answers.size() == 2);
      store.barrier().thenAccept(point::complete);

      List<Message> all = requestor.readAll();
      for (int id = 1; id <= 2; id++) {
        int expectedId = id;
        List<Message> own = all.stream().filter(m -> m.transactionId() == expectedId).toList();
        assertThat(own).hasSize(LARGE + 1);
        assertThat(own.get(0).type()).isEqualTo(REPLY);
        assertThat(own.subList(1, LARGE)).allMatch(m -> m.type() == DATA);
        assertThat(own.get(LARGE).type()).isEqualTo(DONE);
      }
      int switches = 0;
      for (int i = 1; i < all.size(); i++) {
        switches += all.get(i).transactionId() != all.get(i - 1).transactionId() ? 1 : 0;
      }
      // A page holds about seven messages, so each answer has more than a hundred pages.
      assertThat(switches).isGreaterThan(20);
    }
  }

  // S-07: filling pauses while the socket is full, and resumes afterwards.
  @Test
  void slowReader_thatReadsAgainInTime_getsTheWholeAnswer() throws IOException {
    fixture.start();
    try (RawRequestor requestor = new RawRequestor(fixture.address(), 16 << 10)) {
      requestor.send(query(1, 4, LARGE_LINK, WITH_BULK)).halfClose();
      awaitStall();
      assertThat(fixture.stats().bytesSent.get()).isLessThan(LARGE * 16_000L);
      assertThat(fixture.stats().outputBytes.get()).isPositive().isLessThan(1 << 20);

      assertThat(requestor.readAll()).hasSize(LARGE + 1);
    }
    await().until(() -> fixture.stats().outputBytes.get() == 0);
  }

  @Test
  void stalledReader_doesNotPinMemtables() throws IOException {
    fixture.dataTimeout = Duration.ofMinutes(5);
    fixture.start();
    try (RawRequestor requestor = new RawRequestor(fixture.address(), 16 << 10)) {
      requestor.send(query(1, 4, LARGE_LINK, WITH_BULK)).halfClose();
      awaitStall();
      store.flush();

      await().until(() -> memtablePinnedBytes() == 0);
      assertThat(fixture.stats().answers.size()).isOne();
      assertThat(requestor.readAll()).hasSize(LARGE + 1);
    }
  }

  @Test
  void steadySlowReader_doesNotPinOldMemtables() throws Exception {
    fixture.start();
    ScheduledExecutorService ticks = Executors.newSingleThreadScheduledExecutor();
    try (RawRequestor requestor = new RawRequestor(fixture.address(), 16 << 10)) {
      requestor.send(query(1, 4, LARGE_LINK, WITH_BULK)).halfClose();
      SlowReader reader = new SlowReader(requestor);
      var unused = ticks.scheduleWithFixedDelay(reader, 50, 50, TimeUnit.MILLISECONDS);
      await().until(() -> reader.count.get() > 10);
      store.flush();

      await().until(() -> memtablePinnedBytes() == 0);
      assertThat(fixture.stats().bytesSent.get())
          .as("there is more to read")
          .isLessThan(LARGE * 16_000L);
      ticks.shutdown();
      assertThat(ticks.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
      assertThat(reader.count.get() + requestor.readAll().size()).isEqualTo(LARGE + 1);
    } finally {
      ticks.shutdownNow();
    }
  }

  private long memtablePinnedBytes() {
    try (StoreView view = store.view()) {
      return view.stats().memtablePinnedBytes();
    }
  }

  // S-11
  @Test
  void reset_midStream_freesSlotAndSnapshot() throws IOException {
    fixture.start();
    RawRequestor requestor = new RawRequestor(fixture.address(), 16 << 10);
    requestor.send(query(1, 4, LARGE_LINK, WITH_BULK));
    assertThat(requestor.read().type()).isEqualTo(REPLY);
    requestor.reset();

    await()
        .until(
            () ->
                fixture.stats().connectionsOpen.get() == 0
                    && fixture.stats().snapshotsPinned.get() == 0);
    assertThat(fixture.stats().queries(Transport.TCP, 4, QueryOutcome.CUT_OFF).get()).isEqualTo(1);
  }

  // S-12, S-45, S-46, V-26: an answer that takes too long ends with DONE and FIN.
  @Test
  void answer_overTimeLimit_endsWithQueryTerminated() throws IOException {
    fixture.maxAnswerTime = Duration.ofMillis(500);
    fixture.dataTimeout = Duration.ofDays(1);
    fixture.stopClock().start();
    try (RawRequestor requestor = new RawRequestor(fixture.address(), 16 << 10)) {
      requestor.send(query(1, 4, LARGE_LINK, WITH_BULK));
      await().until(() -> fixture.stats().bytesSent.get() > 0);
      fixture.advanceClockUntil(fixture.maxAnswerTime, fixture.stats().answerTimeouts, 1);

      assertTerminatedLate(requestor.readAll(), "exceeded the time limit");
    }
    assertThat(fixture.stats().answerTimeouts.get()).isOne();
  }

  private static void assertTerminatedLate(List<Message> all, String reason) {
    Message done = all.get(all.size() - 1);
    assertThat(all.get(0).type()).isEqualTo(REPLY);
    assertThat(done.type()).isEqualTo(DONE);
    assertThat(done.status()).isEqualTo(11);
    assertThat(done.statusText()).contains(reason);
    assertThat(all.size()).isLessThan(LARGE + 1);
  }

  // S-12, V-26: the status is sent while the socket is open, and close releases every snapshot.
  @Test
  void stop_midStream_sendsQueryTerminatedAndReleasesSnapshot() throws Exception {
    fixture.start();
    try (RawRequestor requestor = new RawRequestor(fixture.address(), 64 << 10)) {
      requestor.send(query(1, 4, LARGE_LINK, WITH_BULK));
      Message reply = requestor.read();
      CompletableFuture<Void> stopped =
          CompletableFuture.runAsync(fixture::close, TestThreads.NEW_THREAD);
      await().until(() -> !isListening());

      List<Message> all = new ArrayList<>(List.of(reply));
      all.addAll(requestor.readAll());
      stopped.get();
      assertTerminatedLate(all, "stopping");
      assertThat(fixture.stats().snapshotsPinned.get()).isZero();
    }
  }

  // S-12, S-48: the kernel buffers no more than a slow requestor can read during shutdown.
  @Test
  void stop_slowReader_getsQueryTerminated() throws Exception {
    fixture.start();
    ScheduledExecutorService ticks = Executors.newSingleThreadScheduledExecutor();
    try (RawRequestor requestor = new RawRequestor(fixture.address(), 64 << 10)) {
      requestor.send(query(1, 4, LARGE_LINK, WITH_BULK));
      awaitStall();
      SlowReader reader = new SlowReader(requestor);
      // 320 kB per second.
      var unused = ticks.scheduleAtFixedRate(reader, 100, 100, TimeUnit.MILLISECONDS);
      fixture.close();

      assertTerminatedLate(reader.all.get(60, TimeUnit.SECONDS), "stopping");
    } finally {
      ticks.shutdownNow();
    }
  }

  /** Reads two messages on each run. */
  private static final class SlowReader implements Runnable {
    private final RawRequestor requestor;
    private final List<Message> received = new ArrayList<>();
    final CompletableFuture<List<Message>> all = new CompletableFuture<>();
    final AtomicInteger count = new AtomicInteger();

    SlowReader(RawRequestor requestor) {
      this.requestor = requestor;
    }

    @Override
    public void run() {
      try {
        for (int i = 0; i < 2 && !all.isDone(); i++) {
          received.add(requestor.read());
          count.incrementAndGet();
        }
      } catch (EOFException e) {
        all.complete(received);
      } catch (IOException e) {
        all.completeExceptionally(e);
      }
    }
  }

  /** Waits until the buffers are full and no more bytes are sent. */
  private void awaitStall() {
    await().until(() -> fixture.stats().bytesSent.get() > 0);
    long[] before = {-1};
    await()
        .pollInterval(Duration.ofMillis(200))
        .until(
            () -> {
              boolean isStalled = before[0] == fixture.stats().bytesSent.get();
              before[0] = fixture.stats().bytesSent.get();
              return isStalled;
            });
  }

  private boolean isListening() {
    try (RawRequestor requestor = new RawRequestor(fixture.address())) {
      return requestor.socket().isConnected();
    } catch (IOException e) {
      return false;
    }
  }

  // A snapshot pinned before an update answers without it; the next query sees it.
  @Test
  void answer_whileTheStoreChanges_comesFromOneSnapshot() throws IOException {
    fixture.start();
    try (RawRequestor requestor = new RawRequestor(fixture.address(), 16 << 10)) {
      requestor.send(query(1, 4, LARGE_LINK, WITH_BULK));
      Message reply = requestor.read();
      store.feed(exchange(9_999, "b").addLeases(address("2001:db8:b::ffff", 3_600, 7_200)));

      List<Message> rest = requestor.readAnswer(reply);
      assertThat(rest).hasSize(LARGE + 1);
      String newClient =
          HexFormat.of().formatHex(QueryStoreFixture.client(9_999).octets().toArray());
      assertThat(rest).noneMatch(m -> m.has(45) && m.clientOptions(1).contains(newClient));
      assertThat(requestor.send(query(2, 4, LARGE_LINK, "")).readAnswer()).hasSize(LARGE + 2);
    }
  }
}
