package bindery.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.peer.v1.Checkpoint;
import bindery.peer.v1.HelloReply;
import bindery.peer.v1.HelloRequest;
import bindery.peer.v1.Identity;
import bindery.peer.v1.OpenCheckpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.Test;

/** Calls to members that a test plays. */
final class PeerClientTest {
  private static final OpenCheckpoint ASKED =
      OpenCheckpoint.newBuilder().setIdentity(Identity.newBuilder().setNode("n1")).build();

  /** A member on loopback that answers hellos and makes copies as told. */
  private static Server member(
      ServerCalls.UnaryMethod<HelloRequest, HelloReply> hello,
      ServerCalls.UnaryMethod<OpenCheckpoint, Checkpoint> open)
      throws IOException {
    return NettyServerBuilder.forAddress(loopback(0))
        .addService(
            ServerServiceDefinition.builder(PeerMethods.SERVICE)
                .addMethod(PeerMethods.HELLO, ServerCalls.asyncUnaryCall(hello))
                .addMethod(PeerMethods.OPEN_CHECKPOINT, ServerCalls.asyncUnaryCall(open))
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

  private static void refuse(OpenCheckpoint request, StreamObserver<Checkpoint> reply) {
    reply.onError(Status.UNIMPLEMENTED.asRuntimeException());
  }

  private static boolean isAnswered(PeerClient client) {
    return client
        .hello(HelloRequest.getDefaultInstance(), Duration.ofMillis(100))
        .handle((reply, failure) -> reply != null)
        .join();
  }

  // A filter drops what goes to the first address of a host; the second one works.
  @Test
  void hello_firstAddressSwallowsConnections_getsThroughByTheSecond() throws Exception {
    Server member = member(PeerClientTest::answer, PeerClientTest::refuse);
    try (SwallowingPort filtered = new SwallowingPort();
        NamedHost host =
            new NamedHost("filtered-first", loopback(filtered.port()), loopback(member.getPort()));
        PeerClient client =
            new PeerClient(
                host.target(), PeerSecurity.NONE, Duration.ofSeconds(10), Duration.ofSeconds(1))) {
      await().until(() -> isAnswered(client));
    } finally {
      member.shutdownNow();
    }
  }

  // Hellos that time out together must not use up the time that each address has to connect.
  @Test
  void hello_manyOverlapping_stillReachesTheSecondAddress() throws Exception {
    Server member = member(PeerClientTest::answer, PeerClientTest::refuse);
    try (SwallowingPort filtered = new SwallowingPort();
        NamedHost host =
            new NamedHost("overlapping", loopback(filtered.port()), loopback(member.getPort()));
        PeerClient client =
            new PeerClient(
                host.target(), PeerSecurity.NONE, Duration.ofSeconds(10), Duration.ofSeconds(1))) {
      await()
          .until(
              () -> {
                for (int i = 0; i < 40; i++) {
                  var unused =
                      client.hello(HelloRequest.getDefaultInstance(), Duration.ofMillis(100));
                }
                return isAnswered(client);
              });
    } finally {
      member.shutdownNow();
    }
  }

  @Test
  void hello_memberMovedAndItsConnectionSwallows_followsTheName() throws Exception {
    Server before = member((request, reply) -> {}, PeerClientTest::refuse);
    Server after = member(PeerClientTest::answer, PeerClientTest::refuse);
    try (NamedHost host = new NamedHost("moved", loopback(before.getPort()));
        PeerClient client = new PeerClient(host.target(), PeerSecurity.NONE)) {
      await().until(() -> !isAnswered(client) && client.isConnected());
      host.moveTo(loopback(after.getPort()));
      await().until(() -> isAnswered(client));
    } finally {
      before.shutdownNow();
      after.shutdownNow();
    }
  }

  // The machine accepts a connection for a process that stands still.
  @Test
  void hello_addressAcceptsAndSaysNothing_isLeftInTheEnd() throws Exception {
    Server member = member(PeerClientTest::answer, PeerClientTest::refuse);
    try (ServerSocket frozen = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        NamedHost host = new NamedHost("frozen", loopback(frozen.getLocalPort()));
        PeerClient client = new PeerClient(host.target(), PeerSecurity.NONE)) {
      assertThat(isAnswered(client)).isFalse();
      host.moveTo(loopback(member.getPort()));
      await().until(() -> isAnswered(client));
    } finally {
      member.shutdownNow();
    }
  }

  // Members of earlier versions end a connection on which pings alone arrive for 90 s.
  @Test
  void openCheckpoint_copyTakesItsTime_isHeardOfMeanwhile() throws Exception {
    CountDownLatch hellos = new CountDownLatch(3);
    Server member =
        member(
            (request, reply) -> {
              assertThat(request.getIdentity()).isEqualTo(ASKED.getIdentity());
              hellos.countDown();
              reply.onNext(HelloReply.getDefaultInstance());
              reply.onCompleted();
            },
            (request, reply) -> {
              boolean isHeard = isOver(hellos);
              reply.onNext(Checkpoint.newBuilder().setId(isHeard ? 7 : 0).build());
              reply.onCompleted();
            });
    try (PeerClient client =
        new PeerClient(
            "127.0.0.1:" + member.getPort(),
            PeerSecurity.NONE,
            Duration.ofMillis(10),
            Duration.ofSeconds(30))) {
      assertThat(client.openCheckpoint(ASKED).getId()).isEqualTo(7);
    } finally {
      member.shutdownNow();
    }
  }

  private static boolean isOver(CountDownLatch latch) {
    try {
      return latch.await(TestCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
