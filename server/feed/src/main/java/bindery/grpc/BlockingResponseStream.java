package bindery.grpc;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.time.Duration;

/**
 * Sends a stream of gRPC responses, blocking while the client is not ready. Only one thread may
 * send, and the owner of the call closes it.
 */
public final class BlockingResponseStream<T> {
  private final ServerCallStreamObserver<T> response;
  private final Duration stallTimeout;

  /**
   * Must be called on the thread that starts the call.
   *
   * @param stallTimeout how long the client may read nothing
   * @param onCancel called on cancellation; must not block
   */
  public BlockingResponseStream(
      ServerCallStreamObserver<T> response, Duration stallTimeout, Runnable onCancel) {
    this.response = response;
    this.stallTimeout = stallTimeout;
    response.setOnReadyHandler(this::wake);
    response.setOnCancelHandler(
        () -> {
          wake();
          onCancel.run();
        });
  }

  private synchronized void wake() {
    notifyAll();
  }

  public boolean isReady() {
    return response.isReady();
  }

  public boolean isCancelled() {
    return response.isCancelled();
  }

  /**
   * Sends a message once the client is ready; returns false if the call was cancelled.
   *
   * @throws io.grpc.StatusRuntimeException if the client stalls for too long
   */
  public synchronized boolean send(T message) throws InterruptedException {
    long deadlineNanos = System.nanoTime() + stallTimeout.toNanos();
    while (!response.isReady() && !response.isCancelled()) {
      long remainingMillis = (deadlineNanos - System.nanoTime()) / 1_000_000;
      if (remainingMillis <= 0) {
        throw Status.ABORTED
            .withDescription(
                "the client did not read from the response stream for "
                    + stallTimeout.toSeconds()
                    + " s")
            .asRuntimeException();
      }
      wait(remainingMillis);
    }
    if (response.isCancelled()) {
      return false;
    }
    response.onNext(message);
    return true;
  }
}
