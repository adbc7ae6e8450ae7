package bindery.store;

import static bindery.store.apply.ApplyFixture.SMALL;
import static bindery.store.row.Schema.LEVEL_MIN;
import static bindery.store.row.Schema.LEVEL_SUPPORTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.log.v1.ClockJump;
import bindery.log.v1.Command;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.LogEntryArbitraries;
import bindery.store.apply.RecordedRows;
import bindery.store.model.AppliedIndex;
import bindery.store.model.StoreException;
import bindery.store.row.MetaKey;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which cluster levels the store runs, and the entries that bootstrap or raise the level. */
final class ClusterLevelTest {
  private static final long START_MILLIS = 1_000 * ApplyFixture.START;
  private static final long HOUR_MILLIS = 3_600_000;

  private final Path directory;

  ClusterLevelTest(@TempDir Path directory) {
    this.directory = directory;
  }

  private static Command setLevel(int level, long millis) {
    return ApplyFixture.level(level).setProposedAtMillis(millis).build();
  }

  private static Command barrier(long millis) {
    return LogEntryArbitraries.barrier().setProposedAtMillis(millis).build();
  }

  @Test
  void program_runsAtMostTwoLevels() {
    assertThat(LEVEL_SUPPORTED - LEVEL_MIN)
        .withFailMessage(
            "A program runs at most two levels, but this one runs %d to %d. Delete the rules of the"
                + " oldest level, append the one-time steps that leave it to StoreMigration, and raise"
                + " Schema.LEVEL_MIN.",
            LEVEL_MIN, LEVEL_SUPPORTED)
        .isBetween(0, 1);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, LEVEL_MIN - 1})
  void bootstrapAtAnOldLevel_isRefusedAndWritesNothing(int level) {
    try (BindingStore store = BindingStore.open(directory, SMALL)) {
      assertRefused(store, setLevel(level, START_MILLIS), level);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, LEVEL_MIN - 1})
  void storeOfAnOldLevel_refusesEvenARaiseAndWritesNothing(int level) {
    try (ApplyFixture old = new ApplyFixture(directory)) {
      old.writeRows((rows, batch) -> batch.put(MetaKey.LEVEL, level));
      // The step of cluster time would be written before the command.
      long later = START_MILLIS + 1_000 * ApplyFixture.NOW + HOUR_MILLIS;
      assertRefused(old.store(), barrier(later), level);
      old.restart();
      assertRefused(old.store(), setLevel(LEVEL_SUPPORTED, later), level);
    }
  }

  private static void assertRefused(BindingStore store, Command command, int level) {
    RecordedRows before = RecordedRows.of(store);

    assertThatThrownBy(() -> store.apply(1, store.applied().index() + 1, command))
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("has level %d (expected %d or above)", level, LEVEL_MIN);

    assertThat(RecordedRows.of(store)).isEqualTo(before);
  }

  @Test
  void entriesUpToTheBootstrap_areNoJumpOfClusterTime() {
    try (BindingStore store = BindingStore.open(directory, SMALL)) {
      store.apply(1, 0, barrier(START_MILLIS));
      store.apply(1, 1, setLevel(LEVEL_SUPPORTED, START_MILLIS + HOUR_MILLIS));

      try (StoreView view = store.view()) {
        assertThat(view.clusterTimeMillis()).isEqualTo(START_MILLIS + HOUR_MILLIS);
        assertThat(view.clockJump()).isEqualTo(ClockJump.getDefaultInstance());
      }
    }
  }

  @Test
  void entryThatRaisesTheLevel_isOnDiskWhenItIsApplied() {
    try (BindingStore store = BindingStore.open(directory, SMALL)) {
      store.apply(1, 0, setLevel(LEVEL_SUPPORTED, START_MILLIS));
      assertThat(BindingStore.readAppliedIndex(directory)).isEqualTo(new AppliedIndex(1, 0));

      // The store leaves it to the node to check that the members support a new level.
      store.apply(1, 1, setLevel(LEVEL_SUPPORTED + 1, START_MILLIS));
      assertThat(BindingStore.readAppliedIndex(directory)).isEqualTo(new AppliedIndex(1, 1));

      store.apply(1, 2, setLevel(LEVEL_SUPPORTED + 1, START_MILLIS));
      store.apply(1, 3, barrier(START_MILLIS));
      assertThat(store.flushed())
          .as("after entries that raise nothing")
          .isEqualTo(new AppliedIndex(1, 1));
    }
  }
}
