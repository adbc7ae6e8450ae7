package bindery.raft.peer;

import static org.awaitility.Awaitility.await;

import bindery.peer.v1.ReadIndexReply;
import bindery.peer.v1.ReadIndexRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCallStreamObserver;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/** Plays a member on loopback that replies to read index requests only when the test says so. */
public final class ScriptedMember implements AutoCloseable {
  /** A request, and the stream that carried it. */
  public record Received(ReadIndexRequest request, StreamObserver<ReadIndexReply> replies) {
    public void reply(ReadIndexReply reply) {
      replies.onNext(reply.toBuilder().setCall(request.getCall()).build());
    }
  }

  private final BlockingQueue<Received> received = new LinkedBlockingQueue<>();
  private final AtomicInteger streams = new AtomicInteger();
  private final AtomicInteger cancelledStreams = new AtomicInteger();
  private final Server server;

  public ScriptedMember() throws IOException {
    ServerServiceDefinition.Builder service =
        ServerServiceDefinition.builder(PeerMethods.SERVICE)
            .addMethod(
                PeerMethods.READ_INDEX_STREAM,
                ServerCalls.asyncBidiStreamingCall(this::openStream));
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(service.build())
            .build()
            .start();
  }

  private StreamObserver<ReadIndexRequest> openStream(StreamObserver<ReadIndexReply> replies) {
    streams.incrementAndGet();
    ((ServerCallStreamObserver<ReadIndexReply>) replies)
        .setOnCancelHandler(cancelledStreams::incrementAndGet);
    return new StreamObserver<>() {
      @Override
      public void onNext(ReadIndexRequest request) {
        received.add(new Received(request, replies));
      }

      @Override
      public void onError(Throwable error) {}

      @Override
      public void onCompleted() {}
    };
  }

  public int port() {
    return server.getPort();
  }

  public String address() {
    return "127.0.0.1:" + port();
  }

  /** Waits for the next request. */
  public Received next() {
    return await().until(received::poll, Objects::nonNull);
  }

  /** Waits for the next request, unless its sender gives up first. */
  public Optional<Received> nextUnlessDone(Future<?> request) throws InterruptedException {
    Received next = null;
    while (next == null && !request.isDone()) {
      next = received.poll(10, TimeUnit.MILLISECONDS);
    }
    // Requests that were given up must not make each later one wait for its own timeout.
    while (!received.isEmpty()) {
      next = received.remove();
    }
    return Optional.ofNullable(next);
  }

  int streams() {
    return streams.get();
  }

  int cancelledStreams() {
    return cancelledStreams.get();
  }

  @Override
  public void close() {
    server.shutdownNow();
    await().until(server::isTerminated);
  }
}
