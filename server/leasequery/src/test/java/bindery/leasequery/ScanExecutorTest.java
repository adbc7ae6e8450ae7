package bindery.leasequery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.base.LocalUsers;
import bindery.leasequery.admission.AdmissionControl;
import bindery.leasequery.admission.LeasequeryLimits;
import bindery.leasequery.admission.WaitLimits;
import bindery.leasequery.answer.AnswerOpener;
import bindery.leasequery.answer.AnswerPump;
import bindery.leasequery.answer.JitWarmup;
import bindery.leasequery.answer.ScanExecutor;
import bindery.leasequery.answer.ServerContext;
import bindery.leasequery.stats.LeasequeryStats;
import bindery.leasequery.stats.QueryAudit;
import bindery.leasequery.stats.QueryOutcome;
import bindery.leasequery.stats.Transport;
import bindery.leasequery.stats.UdpDropReason;
import bindery.leasequery.udp.UdpQueryHandler;
import bindery.log.v1.Exchange;
import bindery.model.Duid;
import bindery.query.Answer;
import bindery.query.AnswerFactory;
import bindery.query.QueryStoreFixture;
import bindery.query.ReadGate;
import bindery.query.ReadMode;
import bindery.query.WithheldReason;
import bindery.store.ReadPoint;
import bindery.store.model.SlowReadException;
import bindery.wire.Incoming;
import bindery.wire.Status;
import bindery.wire.StatusCode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the scan executor and its callers, with one thread and a queue of one step. */
final class ScanExecutorTest {
  private static final String ANY = "00000000000000000000000000000000";
  private static final Incoming.Refused REFUSED =
      new Incoming.Refused(
          7,
          4,
          Duid.parse(RawRequestor.REQUESTOR),
          new Status(StatusCode.MALFORMED_QUERY, "of no matter"),
          false,
          false);

  private final LeasequeryStats stats = new LeasequeryStats();
  private final ScanExecutor scanExecutor = new ScanExecutor(1, 1, LeasequeryLimits.PAGE_BYTES_MIN);
  private final CountDownLatch unblock = new CountDownLatch(1);
  private QueryStoreFixture store;
  private AnswerFactory answers;

  @TempDir private Path directory = Path.of("");

  @BeforeEach
  void open() {
    useStore(QueryStoreFixture.open(directory));
  }

  private void useStore(QueryStoreFixture opened) {
    store = opened;
    ReadGate gate =
        new ReadGate(
            store::barrier,
            ReadMode.LINEARIZABLE,
            store::view,
            scanExecutor::execute,
            System::nanoTime,
            () -> 0);
    answers =
        new AnswerFactory(
            gate,
            store::view,
            scanExecutor::execute,
            System::nanoTime,
            Duration.ofSeconds(5),
            Set.of(),
            failure -> {});
    assertThat(answers.loadServerId()).isPresent();
  }

  @AfterEach
  void close() {
    unblock.countDown();
    scanExecutor.close();
    store.close();
  }

