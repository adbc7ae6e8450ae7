package bindery.raft.ratis;

import static bindery.raft.ratis.RatisInternals.BECOME_FOLLOWER;
import static bindery.raft.ratis.RatisInternals.ELECTION_TIMER;
import static bindery.raft.ratis.RatisInternals.GRANT_VOTE;
import static bindery.raft.ratis.RatisInternals.IS_LEADER_VALID;
import static bindery.raft.ratis.RatisInternals.LAST_ENTRY;
import static bindery.raft.ratis.RatisInternals.PERSIST_VOTE;
import static bindery.raft.ratis.RatisInternals.SERVER_ROLE;
import static bindery.raft.ratis.RatisInternals.SERVER_STATE;
import static bindery.raft.ratis.RatisInternals.VOTED_FOR;

import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Grants the votes that Ratis would refuse only because this node has missed a change of the
 * members.
 *
 * <p>Raft requires a server to answer a vote request without consulting its own configuration
 * (Ongaro, "Consensus: Bridging Theory and Practice", 4.1). Ratis votes only if it lists both the
 * candidate and itself as voters. Only a leader could send it a newer list, so a majority would
 * stay without one. This class applies Raft's other conditions, and leaves every refusal to Ratis.
 *
 * <p>A node without any entry never votes here, because it only waits for a cluster. Thread-safe.
 */
final class LaggingVoter implements ServerInterceptor {
  private static final String METHOD =
      RaftServerProtocolServiceGrpc.getRequestVoteMethod().getFullMethodName();

  private volatile Optional<RaftServer.Division> started = Optional.empty();

  /** Must be called when the server has started. */
  void attach(RaftServer.Division division) {
    started = Optional.of(division);
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    ServerCall.Listener<Q> ratis = next.startCall(call, headers);
    if (!call.getMethodDescriptor().getFullMethodName().equals(METHOD)) {
      return ratis;
    }
    return new SimpleForwardingServerCallListener<>(ratis) {
      private @Nullable RequestVoteRequestProto request;

      @Override
      public void onMessage(Q message) {
        request = (RequestVoteRequestProto) message;
        super.onMessage(message);
      }

      @Override
      @SuppressWarnings("unchecked") // the method's type of reply
      public void onHalfClose() {
        RequestVoteRequestProto received = request;
        Optional<RequestVoteReplyProto> vote =
            received == null
                ? Optional.empty()
                : started.flatMap(division -> grant(division, received));
        if (vote.isEmpty()) {
          super.onHalfClose();
          return;
        }
        call.sendHeaders(new Metadata());
        call.sendMessage((R) vote.get());
        call.close(Status.OK, new Metadata());
      }
    };
  }

  private static Optional<RequestVoteReplyProto> grant(
      RaftServer.Division division, RequestVoteRequestProto request) {
    RaftRpcRequestProto header = request.getServerRequest();
    RaftPeerId candidate = RaftPeerId.valueOf(header.getRequestorId());
    Object state = SERVER_STATE.read(division);
    synchronized (division) {
      if (!division.getInfo().isAlive() || isDecidedByRatis(division, candidate)) {
        return Optional.empty();
      }
      TermIndex last = (TermIndex) LAST_ENTRY.callNullable(state);
      if (!header.getRaftGroupId().getId().equals(division.getGroup().getGroupId().toByteString())
          || last == null
          || last.getTerm() <= 0
          || last.compareTo(TermIndex.valueOf(request.getCandidateLastEntry())) > 0
          || !isFreeToVote(division, candidate, request)) {
        return Optional.empty();
      }
      if (!request.getPreVote()) {
        BECOME_FOLLOWER.run(division, request.getCandidateTerm(), true, "candidate:" + candidate);
        GRANT_VOTE.run(state, candidate);
        PERSIST_VOTE.run(state);
      }
      return Optional.of(
          RequestVoteReplyProto.newBuilder()
              .setServerReply(
                  RaftRpcReplyProto.newBuilder()
                      .setRequestorId(header.getRequestorId())
                      .setReplyId(division.getId().toByteString())
                      .setRaftGroupId(header.getRaftGroupId())
                      .setCallId(header.getCallId())
                      .setSuccess(true))
              .setTerm(division.getInfo().getCurrentTerm())
              .setLastEntry(last.toProto())
              .build());
    }
  }

  private static boolean isDecidedByRatis(RaftServer.Division division, RaftPeerId candidate) {
    RaftConfiguration configuration = division.getRaftConf();
    DivisionInfo info = division.getInfo();
    return info.getLifeCycleState() == LifeCycle.State.RUNNING
        && !info.isListener()
        && RatisConfiguration.lists(configuration, candidate, RaftPeerRole.FOLLOWER)
        && RatisConfiguration.lists(configuration, division.getId(), RaftPeerRole.FOLLOWER);
  }

  private static boolean isFreeToVote(
      RaftServer.Division division, RaftPeerId candidate, RequestVoteRequestProto request) {
    DivisionInfo info = division.getInfo();
    long term = info.getCurrentTerm();
    if (info.isLeader()) { // only an entry of a later term proves that it was deposed
      return request.getCandidateLastEntry().getTerm() > term;
    }
    if (request.getPreVote()) {
      return !hearsLeader(division);
    }
    Object votedFor = VOTED_FOR.callNullable(SERVER_STATE.read(division));
    return request.getCandidateTerm() > term
        || (request.getCandidateTerm() == term && (votedFor == null || votedFor.equals(candidate)));
  }

  private static boolean hearsLeader(RaftServer.Division division) {
    Optional<?> timer = (Optional<?>) ELECTION_TIMER.call(SERVER_ROLE.read(division));
    return division.getInfo().getLeaderId() != null
        && timer.isPresent()
        && (Boolean) IS_LEADER_VALID.call(timer.get());
  }
}
