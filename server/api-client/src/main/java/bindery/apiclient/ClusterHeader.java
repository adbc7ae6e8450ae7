package bindery.apiclient;

import bindery.base.NodeApi;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Names the required cluster in each call of a {@link ServerList}. A node of another cluster then
 * responds with UNAVAILABLE, so the call fails over as from a node that is down. Thread-safe.
 */
public final class ClusterHeader implements ClientInterceptor {
  /** Exempts a call, so that it reaches a node of any cluster. */
  static final CallOptions.Key<Boolean> OMITTED =
      CallOptions.Key.createWithDefault("omit-cluster-header", false);

  private static final Metadata.Key<String> KEY =
      Metadata.Key.of(NodeApi.CLUSTER_DUID_HEADER, Metadata.ASCII_STRING_MARSHALLER);

  private final AtomicBoolean wasRefused = new AtomicBoolean();
  private volatile String required = "";

  ClusterHeader() {}

  /** Restricts later calls to the cluster with this DUID. Running calls continue. */
  public void require(ByteString duid) {
    required = HexFormat.of().formatHex(duid.toByteArray());
  }

  /** Returns whether a node of another cluster has refused a call since this was last asked. */
  public boolean takeRefusal() {
    return wasRefused.getAndSet(false);
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    String duid = required;
    if (duid.isEmpty() || options.getOption(OMITTED)) {
      return next.newCall(method, options);
    }
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(Listener<R> listener, Metadata headers) {
        headers.put(KEY, duid);
        super.start(watchForRefusal(listener), headers);
      }
    };
  }

  private <R> ClientCall.Listener<R> watchForRefusal(ClientCall.Listener<R> listener) {
    return new SimpleForwardingClientCallListener<>(listener) {
      @Override
      public void onClose(Status status, Metadata trailers) {
        if (trailers.containsKey(KEY)) {
          wasRefused.set(true);
        }
        super.onClose(status, trailers);
      }
    };
  }
}
