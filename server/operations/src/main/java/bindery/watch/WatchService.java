package bindery.watch;

import bindery.store.ChangeSource;
import bindery.store.StoreView;
import bindery.store.model.StoreException;
import bindery.util.DaemonThreads;
import bindery.v1.WatchGrpc;
import bindery.v1.WatchRequest;
import bindery.v1.WatchResponse;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements the gRPC service bindery.v1.Watch, which streams lease changes to programs. The node
 * buffers changes from the first call on, so that a client can resume after reconnecting.
 */
public final class WatchService extends WatchGrpc.WatchImplBase implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WatchService.class);

  static final int WATCHES_MAX = 32;

  private final ChangeSource changes;
  private final Supplier<StoreView> views;
  private final WatchTimeouts timeouts;
  private final LeaseChangeBuffer history = new LeaseChangeBuffer();
  private final ThreadPoolExecutor threads =
      new ThreadPoolExecutor(
          0,
          WATCHES_MAX,
          1,
          TimeUnit.MINUTES,
          new SynchronousQueue<>(),
          new DaemonThreads("watch"));

  @GuardedBy("this") private boolean isBuffering;

  /** Creates the service, which closes each snapshot that it gets from {@code views}. */
  public WatchService(ChangeSource changes, Supplier<StoreView> views) {
    this(changes, views, WatchTimeouts.DEFAULTS);
  }

  WatchService(ChangeSource changes, Supplier<StoreView> views, WatchTimeouts timeouts) {
    this.changes = changes;
    this.views = views;
    this.timeouts = timeouts;
  }

  int activeStreams() {
    return threads.getActiveCount();
  }

  @Override
  public void watch(WatchRequest request, StreamObserver<WatchResponse> observer) {
    ServerCallStreamObserver<WatchResponse> response =
        (ServerCallStreamObserver<WatchResponse>) observer;
    try {
      startBuffering();
      WatchStream call = new WatchStream(request, history, views, response, timeouts);
      threads.execute(() -> run(call, response));
    } catch (RejectedExecutionException e) {
      response.onError(
          (threads.isShutdown()
                  ? Status.UNAVAILABLE.withDescription(
                      "this node is stopping; connect to another node")
                  : Status.RESOURCE_EXHAUSTED.withDescription(
                      "too many watch streams on this node (limit "
                          + WATCHES_MAX
                          + "); connect to another node"))
              .asRuntimeException());
    }
  }

  private synchronized void startBuffering() {
    if (!isBuffering) {
      changes.addListener(history);
      try (StoreView view = views.get()) {
        history.begin(view.revision(), view.clusterTimeMillis());
        isBuffering = true;
      } finally {
        if (!isBuffering) {
          changes.removeListener(history);
        }
      }
    }
  }

  private static void run(WatchStream call, ServerCallStreamObserver<WatchResponse> response) {
    Status status;
    try {
      call.run();
      return; // the client disconnected
    } catch (StatusRuntimeException e) {
      status = e.getStatus();
    } catch (InterruptedException e) {
      status = Status.UNAVAILABLE.withDescription("this node is stopping; connect to another node");
    } catch (StoreException e) {
      LOG.error(
          "event=watch_failed closed a watch stream of the API because the store cannot be"
              + " read; the client can resume on another node; check the disk, and report a bug",
          e);
      status =
          Status.INTERNAL.withDescription(
              "this node cannot read its store; connect to another node");
    } catch (RuntimeException e) {
      LOG.error(
          "event=watch_failed closed a watch stream of the API after an internal error; the"
              + " client can resume on another node; report a bug",
          e);
      status =
          Status.INTERNAL.withDescription("internal error on this node; connect to another node");
    }
    if (!response.isCancelled()) {
      response.onError(status.asRuntimeException());
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
    changes.removeListener(history);
  }
}
