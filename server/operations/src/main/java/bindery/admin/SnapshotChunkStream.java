package bindery.admin;

import bindery.grpc.BlockingResponseStream;
import bindery.v1.SnapshotChunk;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.io.OutputStream;
import java.time.Duration;

/** Sends a snapshot in chunks, blocking until the gRPC client is ready. Not thread-safe. */
final class SnapshotChunkStream extends OutputStream {
  static final int CHUNK_BYTES_MAX = 64 << 10;

  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(60);
  // A transfer holds a checkpoint and blocks other snapshot requests.
  private static final Duration TRANSFER_TIMEOUT = Duration.ofHours(6);

  private final BlockingResponseStream<SnapshotChunk> response;
  private final long startNanos = System.nanoTime();
  private long revision;
  private long bytesSent;

  /** Must be called on the thread that starts the call. */
  SnapshotChunkStream(ServerCallStreamObserver<SnapshotChunk> response) {
    this.response = new BlockingResponseStream<>(response, STALL_TIMEOUT, () -> {});
  }

  /** Sets the snapshot's revision, which every chunk carries. */
  void setRevision(long index) {
    revision = index;
  }

  long revision() {
    return revision;
  }

  long bytesSent() {
    return bytesSent;
  }

  @Override
  public void write(int value) {
    write(new byte[] {(byte) value}, 0, 1);
  }

  /**
   * Sends the bytes.
   *
   * @throws io.grpc.StatusRuntimeException if the client has disconnected, has read nothing for 60
   *     s, or has not finished within 6 h
   */
  @Override
  public void write(byte[] bytes, int from, int count) {
    for (int position = from; position < from + count; position += CHUNK_BYTES_MAX) {
      int size = Math.min(CHUNK_BYTES_MAX, from + count - position);
      if (System.nanoTime() - startNanos > TRANSFER_TIMEOUT.toNanos()) {
        throw Status.ABORTED
            .withDescription(
                "the client did not finish downloading the snapshot within "
                    + TRANSFER_TIMEOUT.toHours()
                    + " h")
            .asRuntimeException();
      }
      send(
          SnapshotChunk.newBuilder()
              .setOctets(ByteString.copyFrom(bytes, position, size))
              .setRevision(revision)
              .build());
      bytesSent += size;
    }
  }

  private void send(SnapshotChunk chunk) {
    try {
      if (!response.send(chunk)) {
        throw Status.CANCELLED.withDescription("the client disconnected").asRuntimeException();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Status.UNAVAILABLE.withDescription("this node is stopping").asRuntimeException();
    }
  }
}
