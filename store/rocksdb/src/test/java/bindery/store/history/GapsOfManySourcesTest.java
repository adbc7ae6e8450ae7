package bindery.store.history;

import static bindery.store.apply.ApplyFixture.NOW;
import static bindery.store.apply.ApplyFixture.START;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Command;
import bindery.log.v1.RemoveSource;
import bindery.log.v1.Settings;
import bindery.log.v1.SourceGap;
import bindery.store.apply.ApplyFixture;
import bindery.store.rocks.RowIterator;
import bindery.store.row.ColumnFamily;
import bindery.store.row.MetaKey;
import bindery.store.source.SourceGapLog;
import bindery.store.source.SourceGapRows;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that each source has its own gaps from level 12 on, and keeps those of level 11. */
@Tag("slow")
final class GapsOfManySourcesTest extends TimelineTestBase {
  GapsOfManySourcesTest(@TempDir Path directory) {
    super(directory);
  }

  private void startAtLevel(int level) {
    cluster.writeRows((rows, batch) -> batch.put(MetaKey.LEVEL, level));
  }

  private void raiseLevel() {
    assertThat(cluster.apply(ApplyFixture.level(12)).hasRefusal()).isFalse();
  }

  private ApplyFixture.Feed follow(String source) {
    ApplyFixture.Feed feed = cluster.feed(source, "one");
    resync(feed, 0);
    confirm(feed, 0, 0);
    return feed;
  }

  /** Confirms the time until {@code time}, and leaves a gap of two seconds after it. */
  private void interrupt(ApplyFixture.Feed feed, long time) {
    confirm(feed, 0, time);
    confirm(feed, time + 2, time + 5);
  }

  private void remove(String source) {
    Command.Builder command =
        Command.newBuilder().setRemoveSource(RemoveSource.newBuilder().setSource(source));
    assertThat(cluster.apply(command).hasRefusal()).isFalse();
  }

  private List<String> sourcesWithRows() {
    List<String> names = new ArrayList<>();
    cluster.writeRows(
        (reader, batch) -> {
          try (RowIterator rows =
              reader.prefix(ColumnFamily.META, new byte[] {SourceGapRows.KEY_TYPE})) {
            while (rows.next()) {
              names.add(new String(rows.key(), StandardCharsets.UTF_8).substring(1));
            }
          }
        });
    return names;
  }

  private List<SourceGap> storedGaps(String source) {
    List<SourceGap> gaps = new ArrayList<>();
    cluster.writeRows((reader, batch) -> gaps.addAll(new SourceGapRows(reader).of(source)));
    return gaps;
  }

  // At level 11, the two first gaps and the nearest interruptions share the one row.
  @ParameterizedTest
  @CsvSource({"11, 998", "12, 1010"})
  void moreGapsThanOneRowHolds_stayApartFromLevel12(int level, int expected) {
    startAtLevel(level);
    List<ApplyFixture.Feed> feeds = List.of(follow("east"), follow("west"));
    int count = SourceGapLog.GAPS_MAX + 10;
    for (int gap = 1; gap <= count; gap++) {
      interrupt(feeds.get(gap % 2), 10L * gap);
    }
    long end = 10L * count + 5;
    feeds.forEach(feed -> confirm(feed, 0, end + 5));

    assertThat(unknown(1, end)).hasSize(expected);
  }

  @Test
  void finalize_keepsTheGapsOfLevel11_alsoOfARemovedSource() {
    startAtLevel(11);
    ApplyFixture.Feed east = follow("east");
    ApplyFixture.Feed west = follow("west");
    interrupt(east, 10);
    interrupt(west, 20);
    interrupt(east, 30);
    confirm(west, 0, 40);
    remove("west");
    confirm(east, 0, 50);
    List<String> before = unknown(1, 45);
    List<SourceGap> ofWest = storedGaps("west");
    assertThat(before).hasSizeGreaterThanOrEqualTo(3);
    assertThat(sourcesWithRows()).isEmpty();

    raiseLevel();

    assertThat(unknown(1, 45)).isEqualTo(before);
    assertThat(storedGaps("west")).isEqualTo(ofWest);
    assertThat(sourcesWithRows()).containsExactly("east", "west");
  }

  @Test
  void rowOfARemovedSource_endsWithTheRetentionTime() {
    cluster.settings(Settings.newBuilder().setRetainHistorySeconds(DAY).setRetainEndedSeconds(60));
    ApplyFixture.Feed east = follow("east");
    // The retention time moves only when the purge deletes something.
    send(east, 1, at(1, X).put(P, 60, 60).item());
    interrupt(follow("west"), 10);
    remove("west");
    interrupt(east, 20);
    assertThat(sourcesWithRows()).containsExactly("east", "west");

    confirm(east, 0, 2 * DAY);
    purgeAt(2 * DAY);
    interrupt(east, 2 * DAY + 10);

    assertThat(sourcesWithRows()).containsExactly("east");
    assertThat(storedGaps("west")).isEmpty();
    assertThat(storedGaps("east")).isNotEmpty().allMatch(gap -> gap.getUntil() > START + NOW + DAY);
  }
}
