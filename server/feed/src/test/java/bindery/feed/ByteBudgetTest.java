package bindery.feed;

import static bindery.raft.model.ProposalPriority.BULK;
import static bindery.raft.model.ProposalPriority.LIVE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that resyncs cannot take the feed's whole memory budget. */
final class ByteBudgetTest {
  @Test
  void tryAdmit_lastQuarterIsForLiveStreams_whichAreAlsoWokenFirst() {
    List<String> woken = new ArrayList<>();
    ByteBudget budget = new ByteBudget(100);
    budget.acquire(75);
    assertThat(budget.tryAdmit(BULK, () -> woken.add("bulk"))).isFalse();
    assertThat(budget.tryAdmit(LIVE, () -> woken.add("never"))).isTrue();
    budget.acquire(25);
    assertThat(budget.tryAdmit(LIVE, () -> woken.add("live"))).isFalse();

    budget.release(50);
    assertThat(woken).containsExactly("live");
    budget.release(1);
    assertThat(woken).containsExactly("live", "bulk");
  }
}
