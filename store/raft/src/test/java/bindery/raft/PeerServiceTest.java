package bindery.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.TestThreads;
import bindery.base.LocalUsers;
import bindery.base.TimeoutQueue;
import bindery.peer.v1.Checkpoint;
import bindery.peer.v1.FetchChunk;
import bindery.peer.v1.Identity;
import bindery.peer.v1.OpenCheckpoint;
import bindery.peer.v1.Progress;
import bindery.peer.v1.ReadIndexReply;
import bindery.peer.v1.ReadIndexRequest;
import bindery.raft.peer.DirectoryGate;
import bindery.raft.peer.MemberAdmission;
import bindery.raft.peer.MemberClocks;
import bindery.raft.peer.PeerClient;
import bindery.raft.peer.PeerSecurity;
import bindery.raft.peer.RevertDetector;
import bindery.raft.storage.CheckpointProvider;
import bindery.raft.storage.DataDirectory;
import bindery.raft.storage.KnownMembers;
import bindery.raft.storage.StartsFile;
import bindery.store.model.AppliedIndex;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.Semaphore;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the peer service on its own port, with checkpoint creation that the test can block. */
final class PeerServiceTest {
  private static final OpenCheckpoint REQUEST =
      OpenCheckpoint.newBuilder()
          .setIdentity(Identity.newBuilder().setCluster("test").setNode("n2"))
          .build();

  private final Semaphore started = new Semaphore(0);
  private final Semaphore allowed = new Semaphore(0);
  private final Set<String> members = new CopyOnWriteArraySet<>(Set.of("n1", "n2"));
  private MemberAdmission admission;
  private PeerService service;
  private DataDirectory directory;
  private Server port;

  @BeforeEach
  void open(@TempDir Path path) throws IOException {
    directory = DataDirectory.open(path, "test", "n1");
    KnownMembers known = KnownMembers.open(path);
    DirectoryGate gate = new DirectoryGate(directory.marker(), known);
    admission = new MemberAdmission(directory, known, gate, members::contains);
    admission.admitIfSoleVoter(1);
    service =
        new PeerService(
            admission,
            new RevertDetector("n1", new StartsFile(path)),
            new CheckpointProvider(() -> 7, this::writeCheckpoint, directory.tmp()),
            Progress::getDefaultInstance,
            new MemberClocks(Instant::now, System::nanoTime, List::of),
            PeerSecurity.PLAINTEXT,
            LocalUsers.ALL);
    NettyServerBuilder server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    port = service.customize(server, EnumSet.of(GrpcServices.Type.SERVER)).build().start();
  }

  private AppliedIndex writeCheckpoint(Path target) {
    started.release();
    allowed.acquireUninterruptibly();
    try {
      Files.createDirectories(target);
      Files.writeString(target.resolve("rows"), "rows");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new AppliedIndex(1, 7);
  }

  @AfterEach
  void close() throws IOException {
    allowed.release(1_000);
    port.shutdownNow();
    directory.close();
  }

  private PeerClient client() {
    return new PeerClient("127.0.0.1:" + port.getPort(), PeerSecurity.PLAINTEXT);
  }

  private static CompletableFuture<ReadIndexReply> readIndex(PeerClient client, String recipient) {
    return client.readIndex(
        ReadIndexRequest.newBuilder().setCluster("test").setNode(recipient).setCaller("n2").build(),
        new TimeoutQueue(TestCluster.TIMEOUT));
  }

  private void serveTerm5() {
    service.readIndexes().serve(() -> Optional.of(ReadIndexReply.newBuilder().setTerm(5).build()));
  }

  private static void assertRefused(CompletableFuture<ReadIndexReply> reply, String reason) {
    assertThat(reply)
        .failsWithin(TestCluster.TIMEOUT)
        .withThrowableThat()
        .withMessageContaining(reason);
  }

  @Test
  void readIndex_callerIsRemovedWhileItsStreamIsOpen_endsTheStream() {
    serveTerm5();
    try (PeerClient client = client()) {
      assertThat(readIndex(client, "n1").join().getTerm()).isEqualTo(5);

      members.remove("n2");

      assertRefused(readIndex(client, "n1"), "PERMISSION_DENIED: member n1 does not list n2");
    }
  }

  @Test
  void readIndex_startingOrOtherRecipient_isRefusedAndTheNextIsAnswered() {
    try (PeerClient client = client()) {
      assertRefused(readIndex(client, "n1"), "member n1 is starting");
      serveTerm5();
      assertRefused(readIndex(client, "n3"), "reached node n1 of cluster test (expected n3");

      assertThat(readIndex(client, "n1").join().getTerm()).isEqualTo(5);
    }
  }

  // The service has no proposer, so it answers a member's proposal with NOT_TAKEN.
  @Test
  void calls_callerIsBeingAddedAndThenIsNoMember_areServedAndThenRefused(@TempDir Path path)
      throws Exception {
    String refusal = "PERMISSION_DENIED: member n1 does not list n4 as a member";
    try (DataDirectory other = DataDirectory.open(path, "test", "n4");
        PeerClient client =
            new PeerClient(
                "127.0.0.1:" + port.getPort(),
                PeerSecurity.PLAINTEXT,
                new DirectoryGate(other.marker(), KnownMembers.open(path)).forCallsTo("n1"))) {
      admission.beginJoin("n4");
      ProposalSender stream = new ProposalSender(client);
      assertThat(stream.propose()).isEqualTo("NOT_TAKEN");

      admission.endJoin("n4", members);

      assertThat(stream.propose()).isEqualTo(refusal);
      assertThatThrownBy(() -> client.fetch(FetchChunk.getDefaultInstance())).hasMessage(refusal);
    }
  }

  // Only two can be open, so a restarted node would otherwise be refused.
  @Test
  void openCheckpoint_callerDisconnects_releasesCheckpoint() throws Exception {
    for (int i = 0; i < 2; i++) {
      try (PeerClient disconnecting = client()) {
        var unused =
            CompletableFuture.runAsync(
                () -> disconnecting.openCheckpoint(REQUEST), TestThreads.NEW_THREAD);
        started.acquire();
      }
    }
    allowed.release(1_000);
    try (PeerClient client = client()) {
      Checkpoint checkpoint =
          await().ignoreExceptions().until(() -> client.openCheckpoint(REQUEST), result -> true);
      assertThat(checkpoint.getIndex()).isEqualTo(7);
      assertThat(checkpoint.getFilesList()).hasSize(1);
    }
  }
}
