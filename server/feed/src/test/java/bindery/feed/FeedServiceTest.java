package bindery.feed;

import static bindery.feed.FeedItems.items;
import static bindery.feed.FeedItems.numbers;
import static bindery.feed.FeedItems.zeros;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.feed.FakeLog.InjectedFailure;
import bindery.model.UpdateLimits;
import bindery.raft.Replica;
import bindery.raft.model.ProposalException.Kind;
import bindery.raft.model.ProposalPriority;
import bindery.v1.BeginSync;
import bindery.v1.EndSync;
import bindery.v1.Item;
import bindery.v1.ItemResult;
import bindery.v1.ItemResult.Outcome;
import bindery.v1.RejectReason;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the stream protocol of feed.proto with a client that follows no rules. */
final class FeedServiceTest {
  private static final FeedLimits SMALL =
      new FeedLimits(256 << 10, 64, 512 << 10, 4, FeedLimits.DEFAULT.retryTimeout());

  private final FakeLog log = new FakeLog();
  private final List<AutoCloseable> resources = new ArrayList<>();

  private FeedServerFixture api(FeedLimits limits) {
    FeedServerFixture api = FeedServerFixture.start(log, limits);
    resources.add(0, api);
    return api;
  }

  private RawFeeder feeder(FeedServerFixture api) {
    RawFeeder feeder = new RawFeeder(api.address());
    resources.add(0, feeder);
    return feeder;
  }

