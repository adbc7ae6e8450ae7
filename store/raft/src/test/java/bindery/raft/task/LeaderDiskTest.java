package bindery.raft.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.raft.ReplicaParts;
import bindery.raft.TestCluster;
import bindery.raft.TestReplicaOptions;
import bindery.raft.model.MemberChange.MoveLeader;
import bindery.raft.model.ReplicaOptions;
import bindery.raft.model.ReplicaStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a leader whose disk stalls or fills up. */
class LeaderDiskTest {
  private static final int FILE_SYSTEM_MEBIBYTES = 96;
  private static final long FREE_MIN = 32L << 20;

  private static ReplicaOptions withFreeMin(ReplicaOptions options) {
    return options.identity().node().equals("n1")
        ? TestReplicaOptions.withFreeBytesMin(options, FREE_MIN)
        : options;
  }

  private static void awaitOtherLeader(TestCluster cluster) {
    await()
        .atMost(TestCluster.TIMEOUT)
        .until(
            () ->
                cluster.get("n2").status().role() == ReplicaStatus.Role.LEADER
                    || cluster.get("n3").status().role() == ReplicaStatus.Role.LEADER);
  }

  @Test
  @Tag("slow")
  void leader_diskStalls_transfersLeadershipAndIsNotChosenAgain(@TempDir Path directory)
      throws Exception {
    CompletableFuture<Void> stalled = CompletableFuture.completedFuture(null);
    StallingProbe probe = new StallingProbe(stalled);
    try (TestCluster cluster =
        new TestCluster(directory, 3)
            .with(TestCluster::withLongTransferTimeout)
            .probe("n1", data -> probe)
            .startAll()) {
      cluster.makeLeader("n1");
      assertThat(cluster.get("n1").status().disk().problem()).isEmpty();
      CompletableFuture<Void> stall = new CompletableFuture<>();
      probe.stalled = stall;
      awaitOtherLeader(cluster);
      assertThat(cluster.get("n1").status().disk().problem())
          .contains("a test write to this node's disk");
      TestCluster.propose(cluster.get("n1"), TestCluster.link("after"));

      // Once the leader knows that n1 is unfit, the third node is the best successor.
      String second = cluster.leader();
      String third = second.equals("n2") ? "n3" : "n2";
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(
              () ->
                  ReplicaParts.of(cluster.get(second))
                      .heartbeats
                      .lastReply("n1")
                      .filter(reply -> reply.progress().getUnfitToLead())
                      .isPresent());
      cluster.get(second).changeMembers(new MoveLeader("")).get(60, TimeUnit.SECONDS);
      await().atMost(TestCluster.TIMEOUT).until(() -> cluster.leader().equals(third));
      assertThat(cluster.failures()).isEmpty();
      stall.complete(null);
    }
  }

  private static final class StallingProbe implements DiskProbe {
    private volatile CompletableFuture<Void> stalled;

    StallingProbe(CompletableFuture<Void> stalled) {
      this.stalled = stalled;
    }

    @Override
    public void writeAndSync() {
      stalled.join();
    }

    @Override
    public long usableBytes() {
      return Long.MAX_VALUE;
    }
  }

  // Uses a private file system that only the test's node writes to.
  @Test
  @Tag("root")
  void leader_diskFillsUp_transfersLeadershipThenFailsWithReason(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster =
        new TestCluster(directory, 3)
            .with(LeaderDiskTest::withFreeMin)
            .probe("n1", FileDiskProbe::new)) {
      Path data = Files.createDirectories(cluster.dataDirectory("n1"));
      try (SmallFileSystem disk = SmallFileSystem.mount(data, FILE_SYSTEM_MEBIBYTES)) {
        cluster.startAll();
        cluster.makeLeader("n1");
        TestCluster.propose(cluster.get("n1"), TestCluster.link("before"));

        disk.fillUntilFree(FREE_MIN / 2);
        awaitOtherLeader(cluster);
        assertThat(cluster.get("n1").status().disk().problem())
            .contains("MiB free", "expected at least 32.0 MiB");
        assertThat(cluster.failures()).as("the node keeps running as a follower").isEmpty();

        disk.fillUntilFree(0);
        String leader = cluster.leader();
        await()
            .atMost(TestCluster.TIMEOUT)
            .untilAsserted(
                () -> {
                  TestCluster.propose(cluster.get(leader), TestCluster.paddedCommand(200 << 10));
                  assertThat(cluster.failures()).containsOnlyKeys("n1");
                });
        assertThat(cluster.failures().get("n1"))
            .containsAnyOf("cannot write the Raft log", "cannot", "bytes free");
        long after =
            TestCluster.propose(cluster.get(leader), TestCluster.link("after")).getRevision();
        cluster.stop("n1");
        assertThat(after).isPositive();
        cluster.awaitApplied(after);
      } finally {
        cluster.stopAll();
      }
    }
  }

  /** A small tmpfs mounted over a directory. */
  private record SmallFileSystem(Path directory) implements AutoCloseable {
    static SmallFileSystem mount(Path directory, int mebibytes) throws IOException {
      run("mount", "-t", "tmpfs", "-o", "size=" + mebibytes + "m", "bindery", directory.toString());
      return new SmallFileSystem(directory);
    }

    private static void run(String... command) throws IOException {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(process.onExit().orTimeout(60, TimeUnit.SECONDS).join().exitValue())
          .as(
              String.join(" ", command)
                  + ": "
                  + output
                  + " (this test mounts a file system of its own: run it as root, or in a"
                  + " container with CAP_SYS_ADMIN)")
          .isZero();
    }

    /** Writes until at most that many bytes are free, or the file system is full. */
    void fillUntilFree(long free) throws IOException {
      byte[] block = new byte[64 << 10];
      try (var out =
          Files.newOutputStream(
              directory.resolve("filled"), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
        while (Files.getFileStore(directory).getUsableSpace() > free) {
          out.write(block);
        }
      } catch (IOException e) {
        assertThat(e).hasMessageContaining("No space left");
      }
    }

    @Override
    public void close() throws IOException {
      run("umount", "-l", directory.toString());
    }
  }
}
