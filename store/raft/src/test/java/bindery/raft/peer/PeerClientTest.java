package bindery.raft.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.TestThreads;
import bindery.peer.v1.HelloReply;
import bindery.peer.v1.HelloRequest;
import bindery.peer.v1.OpenCheckpoint;
import bindery.peer.v1.ProposeReply;
import bindery.peer.v1.ProposeRequest;
import bindery.raft.BlackholePort;
import bindery.raft.FakeNameResolver;
import bindery.raft.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCallStreamObserver;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientResponseObserver;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the peer client against fake members. */
final class PeerClientTest {
  /** Starts a fake member on loopback with the given heartbeat handler. */
  private static Server member(ServerCalls.UnaryMethod<HelloRequest, HelloReply> heartbeatHandler)
      throws IOException {
    return NettyServerBuilder.forAddress(loopback(0))
        .addService(
            ServerServiceDefinition.builder(PeerMethods.SERVICE)
                .addMethod(PeerMethods.HELLO, ServerCalls.asyncUnaryCall(heartbeatHandler))
                .addMethod(
                    PeerMethods.PROPOSE, ServerCalls.asyncBidiStreamingCall(ProposalResponder::new))
                .build())
        .build()
        .start();
  }

  private static InetSocketAddress loopback(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  private static void answer(HelloRequest request, StreamObserver<HelloReply> reply) {
    reply.onNext(HelloReply.getDefaultInstance());
    reply.onCompleted();
  }

  private static boolean isAnswered(PeerClient client) {
    return client
        .heartbeat(HelloRequest.getDefaultInstance(), Duration.ofMillis(100))
        .handle((reply, failure) -> reply != null)
        .join();
  }

  // The kernel of a frozen process still accepts connections, and gRPC then sends no ping.
  @Test
  @Tag("slow")
  void openCheckpoint_memberIsFrozen_failsWithoutWaitingAnHour() throws Exception {
    try (ServerSocket frozen = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        PeerClient client =
            new PeerClient("127.0.0.1:" + frozen.getLocalPort(), PeerSecurity.PLAINTEXT)) {
      assertThat(
              CompletableFuture.supplyAsync(
                  () -> client.openCheckpoint(OpenCheckpoint.getDefaultInstance()),
                  TestThreads.NEW_THREAD))
          .failsWithin(TestCluster.TIMEOUT)
          .withThrowableThat()
          .withMessageContaining("DEADLINE_EXCEEDED");
    }
  }

  // A firewall drops packets to the host's first address; the second one works.
  @Test
  void heartbeat_firstAddressDropsPackets_usesTheSecond() throws Exception {
    Server member = member(PeerClientTest::answer);
    try (BlackholePort filtered = new BlackholePort();
        FakeNameResolver host =
            new FakeNameResolver(
                "filtered-first", loopback(filtered.port()), loopback(member.getPort()));
        PeerClient client =
            new PeerClient(host.target(), PeerSecurity.PLAINTEXT, Duration.ofSeconds(1))) {
      await().until(() -> isAnswered(client));
    } finally {
      member.shutdownNow();
    }
  }

  // Heartbeats that time out together must not use up the time that each address has to connect.
  @Test
  void heartbeat_manyOverlapping_stillReachesTheSecondAddress() throws Exception {
    Server member = member(PeerClientTest::answer);
    try (BlackholePort filtered = new BlackholePort();
        FakeNameResolver host =
            new FakeNameResolver(
                "overlapping", loopback(filtered.port()), loopback(member.getPort()));
        PeerClient client =
            new PeerClient(host.target(), PeerSecurity.PLAINTEXT, Duration.ofSeconds(1))) {
      await()
          .until(
              () -> {
                for (int i = 0; i < 40; i++) {
                  var unused =
                      client.heartbeat(HelloRequest.getDefaultInstance(), Duration.ofMillis(100));
                }
                // Behind the others, a reply can take longer than the timeout on a busy machine.
                return isAnswered(client) || client.isConnected();
              });
      assertThat(client.heartbeat(HelloRequest.getDefaultInstance(), Duration.ofMinutes(1)).join())
          .isEqualTo(HelloReply.getDefaultInstance());
    } finally {
      member.shutdownNow();
    }
  }

  @Test
  void heartbeat_memberMovedAndOldConnectionHangs_resolvesNameAgain() throws Exception {
    Server before = member((request, reply) -> {});
    Server after = member(PeerClientTest::answer);
    try (FakeNameResolver host = new FakeNameResolver("moved", loopback(before.getPort()));
        PeerClient client = new PeerClient(host.target(), PeerSecurity.PLAINTEXT)) {
      await().until(() -> !isAnswered(client) && client.isConnected());
      host.moveTo(loopback(after.getPort()));
      await().until(() -> isAnswered(client));
    } finally {
      before.shutdownNow();
      after.shutdownNow();
    }
  }

  @Test
  void propose_connectionStopsResponding_failsTheStream() throws Exception {
    Server member = member((request, reply) -> {});
    try (PeerClient client =
        new PeerClient("127.0.0.1:" + member.getPort(), PeerSecurity.PLAINTEXT)) {
      Proposals proposals = new Proposals();
      client.propose(proposals);

      await().until(() -> !isAnswered(client) && proposals.failure.isDone());

      assertThat(proposals.failure.join()).hasMessageContaining("does not answer heartbeats");
    } finally {
      member.shutdownNow();
    }
  }

  // On a slow line, heartbeats wait behind the proposals.
  @Test
  void propose_heartbeatsTimeOutButProposalsAreAnswered_keepsTheStream() throws Exception {
    Server member = member((request, reply) -> {});
    try (PeerClient client =
        new PeerClient("127.0.0.1:" + member.getPort(), PeerSecurity.PLAINTEXT)) {
      Proposals proposals = new Proposals();
      client.propose(proposals);

      for (int i = 0; i < 5; i++) {
        proposals.requests.join().onNext(ProposeRequest.getDefaultInstance());
        assertThat(proposals.replies.tryAcquire(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
            .isTrue();
        assertThat(isAnswered(client)).isFalse();
      }

      assertThat(proposals.failure).isNotDone();
    } finally {
      member.shutdownNow();
    }
  }

  /** Records what happens to a stream of proposals. */
  private static final class Proposals
      implements ClientResponseObserver<ProposeRequest, ProposeReply> {
    final CompletableFuture<StreamObserver<ProposeRequest>> requests = new CompletableFuture<>();
    final Semaphore replies = new Semaphore(0);
    final CompletableFuture<Throwable> failure = new CompletableFuture<>();

    @Override
    public void beforeStart(ClientCallStreamObserver<ProposeRequest> stream) {
      requests.complete(stream);
    }

    @Override
    public void onNext(ProposeReply reply) {
      replies.release();
    }

    @Override
    public void onError(Throwable error) {
      failure.complete(error);
    }

    @Override
    public void onCompleted() {}
  }

  /** Answers each proposal at once. */
  private record ProposalResponder(StreamObserver<ProposeReply> replies)
      implements StreamObserver<ProposeRequest> {
    @Override
    public void onNext(ProposeRequest request) {
      replies.onNext(ProposeReply.getDefaultInstance());
    }

    @Override
    public void onError(Throwable error) {}

    @Override
    public void onCompleted() {}
  }

  // The kernel accepts connections for a frozen process.
  @Test
  void heartbeat_addressAcceptsButNeverResponds_eventuallyReconnects() throws Exception {
    Server member = member(PeerClientTest::answer);
    try (ServerSocket frozen = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        FakeNameResolver host = new FakeNameResolver("frozen", loopback(frozen.getLocalPort()));
        PeerClient client = new PeerClient(host.target(), PeerSecurity.PLAINTEXT)) {
      assertThat(isAnswered(client)).isFalse();
      host.moveTo(loopback(member.getPort()));
      await().until(() -> isAnswered(client));
    } finally {
      member.shutdownNow();
    }
  }
}
