package bindery.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.base.DurableFiles;
import bindery.peer.v1.HelloRequest;
import bindery.peer.v1.NodeReport;
import bindery.peer.v1.Progress;
import bindery.peer.v1.StoreState;
import bindery.raft.model.ReplicaStatus;
import bindery.raft.peer.PeerClient;
import bindery.raft.peer.PeerSecurity;
import bindery.raft.peer.RevertDetector;
import bindery.raft.storage.StartsFile;
import bindery.store.StoreView;
import bindery.store.model.RocksDbStats;
import bindery.store.model.StoreDamagedException;
import bindery.store.model.StoreException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how members handle damaged files and reverted data directories. */
@Tag("slow")
class SelfRepairTest {
  private static final int LOST_ENTRIES = 30;

  private final Path directory;
  private final Map<String, StoreScrubber> scrubbers = new HashMap<>();
  private final TestCluster cluster;

  SelfRepairTest(@TempDir Path directory) throws Exception {
    this.directory = directory;
    cluster = new TestCluster(directory, 3).with(TestCluster::withEarlyPurge).startAll();
    cluster.makeLeader("n1");
    commit("before");
  }

  @AfterEach
  void close() {
    scrubbers.values().forEach(StoreScrubber::close);
    cluster.close();
  }

  private void startScrubbers() {
    startScrubbers(Duration.ofDays(1));
  }

  private void startScrubbers(Duration interval) {
    cluster
        .running()
        .forEach(
            (node, replica) -> {
              replica.publishReport(NodeReport.newBuilder().setReady(true).build());
              scrubbers.put(node, StoreScrubber.start(replica, interval));
            });
  }

  private void awaitExit(String node) {
    await().atMost(TestCluster.TIMEOUT).until(() -> cluster.failures().containsKey(node));
    scrubbers.values().forEach(StoreScrubber::close);
    cluster.stop(node);
  }

  private void commit(String link) throws Exception {
    cluster.awaitApplied(
        TestCluster.propose(cluster.get(cluster.leader()), TestCluster.link(link)).getRevision());
  }

  private void awaitLinks(String node, String... links) {
    await()
        .atMost(TestCluster.TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(TestCluster.links(cluster.get(node))).containsExactlyInAnyOrder(links));
  }

  private List<Path> files(String node, String pattern) throws IOException {
    try (Stream<Path> files = Files.walk(cluster.dataDirectory(node))) {
      return files
          .filter(
              file ->
                  file.getFileName().toString().matches(pattern)
                      && !file.toString().contains("damaged-store"))
          .sorted()
          .toList();
    }
  }