  private RawFeeder opened(FeedServerFixture api) {
    RawFeeder feeder = feeder(api).open("kea1", "f1", 1);
    await().until(feeder::isOpened);
    return feeder;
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

  private void assertClosedWith(RawFeeder feeder, Status.Code code, String expected) {
    assertThat(feeder.awaitStatus().getCode()).isEqualTo(code);
    assertThat(feeder.awaitStatus().getDescription()).contains(expected);
  }

  @Test
  void batches_areAcknowledgedInOrderAfterCommit() {
    RawFeeder feeder = opened(api(FeedLimits.DEFAULT));
    log.hold();
    for (int i = 0; i < 20; i++) {
      feeder.batch(1 + 50 * i, items(1 + 50 * i, 50 + 50 * i));
    }
    await().until(() -> log.heldEntries() > 0);
    assertThat(feeder.acks()).as("nothing is acknowledged before it is committed").isEmpty();
    log.release();

    await().until(() -> feeder.acks().size() == 20);
    assertThat(feeder.acks())
        .isEqualTo(LongStream.rangeClosed(1, 20).map(i -> 50 * i).boxed().toList());
    assertThat(FeedItems.numbers(log.applied("kea1/f1"))).isEqualTo(numbers(1, 1_000));
    feeder.complete();
    assertThat(feeder.awaitStatus().isOk()).isTrue();
  }

  @Test
  void resync_isProposedAsBulk_andLaterUpdatesAsLive() {
    RawFeeder feeder = opened(api(FeedLimits.DEFAULT));
    Item begin = Item.newBuilder().setBeginSync(BeginSync.getDefaultInstance()).build();
    Item end = Item.newBuilder().setEndSync(EndSync.getDefaultInstance()).build();

    feeder.batch(1, List.of(begin, FeedItems.item(1)));
    feeder.batch(3, List.of(end, FeedItems.item(2)));

    await().until(() -> feeder.acks().size() == 2);
    assertThat(log.priorities()).containsExactly(ProposalPriority.BULK, ProposalPriority.LIVE);
  }

  @Test
  void invalidItems_areReportedWithoutAffectingOthers() {
    FeedServerFixture api = api(FeedLimits.DEFAULT);
    RawFeeder feeder = opened(api);
    feeder.batch(
        1,
        List.of(
            FeedItems.item(1),
            FeedItems.item(FeedItems.exchange(2).setClient(ByteString.EMPTY)),
            FeedItems.item(FeedItems.exchange(3).setLink("nowhere")),
            FeedItems.item(FeedItems.exchange(4).setLink("old")),
            FeedItems.item(5)));

    await().until(() -> feeder.acks().equals(List.of(5L)));
    List<ItemResult> results = feeder.responses().get(1).getAck().getResultsList();
    assertThat(results).extracting(ItemResult::getSequence).containsExactly(2L, 3L, 4L);
    assertThat(results)
        .extracting(ItemResult::getOutcome)
        .containsExactly(Outcome.REJECTED, Outcome.REJECTED, Outcome.STALE);
    assertThat(results)
        .extracting(ItemResult::getReason)
        .containsExactly(
            RejectReason.BAD_CLIENT,
            RejectReason.UNKNOWN_LINK,
            RejectReason.REJECT_REASON_UNSPECIFIED);
    assertThat(results.get(2).getStaleLeasesList()).containsExactly(0);
    assertThat(results.get(2).getNewerCltt()).isEqualTo(7);
    assertThat(log.applied("kea1/f1")).hasSize(5);
    assertThat(api.itemCount("accepted")).isEqualTo(2);
    assertThat(api.itemCount("rejected")).isEqualTo(2);
    assertThat(api.itemCount("stale")).isEqualTo(1);
  }

  @Test
  void resentItems_overlappingQueuedOnes_keepTheirSequences() {
    RawFeeder feeder = opened(api(FeedLimits.DEFAULT));
    log.hold();
    feeder.batch(1, items(1, 1)); // in flight, so what follows is batched
    await().until(() -> log.heldEntries() == 1);
    feeder.batch(1, items(1, 10)).batch(5, items(5, 15)).batch(16, items(16, 20));
    log.release();

    await().until(() -> feeder.acks().equals(List.of(1L, 10L, 15L, 20L)));
    assertThat(FeedItems.numbers(log.applied("kea1/f1"))).isEqualTo(numbers(1, 20));
    assertThat(feeder.responses().get(3).getAck().getResultsList())
        .extracting(ItemResult::getSequence)
        .containsExactly(5L, 6L, 7L, 8L, 9L, 10L);
  }

  @Test
  void resentBadItem_isRejectedAgain() {
    RawFeeder feeder = opened(api(FeedLimits.DEFAULT));
    Item bad = FeedItems.item(FeedItems.exchange(1).setClient(ByteString.EMPTY));
    feeder.batch(1, List.of(bad)).batch(1, List.of(bad));

    await().until(() -> feeder.acks().size() == 2);
    assertThat(feeder.responses().get(2).getAck().getResults(0).getOutcome())
        .isEqualTo(Outcome.REJECTED);
  }

  @Test
  void gap_closesTheStream() {
    RawFeeder feeder = opened(api(FeedLimits.DEFAULT));
    feeder.batch(1, items(1, 3)).batch(5, items(5, 6));

    assertClosedWith(feeder, Status.Code.ABORTED, "begins with 5 (expected at most 4)");
    assertThat(log.applied("kea1/f1").size()).isLessThanOrEqualTo(3);
  }

  @Test
  void protocolViolation_closesTheStreamWithTheReason() {
    FeedServerFixture api = api(FeedLimits.DEFAULT);
    assertClosedWith(
        feeder(api).batch(1, items(1, 1)), Status.Code.INVALID_ARGUMENT, "BATCH (expected OPEN)");
    assertClosedWith(
        opened(api).open("kea1", "f1", 1),
        Status.Code.INVALID_ARGUMENT,
        "OPEN in an open session (expected BATCH)");
    assertClosedWith(
        opened(api).batch(0, items(1, 1)),
        Status.Code.INVALID_ARGUMENT,
        "first_sequence 0 is out of range");
    assertClosedWith(
        opened(api).batch(-1, items(1, 1)), Status.Code.INVALID_ARGUMENT, "at least 1");
    assertClosedWith(opened(api).batch(1, List.of()), Status.Code.INVALID_ARGUMENT, "0 items");
    assertClosedWith(
        opened(api).batch(1, Collections.nCopies(1_001, FeedItems.item(1))),
        Status.Code.INVALID_ARGUMENT,
        "1001 items (expected 1..1000)");
    assertClosedWith(
        feeder(api).open("kea 1", "f1", 1), Status.Code.INVALID_ARGUMENT, "source \"kea 1\"");
    assertClosedWith(
        feeder(api).open("kea1", "f".repeat(65), 1), Status.Code.INVALID_ARGUMENT, "1..64");
    assertClosedWith(feeder(api).open("kea1", "f1", 0), Status.Code.INVALID_ARGUMENT, "epoch 0");
    RawFeeder silent = feeder(api);
    silent.complete();
    assertClosedWith(silent, Status.Code.INVALID_ARGUMENT, "expected OPEN");
  }

  @Test
  void oversizedBatch_isRefused_unlessItHasOneItem() {
    FeedServerFixture api = api(FeedLimits.DEFAULT);
    Item large =
        FeedItems.item(
            FeedItems.exchange(1).setOptions(FeedItems.hex("00273ffc").concat(zeros(16_380))));
    assertClosedWith(
        opened(api).batch(1, Collections.nCopies(9, large)),
        Status.Code.INVALID_ARGUMENT,
        "expected at most 131072");

    var largeExchange = FeedItems.exchange(1).clearLeases();
    for (int i = 1; i <= 4_096; i++) {
      largeExchange.addLeases(FeedItems.put("2001:db8::" + Integer.toHexString(i)));
    }
    assertThat(largeExchange.build().getSerializedSize()).isGreaterThan(128 << 10);
    RawFeeder feeder =
        feeder(api).open("kea1", "f2", 1).batch(1, List.of(FeedItems.item(largeExchange)));
    await().until(() -> feeder.acks().equals(List.of(1L)));
    assertThat(log.applied("kea1/f2").get(0).getExchange().getLeasesCount()).isEqualTo(4_096);
  }

  @Test
  void olderSession_isFencedWithTheHeldEpoch() {
    FeedServerFixture api = api(FeedLimits.DEFAULT);
    RawFeeder older = opened(api);
    RawFeeder newer = feeder(api).open("kea1", "f1", 7);
    await().until(newer::isOpened);
    older.batch(1, items(1, 1));

    assertClosedWith(older, Status.Code.FAILED_PRECONDITION, "held epoch 7");
    assertClosedWith(
        feeder(api).open("kea1", "f1", 6), Status.Code.FAILED_PRECONDITION, "held epoch 7");
    newer.batch(1, items(1, 2));
    await().until(() -> newer.acks().equals(List.of(2L)));
  }

  @Test
  @Tag("slow")
  void overload_isRetriedByTheNodeInOrder() {
    // On a busy machine, filling the pipeline takes longer than the usual timeout.
    RawFeeder feeder = opened(api(FeedLimits.DEFAULT.withRetryTimeout(Duration.ofMinutes(5))));
    log.hold();
    feeder.batch(1, items(1, 1));
    await().until(() -> log.heldEntries() == 1);
    for (int i = 2; i <= 60; i++) {
      feeder.batch(1_000L * (i - 2) + 2, items(1_000 * (i - 2) + 2, 1_000 * (i - 1) + 1));
    }
    await().until(() -> log.heldEntries() >= 4);
    // One entry is refused, so the later ones already in flight fail as gaps.
    log.fail(new InjectedFailure(Kind.OVERLOADED, false));
    log.release();

    await().until(() -> feeder.acks().size() == 60);
    assertThat(FeedItems.numbers(log.applied("kea1/f1"))).isEqualTo(numbers(1, 59_001));
    assertThat(feeder.isClosed()).isFalse();
    assertThat(log.sessions()).isEqualTo(1);
  }

  @Test
  void proposalFailures_closeTheStreamWithTheMappedStatus() {
    FeedServerFixture api = api(FeedLimits.DEFAULT);
    var table =
        Map.of(
            Kind.NO_LEADER, Status.Code.UNAVAILABLE,
            Kind.INDETERMINATE, Status.Code.UNAVAILABLE,
            Kind.STOPPING, Status.Code.UNAVAILABLE,
            Kind.REFUSED, Status.Code.INVALID_ARGUMENT);
    table.forEach(
        (kind, code) -> {
          log.fail(new InjectedFailure(kind, false));
          RawFeeder feeder = feeder(api).open("kea1", kind.name(), 1).batch(1, items(1, 1));
          assertClosedWith(feeder, code, "a test's fault");
          assertThat(feeder.acks()).isEmpty();
        });
  }

  @Test
  @Tag("slow")
  void flood_isSlowedAndHeldWithinTheBudget() {
    FeedServerFixture api = api(SMALL);
    log.hold();
    List<RawFeeder> feeders =
        IntStream.range(0, 3).mapToObj(i -> feeder(api).open("kea1", "flood" + i, 1)).toList();
    feeders.forEach(feeder -> await().until(feeder::isOpened));
    // 8 MiB each, all at once: far more than any window.
    List<Item> batch = items(1, 1_000);
    int batchBytes = 1_000 * batch.get(0).getSerializedSize();
    int batches = (8 << 20) / batchBytes;
    long bytesMax = SMALL.bytesMax() + 3L * UpdateLimits.BATCH_OF_ONE_BYTES_MAX;
    for (RawFeeder feeder : feeders) {
      for (int i = 0; i < batches; i++) {
        feeder.batch(1 + 1_000L * i, batch);
      }
    }
    await().until(() -> api.pendingBytes() >= SMALL.bytesMax());
    assertThat(feeders).noneMatch(feeder -> feeder.requests().isReady());

    log.release();
    await()
        .pollInterval(Duration.ofMillis(5))
        .atMost(Duration.ofMinutes(2))
        .until(
            () -> {
              assertThat(api.pendingBytes()).isLessThanOrEqualTo(bytesMax);
              assertThat(feeders).noneMatch(RawFeeder::isClosed);
              return feeders.stream().allMatch(feeder -> feeder.responses().size() == batches + 1);
            });
    await().until(() -> api.pendingBytes() == 0); // shortly after the last acknowledgement
  }

  @Test
  @Tag("slow")
  void feederThatReadsNoAcks_isNotReadFrom() {
    FeedServerFixture api = api(FeedLimits.DEFAULT);
    RawFeeder nonReading = new RawFeeder(api.address(), false);
    resources.add(0, nonReading);
    nonReading.open("kea1", "deaf", 1);
    // Each batch gets a thousand rejections, so the responses are larger than the requests.
    List<Item> bad =
        Collections.nCopies(1_000, FeedItems.item(FeedItems.exchange(1).clearClient()));
    for (int i = 0; i < 400; i++) {
      nonReading.batch(1 + 1_000L * i, bad);
    }
    AtomicInteger before = new AtomicInteger(-1);
    await()
        .pollInterval(Duration.ofMillis(300))
        .atMost(Duration.ofSeconds(60))
        .until(
            () -> {
              int now = log.applied("kea1/deaf").size();
              return before.getAndSet(now) == now;
            });
    assertThat(log.applied("kea1/deaf").size()).isLessThan(100_000);
    nonReading.requests().request(1_000);
    await().until(() -> nonReading.acks().size() == 400);
  }

  @Test
  void cancelledStream_releasesItsBudget_andAffectsNoOther() {
    FeedServerFixture api = api(FeedLimits.DEFAULT);
    RawFeeder other = feeder(api).open("kea1", "other", 1);
    RawFeeder feeder = opened(api);
    await().until(other::isOpened);
    log.hold();
    feeder.batch(1, items(1, 500)).batch(501, items(501, 1_000));
    other.batch(1, items(1, 5));
    await().until(() -> log.heldEntries() > 0 && api.pendingBytes() > 0);
    feeder.cancel();
    await().until(() -> api.pendingBytes() < 1_000);
    log.release();

    await().until(() -> other.acks().equals(List.of(5L)));
    await().until(() -> api.pendingBytes() == 0);
  }

  @Test
  void halfClosedStream_isFullyAcknowledged() {
    RawFeeder feeder = opened(api(FeedLimits.DEFAULT));
    log.hold();
    feeder.batch(1, items(1, 10));
    feeder.complete();
    await().until(() -> log.heldEntries() == 1);
    assertThat(feeder.isClosed()).isFalse();
    log.release();

    assertThat(feeder.awaitStatus().isOk()).isTrue();
    assertThat(feeder.acks()).containsExactly(10L);
  }

  @Test
  void closedServer_closesStreamsAsUnavailable() {
    FeedServerFixture api = FeedServerFixture.start(log);
    RawFeeder feeder = opened(api);
    api.close();

    assertClosedWith(feeder, Status.Code.UNAVAILABLE, "stopping");
  }

  @Test
  void tooManyStreams_areRefused() {
    FeedServerFixture api = api(SMALL);
    for (int i = 0; i < 4; i++) {
      RawFeeder feeder = feeder(api).open("kea1", "f" + i, 1);
      await().until(feeder::isOpened);
    }
    assertClosedWith(
        feeder(api).open("kea1", "f5", 1),
        Status.Code.RESOURCE_EXHAUSTED,
        "too many feed streams on this node (limit 4)");
  }

  @Test
  void smallFeeders_shareEntries() {
    FeedServerFixture api = api(FeedLimits.DEFAULT);
    RawFeeder first = opened(api);
    List<RawFeeder> feeders =
        IntStream.range(0, 63).mapToObj(i -> feeder(api).open("kea1", "s" + i, 1)).toList();
    feeders.forEach(feeder -> await().until(feeder::isOpened));
    log.hold();
    first.batch(1, items(1, 1));
    await().until(() -> log.heldEntries() == 1);
    feeders.get(0).batch(1, items(1, 1));
    await().until(() -> api.waitingBytes() > 0);
    long each = api.waitingBytes();
    feeders.stream().skip(1).forEach(feeder -> feeder.batch(1, items(1, 1)));
    await().until(() -> api.waitingBytes() >= feeders.size() * each);
    log.release();

    feeders.forEach(feeder -> await().until(() -> feeder.acks().equals(List.of(1L))));
    assertThat(log.entries()).hasSize(2);
    assertThat(log.entries().get(1).getApply().getGroupsCount()).isEqualTo(63);
  }

  @Test
  void streamingFeeder_keepsTheLogBusy_withEntriesWithinTheirSize() {
    FeedServerFixture api = api(FeedLimits.DEFAULT);
    RawFeeder feeder = opened(api);
    log.hold();
    for (int i = 0; i < 30; i++) {
      feeder.batch(1 + 1_000L * i, items(1 + 1_000 * i, 1_000 + 1_000 * i));
    }
    await().until(() -> log.heldEntries() == ProposalBatcher.IN_FLIGHT_MAX);
    log.release();

    await().until(() -> feeder.acks().size() == 30);
    assertThat(log.entries())
        .allMatch(entry -> entry.getSerializedSize() <= Replica.COMMAND_BYTES_MAX);
    assertThat(log.entries().size()).isLessThan(60);
  }
}
