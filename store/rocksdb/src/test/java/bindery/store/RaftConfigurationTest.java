package bindery.store;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.Bytes;
import bindery.store.model.AppliedIndex;
import bindery.store.model.RaftConfigurationRow;
import bindery.store.rocks.StoreOptions;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the row with the Raft configuration, in a store that has applied entry 5 of term 2. */
final class RaftConfigurationTest {
  private static final RaftConfigurationRow APPLIED = row(2, 5);

  private final Path directory;
  @AutoClose private final BindingStore store;

  RaftConfigurationTest(@TempDir Path directory) {
    this.directory = directory;
    store = BindingStore.open(directory.resolve("store"), StoreOptions.DEFAULT);
    store.applyRaftConfiguration(APPLIED);
  }

  @Test
  void checkpoint_hasTheRow_andPassesItToTheStoreThatInstallsIt() {
    Path checkpoint = directory.resolve("checkpoint");
    assertThat(store.checkpoint(checkpoint)).isEqualTo(APPLIED.position());
    assertThat(BindingStore.readRaftConfiguration(checkpoint)).hasValue(APPLIED);

    try (BindingStore other = BindingStore.open(directory.resolve("other"), StoreOptions.DEFAULT)) {
      other.install(checkpoint);
      assertThat(other.raftConfiguration()).hasValue(APPLIED);
    }
  }

  @Test
  void laterTermWithoutItsConfiguration_hidesTheRow() {
    store.advanceApplied(3, 6);
    store.flush();

    assertThat(store.raftConfiguration()).isEmpty();
    assertThat(BindingStore.readRaftConfiguration(directory.resolve("store"))).isEmpty();
  }

  @Test
  void offer_takesOnlyANewerEntryOfTheTermThatTheStoreHasPassed() {
    store.advanceApplied(2, 9);

    store.offerRaftConfiguration(row(2, 4));
    store.offerRaftConfiguration(row(1, 7));
    store.offerRaftConfiguration(row(2, 10));
    assertThat(store.raftConfiguration()).hasValue(APPLIED);

    store.offerRaftConfiguration(row(2, 7));
    assertThat(store.raftConfiguration()).hasValue(row(2, 7));
    assertThat(store.applied()).isEqualTo(new AppliedIndex(2, 9));
  }

  private static RaftConfigurationRow row(long term, long index) {
    return new RaftConfigurationRow(
        new AppliedIndex(term, index), Bytes.of(new byte[] {(byte) index}));
  }
}
