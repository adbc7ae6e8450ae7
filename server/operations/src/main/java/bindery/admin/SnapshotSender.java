package bindery.admin;

import bindery.grpc.GrpcErrors;
import bindery.raft.Replica;
import bindery.store.StoreView;
import bindery.util.DaemonThreads;
import bindery.v1.SaveSnapshotRequest;
import bindery.v1.SnapshotChunk;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams a snapshot of this node's store to a gRPC client, one at a time on a dedicated thread.
 * Each uses a hard-linked checkpoint that is deleted afterwards.
 */
final class SnapshotSender implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotSender.class);

  private final Replica replica;
  private final AtomicBoolean isBusy = new AtomicBoolean();
  private final ExecutorService worker =
      Executors.newSingleThreadExecutor(new DaemonThreads("snapshot"));

  SnapshotSender(Replica replica) {
    this.replica = replica;
  }

  void save(SaveSnapshotRequest request, ServerCallStreamObserver<SnapshotChunk> response) {
    if (!isBusy.compareAndSet(false, true)) {
      response.onError(
          Status.RESOURCE_EXHAUSTED
              .withDescription("this node is already saving a snapshot; retry when it has finished")
              .asRuntimeException());
      return;
    }
    SnapshotChunkStream chunks = new SnapshotChunkStream(response);
    if (request.getLocal()) {
      send(chunks, response);
      return;
    }
    var unused =
        replica
            .barrier()
            .whenComplete(
                (point, failure) -> {
                  if (failure == null) {
                    send(chunks, response);
                  } else {
                    isBusy.set(false);
                    response.onError(GrpcErrors.of(failure).asRuntimeException());
                  }
                });
  }

  private void send(SnapshotChunkStream chunks, ServerCallStreamObserver<SnapshotChunk> response) {
    try {
      worker.execute(
          () -> {
            try {
              sendCheckpoint(chunks);
              response.onCompleted();
            } catch (StatusRuntimeException e) {
              response.onError(e);
            } catch (IOException | RuntimeException e) {
              LOG.error(
                  "event=snapshot_unsaved cannot create or send the backup for bindery"
                      + " snapshot save; fix the cause and save again",
                  e);
              response.onError(
                  Status.INTERNAL
                      .withDescription("cannot create the snapshot: " + e.getMessage())
                      .asRuntimeException());
            } finally {
              isBusy.set(false);
            }
          });
    } catch (RejectedExecutionException e) {
      response.onError(
          Status.UNAVAILABLE.withDescription("this node is stopping").asRuntimeException());
    }
  }

  private void sendCheckpoint(SnapshotChunkStream chunks) throws IOException {
    try (StoreView view = replica.store().view()) {
      if (view.clusterDuid().isEmpty()) {
        // A store without a cluster identity cannot be restored.
        throw Status.UNAVAILABLE
            .withDescription(
                "the cluster has not been bootstrapped yet, so there is nothing to save")
            .asRuntimeException();
      }
    }
    // Flushed on success but never closed: an aborted snapshot must not look complete.
    BufferedOutputStream out =
        new BufferedOutputStream(chunks, SnapshotChunkStream.CHUNK_BYTES_MAX);
    replica.writeSnapshot(applied -> chunks.setRevision(applied.index()), out);
    out.flush();
    LOG.info(
        "event=snapshot_saved revision={} octets={} sent a complete backup to the client"
            + " (bindery snapshot save)",
        chunks.revision(),
        chunks.bytesSent());
  }

  @Override
  public void close() {
    worker.shutdownNow();
  }
}
