package bindery.feed;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Command;
import bindery.log.v1.OpenResult;
import bindery.log.v1.Result;
import bindery.v1.Open;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class LostUpdatesTest {
  private static final ByteString FIRST = ByteString.copyFromUtf8("incarnation no 1");
  private static final ByteString SECOND = ByteString.copyFromUtf8("incarnation no 2");

  @Test
  void areShownBy_onlyALowerSequenceAboveZeroInTheSameIncarnation() {
    Open open = open("kea1", 5);

    assertThat(LostUpdates.areShownBy(open, stored(FIRST, 1))).isTrue();
    assertThat(LostUpdates.areShownBy(open, stored(FIRST, 4))).isTrue();
    assertThat(LostUpdates.areShownBy(open, stored(FIRST, 5))).as("nothing lost").isFalse();
    assertThat(LostUpdates.areShownBy(open, stored(FIRST, 6))).as("a lost Ack").isFalse();
    assertThat(LostUpdates.areShownBy(open, stored(FIRST, 0))).as("a removal").isFalse();
    assertThat(LostUpdates.areShownBy(open, stored(SECOND, 4))).as("a restore").isFalse();
    assertThat(LostUpdates.areShownBy(Open.getDefaultInstance(), stored(FIRST, 4)))
        .as("a feeder that reports nothing")
        .isFalse();
  }

  @Test
  void forceResync_reportsForOneIncarnation_proposeTheSameNewOne() {
    ByteString proposed = proposedFor(open("kea1", 5), stored(FIRST, 4));

    assertThat(proposed).hasSize(16).isNotEqualTo(FIRST);
    assertThat(proposedFor(open("kea2", 90), stored(FIRST, 7))).isEqualTo(proposed);
    assertThat(proposedFor(open("kea1", 5), stored(proposed, 4))).isNotIn(proposed, FIRST);
  }

  private static ByteString proposedFor(Open open, OpenResult stored) {
    List<Command> commands = new ArrayList<>();
    var unused =
        LostUpdates.forceResync(
            command -> {
              commands.add(command);
              return CompletableFuture.completedFuture(Result.getDefaultInstance());
            },
            open,
            stored);
    assertThat(commands).hasSize(1);
    return commands.get(0).getForceResync().getIncarnation();
  }

  private static Open open(String source, long acknowledged) {
    return Open.newBuilder()
        .setSource(source)
        .setFeeder("live")
        .setAcknowledgedIncarnation(FIRST)
        .setAcknowledgedSequence(acknowledged)
        .build();
  }

  private static OpenResult stored(ByteString incarnation, long sequence) {
    return OpenResult.newBuilder().setIncarnation(incarnation).setLastSequence(sequence).build();
  }
}
