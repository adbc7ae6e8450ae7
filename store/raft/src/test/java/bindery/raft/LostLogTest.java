package bindery.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.base.DurableFiles;
import bindery.raft.checkpoint.CheckpointFetcherTest;
import bindery.raft.model.ReplicaStatus;
import bindery.raft.storage.CommitWatermarkFile;
import bindery.raft.storage.DirectoryMarker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a member that has lost acknowledged entries cannot vote again. */
@Tag("slow")
class LostLogTest {
  private static final String DAMAGED = "n3";

  @Test
  void start_emptiedDirectory_isRefused(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = CheckpointFetcherTest.startCluster(directory)) {
      cluster.stop(DAMAGED);
      DurableFiles.delete(cluster.dataDirectory(DAMAGED));
      assertThatThrownBy(() -> cluster.start(DAMAGED))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("data directory of n3");
      assertThatThrownBy(() -> cluster.start(DAMAGED)).isInstanceOf(IOException.class);
      assertThat(TestCluster.propose(cluster.get("n1"), TestCluster.link("on")).hasLink()).isTrue();
    }
  }

  @Test
  void start_emptiedDirectoryBeforeOthersAreUp_doesNotVoteAndIsRefused(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = CheckpointFetcherTest.startCluster(directory)) {
      cluster.stopAll();
      DurableFiles.delete(cluster.dataDirectory(DAMAGED));
      cluster.start(DAMAGED); // no member is up to reject it
      cluster.start("n1");
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> cluster.failures().getOrDefault(DAMAGED, "").contains("directory of n3"));
      assertThat(cluster.get("n1").status().role()).isNotEqualTo(ReplicaStatus.Role.LEADER);
      assertThat(TestCluster.marker(cluster.dataDirectory(DAMAGED)).state())
          .isEqualTo(DirectoryMarker.State.NEW);
      cluster.stop(DAMAGED);
      cluster.start("n2");
      cluster.leader();
    }
  }

  @Test
  void start_lostLog_isRefused(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = CheckpointFetcherTest.startCluster(directory)) {
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(
              () ->
                  TestCluster.marker(cluster.dataDirectory(DAMAGED)).state()
                      == DirectoryMarker.State.JOINED);
      cluster.stop(DAMAGED);
      DurableFiles.delete(cluster.dataDirectory(DAMAGED).resolve("raft"));
      assertThatThrownBy(() -> cluster.start(DAMAGED))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("is missing, so entries that this node acknowledged are lost")
          .hasMessageContaining("data directory of n3");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void start_lostNewestSegment_isRefused(boolean isDeleted, @TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = CheckpointFetcherTest.startCluster(directory)) {
      cluster.makeLeader("n1");
      cluster.makeLeader("n2"); // a new term starts a new segment
      Replica next = cluster.get("n2");
      for (int i = 0; i < 20; i++) {
        TestCluster.propose(next, TestCluster.link("after-" + i));
      }
      Path data = cluster.dataDirectory(DAMAGED);
      long applied = next.status().applied().index();
      await().atMost(TestCluster.TIMEOUT).until(() -> CommitWatermarkFile.read(data) >= applied);
      cluster.stop(DAMAGED);
      Path newest = openSegment(data);
      long size = Files.size(newest);
      Files.delete(newest);
      if (!isDeleted) {
        Files.write(newest, new byte[Math.toIntExact(size)]);
      }

      assertThatThrownBy(() -> cluster.start(DAMAGED))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("is truncated")
          .hasMessageContaining("bindery member replace");
    }
  }

  private static Path openSegment(Path data) throws IOException {
    try (Stream<Path> files = Files.walk(data.resolve("raft"))) {
      return files
          .filter(file -> file.getFileName().toString().startsWith("log_inprogress_"))
          .findFirst()
          .orElseThrow();
    }
  }
}
