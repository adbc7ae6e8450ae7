package bindery.store.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Command;
import bindery.model.DhcpTime;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ApplyModelTest;
import bindery.store.apply.ApplyReplayTest;
import bindery.store.apply.LogEntryArbitraries;
import bindery.store.row.ColumnFamily;
import bindery.store.row.Keys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/**
 * Tests that a purge that starts at the tracked bound removes the same rows as one that starts at
 * the first key.
 */
class RowBoundsTest {
  private static final byte[] FIRST_KEY = new byte[0];

  @Provide
  Arbitrary<List<LogEntryArbitraries.Action>> histories() {
    return LogEntryArbitraries.actions().list().ofMinSize(20).ofMaxSize(150);
  }

  @Property(tries = 20, edgeCases = EdgeCasesMode.NONE)
  void purge_anyHistory_matchesFullScan(
      @ForAll("histories") List<LogEntryArbitraries.Action> history) throws IOException {
    Path directory = Files.createTempDirectory("bindery-expiry");
    try (BindingStore store = open(directory.resolve("store"));
        BindingStore reference = open(directory.resolve("plain"))) {
      List<Command> log = ApplyReplayTest.log(history);
      for (int index = 0; index < log.size(); index++) {
        Command command = log.get(index);
        try (StoreView view = reference.view()) {
          bounds(view).advanceExpiry(FIRST_KEY);
        }
        assertThat(store.apply(1, index, command)).isEqualTo(reference.apply(1, index, command));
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

  private static BindingStore open(Path directory) {
    return BindingStore.open(directory, ApplyFixture.SMALL, ApplyModelTest.APPLIER);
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
    long cutoff =
        DhcpTime.ofUnixMillis(view.clusterTimeMillis())
            - StoreSettings.retainEndedSeconds(view.settings());
    return !rows.headSet(HexFormat.of().formatHex(Keys.expiryFrom(cutoff))).isEmpty();
  }
}
