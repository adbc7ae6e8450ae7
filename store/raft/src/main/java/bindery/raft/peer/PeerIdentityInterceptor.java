package bindery.raft.peer;

import bindery.peer.v1.HelloRequest;
import bindery.peer.v1.InviteRequest;
import bindery.peer.v1.OpenCheckpoint;
import bindery.peer.v1.ReadIndexRequest;
import bindery.peer.v1.ReconfigureRequest;
import bindery.raft.model.PeerTls;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.Contexts;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Rejects peer calls whose sender id differs from the node name in the TLS client certificate. One
 * member's key can thus vote and lead only as that member.
 */
final class PeerIdentityInterceptor implements ServerInterceptor {
  private static final Context.Key<String> CALLER = Context.key("certified-caller");

  private final PeerTls tls;

  PeerIdentityInterceptor(PeerTls tls) {
    this.tls = tls;
  }

  /** Returns the node name in the certificate of the current call; empty without TLS. */
  static Optional<String> certifiedCaller() {
    return Optional.ofNullable(CALLER.get());
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String name;
    try {
      name = tls.nodeName(certificate(call));
    } catch (CertificateException | SSLPeerUnverifiedException e) {
      call.close(
          refusal(call, Status.UNAUTHENTICATED, String.valueOf(e.getMessage())), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    return new RequestFilter<>(
        call,
        Contexts.interceptCall(Context.current().withValue(CALLER, name), call, headers, next),
        request ->
            senderOf(request)
                .filter(claimed -> !claimed.equals(name))
                .map(claimed -> refusal(call, Status.PERMISSION_DENIED, mismatch(name, claimed))));
  }

  private static String mismatch(String certified, String claimed) {
    return String.format(
        "a node with the certificate of %s identifies itself as %s (expected the same name; check"
            + " node and tls.cert in its configuration)",
        certified, claimed);
  }

  private static X509Certificate certificate(ServerCall<?, ?> call)
      throws SSLPeerUnverifiedException {
    SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    if (session == null
        || !(session.getPeerCertificates()[0] instanceof X509Certificate certificate)) {
      throw new SSLPeerUnverifiedException("the peer presented no certificate");
    }
    return certificate;
  }

  private Status refusal(ServerCall<?, ?> call, Status status, String reason) {
    tls.logRefusal(
        String.valueOf(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))
            .replaceFirst("^/", ""),
        reason);
    return status.withDescription(reason);
  }

  private static Optional<String> senderOf(Object message) {
    if (message instanceof HelloRequest heartbeat) {
      return Optional.of(heartbeat.getIdentity().getNode());
    } else if (message instanceof OpenCheckpoint open) {
      return Optional.of(open.getIdentity().getNode());
    } else if (message instanceof ReconfigureRequest change) {
      return Optional.of(change.getIdentity().getNode());
    } else if (message instanceof InviteRequest invitation) {
      return Optional.of(invitation.getIdentity().getNode());
    } else if (message instanceof ReadIndexRequest read && !read.getCaller().isEmpty()) {
      return Optional.of(read.getCaller());
    }
    return RequestFilter.raftHeaderOf(message).map(raft -> raft.getRequestorId().toStringUtf8());
  }
}
