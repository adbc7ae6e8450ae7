package bindery.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.base.DurableFiles;
import bindery.log.v1.Command;
import bindery.log.v1.OpenSession;
import bindery.log.v1.Result;
import bindery.peer.v1.Progress;
import bindery.raft.peer.PeerHeartbeats;
import bindery.raft.storage.OfflineEntrySkipper;
import bindery.raft.storage.OfflineEntrySkipper.LoggedEntry;
import bindery.store.StoreView;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests skipping a log entry that would crash the node. */
class OfflineEntrySkipperTest {
  private static Result openSession(Replica replica, String source) throws Exception {
    OpenSession.Builder session =
        OpenSession.newBuilder().setSource(source).setFeeder("a").setEpoch(1);
    return TestCluster.propose(
        replica, Command.newBuilder().setLevel(1).setOpenSession(session).build());
  }

  private static List<String> sources(Replica replica) {
    try (StoreView view = replica.store().view()) {
      return view.sources().stream().map(bindery.log.v1.Source::getName).toList();
    }
  }

  @Test
  void skip_unflushedEntry_isSkippedAndRecorded(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1).startAll()) {
      Replica replica = cluster.get("n1");
      openSession(replica, "kea1");
      Path flushed = directory.resolve("flushed");
      replica.store().checkpoint(flushed);
      long poison = openSession(replica, "kea2").getRevision();
      openSession(replica, "kea3");
      Path data = cluster.dataDirectory("n1");
      assertThatThrownBy(() -> OfflineEntrySkipper.skip(data, "" + poison))
          .hasMessageContaining("in use");
      cluster.stop("n1");
      // As after a kill: the store is at its last flush.
      DurableFiles.delete(data.resolve("store"));
      Files.move(flushed, data.resolve("store"));
      markInterrupted(data, poison, 2);

      assertThat(OfflineEntrySkipper.candidates(data).entries())
          .filteredOn(LoggedEntry::wasInterrupted)
          .extracting(LoggedEntry::index, LoggedEntry::description)
          .containsExactly(org.assertj.core.groups.Tuple.tuple(poison, "open-session"));
      assertThatThrownBy(() -> OfflineEntrySkipper.skip(data, "" + (poison + 1_000)))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("has no command at index " + (poison + 1_000));
      String name = OfflineEntrySkipper.skip(data, "" + poison);
      assertThat(name).startsWith(poison + ":");
      assertThat(OfflineEntrySkipper.skip(data, name))
          .as("by the name printed on another member")
          .isEqualTo(name);
      assertThatThrownBy(() -> OfflineEntrySkipper.skip(data, poison + ":1:ab"))
          .hasMessageContaining("expected INDEX, or INDEX:TERM:HASH");

      Replica restarted = cluster.start("n1");
      TestCluster.propose(restarted, TestCluster.barrier());

      assertThat(sources(restarted)).containsExactly("kea1", "kea3");
      try (StoreView view = restarted.store().view()) {
        assertThat(view.skippedEntries()).containsExactly(poison);
      }
    }
  }

  private static void markInterrupted(Path data, long entry, long times) throws IOException {
    Files.write(
        data.resolve("applying"), ByteBuffer.allocate(16).putLong(entry).putLong(times).array());
  }

  @Test
  void skippedOnlyHere_otherMemberAppliedTheEntry_returnsIt() {
    Progress own = Progress.newBuilder().setAppliedIndex(50).addSkipped(40).build();
    Progress behind = Progress.newBuilder().setAppliedIndex(39).build();

    assertThat(PeerHeartbeats.skippedOnlyHere(own, behind)).isEmpty();
    assertThat(PeerHeartbeats.skippedOnlyHere(own, own)).isEmpty();
    assertThat(PeerHeartbeats.skippedOnlyHere(behind, own)).isEmpty();
    assertThat(PeerHeartbeats.skippedOnlyHere(own, behind.toBuilder().setAppliedIndex(40).build()))
        .hasValue(40);
  }
}
