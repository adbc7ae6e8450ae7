package bindery.raft.storage;

import static bindery.raft.DirectoryFiles.contents;
import static bindery.raft.DirectoryFiles.copy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.model.HostPort;
import bindery.raft.Replica;
import bindery.raft.TestCluster;
import bindery.raft.TestReplicaOptions;
import bindery.raft.model.ReplicaOptions;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.store.model.StoreException;
import bindery.store.rocks.StoreOptions;
import bindery.store.row.ColumnFamily;
import bindery.store.row.HistoryKeys;
import bindery.store.tool.ClosedStore;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.ServerSocket;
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

/** Tests the creation of a cluster from one member's directory after the loss of a majority. */
@Tag("slow")
class QuorumLossRecoveryTest {
  private static final Set<String> OTHERS = Set.of("n2", "n3");

  private static QuorumLossRecovery.Target target(Path data) {
    return new QuorumLossRecovery.Target(data, Optional.empty(), "m1");
  }

  /** Starts three members with the link "before", which n1 has flushed, and the link "after". */
  private static TestCluster startWithUnflushedEntry(Path directory) throws Exception {
    TestCluster cluster = new TestCluster(directory, 3).startAll();
    cluster.makeLeader("n2"); // advances the term
    TestCluster.propose(cluster.get("n1"), TestCluster.link("before"));
    cluster.get("n1").snapshot().get(60, TimeUnit.SECONDS);
    long last = TestCluster.propose(cluster.get("n1"), TestCluster.link("after")).getRevision();
    cluster.awaitApplied(last);
    return cluster;
  }

  private static String identity(Replica replica) {
    try (StoreView view = replica.store().view()) {
      return view.clusterDuid().orElseThrow().octets().hex() + " " + view.incarnation().hex();
    }
  }

  @Test
  void recover_killedSurvivor_includesUnflushedEntries(@TempDir Path directory) throws Exception {
    Path killed = directory.resolve("killed");
    String before;
    try (TestCluster cluster = startWithUnflushedEntry(directory.resolve("old"))) {
      before = identity(cluster.get("n1"));
      copy(cluster.dataDirectory("n1"), killed); // as after a crash: no final flush
      assertThat(BindingStore.readAppliedIndex(killed.resolve("store")).index())
          .as("the store on disk")
          .isLessThan(cluster.get("n1").store().applied().index());
    }
    Map<String, String> original = contents(killed);

    try (TestCluster cluster = new TestCluster(directory.resolve("new"), 1)) {
      QuorumLossRecovery.RecoveryResult result =
          QuorumLossRecovery.recover(
              killed,
              OTHERS,
              new QuorumLossRecovery.Target(
                  cluster.dataDirectory("n1"), Optional.of("other"), "n1"));
      assertThat(contents(killed)).isEqualTo(original);
      assertThat(result.warnings()).isEmpty();
      assertThat(result.replayedEntries()).isPositive();
      assertThat(result.report().revision())
          .isEqualTo(result.flushedIndex() + result.replayedEntries());
      assertThat(before).isEqualTo(result.duid() + " " + result.previousIncarnation());

      cluster.with(options -> withClusterName(options, "other")).start("n1");
      assertThat(TestCluster.links(cluster.get("n1"))).contains("before", "after");
      assertThat(identity(cluster.get("n1"))).isEqualTo(result.duid() + " " + result.incarnation());
      assertThat(result.incarnation()).isNotEqualTo(result.previousIncarnation());
      long first = TestCluster.propose(cluster.get("n1"), TestCluster.link("new")).getRevision();
      assertThat(first).isGreaterThan(result.report().revision());
      assertThat(cluster.failures()).isEmpty();
    }
  }

  private static ReplicaOptions withClusterName(ReplicaOptions options, String cluster) {
    ReplicaOptions.MemberIdentity identity = options.identity();
    return TestReplicaOptions.with(
        options,
        new ReplicaOptions.MemberIdentity(
            cluster,
            identity.node(),
            identity.dataDirectory(),
            identity.listen(),
            identity.members(),
            identity.needsPermit()));
  }

  @Test
  void recover_unreadableHistory_repairsOnlyTheCopy(@TempDir Path directory) throws Exception {
    Path killed = directory.resolve("killed");
    try (TestCluster cluster = startWithUnflushedEntry(directory.resolve("old"))) {
      copy(cluster.dataDirectory("n1"), killed);
    }
    var unused =
        ClosedStore.edit(
            killed.resolve("store"),
            StoreOptions.DEFAULT,
            database -> {
              database.write(
                  database
                      .newBatch()
                      .put(ColumnFamily.HISTORY, HistoryKeys.record(60, 1), new byte[] {99}));
              return true;
            });

    QuorumLossRecovery.RecoveryResult result =
        QuorumLossRecovery.recover(killed, OTHERS, target(directory.resolve("made")));

    assertThat(result.replayedEntries()).isPositive();
    assertThat(result.warnings())
        .hasSize(2)
        .last()
        .asString()
        .endsWith("unknown until 2000-01-01T00:01:00Z");
    assertThat(SnapshotRestore.verifyDirectory(directory.resolve("made")).errors()).isEmpty();
    assertThat(SnapshotRestore.verifyDirectory(killed).errors()).hasSize(1);
  }

