package bindery.feed;

import static bindery.raft.ProposalPriority.BULK;
import static bindery.raft.ProposalPriority.LIVE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that resyncs cannot take the feed's whole memory budget. */
final class ByteBudgetTest {
  @Test
  void admits_lastQuarterIsForLiveStreams_whichAreAlsoWokenFirst() {
    List<String> woken = new ArrayList<>();
    ByteBudget budget = new ByteBudget(100);
    budget.take(75);
    assertThat(budget.admits(BULK, () -> woken.add("bulk"))).isFalse();
    assertThat(budget.admits(LIVE, () -> woken.add("never"))).isTrue();
    budget.take(25);
    assertThat(budget.admits(LIVE, () -> woken.add("live"))).isFalse();

    budget.give(50);
    assertThat(woken).containsExactly("live");
    budget.give(1);
    assertThat(woken).containsExactly("live", "bulk");
  }
}
