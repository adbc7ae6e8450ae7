package bindery.feeder.tail;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ServerList;
import bindery.feeder.CoverageSupport;
import bindery.feeder.FeedEntry.LineRange;
import bindery.feeder.FeedEntry.Update;
import bindery.kea.FakeCluster;
import bindery.v1.Coverage;
import bindery.v1.Exchange;
import bindery.v1.Item;
import bindery.v1.LeaseUpdate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a tailer confirms and dates only what it saw in time. */
final class TailerCoverageTest {
  private static final long START = 1_800_000_000;
  private static final Update END =
      new Update(
          LineRange.NONE,
          Exchange.newBuilder()
              .addLeases(LeaseUpdate.newBuilder().setOperation(LeaseUpdate.Operation.END))
              .build());

  private long now = START;

  private TailerCoverage atLevel(int level) throws Exception {
    try (FakeCluster cluster = new FakeCluster();
        ServerList servers = new ServerList(List.of(cluster.address()))) {
      cluster.setLevel(level);
      CoverageSupport support =
          new CoverageSupport(new AdminClient(servers, Duration.ofMinutes(1)));
      var unused = support.refresh();
      return new TailerCoverage(support, () -> Instant.ofEpochSecond(now), Duration.ofSeconds(1));
    }
  }

  @Test
  void takeDue_frozenAfterRead_confirmsOnlyTheTimeBeforeIt() throws Exception {
    TailerCoverage coverage = atLevel(6);
    coverage.onResyncBegun();
    now += 10;
    coverage.beforeRead();
    assertThat(coverage.takeDue()).isEmpty();
    now += 600;
    coverage.onEndOfFile();

    assertThat(coverage.takeDue().map(Item::getCoverage))
        .contains(Coverage.newBuilder().setSince(START).setUntil(START + 9).build());
    assertThat(coverage.takeDue()).isEmpty();
  }

  @Test
  void takeDue_belowLevel6_isEmpty() throws Exception {
    TailerCoverage coverage = atLevel(5);
    coverage.beforeRead();
    coverage.onEndOfFile();

    assertThat(coverage.takeDue()).isEmpty();
  }

  @Test
  void withEndTimes_datesOnlyRowsThatWereJustWritten() throws Exception {
    TailerCoverage coverage = atLevel(6);
    assertThat(coverage.withEndTimes(END)).isEqualTo(END);
    coverage.beforeRead();
    coverage.onEndOfFile();

    now++;
    assertThat(((Update) coverage.withEndTimes(END)).exchange().getLeases(0).getEndedAt())
        .isEqualTo(now);
    now++;
    assertThat(coverage.withEndTimes(END)).isEqualTo(END);
  }
}
