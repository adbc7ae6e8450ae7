package bindery.store.source;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Source;
import bindery.log.v1.SourceGap;
import bindery.log.v1.SourceGap.Reason;
import bindery.log.v1.SourceGaps;
import bindery.store.RocksDbFixture;
import bindery.store.StoreView;
import bindery.store.model.ClusterTime;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RowReader;
import bindery.store.row.MetaKey;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests which gaps are joined when the one row of level 11 is full. The recorded logs never have
 * that many gaps. These results are released, and must not change.
 */
final class SourceGapLogTest {
  private static final long FIRST = 1_750_000_000L;
  private static final long NOW = FIRST + 1_000_000;
  private static final SourceGap ADDED = gap("new", Reason.MISSED, NOW - 10, NOW);

  private final Path directory;

  SourceGapLogTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @Test
  void fullLog_joinsTheNearestGapsOfOneSource_andTheOldestAtEqualDistance() {
    List<SourceGap> gaps = fullLog(i -> i % 2 == 0 ? "even" : "odd");
    gaps.set(7, gaps.get(7).toBuilder().setSince(FIRST + 650).setReason(Reason.SILENT).build());
    gaps.set(20, gaps.get(20).toBuilder().setSince(FIRST + 1_950).build());

    List<SourceGap> expected = new ArrayList<>(gaps);
    expected.set(7, gap("odd", Reason.MISSED, FIRST + 500, FIRST + 710));
    expected.remove(5);
    expected.add(ADDED);
    assertThat(afterOneMoreGap(gaps)).isEqualTo(expected);
  }

  @Test
  void fullLog_withOneGapForEachSource_joinsTheOldestTwoForAllSources() {
    List<SourceGap> gaps = fullLog(i -> "source-" + i);

    List<SourceGap> expected = new ArrayList<>(gaps.subList(2, gaps.size()));
    expected.add(0, gap("", Reason.MISSED, FIRST, FIRST + 110));
    expected.add(ADDED);
    assertThat(afterOneMoreGap(gaps)).isEqualTo(expected);
  }

  /** Returns a gap of 10 s in every 100 s. */
  private static List<SourceGap> fullLog(IntFunction<String> sourceOfGap) {
    List<SourceGap> gaps = new ArrayList<>();
    for (int i = 0; i < SourceGapLog.GAPS_MAX; i++) {
      gaps.add(gap(sourceOfGap.apply(i), Reason.NOT_FED, FIRST + 100L * i, FIRST + 100L * i + 10));
    }
    return gaps;
  }

  private static SourceGap gap(String source, Reason reason, long since, long until) {
    return SourceGap.newBuilder()
        .setSource(source)
        .setReason(reason)
        .setSince(since)
        .setUntil(until)
        .build();
  }

  private List<SourceGap> afterOneMoreGap(List<SourceGap> stored) {
    try (RocksDbFixture database = new RocksDbFixture(directory)) {
      database.write(
          batch ->
              batch.put(MetaKey.SOURCE_GAPS, SourceGaps.newBuilder().addAllGaps(stored).build()));
      read(
          database,
          reader -> {
            SourceGapLog log = new SourceGapLog(reader, ClusterTime.ofUnixSeconds(NOW));
            log.addMissed(Source.newBuilder().setName(ADDED.getSource()).build(), ADDED.getSince());
            database.write(log::writeTo);
          });
      List<SourceGap> after = new ArrayList<>();
      read(database, reader -> after.addAll(new SourceGapRows(reader).shared()));
      return after;
    }
  }

  private static void read(RocksDbFixture database, Consumer<RowReader> action) {
    try (StoreView view = database.view()) {
      PinnedSnapshot pinned = view.pin();
      try {
        action.accept(pinned.reader());
      } finally {
        pinned.release();
      }
    }
  }
}
