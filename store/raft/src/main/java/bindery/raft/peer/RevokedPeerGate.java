package bindery.raft.peer;

import bindery.raft.model.PeerTls;
import java.util.Optional;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLSession;
import org.apache.ratis.thirdparty.io.grpc.CallCredentials;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Fails the outgoing calls on a connection whose peer's certificate has been revoked since the
 * handshake. Each message is checked, because the leader sends the log on one long-lived stream.
 *
 * @param reconnect makes the next call use a new connection, on which the peer can present a new
 *     certificate; must not block
 */
record RevokedPeerGate(PeerTls tls, Runnable reconnect) implements ClientInterceptor {
  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    SessionCheck check = new SessionCheck();
    return new SimpleForwardingClientCall<>(
        next.newCall(method, options.withCallCredentials(check))) {
      // The caller may go on sending until it learns of the failure, which a cancelled call
      // forbids.
      private volatile boolean isCancelled;

      @Override
      public void sendMessage(Q message) {
        if (isCancelled) {
          return;
        }
        Optional<String> reason = check.dropIfRevoked();
        if (reason.isEmpty()) {
          super.sendMessage(message);
        } else {
          isCancelled = true;
          super.cancel(reason.get(), null);
        }
      }

      @Override
      public void halfClose() {
        if (!isCancelled) {
          super.halfClose();
        }
      }
    };
  }

  /**
   * Checks the TLS session of one call. Call credentials are the only hook to which gRPC shows the
   * session before it sends the messages that have waited for a connection.
   */
  private final class SessionCheck extends CallCredentials {
    private volatile @Nullable SSLSession session;

    @Override
    public void applyRequestMetadata(RequestInfo info, Executor executor, MetadataApplier applier) {
      session = info.getTransportAttrs().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
      dropIfRevoked()
          .ifPresentOrElse(
              reason -> applier.fail(Status.UNAVAILABLE.withDescription(reason)),
              () -> applier.apply(new Metadata()));
    }

    /** Gives up the connection if its certificate is revoked, and then returns the reason. */
    Optional<String> dropIfRevoked() {
      SSLSession current = session;
      if (current == null) {
        return Optional.empty();
      }
      Optional<String> reason = tls.revocationReason(current);
      if (reason.isPresent()) {
        current.invalidate(); // a resumed session would keep the revoked certificate
        reconnect.run();
      }
      return reason;
    }
  }
}
