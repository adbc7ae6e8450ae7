package bindery.admin;

import bindery.grpc.GrpcErrors;
import bindery.raft.Replica;
import bindery.raft.model.PinnedRevision;
import bindery.store.StoreView;
import bindery.store.model.StoreException;
import bindery.store.tool.StoreDigest;
import bindery.util.DaemonThreads;
import bindery.v1.BeginHashResponse;
import bindery.v1.HashRequest;
import bindery.v1.HashResponse;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the calls that hash the store's content at one revision, so that nodes can be compared
 * while updates continue. A dedicated thread computes one hash at a time; one more request may
 * wait.
 */
final class ContentHashHandler implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ContentHashHandler.class);
  private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(10);
  private static final long STOP_TIMEOUT_SECONDS = 5;

  private final Replica replica;
  private final String node;
  private final ThreadPoolExecutor executor;
  private volatile boolean isClosed;

  ContentHashHandler(Replica replica, String node) {
    this.replica = replica;
    this.node = node;
    executor =
        new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(1),
            new DaemonThreads("content-hash"));
  }

  /** Makes every node pin a snapshot at the same revision. Does not block. */
  void begin(StreamObserver<BeginHashResponse> response) {
    var unused =
        replica
            .pinRevision()
            .whenComplete(
                (pinned, failure) -> {
                  if (failure != null) {
                    response.onError(GrpcErrors.of(failure).asRuntimeException());
                    return;
                  }
                  response.onNext(
                      BeginHashResponse.newBuilder()
                          .setToken(pinned.token())
                          .setRevision(pinned.revision())
                          .build());
                  response.onCompleted();
                });
  }

  /** Responds with the hash of this node's pinned snapshot. Does not block. */
  void hash(HashRequest request, StreamObserver<HashResponse> response) {
    try {
      executor.execute(() -> respond(request, response));
    } catch (RejectedExecutionException e) {
      response.onError(
          Status.RESOURCE_EXHAUSTED
              .withDescription(
                  "node "
                      + node
                      + " is already computing a hash and has another request waiting; retry later")
              .asRuntimeException());
    }
  }

  private void respond(HashRequest request, StreamObserver<HashResponse> response) {
    HashResponse result;
    try {
      result = computeHash(new PinnedRevision(request.getToken(), request.getRevision()));
    } catch (InterruptedException | CancellationException e) {
      response.onError(stopping().asRuntimeException());
      return;
    } catch (ExecutionException e) {
      response.onError(
          Status.UNAVAILABLE
              .withDescription(
                  String.format(
                      "node %s has applied the log only up to entry %s and did not reach"
                          + " entry %s within %s s; retry when it has caught up",
                      node,
                      replica.status().applied().index(),
                      request.getRevision(),
                      APPLY_TIMEOUT.toSeconds()))
              .withCause(e)
              .asRuntimeException());
      return;
    } catch (IllegalStateException e) {
      response.onError(snapshotNotFound(request).withCause(e).asRuntimeException());
      return;
    } catch (RuntimeException e) {
      LOG.error(
          "event=content_hash_failed revision={} cannot read the store for bindery hash; check the disk",
          request.getRevision(),
          e);
      response.onError(
          Status.INTERNAL
              .withDescription("node " + node + " cannot read its store: " + e.getMessage())
              .withCause(e)
              .asRuntimeException());
      if (e instanceof StoreException storeFailure) {
        replica.reportCorruption(storeFailure);
      }
      return;
    }
    response.onNext(result);
    response.onCompleted();
  }

  private HashResponse computeHash(PinnedRevision requested)
      throws ExecutionException, InterruptedException {
    replica.awaitApplied(requested.revision(), APPLY_TIMEOUT).get();
    StoreView view =
        replica
            .pinnedView(requested)
            .orElseThrow(() -> new IllegalStateException("no snapshot is pinned for " + requested));
    StoreDigest content = StoreDigest.read(view, () -> isClosed);
    return HashResponse.newBuilder()
        .setNode(node)
        .setRevision(content.revision())
        .setBindings(content.bindings())
        .setLeases(content.leases())
        .setLinks(content.links())
        .setSources(content.sources())
        .setHash(ByteString.copyFrom(content.hash().toArray()))
        .build();
  }

  private Status snapshotNotFound(HashRequest request) {
    return Status.NOT_FOUND.withDescription(
        "node "
            + node
            + " has no snapshot of revision "
            + request.getRevision()
            + " to hash; a node keeps two snapshots for 60 s each, and loses them when it restarts"
            + " or installs a checkpoint; run the hash again");
  }

  private Status stopping() {
    return Status.UNAVAILABLE.withDescription("node " + node + " is stopping");
  }

  /** Cancels the running computation and waits up to 5 s for it. */
  @Override
  public void close() {
    isClosed = true;
    executor.shutdownNow();
    try {
      if (!executor.awaitTermination(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        LOG.warn(
            "event=content_hash_left a hash computation was still running at shutdown; no"
                + " action is needed");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
