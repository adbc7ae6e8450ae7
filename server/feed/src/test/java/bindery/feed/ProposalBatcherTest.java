package bindery.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.base.Scheduler;
import bindery.log.v1.Command;
import bindery.log.v1.GroupResult;
import bindery.log.v1.Item;
import bindery.log.v1.Result;
import bindery.log.v1.Void;
import bindery.raft.model.ProposalPriority;
import io.grpc.Status;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests how small feeders share log entries, using a log that the test completes manually. */
final class ProposalBatcherTest {
  private static final Duration LONG = Duration.ofMinutes(5);

  private final List<Command> entries = new CopyOnWriteArrayList<>();
  private final List<CompletableFuture<Result>> results = new CopyOnWriteArrayList<>();
  private final List<ProposalPriority> priorities = new CopyOnWriteArrayList<>();
  private final AtomicInteger committedCount = new AtomicInteger();
  private final List<SessionQueue> queues = new ArrayList<>();
  private ProposalBatcher batcher = newBatcher(LONG);

  ProposalBatcherTest() {
    for (int i = 0; i < 4; i++) {
      queues.add(
          new SessionQueue(
              "source",
              "f" + i,
              i + 1,
              0,
              new SessionQueue.Receiver() {
                @Override
                public void onCommitted(BatchSegment segment, BatchSegment.Commit commit) {
                  committedCount.incrementAndGet();
                }

                @Override
                public void onFailed(Status status) {}
              }));
    }
  }

  private ProposalBatcher newBatcher(Duration linger) {
    return new ProposalBatcher(
        (command, priority) -> {
          priorities.add(priority);
          entries.add(command);
          CompletableFuture<Result> result = new CompletableFuture<>();
          results.add(result);
          return result;
        },
        new FeedMetrics(new PrometheusRegistry()),
        FeedLimits.DEFAULT.retryTimeout(),
        Scheduler.system(),
        latency -> linger.toNanos());
  }

  @AfterEach
  void close() {
    batcher.close();
  }

  private void feed(int session, long sequence) {
    feed(session, sequence, 10, ProposalPriority.LIVE);
  }

  private void feed(int session, long sequence, int bytes, ProposalPriority priority) {
    Item item = Item.newBuilder().setVoid(Void.getDefaultInstance()).build();
    batcher.add(
        queues.get(session),
        List.of(new BatchSegment(sequence, List.of(item), bytes, 0, priority)));
    batcher.drain();
  }

  private int groups(int entry) {
    return entries.get(entry).getApply().getGroupsCount();
  }

  private void complete(int entry) {
    int before = committedCount.get();
    Result.Builder result = Result.newBuilder().setRevision(entry + 1L);
    for (int i = 0; i < groups(entry); i++) {
      result.getApplyBuilder().addGroups(GroupResult.getDefaultInstance());
    }
    results.get(entry).complete(result.build());
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> committedCount.get() == before + groups(entry));
  }

  /** Makes three feeders share an entry and completes it. */
  private void shareOneEntry() {
    for (int session = 0; session < 4; session++) {
      feed(session, 1);
    }
    assertThat(groups(0)).as("the first is sent immediately").isEqualTo(1);
    complete(0);
    await().atMost(Duration.ofSeconds(60)).until(() -> entries.size() == 2);
    assertThat(groups(1)).isEqualTo(3);
    complete(1);
  }

  @Test
  void drain_nothingInFlight_proposesAtOnce() {
    feed(0, 1);

    assertThat(entries).hasSize(1);
  }

  @Test
  void drain_importHasAllItsEntriesInFlight_proposesALiveUpdateAtOnceAndAlone() {
    for (int sequence = 1; sequence <= 20; sequence++) {
      feed(0, sequence, ProposalBatcher.ENTRY_BYTES_TARGET, ProposalPriority.BULK);
    }
    assertThat(entries).hasSize(ProposalBatcher.IN_FLIGHT_MAX);

    feed(1, 1);

    assertThat(priorities)
        .hasSize(ProposalBatcher.IN_FLIGHT_MAX + 1)
        .endsWith(ProposalPriority.LIVE);
    assertThat(groups(ProposalBatcher.IN_FLIGHT_MAX)).isEqualTo(1);
  }

  // The leader would let it overtake the resync, and the store would refuse it as a gap.
  @Test
  void drain_liveUpdateAfterItsOwnResync_waitsUntilThatIsCommitted() {
    feed(0, 1, 10, ProposalPriority.BULK);
    feed(0, 2, ProposalBatcher.ENTRY_BYTES_TARGET, ProposalPriority.LIVE);
    assertThat(priorities).containsExactly(ProposalPriority.BULK);

    complete(0);

    await().atMost(Duration.ofSeconds(60)).until(() -> entries.size() == 2);
    assertThat(priorities).containsExactly(ProposalPriority.BULK, ProposalPriority.LIVE);
    assertThat(batcher.waitingBytes()).isZero();
  }

  // The first feeder to be acknowledged must not get the next entry to itself.
  @Test
  void drain_feedersThatSharedTheLastEntry_shareTheNext() {
    shareOneEntry();
    feed(3, 2);
    feed(1, 2);
    assertThat(entries).hasSize(2);
    feed(2, 2);

    assertThat(entries).hasSize(3);
    assertThat(groups(2)).isEqualTo(3);
  }

  @Test
  void drain_feederMissedTheSharedEntry_nextEntryWaitsForAll() {
    for (int session = 0; session < 4; session++) {
      feed(session, 1);
    }
    complete(0);
    await().atMost(Duration.ofSeconds(60)).until(() -> entries.size() == 2);
    feed(0, 2);
    complete(1);

    feed(1, 2);
    feed(2, 2);
    assertThat(entries).hasSize(2);
    feed(3, 2);

    await().atMost(Duration.ofSeconds(60)).until(() -> entries.size() == 3);
    assertThat(groups(2)).isEqualTo(4);
  }

  @Test
  void drain_sharingFeederStops_lingersOnlyBriefly() {
    batcher.close();
    batcher = newBatcher(Duration.ofMillis(1));
    shareOneEntry();
    feed(3, 2);

    await().atMost(Duration.ofSeconds(60)).until(() -> entries.size() == 3);
    assertThat(groups(2)).isEqualTo(1);
  }
}
