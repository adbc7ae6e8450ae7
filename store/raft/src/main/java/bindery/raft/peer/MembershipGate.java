package bindery.raft.peer;

import java.util.Optional;
import java.util.Set;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Refuses the proposals of a node that is not a member, and its requests for data. Each request is
 * checked, because a stream can outlive the membership.
 *
 * <p>This covers the methods whose requests name no sender. With TLS, the certificate identifies
 * the caller. Without it, the call's header does, so a caller that sends none is not refused.
 *
 * <p>This node may learn of a new member a moment after that member does. The new member retries a
 * refused proposal, as it does after a broken connection. Thread-safe.
 */
public final class MembershipGate implements ServerInterceptor {
  private static final Set<String> METHODS =
      Set.of(
          PeerMethods.PROPOSE.getFullMethodName(),
          PeerMethods.FETCH_CHUNK.getFullMethodName(),
          PeerMethods.LAST_QUERIES.getFullMethodName());

  private final MemberAdmission admission;

  public MembershipGate(MemberAdmission admission) {
    this.admission = admission;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    ServerCall.Listener<Q> handler = next.startCall(call, headers);
    if (!METHODS.contains(call.getMethodDescriptor().getFullMethodName())) {
      return handler;
    }
    Optional<String> caller =
        PeerIdentityInterceptor.certifiedCaller().or(() -> DirectoryGate.senderOf(headers));
    return new RequestFilter<>(call, handler, request -> caller.flatMap(this::refusalOf));
  }

  private Optional<Status> refusalOf(String caller) {
    return admission.isMemberOrJoining(caller)
        ? Optional.empty()
        : Optional.of(
            Status.PERMISSION_DENIED.withDescription(
                "member %s does not list %s as a member"
                    .formatted(admission.identity().getNode(), caller)));
  }
}
