package bindery.raft;

import bindery.peer.v1.Checkpoint;
import bindery.peer.v1.Chunk;
import bindery.peer.v1.FetchChunk;
import bindery.peer.v1.HelloReply;
import bindery.peer.v1.HelloRequest;
import bindery.peer.v1.InviteReply;
import bindery.peer.v1.InviteRequest;
import bindery.peer.v1.OpenCheckpoint;
import bindery.peer.v1.ProposeReply;
import bindery.peer.v1.ProposeRequest;
import bindery.peer.v1.ReadIndexReply;
import bindery.peer.v1.ReadIndexRequest;
import bindery.peer.v1.ReconfigureReply;
import bindery.peer.v1.ReconfigureRequest;
import bindery.peer.v1.ReleaseCheckpoint;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.ListenableFuture;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientResponseObserver;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOption;
import org.jspecify.annotations.Nullable;

/**
 * The calls of this node to one other member. Its host is a name for as long as it can be: each
 * connection is made to the address that the name has then. Any thread.
 */
final class PeerClient implements AutoCloseable {
  // To make the copy and to hash it: gigabytes off a disk. Whether the member lives shows sooner.
  private static final Duration OPEN_MAX = Duration.ofHours(1);
  private static final Duration ASK_EVERY = Duration.ofSeconds(10);
  // Of one address; a host may have several, of which the first ones swallow what they are sent.
  private static final Duration CONNECT_MAX = Duration.ofSeconds(5);
  private static final Duration ANSWER_MAX = Duration.ofSeconds(2);
  private static final Duration CHUNK_MAX = Duration.ofSeconds(30);
  private static final Duration RELEASE_MAX = Duration.ofSeconds(5);
  private static final int MESSAGE_BYTES_MAX = 16 << 20;
  private static final int SWALLOWED_MAX = 3; // hellos in a row on a connection
  private static final int UNSENT_MAX = 30; // hellos in a row while there was none

  private final ManagedChannel channel;
  private final Duration askEvery;
  private final AtomicInteger swallowed = new AtomicInteger();
  private final AtomicInteger unsent = new AtomicInteger();
  // Hellos that overlap share a round and count as one, however often the caller sends them.
  private final AtomicInteger round = new AtomicInteger();

  /** Connects at the first call. */
  PeerClient(String address, PeerSecurity security) {
    this(address, security, ASK_EVERY, CONNECT_MAX);
  }

