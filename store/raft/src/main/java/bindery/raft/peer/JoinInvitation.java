package bindery.raft.peer;

import bindery.base.FutureFailure;
import bindery.base.Member;
import bindery.peer.v1.HelloReply;
import bindery.peer.v1.HelloReply.Verdict;
import bindery.peer.v1.HelloRequest;
import bindery.peer.v1.InviteReply;
import bindery.peer.v1.InviteRequest;
import bindery.peer.v1.Newcomer;
import bindery.peer.v1.Starts;
import bindery.raft.model.MemberChangeRefusedException;
import bindery.util.NetworkErrors;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Invites a node that is waiting to join the cluster, on behalf of the leader. Each call blocks for
 * at most 30 s. Not thread-safe.
 */
public final class JoinInvitation {
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration CALL_TIME_MAX = Duration.ofSeconds(30);

  private final MemberAdmission admission;
  private final PeerSecurity security;
  private final Newcomer joiningMember;

  public JoinInvitation(MemberAdmission admission, PeerSecurity security, Newcomer joiningMember) {
    this.admission = admission;
    this.security = security.alsoExpecting(joiningMember.getName());
    this.joiningMember = joiningMember;
  }

  /**
   * Checks that the expected node, and no other, answers at its address. Changes nothing.
   *
   * @return the starts of that node
   */
  public Starts checkReachable() throws MemberChangeRefusedException, InterruptedException {
    HelloRequest request = HelloRequest.newBuilder().setIdentity(admission.identity()).build();
    HelloReply reply = invoke(client -> client.heartbeat(request, REPLY_TIMEOUT));
    String found = reply.getIdentity().getNode();
    if (!found.equals(joiningMember.getName())) {
      throw new MemberChangeRefusedException(
          "the node at %s is %s (expected %s, with an empty data directory)"
              .formatted(joiningMember.getAddress(), found, joiningMember.getName()));
    }
    return reply.getProgress().getStarts();
  }

  /**
   * Sends the invitation, after which the node accepts log entries.
   *
   * @param members the current members
   * @throws MemberChangeRefusedException if it does not answer, declines, or has an unexpected data
   *     directory
   * @throws IOException if its directory id cannot be recorded
   */
  public void send(List<Member> members)
      throws MemberChangeRefusedException, IOException, InterruptedException {
    // A single node runs even if its stored address is wrong, because nobody calls it there.
    boolean isAlone = members.size() == 1;
    Duration timeout =
        isAlone ? REPLY_TIMEOUT.plus(InvitationHandler.CHECK_TIMEOUT) : REPLY_TIMEOUT;
    InviteRequest request =
        InviteRequest.newBuilder()
            .setIdentity(admission.identity())
            .setNode(joiningMember.getName())
            .setAddressToCheck(isAlone ? members.get(0).address() : "")
            .build();
    InviteReply reply = invoke(client -> client.invite(request, timeout));
    if (!reply.getRefusal().isEmpty()) {
      throw new MemberChangeRefusedException(reply.getRefusal());
    }
    if (admission.verify(reply.getIdentity()) != Verdict.WELCOME) {
      throw new MemberChangeRefusedException(
          joiningMember.getName()
              + " has a different data directory than the earlier member of that name; give the new"
              + " node a new name");
    }
  }

  private <T> T invoke(Function<PeerClient, CompletableFuture<T>> call)
      throws MemberChangeRefusedException, InterruptedException {
    try (PeerClient client = new PeerClient(joiningMember.getAddress(), security)) {
      return call.apply(client).get(CALL_TIME_MAX.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new MemberChangeRefusedException(
          String.format(
              "%s does not respond at %s (expected a running node with an empty data directory): %s",
              joiningMember.getName(),
              joiningMember.getAddress(),
              NetworkErrors.describe(FutureFailure.root(e))));
    }
  }
}
