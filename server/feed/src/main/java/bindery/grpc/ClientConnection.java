package bindery.grpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Describes the connection over which an API call arrived, with or without TLS.
 *
 * @param address the client's IP address; empty if unknown
 * @param certificateEndSeconds when its certificate expires, in seconds since 1970; 0 without TLS
 */
public record ClientConnection(String address, long certificateEndSeconds) {
  public static final ClientConnection UNKNOWN = new ClientConnection("", 0);

  private static final Context.Key<ClientConnection> KEY =
      Context.keyWithDefault("connection", UNKNOWN);

  /** Returns the connection of the current call; valid until the service method returns. */
  public static ClientConnection current() {
    return KEY.get();
  }

  /** Returns a context in which {@link #current} returns this connection. */
  public Context addTo(Context parent) {
    return parent.withValue(KEY, this);
  }

  /** Makes each call's connection available to its service. */
  static final class Interceptor implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      String address =
          call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)
                  instanceof InetSocketAddress remote
              ? NetUtil.toAddressString(remote.getAddress())
              : "";
      ClientConnection connection =
          new ClientConnection(
              address, certificateEnd(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION)));
      return Contexts.interceptCall(connection.addTo(Context.current()), call, headers, next);
    }

    private static long certificateEnd(@Nullable SSLSession session) {
      try {
        return session != null && session.getPeerCertificates()[0] instanceof X509Certificate leaf
            ? leaf.getNotAfter().toInstant().getEpochSecond()
            : 0;
      } catch (SSLPeerUnverifiedException e) {
        return 0; // the authorization rejects this call
      }
    }
  }
}
