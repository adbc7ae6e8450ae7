package bindery.grpc;

import bindery.base.FutureFailure;
import bindery.base.NodeApi;
import bindery.log.v1.Refusal;
import bindery.raft.model.ProposalException;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;

/** Maps failed proposals and refused commands to gRPC statuses, as documented in feed.proto. */
public final class GrpcErrors {
  private GrpcErrors() {}

  public static Status of(ProposalException.Kind kind) {
    return switch (kind) {
      case NO_LEADER, BEHIND, INDETERMINATE, STOPPING -> Status.UNAVAILABLE;
      case OVERLOADED -> Status.RESOURCE_EXHAUSTED;
      case REFUSED -> Status.INVALID_ARGUMENT;
    };
  }

  public static Status of(Refusal refusal) {
    Status status =
        switch (refusal.getCode()) {
          case FENCED, VERSION_MISMATCH, TOO_MANY_ROWS, CONFLICT -> Status.FAILED_PRECONDITION;
          case GAP -> Status.ABORTED;
          case NOT_FOUND -> Status.NOT_FOUND;
          case NOT_SUPPORTED -> Status.UNIMPLEMENTED;
          case CODE_UNSPECIFIED, UNRECOGNIZED -> Status.INTERNAL;
        };
    String text = refusal.getMessage();
    if (refusal.getCode() == Refusal.Code.FENCED) {
      text += (text.isEmpty() ? "" : "; ") + NodeApi.HELD_EPOCH + refusal.getHeldEpoch();
    }
    return status.withDescription(text);
  }

  public static Status of(Throwable failure) {
    Throwable cause = FutureFailure.cause(failure);
    if (cause instanceof ProposalException proposal) {
      return of(proposal.kind())
          .withDescription(String.valueOf(proposal.getMessage()))
          .withCause(cause);
    }
    if (cause instanceof StatusException || cause instanceof StatusRuntimeException) {
      return Status.fromThrowable(cause);
    }
    return Status.INTERNAL.withDescription(cause.toString()).withCause(cause);
  }
}
