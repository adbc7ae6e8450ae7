package bindery.raft.propose;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.peer.v1.ProposeReply;
import bindery.peer.v1.ProposeRequest;
import bindery.raft.TestCluster;
import bindery.raft.model.ProposalPriority;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCallStreamObserver;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests proposals to a leader that has stopped responding. */
class ProposalStreamTest {
  private final List<String> replies = new ArrayList<>();
  private final SilentLeader leader = new SilentLeader();

  /** Accepts everything and never replies, like a host that has lost power. */
  private static final class SilentLeader extends ClientCallStreamObserver<ProposeRequest> {
    private final List<Long> calls = new ArrayList<>();
    private boolean isCancelled;

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
      isCancelled = true;
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void setOnReadyHandler(Runnable handler) {
      // Always ready.
    }

    @Override
    public void request(int count) {
      // Never replies.
    }

    @Override
    public void setMessageCompression(boolean enable) {
      // Not used.
    }

    @Override
    public void disableAutoInboundFlowControl() {
      // Not used.
    }

    @Override
    public void onNext(ProposeRequest request) {
      calls.add(request.getCall());
    }

    @Override
    public void onError(Throwable error) {
      throw new AssertionError(error);
    }

    @Override
    public void onCompleted() {
      throw new AssertionError(
          "the stream was half-closed, so the replies to sent proposals are lost");
    }
  }

  private ProposalStream openStream() {
    ProposalStream stream =
        new ProposalStream(
            "n1",
            ByteString.EMPTY,
            (proposal, reply) -> replies.add(proposal.call() + " " + reply.getOutcome()),
            () -> {});
    stream.beforeStart(leader);
    return stream;
  }

  private static Proposal proposal(long call) {
    return new Proposal(
        call,
        true,
        ProposalPriority.LIVE,
        TestCluster.barrier(),
        TestCluster.barrier().toByteArray());
  }

  @Test
  void send_proposalReportedAsNotAccepted_isNotSent() {
    ProposalStream stream = openStream();
    Proposal proposal = proposal(1);

    assertThat(proposal.withdraw()).isFalse();
    assertThat(stream.send(proposal)).isTrue();
    stream.abandon();

    assertThat(replies).isEmpty();
    assertThat(proposal.withdraw()).isFalse();
  }

  @Test
  void withdraw_afterSend_reportsThatItMayCommit() {
    Proposal proposal = proposal(1);

    assertThat(openStream().send(proposal)).isTrue();

    assertThat(proposal.withdraw()).isTrue();
  }

  @Test
  void abandon_unansweredProposals_reportsThemUnknownImmediately() {
    ProposalStream stream = openStream();
    assertThat(stream.send(proposal(1))).isTrue();
    assertThat(stream.send(proposal(2))).isTrue();

    stream.abandon();

    assertThat(leader.calls).containsExactly(1L, 2L);
    assertThat(leader.isCancelled).isTrue();
    assertThat(stream.isClosed()).isTrue();
    assertThat(replies).containsExactlyInAnyOrder("1 UNKNOWN", "2 UNKNOWN");
  }

  @Test
  void abandon_afterReply_doesNotReportItAgain() {
    ProposalStream stream = openStream();
    assertThat(stream.send(proposal(1))).isTrue();
    stream.onNext(
        ProposeReply.newBuilder().setCall(1).setOutcome(ProposeReply.Outcome.APPLIED).build());

    stream.abandon();
    stream.abandon();

    assertThat(replies).containsExactly("1 APPLIED");
    assertThat(stream.send(proposal(2))).isFalse();
  }
}
