package bindery.feed.link;

import bindery.base.Plural;
import bindery.grpc.GrpcErrors;
import bindery.grpc.Proposer;
import bindery.grpc.UnaryProposal;
import bindery.log.v1.Command;
import bindery.log.v1.Result;
import bindery.v1.ChangeLinksResponse;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Proposes a list of link changes in order, several at a time, until one fails. A change that is
 * refused because of reordering or overload is retried once when nothing is in flight; from then on
 * changes are proposed one at a time.
 */
final class LinkChangePipeline {
  /** Only part of the node's proposal capacity, because feeders continue meanwhile. */
  private static final int IN_FLIGHT_MAX = 16;

  private final Proposer proposer;
  private final List<Command> changes;
  private final StreamObserver<ChangeLinksResponse> response;

  @GuardedBy("this") private final PriorityQueue<Integer> retries = new PriorityQueue<>();

  @GuardedBy("this") private final ChangeLinksResponse.Builder summary = ChangeLinksResponse.newBuilder();

  @GuardedBy("this") private int next;

  @GuardedBy("this") private int inFlight;

  @GuardedBy("this") private int appliedCount;

  @GuardedBy("this") private boolean isSequential;

  @GuardedBy("this") private boolean isFinished;

  @GuardedBy("this") private @Nullable Status failure;

  LinkChangePipeline(
      Proposer proposer, List<Command> changes, StreamObserver<ChangeLinksResponse> response) {
    this.proposer = proposer;
    this.changes = changes;
    this.response = response;
  }

  /** Starts proposing, and completes the call on success or failure. Does not block. */
  void start() {
    advance();
  }

  private void advance() {
    for (int index = takeNext(); index >= 0; index = takeNext()) {
      int proposedIndex = index;
      var unused =
          proposer
              .propose(changes.get(index))
              .whenComplete(
                  (result, error) -> {
                    onCompleted(proposedIndex, result, error);
                    advance();
                  });
    }
    finishIfDone();
  }

  /** Returns the index of the next change to propose, or -1 if none is ready. */
  private synchronized int takeNext() {
    isSequential |= inFlight == 0 && !retries.isEmpty();
    boolean isFull = inFlight >= (isSequential ? 1 : IN_FLIGHT_MAX);
    boolean isWaiting = !retries.isEmpty() && !isSequential;
    if (isWaiting || failure != null || isFull || (retries.isEmpty() && next == changes.size())) {
      return -1;
    }
    inFlight++;
    return retries.isEmpty() ? next++ : retries.remove();
  }

  private synchronized void onCompleted(
      int index, @Nullable Result result, @Nullable Throwable error) {
    inFlight--;
    if (result != null && !result.hasRefusal()) {
      appliedCount++;
      summary.setBindingsMoved(summary.getBindingsMoved() + result.getLink().getBindingsMoved());
      summary.setRevision(Math.max(summary.getRevision(), result.getRevision()));
      summary.setJob(Math.max(summary.getJob(), result.getLink().getJob()));
      return;
    }
    Status status =
        result == null
            ? UnaryProposal.toStatusException(error).getStatus()
            : GrpcErrors.of(result.getRefusal());
    boolean isSafeToRetry = result != null || status.getCode() == Status.Code.RESOURCE_EXHAUSTED;
    if (isSafeToRetry && !isSequential) {
      retries.add(index);
    } else if (failure == null) {
      failure = status;
    }
  }

  /** Returns the status of a call that failed after some of its changes were applied. */
  static Status partlyApplied(Status cause, int applied, int total) {
    return (cause.getCode() == Status.Code.UNAVAILABLE ? Status.UNAVAILABLE : Status.ABORTED)
        .withDescription(
            "%s; applied %s of %s, with no rollback"
                .formatted(cause.getDescription(), applied, Plural.of(total, "link change")));
  }

  private void finishIfDone() {
    Status status;
    ChangeLinksResponse reply;
    synchronized (this) {
      if (isFinished
          || inFlight > 0
          || (failure == null && !(retries.isEmpty() && next == changes.size()))) {
        return;
      }
      isFinished = true;
      status = failure;
      reply = summary.build();
      if (status != null) {
        status = partlyApplied(status, appliedCount, changes.size());
      }
    }
    if (status == null) {
      response.onNext(reply);
      response.onCompleted();
    } else {
      response.onError(status.asRuntimeException());
    }
  }
}
