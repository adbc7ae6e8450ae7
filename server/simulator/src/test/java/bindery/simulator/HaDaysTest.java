package bindery.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.GeneratedCases;
import bindery.simulator.day.Day;
import bindery.simulator.judge.Score;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@code kea-ha} on days with reordered updates, partitions and unreported changes. */
@Tag("slow")
final class HaDaysTest {
  @Test
  @SuppressWarnings("try") // closing the log is its only use
  void cluster_afterFailuresAndAReconciliation_equalsTheServers() throws InterruptedException {
    List<String> seeds =
        ParallelDays.seeds(Day.FIRST_HA_SEED, Day.FIRST_HA_SEED + GeneratedCases.count(100) - 1);
    try (ProductLog unused = ProductLog.off()) {
      for (DayResult result : ParallelDays.play(seeds, each -> {})) {
        assertThat(result.scores().faults())
            .as("deploy/simulate tell %s", result.day())
            .doesNotContain(Score.UNREPAIRED, Score.CRASH);
      }
    }
  }
}