  @Test
  void recover_damagedLogTail_replaysEntriesBeforeIt(@TempDir Path directory) throws Exception {
    Path killed = directory.resolve("killed");
    try (TestCluster cluster = startWithUnflushedEntry(directory.resolve("old"))) {
      copy(cluster.dataDirectory("n1"), killed);
    }
    try (Stream<Path> walk = Files.walk(killed.resolve("raft"))) {
      Path open =
          walk.filter(path -> path.getFileName().toString().startsWith("log_inprogress"))
              .findFirst()
              .orElseThrow();
      damageLastEntry(open);
    }
    QuorumLossRecovery.RecoveryResult result =
        QuorumLossRecovery.recover(killed, OTHERS, target(directory.resolve("made")));
    assertThat(result.warnings()).singleElement().asString().contains("the Raft log is damaged");
    try (BindingStore store =
            BindingStore.open(directory.resolve("made").resolve("store"), StoreOptions.DEFAULT);
        StoreView view = store.view()) {
      assertThat(view.topology().links()).extracting(link -> link.getName()).contains("before");
    }
  }

  // The segment is preallocated, so only zeros follow the last entry.
  private static void damageLastEntry(Path segment) throws IOException {
    byte[] bytes = Files.readAllBytes(segment);
    int last = bytes.length - 1;
    while (bytes[last] == 0) {
      last--;
    }
    try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
      file.seek(last - 6);
      file.write(bytes[last - 6] ^ 0x10);
    }
  }

  @Test
  void recover_nodeStillRuns_isRefused(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = startWithUnflushedEntry(directory.resolve("old"))) {
      cluster.stop("n2");
      cluster.stop("n3");
      assertRefused(cluster.dataDirectory("n1"), OTHERS, directory, "is in use by process");
    }
  }

  @Test
  void recover_lostMemberStillAnswers_isRefused(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = startWithUnflushedEntry(directory.resolve("old"))) {
      cluster.stop("n1");
      cluster.stop("n3");
      assertRefused(
          cluster.dataDirectory("n1"),
          OTHERS,
          directory,
          "n2 is listed as lost, but its Raft address");
      cluster.stop("n2");
      int port = HostPort.parse(cluster.members().get(2).address()).port();
      try (ServerSocket third = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        assertThat(third.isBound()).isTrue();
        assertRefused(
            cluster.dataDirectory("n1"),
            OTHERS,
            directory,
            "n3 is listed as lost, but its Raft address");
      }
    }
  }

  @Test
  void recover_invalidSetOfLostMembers_isRefused(@TempDir Path directory) throws Exception {
    Path data;
    try (TestCluster cluster = startWithUnflushedEntry(directory.resolve("old"))) {
      data = cluster.dataDirectory("n1");
    }
    assertRefused(data, Set.of("n2"), directory, "remains and can elect a leader");
    assertRefused(data, Set.of(), directory, "bindery member replace");
    assertRefused(
        data, Set.of("n2", "n9"), directory, "n9 is listed as lost, but was not a member");
    assertRefused(
        data,
        Set.of("n1", "n2"),
        directory,
        "n1 is listed as lost, but the recovery reads its data directory");
    assertThatThrownBy(
            () ->
                QuorumLossRecovery.recover(
                    data,
                    OTHERS,
                    new QuorumLossRecovery.Target(
                        directory.resolve("made"), Optional.empty(), "n2")))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("n2 was the name of a member");
  }

  @Test
  void recover_nonEmptyTarget_isRefused(@TempDir Path directory) throws Exception {
    Path targetDirectory = Files.createDirectory(directory.resolve("made"));
    Files.writeString(targetDirectory.resolve("member"), "mine");
    assertThatThrownBy(
            () ->
                QuorumLossRecovery.recover(
                    directory.resolve("none"), OTHERS, target(targetDirectory)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("is not empty");
    assertThat(targetDirectory.resolve("member")).hasContent("mine");
    assertRefused(directory.resolve("none"), OTHERS, directory.resolve("x"), "is not a directory");
    assertRefused(targetDirectory, OTHERS, directory.resolve("x"), "corrupt");
  }

  @Test
  void recover_damagedStore_leavesTargetEmpty(@TempDir Path directory) throws Exception {
    Path data;
    try (TestCluster cluster = startWithUnflushedEntry(directory.resolve("old"))) {
      data = cluster.dataDirectory("n1");
    }
    try (Stream<Path> walk = Files.walk(data.resolve("store"))) {
      for (Path file : walk.filter(path -> path.toString().endsWith(".sst")).toList()) {
        byte[] bytes = Files.readAllBytes(file);
        java.util.Arrays.fill(bytes, 0, Math.min(bytes.length, 200), (byte) 0x5a);
        Files.write(file, bytes);
      }
    }
    assertThatThrownBy(
            () -> QuorumLossRecovery.recover(data, OTHERS, target(directory.resolve("made"))))
        .isInstanceOf(StoreException.class);
    assertThat(directory.resolve("made")).isEmptyDirectory();
  }

  private static void assertRefused(Path data, Set<String> lost, Path directory, String reason) {
    Path targetDirectory = directory.resolve("made");
    assertThatThrownBy(() -> QuorumLossRecovery.recover(data, lost, target(targetDirectory)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(reason);
    assertThat(targetDirectory).doesNotExist();
  }
}
