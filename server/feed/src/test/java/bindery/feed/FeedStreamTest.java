package bindery.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.FreePorts;
import bindery.TestThreads;
import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.base.Scheduler;
import bindery.feed.FakeLog.InjectedFailure;
import bindery.feeder.AckListener.Committed;
import bindery.feeder.FeedOptions;
import bindery.feeder.FeedStream;
import bindery.feeder.FeederId;
import bindery.model.HostPort;
import bindery.raft.model.ProposalException.Kind;
import bindery.v1.ItemResult;
import bindery.v1.ItemResult.Outcome;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests the feeder's stream over real gRPC, against a log that fails on demand. */
final class FeedStreamTest {
  private static final FeederId FEEDER = new FeederId("kea1", "f1", 5);
  private static final FeedOptions OPTIONS =
      FeedOptions.DEFAULT.withGiveUpAfter(Duration.ofSeconds(30));

  private final FakeLog log = new FakeLog();
  private final List<Committed> acknowledged = new CopyOnWriteArrayList<>();
  private final List<AutoCloseable> resources = new ArrayList<>();

  private FeedServerFixture api() {
    FeedServerFixture api = FeedServerFixture.start(log);
    resources.add(0, api);
    return api;
  }

  private ServerList servers(HostPort... addresses) {
    ServerList servers = new ServerList(List.of(addresses));
    resources.add(0, servers);
    return servers;
  }

  private FeedStream stream(FeedOptions options, HostPort... addresses) throws Exception {
    FeedStream stream = FeedStream.open(servers(addresses), FEEDER, options, acknowledged::add);
    resources.add(0, stream);
    return stream;
  }

  private static HostPort unusedAddress() throws IOException {
    return new HostPort("127.0.0.1", FreePorts.next());
  }

