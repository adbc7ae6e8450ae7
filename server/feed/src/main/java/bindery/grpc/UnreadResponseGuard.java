package bindery.grpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.netty.channel.EventLoopGroup;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Limits the direct memory of gRPC responses that clients have not read, because leasequery answers
 * need that memory too.
 *
 * <p>gRPC buffers a whole message, and keeps it after the service has closed the call, for as long
 * as the client stays connected. So this class resets such a call after a timeout, if its message
 * is large or memory is short. Other calls stay, because a reset hides the status that leads a
 * paused client to call again. This class also fails a call with UNAVAILABLE instead of adding a
 * large message to too many unread ones. Each service has its own limit, so that lookups cannot
 * block feeders.
 */
final class UnreadResponseGuard extends ServerStreamTracer.Factory implements ServerInterceptor {
  private static final long BYTES_MAX = 64 << 20;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  // Above the batches of exports and snapshots, which flow control already limits.
  private static final int SMALL_MESSAGE_BYTES = 256 << 10;
  private static final Context.Key<Context.CancellableContext> PARENT = Context.key("call-parent");
  private static final Status BUSY =
      Status.UNAVAILABLE.withDescription(
          "clients have left too many large responses of this node unread; try again, or connect"
              + " to another node");

  private final Function<Runnable, Future<?>> afterTimeout;
  private final long bytesMax;
  private final Map<String, AtomicLong> bytesByService = new ConcurrentHashMap<>();

  UnreadResponseGuard(EventLoopGroup loops) {
    this(task -> loops.schedule(task, TIMEOUT.toSeconds(), TimeUnit.SECONDS), BYTES_MAX);
  }

  UnreadResponseGuard(Function<Runnable, Future<?>> afterTimeout, long bytesMax) {
    this.afterTimeout = afterTimeout;
    this.bytesMax = bytesMax;
  }

  void install(ServerBuilder<?> server) {
    server.addStreamTracerFactory(this).intercept(this);
  }

  // ServerCall cannot reset a stream, but gRPC does so when the call's context ends with a timeout.
  // So each call's context gets a parent that this class can cancel.
  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    return new ServerStreamTracer() {
      @Override
      public Context filterContext(Context context) {
        Context.CancellableContext parent = context.withCancellation();
        return parent.withValue(PARENT, parent);
      }
    };
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    // gRPC cancels this context when the call has ended and its buffers are free.
    Context context = Context.current();
    GuardedCall<Q, R> guarded = new GuardedCall<>(call, context);
    context.addListener(ended -> guarded.onEnded(), Runnable::run);
    return next.startCall(guarded, headers);
  }

  private final class GuardedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private final Context context;
    private final AtomicLong serviceBytes;
    private volatile boolean isRefused;

    @GuardedBy("this") private long unreadBytes;

    @GuardedBy("this") private @Nullable Future<?> timer;

    GuardedCall(ServerCall<Q, R> call, Context context) {
      super(call);
      this.context = context;
      serviceBytes =
          bytesByService.computeIfAbsent(
              String.valueOf(call.getMethodDescriptor().getServiceName()),
              name -> new AtomicLong());
    }

    synchronized void setUnread(long bytes) {
      long counted = context.isCancelled() ? 0 : bytes;
      serviceBytes.addAndGet(counted - unreadBytes);
      unreadBytes = counted;
    }

    @Override
    public void sendMessage(R message) {
      if (isRefused) {
        return;
      }
      int size = message instanceof MessageLite proto ? proto.getSerializedSize() : 0;
      if (size > SMALL_MESSAGE_BYTES && serviceBytes.get() >= bytesMax) {
        close(BUSY, new Metadata());
        isRefused = true;
        return;
      }
      // A service sends a large message only when the previous one has left the buffer.
      setUnread(size);
      super.sendMessage(message);
    }

    @Override
    public void close(Status status, Metadata trailers) {
      if (isRefused) {
        return;
      }
      super.close(status, trailers);
      startTimer();
    }

    private synchronized void startTimer() {
      try {
        timer = context.isCancelled() ? null : afterTimeout.apply(this::onTimeout);
      } catch (RejectedExecutionException e) {
        // The server has stopped, which freed all buffers.
      }
    }

    private void onTimeout() {
      if (isMemoryNeeded()) {
        PARENT.get(context).cancel(new TimeoutException("the client did not read the response"));
      } else {
        startTimer();
      }
    }

    private synchronized boolean isMemoryNeeded() {
      return unreadBytes > SMALL_MESSAGE_BYTES || serviceBytes.get() >= bytesMax / 2;
    }

    synchronized void onEnded() {
      setUnread(0);
      if (timer != null) {
        timer.cancel(false);
      }
    }
  }
}
