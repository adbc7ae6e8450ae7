package bindery.raft.ratis;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.LifeCycle;

/**
 * Sends a new commit index to the followers immediately instead of with the next Raft heartbeat.
 *
 * <p>On an idle cluster the next heartbeat is up to half an election timeout away, and queries and
 * subscribers at a follower would wait for it. So when the leader applies an entry or serves a read
 * index, its log appenders send a message, unless the index was already sent or an entry in flight
 * will carry it.
 *
 * <p>Also keeps the appenders from spinning while a follower is unreachable. Thread-safe.
 */
public final class CommitIndexNotifier {
  private static final String PARAMETER = "bindery.prompt-commit";
  private static final long SPIN_PAUSE_MILLIS = 10;

  private final Set<Appender> appenders = ConcurrentHashMap.newKeySet();
  private final AtomicLong commitIndex = new AtomicLong(-1);

  /** Makes a server that is built with these settings use this class's log appenders. */
  void attach(RaftProperties settings, Parameters parameters) {
    settings.set("raft.rpc.type", Type.class.getName());
    parameters.put(PARAMETER, this, CommitIndexNotifier.class);
  }

  /** Sends the commit index to every follower that has not been sent it yet. */
  public void notifyCommitted(long committed) {
    commitIndex.accumulateAndGet(committed, Math::max);
    appenders.forEach(appender -> appender.notifyCommitted(committed));
  }

  /** Ratis's gRPC transport with custom log appenders. Ratis instantiates it by class name. */
  static final class Type implements RpcType {
    @Override
    public String name() {
      return Type.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
      return new Factory(parameters);
    }
  }

  private static final class Factory extends GrpcFactory {
    private final CommitIndexNotifier notifier;

    Factory(Parameters parameters) {
      super(parameters);
      notifier = parameters.get(PARAMETER, CommitIndexNotifier.class);
    }

    @Override
    public LogAppender newLogAppender(
        RaftServer.Division server, LeaderState state, FollowerInfo follower) {
      return new Appender(notifier, server, state, follower);
    }
  }

  private static final class Appender extends GrpcLogAppender {
    private final CommitIndexNotifier notifier;
    private volatile long sentCommitIndex = -1;
    private volatile boolean nothingToSend;

    Appender(
        CommitIndexNotifier notifier,
        RaftServer.Division server,
        LeaderState state,
        FollowerInfo follower) {
      super(server, state, follower);
      this.notifier = notifier;
    }

    @Override
    public void start() {
      notifier.appenders.add(this);
      super.start();
    }

    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
      notifier.appenders.remove(this);
      return super.stopAsync();
    }

    void notifyCommitted(long committed) {
      if (committed > sentCommitIndex) {
        notifyLogAppender();
      }
    }

    // At 0 Ratis sends a heartbeat. Return 0 only if that heartbeat can carry the commit index,
    // which requires that the follower has acknowledged the entry.
    @Override
    public long getHeartbeatWaitTimeMs() {
      long commitIndex = notifier.commitIndex.get();
      return commitIndex > sentCommitIndex
              && getFollower().getNextIndex() > commitIndex
              && !hasPendingDataRequests()
          ? 0
          : super.getHeartbeatWaitTimeMs();
    }

    @Override
    public AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
        throws RaftLogIOException {
      AppendEntriesRequestProto request = super.newAppendEntriesRequest(callId, heartbeat);
      nothingToSend = request == null;
      if (request != null) {
        sentCommitIndex = request.getLeaderCommit();
      }
      return request;
    }

    // Ratis would not wait at all between attempts to reach a follower that is down.
    @Override
    public long getWaitTimeMs() {
      long wait = super.getWaitTimeMs();
      return nothingToSend && wait <= 0
          ? Math.max(1, Math.min(SPIN_PAUSE_MILLIS, getHeartbeatWaitTimeMs()))
          : wait;
    }
  }
}
