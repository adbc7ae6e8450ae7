package bindery.feeder;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.Scheduler;
import bindery.feeder.AckListener.Committed;
import bindery.feeder.FeedEntry.Ignored;
import bindery.feeder.FeedEntry.LineRange;
import bindery.feeder.FeedEntry.Skipped;
import bindery.feeder.FeedEntry.Update;
import bindery.feeder.FeedTracker.AckedProgress;
import bindery.feeder.FeedTracker.EntryLocation;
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
import org.junit.jupiter.api.Test;

final class FeedTrackerTest {
  private static final ByteString LEASE =
      ByteString.copyFrom(Ipv6Address.parse("2001:db8::7").toArray());

  private final List<String> rejects = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final FeedTracker tracker =
      new FeedTracker(
          Scheduler.system(),
          (lines, lease, reason) -> rejects.add(lease + " " + lines + ": " + reason),
          (lines, message) -> warnings.add(lines + ": " + message));
  private final AckListener listener = tracker.begin(AckedProgress.NONE);

  private static Optional<FilePosition> positionAfter(long line) {
    return Optional.of(new FilePosition(new FileIdentity(1, 2), 100 * line, line, 100, 0));
  }

  private static EntryLocation location(long line) {
    return new EntryLocation(1, positionAfter(line));
  }

  private void put(long line, int bytes) {
    Exchange exchange =
        Exchange.newBuilder()
            .addLeases(
                LeaseUpdate.newBuilder().setOperation(LeaseUpdate.Operation.PUT).setAddress(LEASE))
            .build();
    tracker.trackEntry(new Update(LineRange.of("f", line), exchange), bytes, location(line));
  }

  private void put(long line) {
    put(line, 100);
  }

  private void ignore(long line) {
    tracker.recordIgnored(new Ignored(LineRange.of("f", line), "registered"), location(line));
  }

  private static ItemResult result(long sequence, ItemResult.Outcome outcome) {
    return ItemResult.newBuilder().setSequence(sequence).setOutcome(outcome).build();
  }

  private void ack(long first, long through, ItemResult... results) {
    listener.committed(new Committed(first, through, 1, List.of(results), List.of()));
  }

  @Test
  void acked_rowsInFlight_isAfterLastAcknowledgedRow() {
    put(2);
    put(3);
    put(4);
    assertThat(tracker.acked()).isEqualTo(AckedProgress.NONE);
    ack(1, 2);

    assertThat(tracker.acked()).isEqualTo(new AckedProgress(2, positionAfter(3)));
    assertThat(tracker.isIdle()).isFalse();
  }

  @Test
  void seenBefore_probeRejected_countsAsRejected() {
    put(2);
    put(3);
    ack(1, 2, result(1, ItemResult.Outcome.SEEN_BEFORE), result(2, ItemResult.Outcome.SEEN_BEFORE));
    assertThat(tracker.counts().seenBefore()).isEqualTo(2);
    assertThat(tracker.isIdle()).isFalse();
    assertThat(tracker.acked()).isEqualTo(new AckedProgress(2, positionAfter(3)));

    assertThat(tracker.takeFollowUp()).isPresent();
    assertThat(tracker.takeFollowUp()).isPresent();
    assertThat(tracker.takeFollowUp()).isEmpty();
    assertThat(tracker.isIdle()).isFalse();
    ack(3, 4, result(3, ItemResult.Outcome.REJECTED));

    assertThat(tracker.isIdle()).isTrue();
    assertThat(tracker.acked()).isEqualTo(new AckedProgress(4, positionAfter(3)));
    FeedTracker.Counts counts = tracker.counts();
    assertThat(counts.read()).isEqualTo(2);
    assertThat(counts.seenBefore()).isEqualTo(1);
    assertThat(counts.rejected()).isEqualTo(1);
    assertThat(counts.waiting()).isZero();
    assertThat(rejects).hasSize(1);
  }

  // The new resync would treat the probe as a lease that the source still has.
  @Test
  void seenBefore_fromPreviousResync_isNotProbed() {
    put(2);
    put(3);
    ack(1, 1, result(1, ItemResult.Outcome.SEEN_BEFORE));
    assertThat(tracker.isAwaitingOutcome()).isTrue();
    tracker.beginSync();
    assertThat(tracker.isAwaitingOutcome()).isFalse();
    ack(2, 2, result(2, ItemResult.Outcome.SEEN_BEFORE));

    assertThat(tracker.isAwaitingOutcome()).isFalse();
    assertThat(tracker.isIdle()).isTrue();
    assertThat(tracker.counts().seenBefore()).isEqualTo(2);
  }

