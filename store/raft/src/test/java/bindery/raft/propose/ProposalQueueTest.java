package bindery.raft.propose;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.raft.model.ProposalPriority;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the order in which waiting proposals are admitted. */
final class ProposalQueueTest {
  private final ProposalQueue<String> queue = new ProposalQueue<>();

  private void add(String... proposals) {
    for (String proposal : proposals) {
      queue.add(proposal, proposal.startsWith("b") ? ProposalPriority.BULK : ProposalPriority.LIVE);
    }
  }

  private List<String> drain() {
    return Stream.generate(queue::next).limit(queue.size()).toList();
  }

  @Test
  void next_liveOvertakesBulkButEveryFifthTurnIsBulk() {
    add("b1", "b2", "b3", "l1", "l2", "l3", "l4", "l5", "l6");

    assertThat(drain()).containsExactly("l1", "l2", "l3", "l4", "b1", "l5", "l6", "b2", "b3");
  }

  @Test
  void next_liveTurnsWithoutWaitingBulk_earnBulkNothing() {
    add("l1", "l2", "l3", "l4", "l5");
    assertThat(drain()).hasSize(5);
    add("b1", "l6");

    assertThat(drain()).containsExactly("l6", "b1");
  }

  @Test
  void removeWhile_takesTheOldestOfEachPriority() {
    add("b1", "l1", "b2", "l2");

    assertThat(queue.removeWhile(name -> name.endsWith("1"))).containsExactly("l1", "b1");
    assertThat(drain()).containsExactly("l2", "b2");
  }
}
