package bindery.raft.peer;

import bindery.peer.v1.HelloRequest;
import bindery.peer.v1.InviteRequest;
import bindery.peer.v1.OpenCheckpoint;
import bindery.peer.v1.ReconfigureRequest;
import bindery.raft.model.PeerTls;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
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
  private final PeerTls tls;

  PeerIdentityInterceptor(PeerTls tls) {
    this.tls = tls;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String name;
    try {
      name = tls.nodeName(certificate(call));
    } catch (CertificateException | SSLPeerUnverifiedException e) {
      refuse(call, Status.UNAUTHENTICATED, String.valueOf(e.getMessage()));
      return new ServerCall.Listener<>() {};
    }
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
      private boolean isRefused; // gRPC serializes a call's callbacks

      @Override
      public void onMessage(Q message) {
        Optional<String> claimed = senderOf(message);
        if (!isRefused && claimed.isPresent() && !claimed.get().equals(name)) {
          isRefused = true;
          refuse(
              call,
              Status.PERMISSION_DENIED,
              String.format(
                  "a node with the certificate of %s identifies itself as %s (expected the same"
                      + " name; check node and tls.cert in its configuration)",
                  name, claimed.get()));
          super.onCancel();
        }
        if (!isRefused) {
          super.onMessage(message);
        }
      }

      @Override
      public void onHalfClose() {
        if (!isRefused) {
          super.onHalfClose();
        }
      }
    };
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

  private void refuse(ServerCall<?, ?> call, Status status, String reason) {
    tls.logRefusal(
        String.valueOf(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))
            .replaceFirst("^/", ""),
        reason);
    call.close(status.withDescription(reason), new Metadata());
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
    } else if (message instanceof AppendEntriesRequestProto entries) {
      return senderOfRpc(entries.getServerRequest());
    } else if (message instanceof RequestVoteRequestProto vote) {
      return senderOfRpc(vote.getServerRequest());
    } else if (message instanceof StartLeaderElectionRequestProto election) {
      return senderOfRpc(election.getServerRequest());
    } else if (message instanceof InstallSnapshotRequestProto snapshot) {
      return senderOfRpc(snapshot.getServerRequest());
    } else if (message instanceof ReadIndexRequestProto read) {
      return senderOfRpc(read.getServerRequest());
    }
    return Optional.empty();
  }

  private static Optional<String> senderOfRpc(RaftRpcRequestProto request) {
    return Optional.of(request.getRequestorId().toStringUtf8());
  }
}
