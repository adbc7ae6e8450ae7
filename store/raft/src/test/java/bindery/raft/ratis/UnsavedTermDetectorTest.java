package bindery.raft.ratis;

import static bindery.raft.ratis.LoneFollower.FIRST_ENTRY;
import static bindery.raft.ratis.LoneFollower.awaitReply;
import static bindery.raft.ratis.UnsavedTermDetector.LAG_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.raft.ReplicaParts;
import bindery.raft.TestCluster;
import bindery.raft.model.FatalErrorReporter;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UnsavedTermDetectorTest {
  private final List<String> failures = new ArrayList<>();
  private long nanos;

  @TempDir private Path directory = Path.of("");

  @Test
  void run_termsKeepRisingUnsaved_reportsAfterFiveSeconds() throws Exception {
    try (LoneFollower follower = new LoneFollower(directory)) {
      UnsavedTermDetector detector = detector(follower);
      Files.createDirectory(temporaryFile(follower.division));
      failToSave(follower, 2);
      detector.run();
      failToSave(follower, 3);

      runAfter(LAG_MAX.minusMillis(1), detector);
      assertThat(failures).isEmpty();
      runAfter(Duration.ofMillis(1), detector);
      assertThat(failures).singleElement().asString().contains("cannot save Raft term 2 in");
    }
  }

  @Test
  void run_laterTermIsSaved_reportsNothing() throws Exception {
    try (LoneFollower follower = new LoneFollower(directory)) {
      UnsavedTermDetector detector = detector(follower);
      Files.createDirectory(temporaryFile(follower.division));
      failToSave(follower, 2);
      detector.run();
      Files.delete(temporaryFile(follower.division));
      awaitReply(follower.append("n3", 3, FIRST_ENTRY));

      runAfter(LAG_MAX, detector);
      runAfter(LAG_MAX, detector);

      assertThat(failures).isEmpty();
    }
  }

  @Test
  void run_writeIsSlow_reportsOnlyOnceItHasFailed() throws Exception {
    try (LoneFollower follower = new LoneFollower(directory)) {
      UnsavedTermDetector detector = detector(follower);
      // Opening a named pipe blocks until it has a reader. Its fsync then fails.
      Path pipe = temporaryFile(follower.division);
      assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
      var vote = follower.vote(2, FIRST_ENTRY, false);
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> follower.division.getInfo().getCurrentTerm() == 2);
      detector.run();

      runAfter(Duration.ofHours(1), detector);
      List<String> duringWrite = List.copyOf(failures);
      FileChannel reader =
          FileChannel.open(pipe, StandardOpenOption.READ, StandardOpenOption.WRITE);
      try (reader) {
        assertThatThrownBy(() -> awaitReply(vote)).isInstanceOf(CompletionException.class);
      }
      detector.run();

      assertThat(duringWrite).isEmpty();
      assertThat(failures).hasSize(1);
    }
  }

  @Test
  @Tag("slow")
  void replica_cannotSaveItsTerm_exitsWithReason() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
      cluster.makeLeader("n1");
      Files.createDirectory(temporaryFile(ReplicaParts.of(cluster.get("n3")).ratis.division()));

      cluster.makeLeader("n2");

      await().atMost(TestCluster.TIMEOUT).until(() -> !cluster.failures().isEmpty());
      assertThat(cluster.failures()).containsOnlyKeys("n3");
      assertThat(cluster.failures().get("n3")).contains("cannot save Raft term", "raft-meta");
    }
  }

  private UnsavedTermDetector detector(LoneFollower follower) {
    return new UnsavedTermDetector(
        () -> follower.division,
        temporaryFile(follower.division).resolveSibling(""),
        new FatalErrorReporter(directory, failures::add),
        () -> nanos);
  }

  private void runAfter(Duration time, UnsavedTermDetector detector) throws IOException {
    nanos += time.toNanos();
    detector.run();
  }

  private static void failToSave(LoneFollower follower, long term) {
    assertThatThrownBy(() -> awaitReply(follower.vote(term, FIRST_ENTRY, false)))
        .hasMessageContaining("raft-meta.tmp");
  }

  private static Path temporaryFile(RaftServer.Division division) {
    return division
        .getRaftStorage()
        .getStorageDir()
        .getCurrentDir()
        .toPath()
        .resolve("raft-meta.tmp");
  }
}
