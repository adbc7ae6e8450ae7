package bindery.raft.peer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Optional;
import java.util.function.Function;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Adds headers to an outgoing call, and fails the call if the headers of its reply are refused. The
 * caller then receives no message.
 *
 * <p>A gRPC call is not thread-safe, and a refusal cancels it from the listener's thread. So the
 * methods that send share a lock.
 */
final class ReplyFilter<Q, R> extends SimpleForwardingClientCall<Q, R> {
  private final Metadata addedHeaders;
  private final Function<Metadata, Optional<Status>> refusalOf;

  @GuardedBy("this") private boolean isCancelled;

  ReplyFilter(
      ClientCall<Q, R> call,
      Metadata addedHeaders,
      Function<Metadata, Optional<Status>> refusalOf) {
    super(call);
    this.addedHeaders = addedHeaders;
    this.refusalOf = refusalOf;
  }

  @Override
  public void start(Listener<R> listener, Metadata headers) {
    headers.merge(addedHeaders);
    super.start(new FilteringListener(listener), headers);
  }

  @Override
  public synchronized void sendMessage(Q message) {
    if (!isCancelled) {
      super.sendMessage(message);
    }
  }

  @Override
  public synchronized void halfClose() {
    if (!isCancelled) {
      super.halfClose();
    }
  }

  @Override
  public synchronized void cancel(@Nullable String message, @Nullable Throwable cause) {
    super.cancel(message, cause);
  }

  // The caller may go on sending until it learns of the failure, which a cancelled call forbids.
  private synchronized void cancelRefused(Status refusal) {
    isCancelled = true;
    super.cancel(refusal.getDescription(), null);
  }

  private final class FilteringListener extends SimpleForwardingClientCallListener<R> {
    private Optional<Status> refusal = Optional.empty(); // gRPC serializes a call's callbacks

    FilteringListener(Listener<R> listener) {
      super(listener);
    }

    @Override
    public void onHeaders(Metadata headers) {
      refusal = refusalOf.apply(headers);
      refusal.ifPresentOrElse(ReplyFilter.this::cancelRefused, () -> super.onHeaders(headers));
    }

    @Override
    public void onMessage(R message) {
      if (refusal.isEmpty()) {
        super.onMessage(message);
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      super.onClose(refusal.orElse(status), refusal.isEmpty() ? trailers : new Metadata());
    }
  }
}