  /** Blocks the thread and fills the queue. */
  private void saturate() throws InterruptedException {
    CountDownLatch running = new CountDownLatch(1);
    scanExecutor.execute(
        () -> {
          running.countDown();
          try {
            unblock.await();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
    running.await();
    scanExecutor.execute(() -> {});
  }

  private long warmUp() {
    AtomicLong nanos = new AtomicLong();
    return JitWarmup.run(answers, scanExecutor, () -> nanos.addAndGet(1_000_000));
  }

  private void feed(int clients) {
    store.feed(
        IntStream.rangeClosed(1, clients)
            .mapToObj(
                i ->
                    QueryStoreFixture.exchange(i, "")
                        .addLeases(
                            QueryStoreFixture.address(
                                "2001:db8:b::" + Integer.toHexString(i), 3_600, 7_200)))
            .toArray(Exchange.Builder[]::new));
  }

  // Otherwise every startup would log the same error hundreds of times.
  @Test
  void warmup_corruptRow_stops() throws Exception {
    int before = (int) JitWarmup.BINDINGS_MIN + 500;
    feed(before + 500);
    store.close();
    CorruptRowAnswerTest.corruptBinding(directory, before);
    useStore(QueryStoreFixture.reopen(directory));

    assertThat(warmUp()).isEqualTo(before);
  }

  @Test
  @Tag("slow")
  void warmup_manyBindings_repeatsUntilTimeIsUp() {
    int clients = (int) JitWarmup.BINDINGS_MIN;
    feed(clients);

    assertThat(warmUp()).isGreaterThan(clients);
    assertThat(WithheldReason.values()).allMatch(reason -> answers.withheld().count(reason) == 0);
  }

  @Test
  void warmup_fewBindings_stopsImmediately() {
    store.feed(
        QueryStoreFixture.exchange(1, "")
            .addLeases(QueryStoreFixture.address("2001:db8:b::1", 3_600, 7_200)));

    assertThat(warmUp()).isZero();
  }

  @Test
  void warmup_stepsQueued_yields() throws Exception {
    saturate();

    assertThat(warmUp()).isZero();
  }

  @Test
  void execute_fullOrClosed_isRejectedWithReason() throws Exception {
    saturate();

    assertThatThrownBy(() -> scanExecutor.execute(() -> {}))
        .isInstanceOf(RejectedExecutionException.class)
        .hasMessageContaining("read queue is full (limit 1)");
    assertThat(scanExecutor.isClosed()).isFalse();
    unblock.countDown();
    scanExecutor.close();
    assertThatThrownBy(() -> scanExecutor.execute(() -> {}))
        .isInstanceOf(RejectedExecutionException.class)
        .hasMessageContaining("stopping");
    assertThat(scanExecutor.isClosed()).isTrue();
  }

  /** Captures the outcome of an answer. */
  private static final class OutcomeListener implements AnswerPump.Listener {
    final CompletableFuture<QueryOutcome> outcome = new CompletableFuture<>();

    @Override
    public void onAdmitted(AnswerPump pump) {
      pump.proceed();
    }

    @Override
    public void onAnswerEnded(AnswerPump pump, boolean closesConnection) {
      outcome.complete(pump.outcome());
    }

    @Override
    public void onWriteFailed(Throwable cause) {
      outcome.completeExceptionally(cause);
    }
  }

  private AnswerPump pump(EmbeddedChannel channel, OutcomeListener listener) {
    QueryAudit audit =
        QueryAudit.of(
            Transport.TCP, new InetSocketAddress(InetAddress.getLoopbackAddress(), 1_024), REFUSED);
    AnswerOpener opener = (point, endReason) -> answers.refused(REFUSED);
    return new AnswerPump(
        7, 4, opener, audit, scanExecutor, stats, channel, listener, System::nanoTime);
  }

  // A rejected step is retried, so the answer is not cut off.
  @Test
  void answer_queueFull_isRetried() throws Exception {
    saturate();
    EmbeddedChannel channel = new EmbeddedChannel();
    OutcomeListener listener = new OutcomeListener();
    pump(channel, listener).start();
    channel.runPendingTasks();
    assertThat(listener.outcome).isNotDone();
    unblock.countDown();

    await()
        .until(
            () -> {
              channel.runPendingTasks();
              return listener.outcome.isDone();
            });
    assertThat(listener.outcome.join()).isEqualTo(QueryOutcome.REFUSED);
    ByteBuf written = channel.readOutbound();
    assertThat(written.readableBytes()).isPositive();
    written.release();
    assertThat(channel.finish()).isFalse();
  }

  @Test
  void answer_executorClosed_isCutOff() {
    scanExecutor.close();
    EmbeddedChannel channel = new EmbeddedChannel();
    OutcomeListener listener = new OutcomeListener();
    pump(channel, listener).start();
    channel.runPendingTasks();

    assertThat(listener.outcome.join()).isEqualTo(QueryOutcome.CUT_OFF);
    assertThat(channel.finish()).isFalse();
  }

  // An abandoned answer ends when its admission completes, not earlier, and sends nothing.
  @Test
  void answer_abandonedBeforeItsAdmission_endsWithIt() {
    EmbeddedChannel channel = new EmbeddedChannel();
    OutcomeListener listener = new OutcomeListener();

    AnswerPump pump = pump(channel, listener);
    pump.awaitAdmission();
    pump.abandon();
    channel.runPendingTasks();
    assertThat(listener.outcome).isNotDone();
    assertThat(stats.answers.size()).isEqualTo(1);
    assertThat(pump.admit(new ReadPoint(0, 0, 0))).isFalse();
    channel.runPendingTasks();

    assertThat(listener.outcome.join()).isEqualTo(QueryOutcome.CUT_OFF);
    assertThat(stats.answers.size()).isZero();
    assertThat(channel.finish()).isFalse();
  }

  // A rejected UDP query is counted and no longer in flight, so it can be sent again.
  @Test
  void datagram_queueFull_isDroppedAndNoLongerInFlight() throws Exception {
    saturate();
    Duration second = Duration.ofSeconds(1);
    LeasequeryLimits limits =
        new LeasequeryLimits(10, 10, 1, 16, 0, 1 << 20, 1, second, second, second, WaitLimits.NONE);
    ServerContext serverContext =
        new ServerContext(
            limits,
            answers,
            () -> {
              throw new SlowReadException("nothing is cached");
            },
            scanExecutor,
            stats,
            new AdmissionControl(List.of(), limits, stats, System::nanoTime),
            System::nanoTime,
            LocalUsers.ALL);
    EmbeddedChannel socket =
        new EmbeddedChannel(
            new UdpQueryHandler(RawUdpRequestor.options(false, 1, 1, 500).get(), serverContext));
    InetSocketAddress from = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1_024);
    for (int id = 1; id <= 2; id++) {
      byte[] bytes = HexFormat.of().parseHex(RawUdpRequestor.byClient(id, ANY, 1));
      socket.writeInbound(new DatagramPacket(Unpooled.wrappedBuffer(bytes), from, from));
      socket.runPendingTasks();

      assertThat(stats.udpDropped(UdpDropReason.UNSENT).get()).isEqualTo(id);
      assertThat(stats.udpQueries.get()).isZero();
      assertThat(stats.queries(Transport.UDP, 2, QueryOutcome.UNANSWERED).get()).isEqualTo(id);
    }
    assertThat(socket.finish()).isFalse();
  }

  @Test
  void page_hasConfiguredSize() {
    CompletableFuture<Integer> size = new CompletableFuture<>();
    scanExecutor.execute(() -> size.complete(scanExecutor.page().length));

    assertThat(size.join()).isEqualTo(LeasequeryLimits.PAGE_BYTES_MIN);
    assertThat(size.join()).isGreaterThan(Answer.PAGE_BYTES_MIN);
  }
}
