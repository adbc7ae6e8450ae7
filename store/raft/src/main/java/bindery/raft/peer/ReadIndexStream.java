package bindery.raft.peer;

import bindery.peer.v1.ReadIndexReply;
import bindery.peer.v1.ReadIndexRequest;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.MoreExecutors;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Sends read index requests to one member on one gRPC stream, which costs about half as much as a
 * call for each.
 *
 * <p>A reply describes the member at a time after its own request began, but perhaps before the
 * next one did. So each request has a number, and a reply completes only the request with that
 * number. A request that is given up cancels the stream, because later ones would wait behind it.
 * That also bounds the requests in flight.
 *
 * <p>Thread-safe; a lock orders the uses of the gRPC call, which is not. Completes futures on the
 * network thread.
 */
final class ReadIndexStream extends ClientCall.Listener<ReadIndexReply> {
  private final ClientCall<ReadIndexRequest, ReadIndexReply> call;
  private final Map<Long, CompletableFuture<ReadIndexReply>> outstanding =
      new ConcurrentHashMap<>();
  private final AtomicReference<@Nullable Status> endStatus = new AtomicReference<>();

  private ReadIndexStream(ClientCall<ReadIndexRequest, ReadIndexReply> call) {
    this.call = call;
  }

  /** Opens a stream without waiting for the connection. */
  static ReadIndexStream open(Channel channel) {
    // The caller may be a callback of another call, whose end must not cancel this one.
    Context previous = Context.ROOT.attach();
    try {
      CallOptions options = CallOptions.DEFAULT.withExecutor(MoreExecutors.directExecutor());
      ReadIndexStream stream =
          new ReadIndexStream(channel.newCall(PeerMethods.READ_INDEX_STREAM, options));
      stream.call.start(stream, new Metadata());
      stream.call.request(1);
      return stream;
    } finally {
      Context.ROOT.detach(previous);
    }
  }

  boolean hasEnded() {
    return endStatus.get() != null;
  }

  /** Sends a request that has a new number. The caller gives it up by failing the future. */
  CompletableFuture<ReadIndexReply> send(ReadIndexRequest request) {
    CompletableFuture<ReadIndexReply> reply = new CompletableFuture<>();
    var unused =
        reply.exceptionally(
            failure -> {
              cancel("a read index request was not answered in time");
              return null;
            });
    outstanding.put(request.getCall(), reply);
    synchronized (this) {
      if (endStatus.get() == null) {
        call.sendMessage(request);
      }
    }
    failOutstandingIfEnded();
    return reply;
  }

  /** Ends the stream, and fails its outstanding requests. Does nothing if it has ended. */
  void cancel(String reason) {
    if (endStatus.compareAndSet(null, Status.CANCELLED.withDescription(reason))) {
      synchronized (this) {
        call.cancel(reason, null);
      }
      failOutstandingIfEnded();
    }
  }

  @Override
  public void onMessage(ReadIndexReply reply) {
    call.request(1);
    CompletableFuture<ReadIndexReply> request = outstanding.remove(reply.getCall());
    if (request != null) {
      request.complete(reply);
    }
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    endStatus.compareAndSet(
        null,
        status.isOk()
            ? Status.UNAVAILABLE.withDescription("the member closed the stream")
            : status);
    failOutstandingIfEnded();
  }

  private void failOutstandingIfEnded() {
    Status status = endStatus.get();
    if (status != null) {
      RuntimeException failure = status.asRuntimeException();
      outstanding.values().forEach(request -> request.completeExceptionally(failure));
    }
  }
}
