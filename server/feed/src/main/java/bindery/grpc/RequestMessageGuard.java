package bindery.grpc;

import bindery.base.NodeApi;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Fails a gRPC call with a clear status if a request is too large (RESOURCE_EXHAUSTED, with the
 * limit) or cannot be parsed (INVALID_ARGUMENT).
 *
 * <p>gRPC itself resets the stream, which loses the reason, and reports a parse failure as a server
 * error; a feeder would resend forever. So gRPC's own limit is disabled, and this class counts
 * incoming bytes.
 */
public final class RequestMessageGuard extends ServerStreamTracer.Factory
    implements ServerInterceptor {
  private static final Context.Key<SizeTracer> TRACER = Context.key("message-guard");
  private static final Metadata.Key<String> LIMIT =
      Metadata.Key.of(NodeApi.MESSAGE_LIMIT_TRAILER, Metadata.ASCII_STRING_MARSHALLER);
  private static final Status CLIENT_DISCONNECTED =
      Status.CANCELLED.withDescription("the client disconnected");

  /** The {@link #cancellationStatus} of a call whose client froze or whose host vanished. */
  public static final Status CLIENT_SILENT =
      Status.CANCELLED.withDescription("the client did not answer a keepalive ping");

  private static final long RESET_FACTOR = 8;

  private final int bytesMax;

  RequestMessageGuard(int bytesMax) {
    this.bytesMax = bytesMax;
  }

  public static Status cancellationStatus() {
    SizeTracer tracer = TRACER.get();
    if (tracer != null && tracer.isClientSilent) {
      return CLIENT_SILENT;
    }
    GuardedCall<?, ?> call = tracer == null ? null : tracer.call;
    return call == null ? CLIENT_DISCONNECTED : call.refusal();
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    return new SizeTracer(bytesMax);
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    GuardedCall<Q, R> guarded = new GuardedCall<>(call);
    SizeTracer tracer = TRACER.get();
    if (tracer != null) {
      tracer.call = guarded;
    }
    return next.startCall(guarded, headers);
  }

  /** Wraps a service so that unreadable requests are reported to the client. */
  ServerServiceDefinition guard(ServerServiceDefinition service) {
    ServiceDescriptor original = service.getServiceDescriptor();
    ServiceDescriptor.Builder descriptor =
        ServiceDescriptor.newBuilder(original.getName())
            .setSchemaDescriptor(original.getSchemaDescriptor());
    List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>();
    for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
      ServerMethodDefinition<?, ?> guarded = guard(method);
      methods.add(guarded);
      descriptor.addMethod(guarded.getMethodDescriptor());
    }
    ServerServiceDefinition.Builder guarded = ServerServiceDefinition.builder(descriptor.build());
    methods.forEach(guarded::addMethod);
    return guarded.build();
  }

  private <Q, R> ServerMethodDefinition<Q, R> guard(ServerMethodDefinition<Q, R> method) {
    MethodDescriptor<Q, R> original = method.getMethodDescriptor();
    return ServerMethodDefinition.create(
        original.toBuilder(
                new GuardedMarshaller<>(original, bytesMax), original.getResponseMarshaller())
            .build(),
        method.getServerCallHandler());
  }

  private static StatusRuntimeException tooLarge(int bytesMax) {
    Metadata trailers = new Metadata();
    trailers.put(LIMIT, Integer.toString(bytesMax));
    return Status.RESOURCE_EXHAUSTED
        .withDescription(
            "the request is larger than the limit of "
                + bytesMax
                + " bytes; split it into smaller requests instead of retrying")
        .asRuntimeException(trailers);
  }

  /** Counts one call's incoming bytes, on the connection's thread. */
  private static final class SizeTracer extends ServerStreamTracer {
    private final int bytesMax;
    private volatile @Nullable GuardedCall<?, ?> call; // null until the service is called
    private volatile boolean isClientSilent;
    private long bytesRead; // of the current request

    SizeTracer(int bytesMax) {
      this.bytesMax = bytesMax;
    }

    @Override
    public Context filterContext(Context context) {
      return context.withValue(TRACER, this);
    }

    // gRPC reports the cause only here, and only as text.
    @Override
    public void streamClosed(Status status) {
      isClientSilent = String.valueOf(status.getDescription()).startsWith("Keepalive failed");
    }

    @Override
    public void inboundMessage(int number) {
      bytesRead = 0;
    }

    @Override
    public void inboundWireSize(long increment) {
      bytesRead += increment;
      if (bytesRead > bytesMax) {
        StatusRuntimeException reason = tooLarge(bytesMax);
        refuse(reason);
        // A client normally stops on the status. Reset the stream only if it keeps sending: an
        // early reset, caused by bytes already in transit, would make it lose the reason.
        if (bytesRead > RESET_FACTOR * bytesMax) {
          throw reason;
        }
      }
    }

    void refuse(StatusRuntimeException reason) {
      GuardedCall<?, ?> current = call;
      if (current != null) {
        current.refuse(reason);
      }
    }
  }

  private record GuardedMarshaller<Q>(MethodDescriptor<Q, ?> method, int bytesMax)
      implements MethodDescriptor.Marshaller<Q> {
    @Override
    public InputStream stream(Q request) {
      return method.streamRequest(request);
    }

    @Override
    public Q parse(InputStream input) {
      try {
        if (input instanceof KnownLength && available(input) > bytesMax) {
          throw tooLarge(bytesMax);
        }
        // A stream of unknown length is being decompressed.
        return method.parseRequest(
            input instanceof KnownLength ? input : new SizeLimitedInputStream(input, bytesMax));
      } catch (StatusRuntimeException e) {
        SizeTracer tracer = TRACER.get();
        if (tracer != null) {
          tracer.refuse(
              e.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED
                  ? e
                  : Status.INVALID_ARGUMENT
                      .withDescription(
                          "cannot parse the message as a request for " + method.getFullMethodName())
                      .asRuntimeException());
        }
        throw e;
      }
    }
  }

  private static int available(InputStream input) {
    try {
      return input.available();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static final class SizeLimitedInputStream extends FilterInputStream {
    private final int bytesMax;
    private long bytes;

    SizeLimitedInputStream(InputStream bytes, int bytesMax) {
      super(bytes);
      this.bytesMax = bytesMax;
    }

    private long count(long increment) {
      bytes += Math.max(0, increment);
      if (bytes > bytesMax) {
        throw tooLarge(bytesMax);
      }
      return increment;
    }

    @Override
    public int read() throws IOException {
      int value = super.read();
      count(value < 0 ? 0 : 1);
      return value;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
      return (int) count(super.read(buffer, offset, length));
    }

    @Override
    public long skip(long length) throws IOException {
      return count(super.skip(length));
    }
  }

  /** A call that a thread other than the service's can close. */
  private static final class GuardedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    @GuardedBy("this") private boolean closed;

    @GuardedBy("this") private @Nullable Status refusal;

    GuardedCall(ServerCall<Q, R> original) {
      super(original);
    }

    synchronized Status refusal() {
      return refusal == null ? CLIENT_DISCONNECTED : refusal;
    }

    synchronized void refuse(StatusRuntimeException reason) {
      if (!closed) {
        closed = true;
        refusal = reason.getStatus();
        Metadata trailers = reason.getTrailers();
        delegate().close(reason.getStatus(), trailers == null ? new Metadata() : trailers);
      }
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
      if (refusal == null) {
        super.sendHeaders(headers);
      }
    }

    @Override
    public synchronized void sendMessage(R message) {
      if (refusal == null) {
        super.sendMessage(message);
      }
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
      if (refusal == null) {
        closed = true;
        super.close(status, trailers);
      }
    }
  }
}
