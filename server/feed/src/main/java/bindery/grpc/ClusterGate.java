package bindery.grpc;

import bindery.base.NodeApi;
import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.HexFormat;
import java.util.function.Supplier;

/**
 * Refuses a call that requires another cluster, before it can change anything. The status is
 * UNAVAILABLE, so that the caller tries its next server. Thread-safe.
 */
final class ClusterGate implements ServerInterceptor {
  private static final Metadata.Key<String> KEY =
      Metadata.Key.of(NodeApi.CLUSTER_DUID_HEADER, Metadata.ASCII_STRING_MARSHALLER);

  private final Supplier<ByteString> clusterDuid;

  ClusterGate(Supplier<ByteString> clusterDuid) {
    this.clusterDuid = clusterDuid;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String required = headers.get(KEY);
    if (required == null) {
      return next.startCall(call, headers);
    }
    String own = HexFormat.of().formatHex(clusterDuid.get().toByteArray());
    if (!own.isEmpty() && own.equalsIgnoreCase(required)) {
      return next.startCall(call, headers);
    }
    Metadata trailers = new Metadata();
    String reason = "this node has not joined a cluster yet";
    if (!own.isEmpty()) {
      trailers.put(KEY, own);
      reason = "this node belongs to another cluster, with DUID " + own;
    }
    call.close(Status.UNAVAILABLE.withDescription(reason), trailers);
    return new ServerCall.Listener<>() {};
  }
}
