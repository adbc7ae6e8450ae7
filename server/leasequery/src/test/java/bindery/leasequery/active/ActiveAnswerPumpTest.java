package bindery.leasequery.active;

import static bindery.query.QueryStoreFixture.NOW;
import static bindery.query.QueryStoreFixture.address;
import static bindery.query.QueryStoreFixture.client;
import static bindery.query.QueryStoreFixture.exchange;
import static bindery.query.QueryStoreFixture.hex;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.base.LocalUsers;
import bindery.leasequery.admission.AdmissionControl;
import bindery.leasequery.admission.LeasequeryLimits;
import bindery.leasequery.admission.WaitLimits;
import bindery.leasequery.answer.ScanExecutor;
import bindery.leasequery.answer.ServerContext;
import bindery.leasequery.stats.LeasequeryStats;
import bindery.leasequery.stats.QueryAudit;
import bindery.leasequery.stats.QueryOutcome;
import bindery.leasequery.stats.RequestorAddress;
import bindery.leasequery.stats.Transport;
import bindery.log.v1.Exchange;
import bindery.model.DhcpTime;
import bindery.query.Answer;
import bindery.query.AnswerFactory;
import bindery.query.QueryScope;
import bindery.query.QueryStoreFixture;
import bindery.query.ReadGate;
import bindery.query.ReadMode;
import bindery.query.active.ActiveAnswerService;
import bindery.store.ChangeListener;
import bindery.store.ChangeSource;
import bindery.store.ReadPoint;
import bindery.wire.ActiveQuery;
import bindery.wire.Incoming;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the transitions of the pump that depend on the order of events. The test decides when the
 * admission completes, when the scan thread and the event loop run, and when a write completes.
 */
final class ActiveAnswerPumpTest {
  private static final ActiveQuery QUERY = ActiveQuery.ofAll(7, client(9));
  private static final ActiveQueryOptions OPTIONS =
      ActiveQueryOptions.of(ActiveQueryOptions.Offer.ANY, 1, false);
  private static final ReadPoint POINT = new ReadPoint(0, 0, 0);
  private static final int SCAN_QUEUE_CAPACITY = 4;
  private static final Duration HOUR = Duration.ofHours(1);
  private static final String REASON = "the test has ended the answer";

  private final LeasequeryStats stats = new LeasequeryStats();
  private final ScanExecutor scans =
      new ScanExecutor(1, SCAN_QUEUE_CAPACITY, Answer.PAGE_BYTES_MIN);
  private final CompletableFuture<ReadPoint> admission = new CompletableFuture<>();
  private final List<String> pages = new ArrayList<>();
  private final Queue<ChannelPromise> writes = new ArrayDeque<>();
  private final List<String> events = new ArrayList<>();
  private final EmbeddedChannel channel = new EmbeddedChannel(new HeldWrites());
  private final QueryStoreFixture store;
  private final ServerContext server;
  private final ActiveAnswerService service;
  private CompletableFuture<Boolean> scanGate = new CompletableFuture<>();
  private volatile boolean isSubscribed;
  private volatile boolean failsToSubscribe;

