package bindery.raft.peer;

import bindery.base.TimeoutQueue;
import bindery.peer.v1.ReadIndexReply;
import bindery.peer.v1.ReadIndexRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.jspecify.annotations.Nullable;

/**
 * Sends one member's read index requests on a {@link ReadIndexStream}, and opens a new stream when
 * that has ended. Thread-safe, and never blocks.
 */
final class ReadIndexSender {
  private final ManagedChannel channel;
  private final AtomicReference<@Nullable ReadIndexStream> current = new AtomicReference<>();
  private final AtomicLong lastNumber = new AtomicLong();

  ReadIndexSender(ManagedChannel channel) {
    this.channel = channel;
  }

  /**
   * Sends a request.
   *
   * @param timeouts limits the wait for a reply on the stream
   */
  CompletableFuture<ReadIndexReply> send(ReadIndexRequest request, TimeoutQueue timeouts) {
    CompletableFuture<ReadIndexReply> reply =
        stream().send(request.toBuilder().setCall(lastNumber.incrementAndGet()).build());
    timeouts.add(reply);
    return reply;
  }

  // Takes no lock, because gRPC may run other calls' callbacks while it starts a call.
  private ReadIndexStream stream() {
    ReadIndexStream existing = current.get();
    if (existing != null && !existing.hasEnded()) {
      return existing;
    }
    ReadIndexStream opened = ReadIndexStream.open(channel);
    ReadIndexStream replaced = current.getAndSet(opened);
    if (replaced != null) {
      replaced.cancel("the read index stream was replaced");
    }
    return opened;
  }

  /** Ends the stream, so that the next request does not use an abandoned connection. */
  void reset() {
    ReadIndexStream stream = current.get();
    if (stream != null) {
      stream.cancel("the member does not answer heartbeats");
    }
  }
}
