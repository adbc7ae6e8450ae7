package bindery.apiclient;

import bindery.apiclient.ServerList.Effect;
import bindery.util.NetworkErrors;
import bindery.v1.ExportLeasesRequest;
import bindery.v1.FindLeasesRequest;
import bindery.v1.LeaseHistoryRequest;
import bindery.v1.LeaseHistoryResponse;
import bindery.v1.LeasesResponse;
import bindery.v1.ListRelaysRequest;
import bindery.v1.ListRelaysResponse;
import bindery.v1.LookupGrpc;
import bindery.v1.LookupSummary;
import bindery.v1.ScanProgress;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Calls the lookup gRPC service on the first reachable node of a server list. Interrupting the
 * calling thread cancels the call. Thread-safe.
 */
public final class LookupClient {
  private final ServerList servers;
  private final Duration timeout;

  /** Creates a client that gives up on a node that sends nothing for {@code timeout}. */
  public LookupClient(ServerList servers, Duration timeout) {
    this.servers = servers;
    this.timeout = timeout;
  }

  /** Returns the responses of a search merged into one. */
  public LeasesResponse find(FindLeasesRequest request, Consumer<ScanProgress> onProgress)
      throws ApiException, InterruptedException {
    return call(
        channel -> {
          LeasesResponse.Builder merged = LeasesResponse.newBuilder();
          stream(
              channel,
              LookupGrpc.getFindLeasesMethod(),
              request,
              response -> {
                merged.mergeFrom(response);
                if (response.hasProgress()) {
                  onProgress.accept(response.getProgress());
                }
                return response.hasSummary();
              });
          return merged.build();
        });
  }

  /**
   * Streams all leases.
   *
   * @param sink receives the responses in order; an exception from it cancels the call
   * @throws ApiException {@code UNKNOWN_OUTCOME} if the stream broke after the first lease
   */
  public LookupSummary export(ExportLeasesRequest request, Consumer<LeasesResponse> sink)
      throws ApiException, InterruptedException {
    AtomicBoolean hasLeases = new AtomicBoolean();
    return call(
        channel -> {
          try {
            return stream(
                    channel,
                    LookupGrpc.getExportLeasesMethod(),
                    request,
                    response -> {
                      hasLeases.compareAndSet(false, response.getLeasesCount() > 0);
                      sink.accept(response);
                      return response.hasSummary();
                    })
                .getSummary();
          } catch (StatusRuntimeException e) {
            if (!hasLeases.get()) {
              throw e;
            }
            // Do not fail over: another node cannot continue this snapshot.
            throw Status.ABORTED
                .withDescription("the export is incomplete: " + NetworkErrors.describe(e))
                .asRuntimeException();
          }
        });
  }

  /** Returns the last response, which has the results. */
  public ListRelaysResponse listRelays(Consumer<ScanProgress> onProgress)
      throws ApiException, InterruptedException {
    return call(
        channel ->
            stream(
                channel,
                LookupGrpc.getListRelaysMethod(),
                ListRelaysRequest.getDefaultInstance(),
                response -> {
                  if (response.hasProgress()) {
                    onProgress.accept(response.getProgress());
                  }
                  return response.hasSummary();
                }));
  }

  public LeaseHistoryResponse history(LeaseHistoryRequest request)
      throws ApiException, InterruptedException {
    return history(request, progress -> {});
  }

  public LeaseHistoryResponse history(
      LeaseHistoryRequest request, Consumer<ScanProgress> onProgress)
      throws ApiException, InterruptedException {
    return call(
        channel ->
            stream(
                channel,
                LookupGrpc.getStreamLeaseHistoryMethod(),
                request,
                response -> {
                  if (response.hasProgress()) {
                    onProgress.accept(response.getProgress());
                  }
                  return response.hasSummary();
                }));
  }

  /** Returns the node's message if it could not parse a value of the request. */
  public static Optional<String> findInvalidArgument(ApiException e) {
    Status status = Status.fromThrowable(e);
    return status.getCode() == Status.Code.INVALID_ARGUMENT
        ? Optional.ofNullable(status.getDescription())
        : Optional.empty();
  }

  private <T> T call(Function<Channel, T> rpc) throws ApiException, InterruptedException {
    return servers.call(Effect.READ, timeout, rpc);
  }

  /**
   * Reads a stream to its end, and returns its last response.
   *
   * @param reader returns true for the response that must be the last
   */
  private <Q, R> R stream(
      Channel channel, MethodDescriptor<Q, R> method, Q request, Predicate<R> reader) {
    BlockingClientCall<Q, R> call =
        ClientCalls.blockingV2ServerStreamingCall(channel, method, CallOptions.DEFAULT, request);
    try {
      R last = null;
      for (R response = read(call); response != null; response = read(call)) {
        last = reader.test(response) ? response : null;
      }
      if (last == null) {
        throw Status.ABORTED
            .withDescription("the response ended before its summary")
            .asRuntimeException();
      }
      return last;
    } finally {
      call.cancel("the client stopped reading", null); // no effect on a call that has ended
    }
  }

  private <R> @Nullable R read(BlockingClientCall<?, R> call) {
    try {
      return call.read(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (StatusException e) {
      throw e.getStatus().asRuntimeException();
    } catch (TimeoutException e) {
      throw Status.DEADLINE_EXCEEDED
          .withDescription("no response within " + timeout.toSeconds() + "s")
          .asRuntimeException();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Status.CANCELLED.withDescription("the command was stopped").asRuntimeException();
    }
  }
}