  /** Records each page, and leaves its write in progress. */
  private final class HeldWrites extends ChannelOutboundHandlerAdapter {
    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
      ByteBuf page = (ByteBuf) message;
      pages.add(page.toString(StandardCharsets.ISO_8859_1));
      page.release();
      writes.add(promise);
    }
  }

  private final class ObservedChanges implements ChangeSource {
    @Override
    public void addListener(ChangeListener listener) {
      if (failsToSubscribe) {
        throw new IllegalStateException("cannot add the listener");
      }
      store.changes().addListener(listener);
      isSubscribed = true;
    }

    @Override
    public void removeListener(ChangeListener listener) {
      store.changes().removeListener(listener);
      isSubscribed = false;
    }
  }

  private final class EventRecorder implements ActiveAnswerPump.Listener {
    @Override
    public void onActiveAnswerEnded() {
      events.add("ended");
    }

    @Override
    public void onWriteFailed(Throwable cause) {
      events.add("write failed");
    }
  }

  ActiveAnswerPumpTest(@TempDir Path directory) {
    store =
        QueryStoreFixture.open(directory)
            .link("a", List.of("2001:db8:a::/64"), List.of())
            .finishJobs();
    store.feed(grant(0));
    ReadGate gate =
        new ReadGate(
            store::barrier, ReadMode.LINEARIZABLE, store::view, Runnable::run, () -> 0, () -> 0);
    AnswerFactory answers =
        new AnswerFactory(gate, store::view, Runnable::run, () -> 0, HOUR, Set.of(), e -> {});
    assertThat(answers.loadServerId()).isPresent();
    service =
        new ActiveAnswerService(
            answers, store::view, new ObservedChanges(), Set.of(), e -> {}, () -> 0);
    LeasequeryLimits limits =
        new LeasequeryLimits(10, 10, 1, 16, 0, 1 << 20, 1, HOUR, HOUR, HOUR, WaitLimits.NONE);
    server =
        new ServerContext(
            limits,
            answers,
            store::cacheOnlyView,
            scans,
            stats,
            new AdmissionControl(List.of(), limits, stats, () -> 0),
            () -> 0,
            LocalUsers.ALL);
    channel.freezeTime();
    runScans();
  }

  @AfterEach
  void close() {
    closeScans();
    service.close();
    store.close();
  }

  private static Exchange.Builder grant(int client) {
    return exchange(client, "a")
        .addLeases(address("2001:db8:a::1:" + Integer.toHexString(client), 3_600, 7_200));
  }

  private ActiveAnswerPump start(ActiveQuery query) {
    ActiveAnswerPump pump =
        new ActiveAnswerPump(
            query,
            QueryScope.ALL,
            server,
            new ActiveQueryContext(OPTIONS, service),
            RequestorAddress.direct(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1_024)),
            channel,
            new EventRecorder());
    stats.activeQueries.incrementAndGet();
    pump.start(admission);
    return pump;
  }

  /** Starts an answer, and leaves the write of its first page in progress. */
  private ActiveAnswerPump startWriting(ActiveQuery query) {
    ActiveAnswerPump pump = start(query);
    admission.complete(POINT);
    settle();
    assertThat(pages).hasSize(1);
    assertThat(isSubscribed).isTrue();
    return pump;
  }

  /** Runs the queued steps, and then blocks the scan thread again. */
  private void runScans() {
    CompletableFuture<Boolean> blocked = new CompletableFuture<>();
    CompletableFuture<Boolean> nextGate = new CompletableFuture<>();
    scanGate.complete(true);
    scanGate = nextGate;
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .ignoreException(RejectedExecutionException.class) // until a full queue has room
        .untilAsserted(
            () ->
                scans.execute(
                    () -> {
                      blocked.complete(true);
                      nextGate.join();
                    }));
    assertThat(blocked).succeedsWithin(Duration.ofMinutes(1));
  }

  private void closeScans() {
    scanGate.complete(true);
    scans.close();
  }

  /** Runs the event loop and the scan thread for more steps than any single event causes. */
  private void settle() {
    for (int i = 0; i < 3; i++) {
      channel.runPendingTasks();
      runScans();
    }
    channel.runPendingTasks();
  }

  private void completeWrite() {
    writes.remove().setSuccess();
    settle();
  }

  private void failWrite() {
    writes.remove().setFailure(new IOException("connection reset"));
    settle();
  }

  private void assertEndedOnce(QueryOutcome outcome) {
    int type = QueryAudit.queryType(new Incoming.Active(QUERY));
    assertThat(events).containsOnlyOnce("ended");
    assertThat(stats.queries(Transport.TCP, type, outcome)).hasValue(1);
    assertThat(stats.activeQueries).hasValue(0);
    assertThat(isSubscribed).isFalse();
  }

  @Test
  void abandon_beforeTheAdmission_endsAtOnceAndIgnoresTheAdmission() {
    start(QUERY).abandon();
    settle();
    assertEndedOnce(QueryOutcome.CUT_OFF);

    admission.complete(POINT);
    settle();

    assertEndedOnce(QueryOutcome.CUT_OFF);
    assertThat(pages).isEmpty();
  }

  @Test
  void terminate_beforeTheAdmission_waitsForIt() {
    start(QUERY).terminate(REASON);
    settle();
    assertThat(pages).isEmpty();

    admission.complete(POINT);
    settle();
    completeWrite();

    assertThat(pages).singleElement().asString().contains(REASON);
    assertEndedOnce(QueryOutcome.TERMINATED);
  }

  @Test
  void abandon_duringAStep_dropsItsPageAndReleasesTheAnswer() {
    ActiveAnswerPump pump = start(QUERY);
    admission.complete(POINT);
    channel.runPendingTasks();
    runScans();
    assertThat(isSubscribed).isTrue();

    pump.abandon();
    settle();

    assertThat(pages).isEmpty();
    assertEndedOnce(QueryOutcome.CUT_OFF);
  }

  @Test
  void terminate_duringAStep_causesAnotherStep() {
    ActiveAnswerPump pump = start(QUERY);
    admission.complete(POINT);
    channel.runPendingTasks();
    runScans();

    pump.terminate(REASON);
    settle();
    completeWrite();

    assertThat(pages).hasSize(2).last().asString().contains(REASON);
  }

  @Test
  void abandon_duringAWrite_endsWithoutWaitingForIt() {
    startWriting(QUERY).abandon();
    settle();
    assertEndedOnce(QueryOutcome.CUT_OFF);

    failWrite();

    assertThat(events).containsExactly("ended");
    assertThat(pages).hasSize(1);
  }

  @Test
  void terminate_duringAWrite_waitsForThatWriteAndForTheLastOne() {
    startWriting(QUERY).terminate(REASON);
    settle();
    assertThat(pages).hasSize(1);

    completeWrite();
    assertThat(pages).hasSize(2).last().asString().contains(REASON);
    assertThat(isSubscribed).isFalse();
    assertThat(events).isEmpty();

    completeWrite();
    assertEndedOnce(QueryOutcome.TERMINATED);
  }

  @Test
  void abandon_duringTheLastWrite_endsWithoutAStep() {
    ActiveAnswerPump pump = startWriting(QUERY);
    pump.terminate(REASON);
    completeWrite();

    pump.abandon();
    assertEndedOnce(QueryOutcome.CUT_OFF);

    completeWrite();
    assertEndedOnce(QueryOutcome.CUT_OFF);
  }

  @Test
  void write_fails_isReportedAndTheAnswerEndsWhenItIsAbandoned() {
    ActiveAnswerPump pump = startWriting(QUERY);

    failWrite();
    assertThat(events).containsExactly("write failed");

    pump.abandon();
    settle();
    assertEndedOnce(QueryOutcome.CUT_OFF);
  }

  @Test
  void step_leavesMoreToSend_theNextOneFollowsTheWrite() {
    String option = "002703e8" + "aa".repeat(1_000);
    store.at(NOW + 10).tick();
    store.feed(
        IntStream.rangeClosed(1, 100)
            .mapToObj(client -> grant(client).setCltt(NOW + 10).setOptions(hex(option)))
            .toArray(Exchange.Builder[]::new));
    OptionalLong startTime = OptionalLong.of(DhcpTime.ofUnixSeconds(NOW + 5));
    startWriting(
        new ActiveQuery(
            7, client(9), Optional.empty(), new TreeSet<>(Set.of(39)), false, startTime));
    assertThat(stats.bindingsSent).hasValueLessThan(100);

    while (!writes.isEmpty()) {
      assertThat(writes).hasSize(1);
      completeWrite();
    }

    assertThat(stats.bindingsSent).hasValue(100);
  }

  @Test
  void step_scanQueueFull_isRetried() {
    for (int i = 0; i < SCAN_QUEUE_CAPACITY; i++) {
      scans.execute(() -> {});
    }
    start(QUERY);
    admission.complete(POINT);
    settle();
    assertThat(pages).isEmpty();

    channel.advanceTimeBy(1, TimeUnit.SECONDS);
    settle();

    assertThat(pages).hasSize(1);
  }

  @Test
  void step_scanExecutorClosed_releasesTheAnswerOnTheEventLoop() {
    ActiveAnswerPump pump = startWriting(QUERY);
    completeWrite();
    closeScans();

    pump.terminate(REASON);
    channel.runPendingTasks();

    assertThat(pages).hasSize(1);
    assertEndedOnce(QueryOutcome.CUT_OFF);
  }

  @Test
  void step_throws_endsWithoutAPage() {
    failsToSubscribe = true;
    start(QUERY);

    admission.complete(POINT);
    settle();

    assertThat(pages).isEmpty();
    assertEndedOnce(QueryOutcome.CUT_OFF);
  }
}
