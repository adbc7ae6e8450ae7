package bindery.feeder;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.feeder.AckListener.Committed;
import bindery.feeder.FeedEntry.LeftOut;
import bindery.feeder.FeedEntry.Lines;
import bindery.feeder.FeedEntry.Skipped;
import bindery.feeder.FeedEntry.Update;
import bindery.feeder.FeedTally.Place;
import bindery.feeder.FeedTally.Settled;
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

final class FeedTallyTest {
  private static final ByteString LEASE =
      ByteString.copyFrom(Ipv6Address.parse("2001:db8::7").toArray());

  private final List<String> rejects = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final FeedTally tally =
      new FeedTally(
          System::nanoTime,
          (lines, lease, reason) -> rejects.add(lease + " " + lines + ": " + reason),
          (lines, message) -> warnings.add(lines + ": " + message));
  private final AckListener listener = tally.begin(Settled.NOTHING);

  private static Optional<FilePosition> behind(long line) {
    return Optional.of(new FilePosition(new FileIdentity(1, 2), 100 * line, line, 100, 0));
  }

  private static Place place(long line) {
    return new Place(1, behind(line));
  }

  private void put(long line, int bytes) {
    Exchange exchange =
        Exchange.newBuilder()
            .addLeases(
                LeaseUpdate.newBuilder().setOperation(LeaseUpdate.Operation.PUT).setAddress(LEASE))
            .build();
    tally.putting(new Update(Lines.of("f", line), exchange), bytes, place(line));
  }

  private void put(long line) {
    put(line, 100);
  }

  private void leaveOut(long line) {
    tally.leftOut(new LeftOut(Lines.of("f", line), "registered"), place(line));
  }

  private static ItemResult result(long sequence, ItemResult.Outcome outcome) {
    return ItemResult.newBuilder().setSequence(sequence).setOutcome(outcome).build();
  }

  private void ack(long first, long through, ItemResult... results) {
    listener.committed(new Committed(first, through, 1, List.of(results), List.of()));
  }

  @Test
  void settled_rowsInFlight_isBehindTheLastAcknowledged() {
    put(2);
    put(3);
    put(4);
    assertThat(tally.settled()).isEqualTo(Settled.NOTHING);
    ack(1, 2);

    assertThat(tally.settled()).isEqualTo(new Settled(2, behind(3)));
    assertThat(tally.isIdle()).isFalse();
  }

  @Test
  void seenBefore_isAskedForAgain_andCountsAsRejectedIfItIsThen() {
    put(2);
    put(3);
    ack(1, 2, result(1, ItemResult.Outcome.SEEN_BEFORE), result(2, ItemResult.Outcome.SEEN_BEFORE));
    assertThat(tally.counts().seenBefore()).isEqualTo(2);
    assertThat(tally.isIdle()).isFalse();
    assertThat(tally.settled()).isEqualTo(new Settled(2, behind(3)));

    assertThat(tally.puttingLost()).isPresent();
    assertThat(tally.puttingLost()).isPresent();
    assertThat(tally.puttingLost()).isEmpty();
    assertThat(tally.isIdle()).isFalse();
    ack(3, 4, result(3, ItemResult.Outcome.REJECTED));

    assertThat(tally.isIdle()).isTrue();
    assertThat(tally.settled()).isEqualTo(new Settled(4, behind(3)));
    FeedTally.Counts counts = tally.counts();
    assertThat(counts.read()).isEqualTo(2);
    assertThat(counts.seenBefore()).isEqualTo(1);
    assertThat(counts.rejected()).isEqualTo(1);
    assertThat(counts.waiting()).isZero();
    assertThat(rejects).hasSize(1);
  }

