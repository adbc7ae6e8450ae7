package bindery.feed;

import static bindery.raft.model.ProposalPriority.BULK;
import static bindery.raft.model.ProposalPriority.LIVE;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.raft.model.ProposalPriority;
import bindery.v1.Batch;
import bindery.v1.BeginSync;
import bindery.v1.EndSync;
import bindery.v1.Exchange;
import bindery.v1.Item;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks which batches of a stream count as bulk. */
final class StreamPriorityTrackerTest {
  private static final Item BEGIN =
      Item.newBuilder().setBeginSync(BeginSync.getDefaultInstance()).build();
  private static final Item END =
      Item.newBuilder().setEndSync(EndSync.getDefaultInstance()).build();
  private static final Item UPDATE =
      Item.newBuilder().setExchange(Exchange.getDefaultInstance()).build();
  private static final Item COPY =
      Item.newBuilder().setExchange(Exchange.newBuilder().setCopy(true)).build();

  private static List<ProposalPriority> priorities(boolean isResyncOpen, Item... onePerBatch) {
    StreamPriorityTracker tracker = new StreamPriorityTracker(isResyncOpen);
    return Stream.of(onePerBatch)
        .map(
            item -> {
              tracker.observe(Batch.newBuilder().addItems(item).build());
              return tracker.priority();
            })
        .toList();
  }

  @Test
  void priority_fileIsImportedAndThenFollowed_isBulkOnlyDuringTheResync() {
    assertThat(priorities(false, UPDATE, BEGIN, UPDATE, END, UPDATE))
        .containsExactly(LIVE, BULK, BULK, LIVE, LIVE);
  }

  @Test
  void priority_resyncResumesOnANewStream_isBulk() {
    assertThat(priorities(true, COPY, COPY)).containsExactly(BULK, BULK);
  }

  @Test
  void priority_liveUpdatesBetweenTheCopies_isLive() {
    assertThat(priorities(false, BEGIN, COPY, UPDATE, COPY))
        .containsExactly(BULK, BULK, LIVE, LIVE);
  }
}
