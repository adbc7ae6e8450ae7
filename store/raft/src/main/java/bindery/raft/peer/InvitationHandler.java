package bindery.raft.peer;

import bindery.base.FutureFailure;
import bindery.peer.v1.HelloRequest;
import bindery.peer.v1.Identity;
import bindery.peer.v1.InviteRequest;
import bindery.util.NetworkErrors;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/**
 * Accepts or declines a {@link JoinInvitation} on the node that is waiting to join. A call can
 * block for {@link #CHECK_TIMEOUT}. Thread-safe.
 */
public final class InvitationHandler {
  /** The time that the leader has to answer at its stored address. */
  static final Duration CHECK_TIMEOUT = Duration.ofSeconds(5);

  private final MemberAdmission admission;
  private final PeerSecurity security;

  public InvitationHandler(MemberAdmission admission, PeerSecurity security) {
    this.admission = admission;
    this.security = security;
  }

  /** Admits this node, or changes nothing and returns the reason. */
  public Optional<String> accept(InviteRequest request) throws IOException {
    Optional<String> refusal =
        admission.checkInvitation(request).or(() -> checkLeaderAddress(request));
    if (refusal.isEmpty()) {
      admission.admit();
    }
    return refusal;
  }

  private Optional<String> checkLeaderAddress(InviteRequest request) {
    String address = request.getAddressToCheck();
    if (address.isEmpty()) {
      return Optional.empty();
    }
    Identity leader = request.getIdentity();
    return probe(leader, address)
        .map(
            failure ->
                String.format(
                    "%s cannot reach %s at %s, the Raft address that the cluster has stored for it:"
                        + " %s; nothing was changed. The option members does not change a stored"
                        + " address. Make %s reachable there, or give it a new address with a backup"
                        + " and a restore (see docs/maintain.md#move-a-single-node)",
                    request.getNode(), leader.getNode(), address, failure, leader.getNode()));
  }

  /** Returns why the leader does not answer at the address, or empty if it does. */
  private Optional<String> probe(Identity leader, String address) {
    HelloRequest heartbeat = HelloRequest.newBuilder().setIdentity(admission.identity()).build();
    try (PeerClient client = new PeerClient(address, security.alsoExpecting(leader.getNode()))) {
      Identity found = client.heartbeat(heartbeat, CHECK_TIMEOUT).join().getIdentity();
      return found.equals(leader)
          ? Optional.empty()
          : Optional.of("another node, " + found.getNode() + ", answers there");
    } catch (CompletionException e) {
      return Optional.of(NetworkErrors.describe(FutureFailure.root(e)));
    }
  }
}
