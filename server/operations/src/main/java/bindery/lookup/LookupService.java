package bindery.lookup;

import bindery.grpc.ApiCaller;
import bindery.grpc.AuditFields;
import bindery.grpc.BlockingResponseStream;
import bindery.tls.CertificatePrincipal;
import bindery.util.DaemonThreads;
import bindery.v1.ExportLeasesRequest;
import bindery.v1.FindLeasesRequest;
import bindery.v1.LeaseHistoryRequest;
import bindery.v1.LeaseHistoryResponse;
import bindery.v1.LeasesResponse;
import bindery.v1.ListRelaysRequest;
import bindery.v1.ListRelaysResponse;
import bindery.v1.LookupGrpc;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements the gRPC service bindery.v1.Lookup, and runs each call on its own thread. */
public final class LookupService
    implements LookupGrpc.AsyncService, BindableService, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LookupService.class);

  private static final int CALLS_MAX = LookupLimits.WAITING_MAX + 32;
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(60);
  private static final Context.Key<String> CLIENT_ADDRESS = Context.keyWithDefault("address", "");

  private final LeaseLookup lookup;
  private final ThreadPoolExecutor threads =
      new ThreadPoolExecutor(
          0, CALLS_MAX, 1, TimeUnit.MINUTES, new SynchronousQueue<>(), new DaemonThreads("lookup"));

  public LookupService(LeaseLookup lookup) {
    this.lookup = lookup;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return ServerInterceptors.intercept(LookupGrpc.bindService(this), new AddressInterceptor());
  }

  /** Makes the client's address available for the audit log. */
  private static final class AddressInterceptor implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      String address = AuditFields.clientAddress(call);
      return Contexts.interceptCall(
          Context.current().withValue(CLIENT_ADDRESS, address), call, headers, next);
    }
  }

  @Override
  public void findLeases(FindLeasesRequest request, StreamObserver<LeasesResponse> observer) {
    start(observer, (caller, out) -> lookup.find(request, caller, out));
  }

  @Override
  public void exportLeases(ExportLeasesRequest request, StreamObserver<LeasesResponse> observer) {
    start(observer, (caller, out) -> lookup.export(request, caller, out));
  }

  @Override
  public void listRelays(ListRelaysRequest request, StreamObserver<ListRelaysResponse> observer) {
    start(observer, (caller, out) -> lookup.listRelays(request, caller, out));
  }

  @Override
  public void getLeaseHistory(
      LeaseHistoryRequest request, StreamObserver<LeaseHistoryResponse> observer) {
    start(observer, (caller, out) -> lookup.history(request, caller, WholeResult.ofHistory(out)));
  }

  @Override
  public void streamLeaseHistory(
      LeaseHistoryRequest request, StreamObserver<LeaseHistoryResponse> observer) {
    start(observer, (caller, out) -> lookup.history(request, caller, out));
  }

  private <T> void start(StreamObserver<T> observer, BiConsumer<LookupCaller, Consumer<T>> call) {
    BlockingResponseStream<T> stream =
        new BlockingResponseStream<>(
            (ServerCallStreamObserver<T>) observer, STALL_TIMEOUT, () -> {});
    LookupCaller caller =
        new LookupCaller(
            "grpc",
            ApiCaller.current().principal().map(CertificatePrincipal::toString).orElse(""),
            CLIENT_ADDRESS.get(),
            stream::isCancelled);
    try {
      threads.execute(
          () -> run(() -> call.accept(caller, response -> send(stream, response)), observer));
    } catch (RejectedExecutionException e) {
      LookupException refusal =
          threads.isShutdown()
              ? LookupException.stopping()
              : LookupException.busy("too many lookups on this node (limit " + CALLS_MAX + ")");
      observer.onError(toStatus(refusal).asRuntimeException());
    }
  }

  private static <T> void send(BlockingResponseStream<T> stream, T response) {
    try {
      if (!stream.send(response)) {
        throw LookupException.cancelled();
      }
    } catch (StatusRuntimeException e) {
      throw new LookupException(
          LookupException.Kind.TIMED_OUT, String.valueOf(e.getStatus().getDescription()), e);
    } catch (InterruptedException e) {
      throw LookupException.interrupted();
    }
  }

  private static void run(Runnable call, StreamObserver<?> observer) {
    try {
      call.run();
      observer.onCompleted();
    } catch (LookupException e) {
      observer.onError(toStatus(e).asRuntimeException());
    } catch (RuntimeException e) {
      LOG.error(
          "event=lookup_failed a lookup failed because of an internal error or an unreadable"
              + " store; the client can use another node; check the disk, and report a bug",
          e);
      observer.onError(
          Status.INTERNAL
              .withDescription("the lookup failed on this node; see its log, or use another node")
              .asRuntimeException());
    }
  }

  private static Status toStatus(LookupException e) {
    Status status =
        switch (e.kind()) {
          case INVALID -> Status.INVALID_ARGUMENT;
          case UNAVAILABLE -> Status.UNAVAILABLE;
          case BUSY -> Status.RESOURCE_EXHAUSTED;
          case TIMED_OUT -> Status.ABORTED;
          case CANCELLED -> Status.CANCELLED;
        };
    return status.withDescription(e.getMessage());
  }

  /** Aborts the running calls and refuses new ones. */
  @Override
  public void close() {
    threads.shutdownNow();
  }
}
