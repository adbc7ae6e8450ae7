package bindery.raft.fault;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.raft.fault.FaultPlan.Step;
import bindery.raft.fault.SupervisedCluster.Outage;
import bindery.raft.fault.SupervisedCluster.StoreFault;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs fixed seeds of {@link CombinedFaults}. A change of {@link FaultPlan} may need new ones. */
final class CombinedFaultsTest {
  private static final List<Long> SEEDS = List.of(78L, 79L, 12L, 8L, 3L, 9L, 31L, 46L, 89L, 80L);

  // Other tests share the cores. More clusters would miss their heartbeats, and keep no leader.
  private static final int PARALLEL = 3;

  @Test
  @Tag("slow")
  void fixedSeeds_violateNoGuarantee(@TempDir Path directory) throws Exception {
    assertThat(CombinedFaults.run(SEEDS, PARALLEL, directory)).isEmpty();
  }

  @Test
  void fixedSeeds_haveEveryFault() {
    String plans = SEEDS.stream().map(CombinedFaultsTest::plan).collect(Collectors.joining());

    assertThat(Outage.values()).allSatisfy(outage -> assertThat(plans).contains(outage + " of"));
    assertThat(StoreFault.values())
        .allSatisfy(fault -> assertThat(plans).contains(fault + " store"));
    assertThat(plans).contains("begin to add", "begin a change", "purge the logs");
  }

  @Test
  void fixedSeeds_letAMemberMissAChange() {
    assertThat(plan(79))
        .as("a repaired store must not bring the old list back")
        .containsSubsequence(
            "KILL of 3",
            "change the voters to [1, 2, 3, 4, 5]",
            "DAMAGED store at 3",
            "check that [3] answer");
    assertThat(plan(12))
        .as("a member must vote for members that it does not know")
        .containsSubsequence(
            "LOST_REPLIES of 1",
            "change the voters to [1, 2, 3, 4, 5]",
            "kill all except [1, 4, 5]");
    assertThat(plan(8))
        .as("a learner must vote after a promotion that it has missed")
        .containsSubsequence("begin to promote 6", "ISOLATION of 6", "kill all except [2, 3, 6]");
  }

  private static String plan(long seed) {
    return FaultPlan.generate(seed).stream()
        .map(Step::description)
        .collect(Collectors.joining("\n"));
  }
}
