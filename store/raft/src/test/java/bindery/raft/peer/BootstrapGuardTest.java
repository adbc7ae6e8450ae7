package bindery.raft.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.model.Member;
import bindery.peer.v1.HelloRequest;
import bindery.peer.v1.Identity;
import bindery.raft.model.ReplicaOptions.MemberIdentity;
import bindery.raft.storage.DataDirectory;
import bindery.raft.storage.DirectoryMarker;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which heartbeats of a non-member stop n1, in each state of its data directory. */
final class BootstrapGuardTest {
  private static final Member N1 = new Member("n1", "127.0.0.1:1");
  private static final List<Member> ALONE = List.of(N1);
  private static final long LATER = BootstrapGuard.IN_SERVICE_AFTER.toNanos();
  private static final HelloRequest WITH_QUORUM = heartbeat("n1", new byte[16]);
  private static final HelloRequest WITHOUT_QUORUM =
      WITH_QUORUM.toBuilder().clearHasQuorum().build();

  private final List<String> refusals = new ArrayList<>();
  @AutoClose private DataDirectory directory;

  @BeforeEach
  void open(@TempDir Path path) throws IOException {
    directory = DataDirectory.open(path, "north", "n1");
  }

  @Test
  void newCluster_isRefusedUntilTheNamedFileIsDeleted() throws IOException {
    start(false).onHeartbeatOfNonMember(WITHOUT_QUORUM);

    assertThat(refusals)
        .singleElement()
        .asString()
        .contains("member n2", "on purpose", file() + ",");
    assertThatThrownBy(() -> start(false)).hasMessage(refusals.get(0));
    assertThatThrownBy(() -> start(true)).hasMessage(refusals.get(0));
    refusals.clear();
    Files.delete(file());
    assertExempt(start(false));
  }

  @Test
  void clusterInService_isRefusedOnlyByAQuorum() throws IOException {
    BootstrapGuard first = start(false);
    first.update(ALONE, () -> true, 0);
    first.update(ALONE, () -> true, LATER);

    BootstrapGuard restarted = start(false);
    restarted.onHeartbeatOfNonMember(WITHOUT_QUORUM);
    assertThat(refusals).isEmpty();
    restarted.onHeartbeatOfNonMember(WITH_QUORUM);
    assertThat(refusals).hasSize(1);
  }

  @Test
  void timeWithoutASource_isNotService() throws IOException {
    BootstrapGuard guard = start(false);
    guard.update(ALONE, () -> false, 0);
    guard.update(ALONE, () -> true, LATER);
    guard.onHeartbeatOfNonMember(WITHOUT_QUORUM);
    assertThat(refusals).hasSize(1);
  }

  @Test
  void heartbeatThatNamesNoOtherDirectoryOfThisNode_isIgnored() throws IOException {
    BootstrapGuard guard = start(false);
    guard.onHeartbeatOfNonMember(WITH_QUORUM.toBuilder().clearRecipient().build());
    guard.onHeartbeatOfNonMember(heartbeat("n3", new byte[16]));
    guard.onHeartbeatOfNonMember(heartbeat("n1", directory.marker().directoryId().toArray()));
    assertThat(refusals).isEmpty();
  }

  @Test
  void restoredDirectory_isExempt() throws IOException {
    directory.updateMarker(marker -> marker.withCheckpoint(7));
    assertExempt(start(false));
  }

  @Test
  void directoryOfAnEarlierRelease_isExempt() throws IOException {
    markJoined();
    assertExempt(start(false));
  }

  @Test
  void founderThatHasRunWithJoin_staysExempt() throws IOException {
    start(false);
    assertExempt(start(true));
    assertExempt(start(false));
  }

  @Test
  void founderAfterAMembershipChange_isExempt() throws IOException {
    start(false).update(List.of(N1, new Member("n5", "127.0.0.1:5")), () -> false, 0);
    assertExempt(start(false));
  }

  @Test
  void damagedFile_doesNotStopTheNode() throws IOException {
    start(false);
    Files.write(file(), new byte[] {-1, 0, -2});
    assertExempt(start(false));
  }

  private void assertExempt(BootstrapGuard guard) throws IOException {
    guard.onHeartbeatOfNonMember(WITH_QUORUM);
    assertThat(refusals).isEmpty();
  }

  private BootstrapGuard start(boolean isJoining) throws IOException {
    MemberIdentity identity =
        new MemberIdentity("north", "n1", directory.path(), N1.address(), ALONE, isJoining);
    BootstrapGuard guard = BootstrapGuard.open(directory, identity, refusals::add);
    markJoined();
    return guard;
  }

  private void markJoined() throws IOException {
    directory.updateMarker(marker -> marker.withState(DirectoryMarker.State.JOINED));
  }

  private Path file() {
    return directory.path().resolve("bootstrapped");
  }

  private static HelloRequest heartbeat(String recipient, byte[] directoryId) {
    return HelloRequest.newBuilder()
        .setIdentity(Identity.newBuilder().setNode("n2"))
        .setRecipient(
            Identity.newBuilder().setNode(recipient).setFolder(ByteString.copyFrom(directoryId)))
        .setHasQuorum(true)
        .build();
  }
}
