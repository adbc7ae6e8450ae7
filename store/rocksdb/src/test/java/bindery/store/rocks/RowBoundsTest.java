package bindery.store.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.DhcpTime;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.store.apply.RandomLog;
import bindery.store.row.ColumnFamily;
import bindery.store.row.Keys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/**
 * Tests that a purge that starts at the tracked bound removes the same rows as one that starts at
 * the first key.
 */
class RowBoundsTest {
  private static final byte[] FIRST_KEY = new byte[0];

  @Property(tries = 20, edgeCases = EdgeCasesMode.NONE)
  void purge_anyHistory_matchesFullScan(@ForAll long seed) throws IOException {
    RandomLog log = new RandomLog(seed);
    Path directory = Files.createTempDirectory("bindery-expiry");
    try (BindingStore store = log.open(directory.resolve("store"));
        BindingStore reference = log.open(directory.resolve("plain"))) {

      for (int index = 0; index < 150; index++) {
        RandomLog.Entry entry = log.applyNext(store);
        try (StoreView view = reference.view()) {
          bounds(view).advanceExpiry(FIRST_KEY);
        }
        assertThat(entry.result()).isEqualTo(reference.apply(1, index, entry.command()));
        try (StoreView view = store.view();
            StoreView expected = reference.view()) {
          SortedSet<String> rows = expiryKeys(view);
          assertThat(rows).isEqualTo(expiryKeys(expected));
          String start = HexFormat.of().formatHex(bounds(view).expiryStart());
          assertThat(rows.headSet(start)).isEmpty();
          assertThat(view.isPurgeDue() || !isDue(view, rows)).isTrue();
        }
      }
    } finally {
      try (Stream<Path> all = Files.walk(directory)) {
        for (Path file : all.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  private static RowBounds bounds(StoreView view) {
    PinnedSnapshot pinned = view.pin();
    try {
      return pinned.database().bounds();
    } finally {
      pinned.release();
    }
  }

  private static SortedSet<String> expiryKeys(StoreView view) {
    SortedSet<String> keys = new TreeSet<>();
    PinnedSnapshot pinned = view.pin();
    try (RowIterator range = pinned.reader().all(ColumnFamily.EXPIRY)) {
      while (range.next()) {
        keys.add(HexFormat.of().formatHex(range.key()));
      }
    } finally {
      pinned.release();
    }
    return keys;
  }

  private static boolean isDue(StoreView view, SortedSet<String> rows) {
    // The purge ignores a recent jump of cluster time.
    long jump = view.clockJump().getHoldMillis() > 0 ? view.clockJump().getAheadMillis() : 0;
    long cutoff =
        DhcpTime.ofUnixMillis(view.clusterTimeMillis() - jump)
            - StoreSettings.retainEndedSeconds(view.settings());
    return !rows.headSet(HexFormat.of().formatHex(Keys.expiryFrom(cutoff))).isEmpty();
  }
}
