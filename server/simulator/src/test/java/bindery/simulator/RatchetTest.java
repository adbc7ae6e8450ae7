package bindery.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.Checkout;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Fails if a simulated day has become worse than its recorded scores. {@code -Dsimulated.days} sets
 * how many seeds it plays.
 */
final class RatchetTest {
  private static final int RATCHET_DAYS = 1_000;
  private static final int BASELINE_DAYS = 2_000;
  private static final String RECORD_AGAIN =
      "the simulator plays these seeds differently now; record both files again, as docs/internals/simulator.md describes";

  private static List<DayResult> read(String name) throws IOException {
    return DayResult.read(Checkout.file("server/simulator/" + name));
  }

  @Test
  @SuppressWarnings("try") // closing the log is its only use
  @Tag("slow")
  void days_areNoWorseThanRecorded() throws IOException, InterruptedException {
    int count = Integer.getInteger("simulated.days", 8);
    assertThat(count).as("-Dsimulated.days").isBetween(1, RATCHET_DAYS);
    List<DayResult> current;
    try (ProductLog unused = ProductLog.off()) {
      current = ParallelDays.play(ParallelDays.seeds(1, count), result -> {});
    }
    Comparison comparison = new Comparison(read("ratchet.txt"), current);
    comparison.describe().forEach(System.out::println);

    assertThat(comparison.findOtherDays()).as(RECORD_AGAIN).isEmpty();
    assertThat(comparison.findRegressions()).isEmpty();
  }

  @Test
  void recordings_haveAllSeeds_andTheSameDays() throws IOException {
    List<DayResult> baseline = read("baseline.txt");
    List<DayResult> ratchet = read("ratchet.txt");

    assertThat(baseline).map(DayResult::day).isEqualTo(ParallelDays.seeds(1, BASELINE_DAYS));
    assertThat(ratchet).map(DayResult::day).isEqualTo(ParallelDays.seeds(1, RATCHET_DAYS));
    assertThat(new Comparison(baseline, ratchet).findOtherDays()).as(RECORD_AGAIN).isEmpty();
  }

  @Test
  void ratchet_hasNoCrashAndNoWarningOnACalmDay() throws IOException {
    List<DayResult> ratchet = read("ratchet.txt");

    assertThat(new Comparison(ratchet, ratchet).findRegressions()).isEmpty();
  }
}