  @BeforeAll
  static void pollFrequently() {
    Awaitility.setDefaultPollDelay(Duration.ZERO);
    Awaitility.setDefaultPollInterval(Duration.ofMillis(10));
  }

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable each : resources) {
      each.close();
    }
  }

  private static void putAll(FeedStream stream, int first, int last) throws Exception {
    for (int i = first; i <= last; i++) {
      assertThat(stream.put(FeedItems.item(i))).isEqualTo(i);
    }
  }

  private void assertFedOnce(int last) {
    assertThat(FeedItems.numbers(log.applied("kea1/f1")))
        .isEqualTo(IntStream.rangeClosed(1, last).boxed().toList());
    // The listener received every sequence number once, in order.
    long next = 1;
    for (Committed committed : acknowledged) {
      assertThat(committed.firstSequence()).isEqualTo(next);
      next = committed.throughSequence() + 1;
    }
    assertThat(next).isEqualTo(last + 1);
  }

  private List<ItemResult> results() {
    return acknowledged.stream().flatMap(committed -> committed.results().stream()).toList();
  }

  private static void assertFails(ApiException.Kind kind, String expected, ThrowingRun run) {
    assertThatThrownBy(run::run)
        .isInstanceOfSatisfying(ApiException.class, e -> assertThat(e.kind()).isEqualTo(kind))
        .hasMessageContaining(expected);
  }

  private interface ThrowingRun {
    void run() throws Exception;
  }

  @Test
  void put_manyItems_areAppliedOnceInOrder() throws Exception {
    FeedStream stream = stream(OPTIONS, api().address());
    putAll(stream, 1, 20_000);
    stream.flush();

    assertFedOnce(20_000);
    assertThat(results()).isEmpty();
    assertThat(stream.nextSequence()).isEqualTo(20_001);
    stream.flush(); // nothing is pending, so this returns at once
  }

  @Test
  void put_singleItem_isSentWithoutWaitingForMore() throws Exception {
    FeedStream stream = stream(OPTIONS, api().address());
    putAll(stream, 1, 1);

    await().until(() -> acknowledged.size() == 1);
  }

  @Test
  void put_invalidItem_isReportedWithItsSequence() throws Exception {
    FeedStream stream = stream(OPTIONS, api().address());
    putAll(stream, 1, 2);
    stream.put(FeedItems.item(FeedItems.exchange(3).setClient(ByteString.EMPTY)));
    stream.flush();

    assertThat(results()).extracting(ItemResult::getSequence).containsExactly(3L);
    assertThat(results()).extracting(ItemResult::getOutcome).containsExactly(Outcome.REJECTED);
  }

  @Test
  void put_itemTooLarge_isRefusedAndTheStreamContinues() throws Exception {
    FeedStream stream = stream(OPTIONS, api().address());
    assertThatThrownBy(
            () ->
                stream.put(
                    FeedItems.item(
                        FeedItems.exchange(1)
                            .setOptions(ByteString.copyFrom(new byte[FeedStream.ITEM_BYTES_MAX])))))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("expected at most 261120");
    putAll(stream, 1, 1);
    stream.flush();

    assertFedOnce(1);
  }

  @Test
  void lostOutcome_applied_isNotAppliedAgain() throws Exception {
    log.fail(new InjectedFailure(Kind.INDETERMINATE, true));
    FeedStream stream = stream(OPTIONS, api().address());
    putAll(stream, 1, 3_000);
    stream.flush();

    assertFedOnce(3_000);
    assertThat(results()).isNotEmpty();
    assertThat(results()).allMatch(result -> result.getOutcome() == Outcome.SEEN_BEFORE);
    assertThat(log.sessions()).isEqualTo(2);
  }

  @Test
  void lostOutcome_notApplied_isSentAgain() throws Exception {
    log.fail(
        new InjectedFailure(Kind.INDETERMINATE, false), new InjectedFailure(Kind.NO_LEADER, false));
    FeedStream stream = stream(OPTIONS, api().address(), api().address());
    putAll(stream, 1, 3_000);
    stream.flush();

    assertFedOnce(3_000);
    assertThat(results()).isEmpty();
  }

  @Test
  void serverClosedInTheMiddle_theNextTakesOver() throws Exception {
    FeedServerFixture first = FeedServerFixture.start(log);
    FeedStream stream = stream(OPTIONS, first.address(), api().address());
    putAll(stream, 1, 1_000);
    log.hold();
    putAll(stream, 1_001, 5_000);
    await().until(() -> log.heldEntries() > 0);
    CompletableFuture<Void> closing =
        CompletableFuture.runAsync(first::close, TestThreads.NEW_THREAD);
    await().until(() -> log.sessions() == 2);
    log.release();
    putAll(stream, 5_001, 10_000);
    stream.flush();
    closing.join();

    assertFedOnce(10_000);
  }

  @Test
  void unreachableServer_isSkipped() throws Exception {
    FeedStream stream = stream(OPTIONS, unusedAddress(), api().address());
    putAll(stream, 1, 10);
    stream.flush();

    assertFedOnce(10);
  }

  @Test
  void noServer_failsAfterTheDeadline() throws Exception {
    HostPort unreachable = unusedAddress();
    assertFails(
        ApiException.Kind.UNREACHABLE,
        unreachable.toString(),
        () -> stream(OPTIONS.withGiveUpAfter(Duration.ofMillis(500)), unreachable));
  }

  @Test
  void serverGone_putAndFinishFailAfterGivingUp() throws Exception {
    FeedServerFixture api = FeedServerFixture.start(log);
    FeedStream stream =
        stream(
            OPTIONS.withGiveUpAfter(Duration.ofSeconds(3)).withWindow(10, 4 << 20), api.address());
    api.close();

    assertFails(ApiException.Kind.UNREACHABLE, "no progress", () -> putAll(stream, 1, 1_000));
    assertFails(ApiException.Kind.UNREACHABLE, "no progress", stream::flush);
  }

  @Test
  void unresponsiveServer_failsOverToTheNext() throws Exception {
    FakeLog silent = new FakeLog();
    FeedServerFixture first = FeedServerFixture.start(silent);
    resources.add(0, first);
    silent.hold();
    FeedOptions shortTimeouts =
        new FeedOptions(
            1_000,
            1 << 20,
            Duration.ofSeconds(10),
            Duration.ofMillis(300),
            Duration.ofSeconds(30),
            () -> 0,
            false,
            item -> {},
            Scheduler.system());
    FeedStream stream = stream(shortTimeouts, first.address(), api().address());
    // Both logs have the same incarnation, so the feeder sees one cluster.
    putAll(stream, 1, 5);
    stream.flush();

    assertFedOnce(5);
  }

  @Test
  void fullWindow_blocksPut() throws Exception {
    FeedStream stream = stream(OPTIONS.withWindow(100, 4 << 20), api().address());
    log.hold();
    CompletableFuture<Void> producer =
        CompletableFuture.runAsync(
            () -> {
              try {
                putAll(stream, 1, 1_000);
              } catch (Exception e) {
                throw new IllegalStateException(e);
              }
            },
            TestThreads.NEW_THREAD);
    await().until(() -> stream.nextSequence() == 101);
    assertThat(producer).isNotDone();
    log.release();
    producer.join();
    stream.flush();

    assertFedOnce(1_000);
  }

  @Test
  void secondStreamOfTheEpoch_fencesTheFirst() throws Exception {
    FeedServerFixture api = api();
    FeedStream first = stream(OPTIONS, api.address());
    FeedStream second = stream(OPTIONS, api.address());

    assertFails(
        ApiException.Kind.FENCED,
        "held epoch 5",
        () -> {
          putAll(first, 1, 1);
          first.flush();
        });
    putAll(second, 1, 1);
    second.flush();
    assertThat(log.applied("kea1/f1")).hasSize(1);
  }

  @Test
  void lowerEpoch_isFenced_sameEpochResumes_higherEpochRestarts() throws Exception {
    FeedServerFixture api = api();
    FeedStream stream = stream(OPTIONS, api.address());
    putAll(stream, 1, 7);
    stream.flush();
    stream.close();

    assertFails(
        ApiException.Kind.FENCED,
        "held epoch 5",
        () ->
            FeedStream.open(
                servers(api.address()), new FeederId("kea1", "f1", 4), OPTIONS, acknowledged::add));
    assertThat(stream(OPTIONS, api.address()).nextSequence()).isEqualTo(8);
    try (FeedStream higherEpoch =
        FeedStream.open(
            servers(api.address()), new FeederId("kea1", "f1", 6), OPTIONS, acknowledged::add)) {
      assertThat(higherEpoch.nextSequence()).isEqualTo(1);
    }
  }

  @Test
  void invalidName_isRefused() {
    FeedServerFixture api = api();
    assertFails(
        ApiException.Kind.REFUSED,
        "source \"kea 1\"",
        () ->
            FeedStream.open(
                servers(api.address()),
                new FeederId("kea 1", "f1", 1),
                OPTIONS,
                acknowledged::add));
  }

  @Test
  void restoredCluster_failsTheStream() throws Exception {
    FeedStream stream = stream(OPTIONS, api().address());
    putAll(stream, 1, 10);
    stream.flush();
    log.restore();
    log.fail(new InjectedFailure(Kind.INDETERMINATE, false));

    assertFails(
        ApiException.Kind.RESTORED,
        "send all leases again",
        () -> {
          putAll(stream, 11, 20);
          stream.flush();
        });
  }

  @Test
  void failingListener_failsTheStream() throws Exception {
    FeedStream stream =
        FeedStream.open(
            servers(api().address()),
            FEEDER,
            OPTIONS,
            committed -> {
              throw new IllegalStateException("a test's listener");
            });
    resources.add(0, stream);

    assertFails(
        ApiException.Kind.OTHER,
        "failed to process an acknowledgement",
        () -> {
          putAll(stream, 1, 1);
          stream.flush();
          stream.put(FeedItems.item(2));
        });
  }

  @Test
  void sourceClock_isSentWithEachBatch() throws Exception {
    FeedStream stream = stream(OPTIONS.withSourceClock(() -> 1_234_567), api().address());
    putAll(stream, 1, 1);
    stream.flush();

    assertThat(log.entries().get(0).getApply().getGroups(0).getSourceClockMillis())
        .isEqualTo(1_234_567);
  }

  @Test
  void sourceClock_behindBacklog_isNotSent() throws Exception {
    AtomicLong clock = new AtomicLong(1);
    FeedStream stream = stream(OPTIONS.withSourceClock(clock::get), api().address());
    log.hold();
    putAll(stream, 1, 1);
    await().until(() -> stream.oldestAgeMillis() > 1_000);
    clock.set(2);
    putAll(stream, 2, 1_001); // a full batch does not wait for the acknowledgement
    clock.set(3);
    log.release();
    stream.flush();
    putAll(stream, 1_002, 1_002);
    stream.flush();

    assertThat(log.entries())
        .flatExtracting(entry -> entry.getApply().getGroupsList())
        .extracting(group -> group.getSourceClockMillis())
        .contains(1L, 3L)
        .doesNotContain(2L);
  }

  @Test
  void close_whileAnotherThreadPuts_failsThatPut() throws Exception {
    FeedStream stream = stream(OPTIONS.withWindow(10, 4 << 20), api().address());
    log.hold();
    CompletableFuture<Throwable> outcome =
        CompletableFuture.supplyAsync(
            () -> {
              try {
                putAll(stream, 1, 1_000);
                return new AssertionError("the stream has not ended");
              } catch (Exception e) {
                return e;
              }
            },
            TestThreads.NEW_THREAD);
    await().until(() -> stream.nextSequence() == 11);
    stream.close();

    assertThat(outcome.join())
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("closed");
  }
}