  /**
   * The same with other times.
   *
   * @param askEvery how often a member that makes a copy is asked whether it lives
   * @param connectMax how long one address of its host is tried for
   */
  PeerClient(String address, PeerSecurity security, Duration askEvery, Duration connectMax) {
    this.askEvery = askEvery;
    channel =
        security
            .secure(NettyChannelBuilder.forTarget(address))
            .disableRetry()
            .maxInboundMessageSize(MESSAGE_BYTES_MAX)
            .keepAliveTime(30, TimeUnit.SECONDS)
            // Members connect to each other, as the engine does, whatever proxy Java is told to
            // use.
            .proxyDetector(target -> null)
            .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) connectMax.toMillis())
            .build();
  }

  /** Whether there is a connection now. */
  boolean isConnected() {
    return channel.getState(false) == ConnectivityState.READY;
  }

  /** Has this run once, when the connection is gone that there is now; at once if there is none. */
  void whenDisconnected(Runnable then) {
    channel.notifyWhenStateChanged(ConnectivityState.READY, then);
  }

  /** Says who this node is. Fails with a gRPC status if the other does not answer in time. */
  CompletableFuture<HelloReply> hello(HelloRequest request, Duration patience) {
    // The channel's own back-off grows to minutes; a member that is back is to be seen at once.
    channel.resetConnectBackoff();
    boolean wasConnected = isConnected();
    int sentInRound = round.get();
    return unary(PeerMethods.HELLO, request, patience)
        .whenComplete((reply, failure) -> leaveIfSwallowed(wasConnected, sentInRound, failure));
  }

  // A connection to where the member was before stays one for as long as nobody refuses it. Calls
  // that are under way on it go on; the next one looks for the member's address anew. That begins
  // with the first address again, so while there is no connection the others have their time first;
  // it ends for what accepts a connection and then says nothing, which gRPC would await for ever.
  private void leaveIfSwallowed(
      boolean wasConnected, int sentInRound, @Nullable Throwable failure) {
    if (failure == null
        || Status.fromThrowable(failure).getCode() != Status.Code.DEADLINE_EXCEEDED) {
      swallowed.set(0);
      unsent.set(0);
    } else if (round.compareAndSet(sentInRound, sentInRound + 1)
        && (wasConnected
            ? swallowed.incrementAndGet() % SWALLOWED_MAX == 0
            : unsent.incrementAndGet() % UNSENT_MAX == 0)) {
      channel.enterIdle();
    }
  }

  /** Opens a stream of proposals to this member. */
  void propose(ClientResponseObserver<ProposeRequest, ProposeReply> observer) {
    channel.resetConnectBackoff();
    var unused =
        ClientCalls.asyncBidiStreamingCall(
            channel.newCall(PeerMethods.PROPOSE, CallOptions.DEFAULT), observer);
  }

  /** Asks how far the log is committed. Fails with a gRPC status if there is no answer in time. */
  CompletableFuture<ReadIndexReply> readIndex(ReadIndexRequest request, Duration patience) {
    return unary(PeerMethods.READ_INDEX, request, patience);
  }

  /**
   * Has a copy of the store made there. Blocks, for an hour at most.
   *
   * @throws org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException if it cannot be had
   */
  Checkpoint openCheckpoint(OpenCheckpoint request) {
    channel.resetConnectBackoff();
    ListenableFuture<Checkpoint> copy =
        ClientCalls.futureUnaryCall(
            channel.newCall(PeerMethods.OPEN_CHECKPOINT, within(OPEN_MAX)), request);
    HelloRequest hello = HelloRequest.newBuilder().setIdentity(request.getIdentity()).build();
    try {
      return awaitCopy(copy, hello);
    } catch (ExecutionException e) {
      throw Status.fromThrowable(e).asRuntimeException();
    } catch (InterruptedException e) {
      copy.cancel(true);
      Thread.currentThread().interrupt();
      throw Status.CANCELLED.withDescription("interrupted").withCause(e).asRuntimeException();
    }
  }

  // Before the node has started nothing else is said on this connection, and a port of an earlier
  // version ends one on which pings alone arrive for 90 s.
  private Checkpoint awaitCopy(ListenableFuture<Checkpoint> copy, HelloRequest hello)
      throws ExecutionException, InterruptedException {
    for (; ; ) {
      try {
        return copy.get(askEvery.toMillis(), TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        var unused = hello(hello, ANSWER_MAX);
      }
    }
  }

  /**
   * Fetches the octets of a file from an offset on, at most 1 MiB of them. Blocks.
   *
   * @throws org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException if it cannot be had
   */
  Chunk fetch(FetchChunk request) {
    return ClientCalls.blockingUnaryCall(
        channel, PeerMethods.FETCH_CHUNK, within(CHUNK_MAX), request);
  }

  /** Lets the copy there be deleted. Nobody waits for it. */
  void release(long checkpoint) {
    var unused =
        unary(
            PeerMethods.RELEASE_CHECKPOINT,
            ReleaseCheckpoint.newBuilder().setId(checkpoint).build(),
            RELEASE_MAX);
  }

  /** Lets a node come in that waits for it. Fails with a gRPC status if it does not answer. */
  CompletableFuture<InviteReply> invite(InviteRequest request, Duration patience) {
    return unary(PeerMethods.INVITE, request, patience);
  }

  /** Asks for a change of members. Fails with a gRPC status if there is no answer in time. */
  CompletableFuture<ReconfigureReply> reconfigure(ReconfigureRequest request, Duration patience) {
    channel.resetConnectBackoff();
    return unary(PeerMethods.RECONFIGURE, request, patience);
  }

  private <Q, R> CompletableFuture<R> unary(
      MethodDescriptor<Q, R> method, Q request, Duration patience) {
    CompletableFuture<R> reply = new CompletableFuture<>();
    ClientCalls.asyncUnaryCall(
        channel.newCall(method, within(patience)), request, new Single<>(reply));
    return reply;
  }

  private static CallOptions within(Duration patience) {
    return CallOptions.DEFAULT.withDeadlineAfter(patience.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Drops the connection and all calls on it. */
  @Override
  public void close() {
    channel.shutdownNow();
  }

  private static final class Single<T> implements StreamObserver<T> {
    private final CompletableFuture<T> reply;
    private @Nullable T value;

    Single(CompletableFuture<T> reply) {
      this.reply = reply;
    }

    @Override
    public void onNext(T next) {
      value = next;
    }

    @Override
    public void onError(Throwable error) {
      reply.completeExceptionally(error);
    }

    @Override
    public void onCompleted() {
      T held = value;
      if (held == null) {
        reply.completeExceptionally(new IllegalStateException("a call ended without a reply"));
      } else {
        reply.complete(held);
      }
    }
  }
}