  @Test
  void acked_rowWithoutItem_waitsForPrecedingItem() {
    put(2);
    tracker.recordMalformed(LineRange.of("f", 3), location(3));
    ignore(4);
    assertThat(tracker.acked().position()).isEmpty();
    ack(1, 1);
    assertThat(tracker.acked().position()).isEqualTo(positionAfter(4));
    ignore(5);

    assertThat(tracker.acked()).isEqualTo(new AckedProgress(1, positionAfter(5)));
    assertThat(tracker.counts().summary())
        .isEqualTo("rows 4, accepted 1, already known 0, rejected 0, malformed 1, left out 2");
  }

  @Test
  void acked_controlItem_keepsPosition() {
    put(2);
    tracker.trackControlItem();
    ack(1, 2);

    assertThat(tracker.acked()).isEqualTo(new AckedProgress(2, positionAfter(2)));
  }

  @Test
  void committed_rejectsAndStale_areCountedAndReported() {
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
    assertThat(tracker.counts().summary()).contains("accepted 1, already known 1, rejected 1");
  }

  @Test
  void committed_fromEarlierStream_isIgnored() {
    put(2);
    var unused = tracker.begin(new AckedProgress(9, positionAfter(7)));
    put(8);
    ack(1, 1);

    assertThat(tracker.acked()).isEqualTo(new AckedProgress(9, positionAfter(7)));
    assertThat(tracker.isIdle()).isFalse();
  }

  @Test
  void hasCapacity_atItemLimit_isFalse() {
    for (int i = 0; i < FeedTracker.ITEMS_MAX; i++) {
      assertThat(tracker.hasCapacity()).isTrue();
      put(i + 2L);
    }
    assertThat(tracker.hasCapacity()).isFalse();
    ack(1, 1);

    assertThat(tracker.hasCapacity()).isTrue();
  }

  @Test
  void hasCapacity_atByteLimit_isFalse() {
    put(2, FeedTracker.BYTES_MAX);

    assertThat(tracker.hasCapacity()).isFalse();
  }

  @Test
  void skippedEntryAndWarning_areReported_andTrackerStaysClean() {
    tracker.recordSkipped(new Skipped(LineRange.of("f", 1), "a short DUID"), location(2));
    put(2);
    ItemWarning warning = ItemWarning.newBuilder().setSequence(1).setMessage("not indexed").build();
    listener.committed(new Committed(1, 1, 1, List.of(), List.of(warning)));

    assertThat(warnings)
        .containsExactly("f:1: a short DUID; skipped", "f:2: not indexed; the lease is kept");
    assertThat(tracker.counts().summary()).contains("accepted 1", "skipped 1, with warnings 1");
    assertThat(tracker.isClean()).isTrue();
  }

  private static ItemResult overLimit(long sequence) {
    return result(sequence, ItemResult.Outcome.REJECTED).toBuilder()
        .setReason(RejectReason.TOO_LARGE)
        .build();
  }

  @Test
  void clientOverItsLimit_isSkipped_andItsLeasesAreMarked() {
    put(2);
    ack(1, 1, overLimit(1));

    assertThat(tracker.isIdle()).as("the resync must wait for the marker").isFalse();
    Item marker = tracker.takeFollowUp().orElseThrow();
    assertThat(marker.getExchange().getLeases(0).getOperation())
        .isEqualTo(LeaseUpdate.Operation.SEEN);
    assertThat(marker.getExchange().getLeases(0).getAddress()).isEqualTo(LEASE);
    ack(2, 2, result(2, ItemResult.Outcome.STALE));
    assertThat(tracker.isIdle()).isTrue();
    assertThat(tracker.isClean()).isTrue();
    assertThat(tracker.counts().skipped()).isEqualTo(1);
  }

  @Test
  void markerThatIsRejectedToo_makesTheResyncIncomplete() {
    put(2);
    ack(1, 1, overLimit(1));
    assertThat(tracker.takeFollowUp()).isPresent();
    ack(2, 2, overLimit(2));

    assertThat(tracker.isIdle()).isTrue();
    assertThat(tracker.isClean()).isFalse();
  }
}
