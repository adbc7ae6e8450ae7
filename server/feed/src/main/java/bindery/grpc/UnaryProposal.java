package bindery.grpc;

import bindery.log.v1.Command;
import bindery.log.v1.Result;
import bindery.raft.model.CommandLevel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Serves a unary gRPC call by proposing one command and responding with its result. */
public final class UnaryProposal {
  private UnaryProposal() {}

  /**
   * Proposes the command and completes the call. Does not block.
   *
   * @param toResponse builds the response from a result that is not a refusal
   */
  public static <T> void propose(
      Proposer proposer,
      Command.Builder command,
      StreamObserver<T> response,
      Function<Result, T> toResponse) {
    var unused =
        proposer
            .propose(command.setLevel(CommandLevel.ANY).build())
            .whenComplete((result, failure) -> respond(result, failure, response, toResponse));
  }

  public static <T> void respond(
      @Nullable Result result,
      @Nullable Throwable failure,
      StreamObserver<T> response,
      Function<Result, T> toResponse) {
    if (result == null) {
      response.onError(toStatusException(failure));
    } else if (result.hasRefusal()) {
      response.onError(GrpcErrors.of(result.getRefusal()).asRuntimeException());
    } else {
      response.onNext(toResponse.apply(result));
      response.onCompleted();
    }
  }

  public static StatusRuntimeException toStatusException(@Nullable Throwable failure) {
    return GrpcErrors.of(
            failure == null
                ? new IllegalStateException("the proposal completed without a result")
                : failure)
        .asRuntimeException();
  }
}
