package bindery.raft.checkpoint;

import static bindery.raft.DirectoryFiles.contents;
import static bindery.raft.DirectoryFiles.copy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.base.DurableFiles;
import bindery.base.Member;
import bindery.log.v1.Command;
import bindery.log.v1.Link;
import bindery.raft.OldLevel;
import bindery.raft.Replica;
import bindery.raft.TestCluster;
import bindery.raft.model.MemberChange;
import bindery.raft.model.OldClusterException;
import bindery.raft.storage.DiskReserve;
import bindery.raft.storage.OldData;
import bindery.raft.storage.QuorumLossRecovery;
import bindery.raft.storage.StoreConversion;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.store.migrate.StoreMigration;
import bindery.store.rocks.StoreOptions;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the start of a node whose store has an old level. */
@Tag("slow")
class OldStoreReplacerTest {
  private static final String OLD_STORE = "store-of-level-5";

  private final Path directory;

  OldStoreReplacerTest(@TempDir Path directory) {
    this.directory = directory;
  }

  /** Leaves n1 killed with an old store that has the link "flushed", and "logged" in its log. */
  private Path killWithOldStore(TestCluster cluster) throws Exception {
    Replica n1 = cluster.startAll().get("n1");
    TestCluster.propose(n1, TestCluster.link("flushed"));
    n1.snapshot().get(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    cluster.awaitApplied(TestCluster.propose(n1, TestCluster.link("logged")).getRevision());
    Path data = cluster.dataDirectory("n1");
    Path killed = directory.resolve("killed");
    copy(data, killed);
    cluster.stop("n1");
    DurableFiles.delete(data);
    Files.move(killed, data);
    OldLevel.setOnStopped(data);
    return data;
  }

  private static void assertConverted(TestCluster cluster, Path data) throws Exception {
    assertReplaced(cluster, data, BindingStore.LEVEL_MIN);
  }

  private static void assertReplaced(TestCluster cluster, Path data, int level) throws Exception {
    Replica n1 = cluster.start("n1");
    TestCluster.propose(n1, TestCluster.link("new"));
    n1.barrier().get(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    assertThat(TestCluster.links(n1)).containsOnly("flushed", "logged", "new");
    try (StoreView view = n1.store().view()) {
      assertThat(view.level()).isEqualTo(level);
    }
    assertThat(StoreMigration.readLevel(data.resolve(OLD_STORE))).isEqualTo(OldLevel.LEVEL);
    assertThat(data.resolve("converting")).doesNotExist();
    assertThat(data.resolve("converted")).doesNotExist();
    assertThat(cluster.failures()).isEmpty();
  }

  // Creating and deleting the new store changes only the times of directories.
  private static Map<String, String> files(Path data) throws IOException {
    Map<String, String> files = contents(data);
    files.keySet().removeIf(path -> Files.isDirectory(data.resolve(path)));
    return files;
  }

  @Test
  void soleMember_convertsACopyAndKeepsTheOldStore() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1)) {
      Path data = killWithOldStore(cluster);
      Map<String, String> oldStore = files(data.resolve("store"));

      assertConverted(cluster, data);

      assertThat(files(data.resolve(OLD_STORE))).isEqualTo(oldStore);
    }
  }

  @Test
  void soleMember_thatConvertsAgain_appliesLaterEntriesByTheNewRules() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1)) {
      Path data = killWithOldStore(cluster);
      Command.Builder batch = Command.newBuilder().setLevel(1); // the old level refused batches
      batch
          .getChangeLinksBuilder()
          .addChangesBuilder()
          .setPut(TestCluster.link("later").getPutLink());
      TestCluster.propose(cluster.start("n1"), batch.build());
      cluster.stop("n1");
      DurableFiles.delete(data.resolve("store"));
      Files.move(data.resolve(OLD_STORE), data.resolve("store"));

      Replica n1 = cluster.start("n1");

      TestCluster.propose(n1, TestCluster.barrier());
      assertThat(TestCluster.links(n1)).containsOnly("flushed", "logged", "later");
    }
  }

  @Test
  void voter_withALearner_refusesAndCanBeRecovered() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1).startAll()) {
      Member learner = cluster.joiningMember("n2");
      cluster.start("n2");
      cluster
          .get("n1")
          .changeMembers(new MemberChange.Add(learner.name(), learner.address()))
          .get(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      cluster.stopAll();
      Path data = cluster.dataDirectory("n1");
      OldLevel.setOnStopped(data);

      assertThatThrownBy(() -> cluster.start("n1")).hasMessageContaining("bindery recover");

      Path recovered = directory.resolve("recovered");
      var unused =
          QuorumLossRecovery.recover(
              data, Set.of("n2"), new QuorumLossRecovery.Target(recovered, Optional.empty(), "m1"));
      assertThat(StoreMigration.readLevel(recovered.resolve("store")))
          .isEqualTo(BindingStore.LEVEL_MIN);
    }
  }

  /** The states that a crash can leave. */
  enum Crash {
    WHILE_CONVERTING,
    BEFORE_THE_OLD_STORE_IS_MOVED,
    AFTER_THE_OLD_STORE_IS_MOVED
  }

  @ParameterizedTest
  @EnumSource
  void soleMember_afterACrash_finishesTheConversion(Crash crash) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1)) {
      Path data = killWithOldStore(cluster);
      switch (crash) {
        case WHILE_CONVERTING -> copy(data.resolve("store"), data.resolve("converting"));
        // This copy is outdated, as if the previous version had run the old store since.
        case BEFORE_THE_OLD_STORE_IS_MOVED ->
            BindingStore.open(data.resolve("converted"), StoreOptions.DEFAULT).close();
        case AFTER_THE_OLD_STORE_IS_MOVED -> {
          StoreConversion.convertInto(data.resolve("converted"), OldData.find(data).orElseThrow());
          Files.move(data.resolve("store"), data.resolve(OLD_STORE));
        }
      }

      assertConverted(cluster, data);
    }
  }

  @Test
  void soleMember_withADamagedLog_changesNothing() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1)) {
      Path data = killWithOldStore(cluster);
      damageLogEntry(data, "flushed");
      Map<String, String> before = files(data);

      assertThatThrownBy(() -> cluster.start("n1"))
          .hasMessageContainingAll("cannot convert the data of level 5", "The data is unchanged");

      assertThat(files(data)).isEqualTo(before);
    }
  }

  private static void damageLogEntry(Path data, String text) throws IOException {
    try (Stream<Path> all = Files.walk(data.resolve("raft"))) {
      Path segment =
          all.filter(file -> file.toString().contains("log_inprogress")).findAny().orElseThrow();
      int offset = Files.readString(segment, StandardCharsets.ISO_8859_1).indexOf(text);
      try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
        file.seek(offset);
        file.write('?');
      }
    }
  }

  @Test
  void member_whosePeersHaveASupportedLevel_fetchesTheirStore() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3)) {
      assertReplaced(cluster, killWithOldStore(cluster), BindingStore.LEVEL_SUPPORTED);
    }
  }

  @Test
  void member_whosePeersAreOldToo_refusesPermanentlyAndChangesNothing() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3)) {
      Path data = killWithOldStore(cluster);
      cluster.stop("n3");
      // Without a quorum, the member applies no entry, and so does not notice its level.
      OldLevel.setOnRunning(cluster.get("n2"));
      Map<String, String> before = files(data);

      assertThatThrownBy(() -> cluster.start("n1"))
          .isInstanceOf(OldClusterException.class)
          .hasMessageContainingAll("has level 5", "bindery upgrade finalize", "bindery recover");

      assertThat(files(data)).isEqualTo(before);
    }
  }

  @Test
  void member_withoutRunningPeers_refusesAndCanBeRecovered() throws Exception {
    Path data;
    try (TestCluster cluster = new TestCluster(directory, 3)) {
      data = killWithOldStore(cluster);
      cluster.stopAll();
      Map<String, String> before = files(data);

      assertThatThrownBy(() -> cluster.start("n1"))
          .isNotInstanceOf(OldClusterException.class)
          .hasMessageContainingAll("cannot reach n2", "cannot reach n3", "bindery recover")
          .hasMessageFindingMatch("ends with term \\d+, index \\d+");
      assertThat(files(data)).isEqualTo(before);
    }
    Path recovered = directory.resolve("recovered");

    QuorumLossRecovery.RecoveryResult result =
        QuorumLossRecovery.recover(
            data,
            Set.of("n2", "n3"),
            new QuorumLossRecovery.Target(recovered, Optional.empty(), "m1"));

    assertThat(result.warnings()).isEmpty();
    assertThat(result.replayedEntries()).isPositive();
    try (BindingStore store = BindingStore.open(recovered.resolve("store"), StoreOptions.DEFAULT);
        StoreView view = store.view()) {
      assertThat(view.level()).isEqualTo(BindingStore.LEVEL_MIN);
      assertThat(view.topology().links()).map(Link::getName).containsOnly("flushed", "logged");
    }
  }

  @Test
  void checkStart_finalizeOnlyInTheLog_onlyNotesIt() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3)) {
      Path data = killWithOldStore(cluster);
      assertThatThrownBy(() -> OldData.find(data).orElseThrow().checkStart())
          .hasMessageContaining("bindery upgrade finalize");
      Path oldStore = Files.move(data.resolve("store"), directory.resolve("old-store"));
      Replica n1 = cluster.start("n1");
      Command.Builder raise = Command.newBuilder().setLevel(1);
      raise.getSetClusterBuilder().setLevel(BindingStore.LEVEL_MIN);
      cluster.awaitApplied(TestCluster.propose(n1, raise.build()).getRevision());
      cluster.stop("n1");
      DurableFiles.delete(data.resolve("store"));
      Files.move(oldStore, data.resolve("store"));

      OldData old = OldData.find(data).orElseThrow();

      assertThat(old.level()).isEqualTo(OldLevel.LEVEL);
      assertThat(old.checkStart().orElseThrow()).startsWith("the cluster is finalized");
    }
  }

  @Test
  void checkReplaceable_fullDisk_namesTheNeededSpace() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1)) {
      OldData old = OldData.find(killWithOldStore(cluster)).orElseThrow();

      assertThatThrownBy(() -> old.checkReplaceable(DiskReserve.FREE_BYTES_MIN))
          .hasMessageContainingAll("has only 8388608 bytes free", "free disk space");
    }
  }
}
