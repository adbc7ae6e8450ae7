package bindery.raft.ratis;

import static bindery.raft.ratis.RatisInternals.ELECTION;
import static bindery.raft.ratis.RatisInternals.ELECTION_STOPPED;
import static bindery.raft.ratis.RatisInternals.SERVER_ROLE;
import static bindery.raft.ratis.RatisInternals.SERVER_STATE;
import static bindery.raft.ratis.RatisInternals.SET_CONFIGURATION;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.function.CheckedSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes appends, votes, snapshot notifications and requests for an election to Ratis one at a
 * time, and protects the configuration from them. It must be the Raft port's innermost interceptor.
 *
 * <p>Ratis 3.3.0 checks an append's term under its lock, but changes the log after releasing it
 * (RATIS-2644). In between it could vote for a candidate that lacks the entries, and the late
 * append could truncate entries of the new leader. The gate's lock covers both steps, because
 * {@link RatisProperties} makes Ratis append on the calling thread. It does not cover the fsync of
 * the entries; see {@link AppendReplies}. Heartbeats and pre-votes change neither the log nor the
 * vote, and bypass the lock.
 *
 * <p>Ratis's own lock would not do, because a call can wait for threads that need it. Take the
 * gate's lock first. Thread-safe.
 */
final class AppendGate implements ServerInterceptor {
  // Fair, so that a steady stream of appends cannot delay a vote.
  private final ReentrantLock lock = new ReentrantLock(true);
  private final RaftGroupId group;
  private final AppendReplies replies = new AppendReplies();
  private volatile @Nullable RaftServer server;

  AppendGate(RaftGroupId group) {
    this.group = group;
  }

  /** Must be called before the server starts. */
  void attach(RaftServer builtServer) {
    server = builtServer;
  }

  /** Runs an action while no append, vote or notification is in progress. Reentrant. */
  <T, E extends Exception> T callExclusively(CheckedSupplier<T, E> action) throws E {
    lock.lock();
    try {
      return action.get();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (!RaftServerProtocolServiceGrpc.SERVICE_NAME.equals(
        call.getMethodDescriptor().getServiceName())) {
      return next.startCall(call, headers);
    }
    RaftServer.Division division;
    try {
      division = Objects.requireNonNull(server, "server").getDivision(group);
    } catch (IOException e) {
      call.close(unavailable(e), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    AppendReplies.Call<Q, R> holding = replies.wrap(call, division.getRaftLog());
    return new GatedListener<>(next.startCall(holding, headers), holding, division);
  }

  private static Status unavailable(Exception cause) {
    return Status.UNAVAILABLE.withDescription("this member's Raft log is not available: " + cause);
  }

  private final class GatedListener<Q> extends SimpleForwardingServerCallListener<Q> {
    private final AppendReplies.Call<Q, ?> call;
    private final RaftServer.Division division;

    // gRPC serializes a call's callbacks.
    private boolean changesVote;
    private CompletableFuture<?> truncationReplied = CompletableFuture.completedFuture(null);

    GatedListener(
        ServerCall.Listener<Q> handler,
        AppendReplies.Call<Q, ?> call,
        RaftServer.Division division) {
      super(handler);
      this.call = call;
      this.division = division;
    }

    @Override
    public void onMessage(Q message) {
      if (message instanceof AppendEntriesRequestProto request && request.getEntriesCount() > 0) {
        runExclusively(() -> append(request, () -> super.onMessage(message)));
      } else if (message instanceof InstallSnapshotRequestProto notification) {
        runExclusively(() -> super.onMessage(withoutStaleConfiguration(notification)));
      } else {
        changesVote =
            message instanceof StartLeaderElectionRequestProto
                || (message instanceof RequestVoteRequestProto vote && !vote.getPreVote());
        super.onMessage(message);
      }
    }

    // gRPC runs the handler of a unary call only now.
    @Override
    public void onHalfClose() {
      if (changesVote) {
        runExclusively(super::onHalfClose);
      } else {
        super.onHalfClose();
      }
    }

    // Ratis discards its replies once it knows that the stream is cancelled, but AppendReplies
    // needs the one that follows a truncation.
    @Override
    public void onCancel() {
      var unused = truncationReplied.thenRun(super::onCancel);
    }

    private void runExclusively(Runnable action) {
      lock.lock();
      try {
        skipWaitForElection(division);
        action.run();
      } finally {
        lock.unlock();
      }
    }

    private void append(AppendEntriesRequestProto request, Runnable handler) {
      RaftLog log = division.getRaftLog();
      try {
        if (request.getEntries(0).getIndex() >= log.getNextIndex()) {
          handler.run();
          return;
        }
        long configurationIndex = division.getRaftConf().getLogEntryIndex();
        truncationReplied = call.expectTruncation(request);
        handler.run();
        restoreConfigurations(division, request, configurationIndex);
      } catch (IOException | IllegalStateException e) {
        // Ratis has closed the log, or cannot read it. The leader retries on a new stream.
        call.close(unavailable(e), new Metadata());
      }
    }

    // Ratis answers NOT_LEADER to a deposed leader, but would still store its configuration.
    @SuppressWarnings("unchecked") // the notification is a Q
    private Q withoutStaleConfiguration(InstallSnapshotRequestProto notification) {
      return (Q)
          (notification.getLeaderTerm() < division.getInfo().getCurrentTerm()
              ? notification.toBuilder().clearLastRaftConfigurationLogEntryProto().build()
              : notification);
    }
  }

  /**
   * Gives Ratis back the configurations that it has dropped during an append that overlaps the log.
   * It records those of the request first, so that the truncation removes them again. It also drops
   * those that follow a duplicate, although their entries stay in the log.
   *
   * @param formerIndex the index of the configuration before the append
   */
  private static void restoreConfigurations(
      RaftServer.Division division, AppendEntriesRequestProto request, long formerIndex)
      throws IOException {
    RaftLog log = division.getRaftLog();
    LogEntryProto last = request.getEntries(request.getEntriesCount() - 1);
    if (!log.contains(TermIndex.valueOf(last))) {
      return; // Ratis has rejected the request
    }
    long from =
        Math.max(request.getEntries(0).getIndex(), division.getRaftConf().getLogEntryIndex() + 1);
    long to = Math.min(Math.max(last.getIndex(), formerIndex), log.getNextIndex() - 1);
    for (long index = from; index <= to; index++) {
      LogEntryProto entry = log.get(index);
      if (entry != null && entry.hasConfigurationEntry()) {
        SET_CONFIGURATION.run(
            SERVER_STATE.read(division), LogProtoUtils.toRaftConfiguration(entry));
      }
    }
  }

  /**
   * Keeps a candidate that steps down from waiting for its election thread. That thread can wait
   * for a dead member for a whole election timeout, and the gate would be locked meanwhile. The
   * thread cannot win once the node has stepped down.
   */
  private static void skipWaitForElection(RaftServer.Division division) {
    if (division.getInfo().isCandidate()) {
      Object election = ((AtomicReference<?>) ELECTION.read(SERVER_ROLE.read(division))).get();
      if (election != null) {
        ((CompletableFuture<?>) ELECTION_STOPPED.read(election)).complete(null);
      }
    }
  }
}
