package bindery.feeder;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.Scheduler;
import bindery.feeder.AckListener.Committed;
import bindery.feeder.FeedEntry.Ignored;
import bindery.feeder.FeedEntry.LineRange;
import bindery.feeder.FeedEntry.Malformed;
import bindery.feeder.FeedEntry.Skipped;
import bindery.feeder.FeedEntry.Update;
import bindery.feeder.FeedEntryWriter.EntryLocation;
import bindery.model.Ipv6Address;
import bindery.v1.Exchange;
import bindery.v1.Item;
import bindery.v1.ItemResult;
import bindery.v1.ItemWarning;
import bindery.v1.LeaseUpdate;
import bindery.v1.RejectReason;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class FeedEntryWriterTest {
  private static final ByteString LEASE =
      ByteString.copyFrom(Ipv6Address.parse("2001:db8::7").toArray());

  private final List<String> rejects = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final EntryCounter counter =
      new EntryCounter(
          (lines, lease, reason) -> rejects.add(lease + " " + lines + ": " + reason),
          (lines, message) -> warnings.add(lines + ": " + message));
  private final ItemTracker items = new ItemTracker(Scheduler.system());
  private final AckListener listener = items.newListener();
  private final List<Item> sent = new ArrayList<>();
  private final FeedEntryWriter writer = new FeedEntryWriter(items, counter);

  private final ItemStream stream =
      new ItemStream() {
        @Override
        public OptionalLong offer(Item item) {
          sent.add(item);
          return OptionalLong.of(sent.size());
        }

        @Override
        public void reportSyncProgress(Supplier<OptionalDouble> share) {}

        @Override
        public long lagMillis() {
          return 0;
        }
      };

  FeedEntryWriterTest() {
    items.attach(stream);
  }

  /** Returns the follow-ups that were due. */
  private List<Item> sendFollowUps() {
    int before = sent.size();
    items.sendFollowUps();
    return List.copyOf(sent.subList(before, sent.size()));
  }

  private void assertAcked(long sequence, long line) {
    assertThat(items.ackedSequence()).isEqualTo(sequence);
    assertThat(writer.ackedPosition()).isEqualTo(positionAfter(line));
  }

  private static Optional<FilePosition> positionAfter(long line) {
    return Optional.of(new FilePosition(new FileIdentity(1, 2), 100 * line, line, 100, 0));
  }

  private static EntryLocation location(long line) {
    return new EntryLocation(1, positionAfter(line));
  }

  private void put(long line, int bytes) throws Exception {
    Exchange exchange =
        Exchange.newBuilder()
            .addLeases(
                LeaseUpdate.newBuilder().setOperation(LeaseUpdate.Operation.PUT).setAddress(LEASE))
            .setClient(ByteString.copyFrom(new byte[bytes]))
            .build();
    assertThat(writer.put(new Update(LineRange.of("f", line), exchange), location(line))).isNull();
  }

  private void put(long line) throws Exception {
    put(line, 100);
  }

  private void ignore(long line) throws Exception {
    assertThat(writer.put(new Ignored(LineRange.of("f", line), "registered"), location(line)))
        .isNull();
  }

  private static ItemResult result(long sequence, ItemResult.Outcome outcome) {
    return ItemResult.newBuilder().setSequence(sequence).setOutcome(outcome).build();
  }

  private void ack(long first, long through, ItemResult... results) {
    listener.committed(new Committed(first, through, 1, List.of(results), List.of()));
  }

  @Test
  void acked_rowsInFlight_isAfterLastAcknowledgedRow() throws Exception {
    put(2);
    put(3);
    put(4);
    assertThat(writer.ackedPosition()).isEmpty();
    ack(1, 2);

    assertAcked(2, 3);
    assertThat(items.isIdle()).isFalse();
  }

  @Test
  void seenBefore_probeRejected_countsAsRejected() throws Exception {
    put(2);
    put(3);
    ack(1, 2, result(1, ItemResult.Outcome.SEEN_BEFORE), result(2, ItemResult.Outcome.SEEN_BEFORE));
    assertThat(counter.counts().waiting()).isEqualTo(2);
    assertThat(items.isIdle()).isFalse();
    assertAcked(2, 3);

    assertThat(sendFollowUps()).hasSize(2);
    assertThat(items.isIdle()).isFalse();
    ack(3, 4, result(3, ItemResult.Outcome.REJECTED));

    assertThat(items.isIdle()).isTrue();
    assertAcked(4, 3);
    EntryCounter.Counts counts = counter.counts();
    assertThat(counts.read()).isEqualTo(2);
    assertThat(counts.seenBefore()).isEqualTo(1);
    assertThat(counts.rejected()).isEqualTo(1);
    assertThat(counts.waiting()).isZero();
    assertThat(rejects).hasSize(1);
  }

  // The new resync would treat the probe as a lease that the source still has.
  @Test
  void seenBefore_fromPreviousResync_isNotProbed() throws Exception {
    put(2);
    put(3);
    ack(1, 1, result(1, ItemResult.Outcome.SEEN_BEFORE));
    assertThat(items.isAwaitingOutcome()).isTrue();
    items.dropFollowUps();
    assertThat(items.isAwaitingOutcome()).isFalse();
    ack(2, 2, result(2, ItemResult.Outcome.SEEN_BEFORE));

    assertThat(items.isAwaitingOutcome()).isFalse();
    assertThat(items.isIdle()).isTrue();
    assertThat(counter.counts().seenBefore()).isEqualTo(2);
  }

  @Test
  void acked_rowWithoutItem_waitsForPrecedingItem() throws Exception {
    put(2);
    assertThat(writer.put(new Malformed(LineRange.of("f", 3), "bad"), location(3))).isNotNull();
    ignore(4);
    assertThat(writer.ackedPosition()).isEmpty();
    ack(1, 1);
    assertThat(writer.ackedPosition()).isEqualTo(positionAfter(4));
    ignore(5);

    assertAcked(1, 5);
    assertThat(counter.counts().summary())
        .isEqualTo("rows 4, accepted 1, already known 0, rejected 0, malformed 1, left out 2");
  }

  @Test
  void acked_controlItem_keepsPosition() throws Exception {
    put(2);
    assertThat(items.trySend(Item.getDefaultInstance())).isTrue();
    ack(1, 2);

    assertAcked(2, 2);
  }

  @Test
  void committed_rejectsAndStale_areCountedAndReported() throws Exception {
    put(2);
    put(3);
    put(4);
    ack(
        1,
        3,
        ItemResult.newBuilder()
            .setSequence(1)
            .setOutcome(ItemResult.Outcome.REJECTED)
            .setReason(RejectReason.BAD_CLIENT)
            .setMessage("too long")
            .build(),
        ItemResult.newBuilder()
            .setSequence(2)
            .setOutcome(ItemResult.Outcome.STALE)
            .addStaleLeases(0)
            .build(),
        ItemResult.newBuilder().setSequence(3).setOutcome(ItemResult.Outcome.STALE).build());

    assertThat(rejects).containsExactly("2001:db8::7 f:2: too long [BAD_CLIENT]");
    assertThat(counter.counts().summary()).contains("accepted 1, already known 1, rejected 1");
  }

  @Test
  void committed_fromEarlierStream_isIgnored() throws Exception {
    writer.advanceTo(positionAfter(7).orElseThrow());
    put(8);
    items.detach();
    assertThat(counter.counts().waiting()).isZero();
    items.attach(stream);
    assertThat(items.trySend(Item.getDefaultInstance())).isTrue();

    ack(1, 1);

    assertAcked(0, 7);
    assertThat(items.isIdle()).isFalse();
  }

  @Test
  void hasCapacity_atItemLimit_isFalse() throws Exception {
    for (int i = 0; i < ItemTracker.ITEMS_MAX; i++) {
      assertThat(items.hasCapacity()).isTrue();
      put(i + 2L);
    }
    assertThat(items.hasCapacity()).isFalse();
    ack(1, 1);

    assertThat(items.hasCapacity()).isTrue();
  }

  @Test
  void hasCapacity_atByteLimit_isFalse() throws Exception {
    int bytes = FeedStream.ITEM_BYTES_MAX - 100;
    for (int total = 0; total < ItemTracker.BYTES_MAX; total += bytes) {
      put(2, bytes);
    }

    assertThat(items.hasCapacity()).isFalse();
  }

  @Test
  void skippedEntryAndWarning_areReported_andTrackerStaysClean() throws Exception {
    assertThat(writer.put(new Skipped(LineRange.of("f", 1), "a short DUID"), location(2))).isNull();
    put(2);
    ItemWarning warning = ItemWarning.newBuilder().setSequence(1).setMessage("not indexed").build();
    listener.committed(new Committed(1, 1, 1, List.of(), List.of(warning)));

    assertThat(warnings)
        .containsExactly("f:1: a short DUID; skipped", "f:2: not indexed; the lease is kept");
    assertThat(counter.counts().summary()).contains("accepted 1", "skipped 1, with warnings 1");
    assertThat(counter.isClean()).isTrue();
  }

  private static ItemResult overLimit(long sequence) {
    return result(sequence, ItemResult.Outcome.REJECTED).toBuilder()
        .setReason(RejectReason.TOO_LARGE)
        .build();
  }

  @Test
  void clientOverItsLimit_isSkipped_andItsLeasesAreMarked() throws Exception {
    put(2);
    ack(1, 1, overLimit(1));

    assertThat(items.isIdle()).as("the resync must wait for the marker").isFalse();
    Item marker = sendFollowUps().get(0);
    assertThat(marker.getExchange().getLeases(0).getOperation())
        .isEqualTo(LeaseUpdate.Operation.SEEN);
    assertThat(marker.getExchange().getLeases(0).getAddress()).isEqualTo(LEASE);
    ack(2, 2, result(2, ItemResult.Outcome.STALE));
    assertThat(items.isIdle()).isTrue();
    assertThat(counter.isClean()).isTrue();
    assertThat(counter.counts().skipped()).isEqualTo(1);
  }

  @Test
  void markerThatIsRejectedToo_makesTheResyncIncomplete() throws Exception {
    put(2);
    ack(1, 1, overLimit(1));
    assertThat(sendFollowUps()).hasSize(1);
    ack(2, 2, overLimit(2));

    assertThat(items.isIdle()).isTrue();
    assertThat(counter.isClean()).isFalse();
  }
}
