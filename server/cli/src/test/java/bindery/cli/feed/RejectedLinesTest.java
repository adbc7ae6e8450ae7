package bindery.cli.feed;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.feeder.FeedEntry.LineRange;
import org.junit.jupiter.api.Test;

final class RejectedLinesTest {
  @Test
  void lines_reportedOutOfOrder_areTheFirstOfTheInput() {
    RejectedLines rejected = new RejectedLines();
    for (int line = 500; line >= 1; line--) {
      rejected.rejected(LineRange.of("f.2", line), "", "bad");
    }
    rejected.rejected(LineRange.of("f", 1), "", "bad");

    assertThat(rejected.lines())
        .hasSize(RejectedLines.REJECTS_MAX + 1)
        .startsWith("f.2:1: bad", "f.2:2: bad")
        .endsWith("f.2:100: bad", "further rejected lines are counted but not shown");
  }
}
