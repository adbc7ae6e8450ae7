package bindery.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.base.Member;
import bindery.raft.Replica;
import bindery.raft.TestCluster;
import bindery.raft.model.MemberChange.Add;
import bindery.store.StoreView;
import bindery.store.tool.StoreVerifier;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests saving, verifying and restoring snapshot files. */
@Tag("slow")
class SnapshotFileTest {
  private static Path save(TestCluster cluster, String node, Path file) throws IOException {
    try (OutputStream out = Files.newOutputStream(file)) {
      cluster.get(node).writeSnapshot(position -> {}, out);
    }
    return file;
  }

  // Saves a snapshot of a single-node cluster, which is then closed.
  private static Path saveSingleNode(Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory.resolve("old"), 1).startAll()) {
      TestCluster.propose(cluster.get("n1"), TestCluster.link("before"));
      return save(cluster, "n1", directory.resolve("saved"));
    }
  }

  @Test
  void restore_followerSnapshot_startsNewClusterThatAcceptsMembers(@TempDir Path directory)
      throws Exception {
    Path file = directory.resolve("saved");
    long saved;
    String incarnation;
    try (TestCluster cluster = new TestCluster(directory.resolve("old"), 3).startAll()) {
      cluster.makeLeader("n2"); // advances the term
      cluster.makeLeader("n3");
      saved = TestCluster.propose(cluster.get("n1"), TestCluster.link("before")).getRevision();
      cluster.awaitApplied(saved);
      save(cluster, cluster.follower(), file);
      TestCluster.propose(cluster.get("n1"), TestCluster.link("after"));
      incarnation = incarnation(cluster.get("n1"));
    }

    try (TestCluster cluster = new TestCluster(directory.resolve("new"), 1)) {
      StoreVerifier.Report report =
          SnapshotRestore.restore(file, cluster.dataDirectory("n1"), Optional.empty(), "n1")
              .report();
      assertThat(report.revision()).isGreaterThanOrEqualTo(saved);
      cluster.start("n1");
      assertThat(TestCluster.links(cluster.get("n1"))).contains("before").doesNotContain("after");
      assertThat(incarnation(cluster.get("n1"))).isNotEqualTo(incarnation);
      long first = TestCluster.propose(cluster.get("n1"), TestCluster.link("new")).getRevision();
      assertThat(first).isGreaterThan(saved);

      Member joining = cluster.joiningMember("n2");
      cluster.start("n2");
      cluster.get("n1").changeMembers(new Add("n2", joining.address())).get(60, TimeUnit.SECONDS);
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> TestCluster.links(cluster.get("n2")).contains("new"));
      // It also restarts from its own log.
      cluster.stop("n1");
      cluster.start("n1");
      TestCluster.propose(cluster.get("n1"), TestCluster.link("last"));
      assertThat(TestCluster.links(cluster.get("n1"))).contains("before", "new", "last");
      assertThat(cluster.failures()).isEmpty();
    }
  }

  // Other, empty members could elect one of themselves and start a separate history.
  @Test
  void start_restoredDirectoryWithSeveralMembers_isRefused(@TempDir Path directory)
      throws Exception {
    Path file = saveSingleNode(directory);
    try (TestCluster cluster = new TestCluster(directory.resolve("new"), 3)) {
      var unused =
          SnapshotRestore.restore(
              file, cluster.dataDirectory("n1"), Optional.of(TestCluster.NAME), "n1");
      assertThatThrownBy(() -> cluster.start("n1"))
          .isInstanceOf(IOException.class)
          .hasMessageContainingAll("only member", "configured: 3 members", "bindery member add");
    }
  }

  @Test
  void unpack_truncatedOrWithTrailingBytes_isRefused(@TempDir Path directory) throws Exception {
    Path file = saveSingleNode(directory);
    byte[] intact = Files.readAllBytes(file);
    for (int size : new int[] {intact.length - 1, intact.length - 100, intact.length / 2, 100, 0}) {
      Files.write(file, Arrays.copyOf(intact, size));
      assertThatThrownBy(() -> SnapshotRestore.verifySnapshot(file))
          .as("%d of %d", size, intact.length)
          .hasMessageContainingAll(file.toString(), "use another snapshot");
    }
    Files.write(file, Arrays.copyOf(intact, intact.length + 2));
    assertThatThrownBy(() -> SnapshotRestore.verifySnapshot(file))
        .hasMessageContaining("use another snapshot");
  }

  @Test
  void verify_similarlyNamedSibling_isNotTouched(@TempDir Path directory) throws Exception {
    var unused = saveSingleNode(directory);
    Path sibling = Files.createDirectory(directory.resolve("saved.unpacked"));
    Files.writeString(sibling.resolve("notes"), "mine");
    // A path that is not normalized, as an operator might type it.
    Path unnormalized = directory.resolve("old").resolve("..").resolve("saved");
    assertThat(SnapshotRestore.verifySnapshot(unnormalized).errors()).isEmpty();
    assertThat(sibling.resolve("notes")).hasContent("mine");
    try (Stream<Path> remaining = Files.list(directory)) {
      assertThat(remaining.map(path -> path.getFileName().toString()))
          .containsExactlyInAnyOrder("old", "saved", "saved.unpacked");
    }
    Path target = directory.resolve(".").resolve("new");
    assertThat(
            SnapshotRestore.restore(unnormalized, target, Optional.empty(), "n1").report().errors())
        .isEmpty();
  }

  // The verifying user may differ from the node's, so any file left behind could block the node.
  @Test
  void verifyDirectory_onlyReads_andRefusesRunningNode(@TempDir Path directory) throws Exception {
    Path data;
    try (TestCluster cluster = new TestCluster(directory.resolve("old"), 1).startAll()) {
      TestCluster.propose(cluster.get("n1"), TestCluster.link("before"));
      data = cluster.dataDirectory("n1");
      assertThatThrownBy(() -> SnapshotRestore.verifyDirectory(data))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("in use by process");
    }
    List<String> before = listing(directory);
    assertThat(SnapshotRestore.verifyDirectory(data).errors()).isEmpty();
    assertThat(listing(directory)).isEqualTo(before);
    assertThatThrownBy(() -> SnapshotRestore.verifyDirectory(directory))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("no file \"member\"");
  }

  private static List<String> listing(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(Files::isRegularFile)
          .map(path -> path + " " + path.toFile().lastModified() + " " + path.toFile().length())
          .sorted()
          .toList();
    }
  }

  private static String incarnation(Replica replica) {
    try (StoreView view = replica.store().view()) {
      return view.incarnation().hex();
    }
  }

  @Test
  void unpack_anyByteChangedOrTruncated_isRefused(@TempDir Path directory) throws Exception {
    Path file = saveSingleNode(directory);
    byte[] intact = Files.readAllBytes(file);
    Path target = directory.resolve("target");
    for (int position = 0;
        position < intact.length;
        position += position < intact.length - 200 ? intact.length / 60 : 1) {
      byte[] corrupted = intact.clone();
      corrupted[position] ^= 0x10;
      for (byte[] bytes : List.of(corrupted, Arrays.copyOf(intact, position))) {
        Files.write(file, bytes);
        assertThatThrownBy(() -> SnapshotFile.unpack(file, target))
            .as("byte %d of %d", position, intact.length)
            .isInstanceOf(IOException.class)
            .hasMessageContaining("SHA-256 checksum");
        assertThat(target).doesNotExist();
      }
    }
    Files.write(file, intact);
    assertThat(SnapshotFile.unpack(file, target).cluster()).isEqualTo(TestCluster.NAME);
  }

  @Test
  void restore_newFileSystem_succeedsAndKeepsLostAndFound(@TempDir Path directory)
      throws Exception {
    Path data = directory.resolve("data");
    Path lostAndFound = Files.createDirectories(data.resolve("lost+found"));

    var unused = SnapshotRestore.restore(saveSingleNode(directory), data, Optional.empty(), "n1");

    assertThat(SnapshotRestore.verifyDirectory(data).errors()).isEmpty();
    assertThat(lostAndFound).isDirectory();
  }

  @Test
  void restore_nonEmptyDirectory_changesNothing(@TempDir Path directory) throws Exception {
    Path data = Files.createDirectory(directory.resolve("data"));
    Files.writeString(data.resolve("member"), "mine");

    assertThatThrownBy(
            () -> SnapshotRestore.restore(directory.resolve("none"), data, Optional.of("c"), "n1"))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("is not empty");
    assertThat(data.resolve("member")).hasContent("mine");
  }
}