  // The new resync would take the answer for a lease that the source still has.
  @Test
  void seenBefore_ofTheResyncBefore_isNotAskedForAgain() {
    put(2);
    put(3);
    ack(1, 1, result(1, ItemResult.Outcome.SEEN_BEFORE));
    assertThat(tally.isAwaitingOutcome()).isTrue();
    tally.beginSync();
    assertThat(tally.isAwaitingOutcome()).isFalse();
    ack(2, 2, result(2, ItemResult.Outcome.SEEN_BEFORE));

    assertThat(tally.isAwaitingOutcome()).isFalse();
    assertThat(tally.isIdle()).isTrue();
    assertThat(tally.counts().seenBefore()).isEqualTo(2);
  }

  @Test
  void settled_rowWithoutItemBehindOneInFlight_waitsForThat() {
    put(2);
    tally.malformed(Lines.of("f", 3), place(3));
    leaveOut(4);
    assertThat(tally.settled().position()).isEmpty();
    ack(1, 1);
    assertThat(tally.settled().position()).isEqualTo(behind(4));
    leaveOut(5);

    assertThat(tally.settled()).isEqualTo(new Settled(1, behind(5)));
    assertThat(tally.counts().text())
        .isEqualTo("rows 4, accepted 1, already known 0, rejected 0, malformed 1, left out 2");
  }

  @Test
  void settled_itemsThatStandForNoRow_leaveThePosition() {
    put(2);
    tally.puttingNone();
    ack(1, 2);

    assertThat(tally.settled()).isEqualTo(new Settled(2, behind(2)));
  }

  @Test
  void committed_rejectsAndStale_areCountedAndNamed() {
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
    assertThat(tally.counts().text()).contains("accepted 1, already known 1, rejected 1");
  }

  @Test
  void committed_ofAnEarlierStream_isPassedOver() {
    put(2);
    var unused = tally.begin(new Settled(9, behind(7)));
    put(8);
    ack(1, 1);

    assertThat(tally.settled()).isEqualTo(new Settled(9, behind(7)));
    assertThat(tally.isIdle()).isFalse();
  }

  @Test
  void hasRoom_asManyAsMayBeInFlight_isFalse() {
    for (int i = 0; i < FeedTally.ITEMS_MAX; i++) {
      assertThat(tally.hasRoom()).isTrue();
      put(i + 2L);
    }
    assertThat(tally.hasRoom()).isFalse();
    ack(1, 1);

    assertThat(tally.hasRoom()).isTrue();
  }

  @Test
  void hasRoom_manyOctets_isFalse() {
    put(2, FeedTally.BYTES_MAX);

    assertThat(tally.hasRoom()).isFalse();
  }

  @Test
  void skippedEntryAndWarning_areReported_andTheTallyStaysClean() {
    tally.skipped(new Skipped(Lines.of("f", 1), "a short DUID"), place(2));
    put(2);
    ItemWarning warning = ItemWarning.newBuilder().setSequence(1).setMessage("not indexed").build();
    listener.committed(new Committed(1, 1, 1, List.of(), List.of(warning)));

    assertThat(warnings)
        .containsExactly("f:1: a short DUID; skipped", "f:2: not indexed; the lease is kept");
    assertThat(tally.counts().text()).contains("accepted 1", "skipped 1, with warnings 1");
    assertThat(tally.isClean()).isTrue();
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

    assertThat(tally.isIdle()).as("the resync must wait for the marker").isFalse();
    Item marker = tally.puttingLost().orElseThrow();
    assertThat(marker.getExchange().getLeases(0).getOperation())
        .isEqualTo(LeaseUpdate.Operation.SEEN);
    assertThat(marker.getExchange().getLeases(0).getAddress()).isEqualTo(LEASE);
    ack(2, 2, result(2, ItemResult.Outcome.STALE));
    assertThat(tally.isIdle()).isTrue();
    assertThat(tally.isClean()).isTrue();
    assertThat(tally.counts().skipped()).isEqualTo(1);
  }

  @Test
  void markerThatIsRejectedToo_makesTheResyncIncomplete() {
    put(2);
    ack(1, 1, overLimit(1));
    assertThat(tally.puttingLost()).isPresent();
    ack(2, 2, overLimit(2));

    assertThat(tally.isIdle()).isTrue();
    assertThat(tally.isClean()).isFalse();
  }
}