  private static void flip(Path file, long position) throws IOException {
    try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
      open.seek(position);
      int original = open.read();
      open.seek(position);
      open.write(original ^ 1);
    }
  }

  private void damageTables(String node) throws Exception {
    var unused =
        cluster.get(node).snapshot().get(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    // The snapshot flushes, which can start a compaction that replaces the tables.
    await()
        .atMost(TestCluster.TIMEOUT)
        .until(
            () -> {
              try (StoreView view = cluster.get(node).store().view()) {
                RocksDbStats stats = view.stats();
                return stats.compactionPendingBytes() == 0 && stats.compactionsRunning() == 0;
              }
            });
    for (Path table : files(node, ".*\\.sst")) {
      if (Files.readString(table, StandardCharsets.ISO_8859_1).contains("before")) {
        flip(table, 3);
      }
    }
  }

  @Test
  void damagedTable_isNeitherLentNorSaved_andIsReplacedAtTheNextStart() throws Exception {
    cluster.purgeLog();
    damageTables("n1");
    Replica damaged = cluster.get("n1");
    assertThatThrownBy(() -> damaged.writeSnapshot(position -> {}, OutputStream.nullOutputStream()))
        .isInstanceOf(StoreException.class);
    assertThatThrownBy(() -> damaged.store().scrub(() -> false))
        .isInstanceOf(StoreDamagedException.class);

    cluster.stop("n3");
    DurableFiles.delete(cluster.dataDirectory("n3").resolve("store"));
    cluster.start("n3").store().scrub(() -> false);
    awaitLinks("n3", "before");

    startScrubbers();
    awaitExit("n1");
    cluster.stopAll(); // the copy is already on its disk
    cluster.start("n1").store().scrub(() -> false);
    assertThat(cluster.get("n1").storeHealth().problem()).isEmpty();
    awaitLinks("n1", "before");
    assertThat(cluster.dataDirectory("n1").resolve("damaged-store")).isNotEmptyDirectory();
    assertThat(cluster.get("n1").lastRepairSeconds()).isPositive();
  }

  @Test
  void damagedManifest_isFoundByAScrub_andTheStoreIsReplaced() throws Exception {
    flip(files("n3", "MANIFEST-.*").get(0), 20);

    startScrubbers(Duration.ofSeconds(3));
    awaitExit("n3");

    assertThat(cluster.failures().get("n3")).contains("MANIFEST");
    assertThat(cluster.start("n3").lastRepairSeconds()).isPositive();
    awaitLinks("n3", "before");
  }

  @Test
  void damagedMetadataFiles_areRewrittenByAScrub() throws Exception {
    cluster.stop("n3");
    cluster.start("n3"); // so that Ratis has written no configuration in this run
    commit("restarted");
    List<Path> metadata = files("n3", "member|known|generation|raft-meta|raft-meta\\.conf");
    assertThat(metadata).hasSize(5);
    for (Path file : metadata) {
      Files.writeString(file, "garbage");
    }

    startScrubbers(Duration.ofSeconds(1));
    for (Path file : metadata) {
      await().atMost(TestCluster.TIMEOUT).until(() -> Files.size(file) > "garbage".length());
    }

    scrubbers.values().forEach(StoreScrubber::close);
    cluster.stop("n3");
    assertThat(cluster.start("n3").lastRepairSeconds()).isZero();
    cluster.stop("n1");
    commit("after"); // needs the vote of n3
  }

  @Test
  void damageThatQueriesMeetOnAllMembers_stopsNone_andIsRemembered() throws Exception {
    startScrubbers();
    cluster
        .running()
        .values()
        .forEach(replica -> replica.reportCorruption(new StoreDamagedException("corrupt row")));

    await()
        .atMost(TestCluster.TIMEOUT)
        .until(
            () ->
                scrubbers.values().stream()
                    .allMatch(
                        scrubber -> scrubber.problem().orElse("").contains("restore a snapshot")));
    commit("after");
    assertThat(cluster.failures()).isEmpty();

    scrubbers.values().forEach(StoreScrubber::close);
    cluster.stop("n3");
    assertThat(cluster.start("n3").storeHealth().problem().orElseThrow()).startsWith("corrupt row");
  }

  @Test
  void repairRequestedOnAllMembers_startsWithTheOldStores_whichAScrubCanClear() throws Exception {
    cluster.stopAll();
    for (String node : List.of("n1", "n2", "n3")) {
      Files.createFile(cluster.dataDirectory(node).resolve("damaged"));
      assertThat(cluster.start(node).storeHealth().state()).isEqualTo(StoreState.DAMAGED);
    }
    commit("after");
    awaitLinks("n3", "before", "after");

    startScrubbers();
    await()
        .atMost(TestCluster.TIMEOUT)
        .until(
            () -> scrubbers.values().stream().allMatch(scrubber -> scrubber.problem().isEmpty()));
    assertThat(cluster.failures()).isEmpty();
  }

  @Test
  void outdatedMembersOption_repairUsesTheStoredMembers() throws Exception {
    cluster.stop("n3");
    Files.delete(files("n3", "CURRENT").get(0));

    cluster
        .with(
            options ->
                TestCluster.asSingleNodeCluster(
                    options, TestCluster.NAME, cluster.dataDirectory("n3")))
        .start("n3");

    commit("after");
    awaitLinks("n3", "before", "after");
  }

  @Test
  void missingCurrentFile_isRepairedTwice_andThenTheDiskIsBlamed() throws Exception {
    for (int repair = 0; repair < 2; repair++) {
      cluster.stop("n3");
      Files.delete(files("n3", "CURRENT").get(0));
      cluster.start("n3");
      awaitLinks("n3", "before");
    }
    cluster.stop("n3");
    Files.delete(files("n3", "CURRENT").get(0));

    assertThatThrownBy(() -> cluster.start("n3")).hasMessageContaining("replace the disk");
    assertThat(cluster.dataDirectory("n3").resolve("store")).isNotEmptyDirectory();
  }

  @Test
  void damagedClosedSegmentThatTheStoreCovers_isDeleted() throws Exception {
    cluster.makeLeader("n2"); // a new term closes the segment
    commit("after");
    cluster.stop("n3");
    Path segment =
        files("n3", "log_\\d+-\\d+").stream()
            .max(Comparator.comparingLong(file -> file.toFile().lastModified()))
            .orElseThrow();
    flip(segment, Files.size(segment) / 2);

    cluster.start("n3");
    commit("last");

    awaitLinks("n3", "before", "after", "last");
    assertThat(segment).doesNotExist();
  }

  private void copy(Path from, Path to) throws IOException {
    DurableFiles.delete(to);
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
  }

  /** Commits a link on n1 and n2 only, and gives n2 its directory from before. */
  private void revertN2(boolean n3SeesItsLastStart) throws Exception {
    cluster.stop("n2");
    copy(cluster.dataDirectory("n2"), directory.resolve("copy"));
    if (n3SeesItsLastStart) {
      long startNanos = System.nanoTime();
      cluster.start("n2");
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> cluster.get("n3").parts().heartbeats.hasRepliedSince("n2", startNanos));
      cluster.stop("n3");
    } else {
      cluster.stop("n3");
      cluster.start("n2");
    }
    // A slow restart causes an election, and n2 and n3 will use its term again. Entries are
    // compared
    // by term and index, so the lost log must reach beyond their entries of that term.
    for (int entry = 0; entry < LOST_ENTRIES; entry++) {
      commit("lost");
    }
    cluster.stopAll();
    copy(directory.resolve("copy"), cluster.dataDirectory("n2"));
    cluster.start("n2");
    cluster.start("n3");
  }

  @Test
  void revertedMember_electsNobodyUntilItHasCaughtUp() throws Exception {
    revertN2(true);

    await()
        .during(Duration.ofSeconds(6))
        .atMost(TestCluster.TIMEOUT)
        .until(
            () ->
                cluster.running().values().stream()
                    .noneMatch(node -> node.status().role() == ReplicaStatus.Role.LEADER));
    cluster.start("n1");
    awaitLinks("n2", "before", "lost");

    await()
        .atMost(TestCluster.TIMEOUT)
        .until(() -> !cluster.get("n2").parts().reverts.report().getReverted());
    cluster.stop("n1");
    commit("after");
    assertThat(cluster.failures()).isEmpty();
  }

  @Test
  void copyOfMember_startsAtAnotherAddress_originalStillVotes() throws Exception {
    Path copy = Files.createDirectory(directory.resolve("copy"));
    Files.copy(cluster.dataDirectory("n2").resolve("starts"), copy.resolve("starts"));
    HelloRequest ofCopy =
        HelloRequest.newBuilder()
            .setIdentity(cluster.get("n2").parts().admission.identity())
            .setProgress(
                Progress.newBuilder()
                    .setStarts(new RevertDetector("n2", new StartsFile(copy)).report()))
            .build();
    cluster.stop("n2");
    try (PeerClient n1 =
        new PeerClient(cluster.members().get(0).address(), PeerSecurity.PLAINTEXT)) {
      assertThat(n1.heartbeat(ofCopy, TestCluster.TIMEOUT)).succeedsWithin(TestCluster.TIMEOUT);
    }
    cluster.stop("n3");
    await()
        .atMost(TestCluster.TIMEOUT)
        .until(() -> cluster.get("n1").status().role() != ReplicaStatus.Role.LEADER);

    cluster.start("n2");

    commit("after");
    assertThat(cluster.failures()).isEmpty();
  }

  @Test
  void lostEntries_areFoundWhenTheirLastHolderReturns() throws Exception {
    revertN2(false);
    commit("after");
    cluster.makeLeader("n3");
    cluster.makeLeader("n2");

    cluster.start("n1");
    await().atMost(TestCluster.TIMEOUT).until(cluster.get("n1").storeHealth()::hasWrongContent);
    assertThatThrownBy(cluster.get("n1")::trustedView).isInstanceOf(StoreDamagedException.class);
    startScrubbers();
    awaitExit("n1");
    cluster.start("n1");

    awaitLinks("n1", "before", "after");
    try (StoreView view = cluster.get("n1").store().view()) {
      assertThat(view.dataLostMillis()).isPositive();
    }
    assertThat(cluster.failures()).containsOnlyKeys("n1");
  }
}
