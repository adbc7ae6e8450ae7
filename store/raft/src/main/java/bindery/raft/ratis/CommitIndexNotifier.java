package bindery.raft.ratis;

import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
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
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.LifeCycle;

/**
 * Sends a new commit index to the followers immediately instead of with the next Raft heartbeat.
 *
 * <p>On an idle cluster the next heartbeat is up to half an election timeout away, and queries and
 * subscribers at a follower would wait for it. So when the leader applies an entry or serves a read
 * index, its log appenders send a message, unless the index was already sent or an entry in flight
 * will carry it. While entries follow each other closely, the next one carries the index, so a
 * message of its own waits {@value #BUSY_DELAY_MILLIS} ms unless a read needs it.
 *
 * <p>Also keeps the appenders from spinning while a follower is unreachable. Thread-safe.
 */
public final class CommitIndexNotifier {
  private static final String PARAMETER = "bindery.prompt-commit";
  private static final long SPIN_PAUSE_MILLIS = 10;

  private static final long BUSY_DELAY_MILLIS = 20;

  private final Set<Appender> appenders = ConcurrentHashMap.newKeySet();
  private final AtomicLong commitIndex = new AtomicLong(-1);
  private volatile Applied lastApplied = new Applied(-1, System.nanoTime());

  private record Applied(long index, long nanos) {
    long delayMillis() {
      return Math.max(
          0, BUSY_DELAY_MILLIS - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos));
    }
  }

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

  /** Called on the leader's apply thread after each entry. */
  void notifyApplied(long index) {
    Applied previous = lastApplied;
    lastApplied = new Applied(index, System.nanoTime());
    if (previous.delayMillis() == 0) {
      commitIndex.accumulateAndGet(index, Math::max);
      appenders.forEach(Appender::notifyLogAppender);
    }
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

  /** Unlike Ratis's own, keeps a signal that arrives just before its one thread begins to wait. */
  static final class PermitSignal extends AwaitForSignal {
    private final BlockingQueue<Boolean> permit = new ArrayBlockingQueue<>(1);

    PermitSignal() {
      super("log appender");
    }

    @Override
    public void await() throws InterruptedException {
      permit.take();
    }

    @Override
    public boolean await(long time, TimeUnit unit) throws InterruptedException {
      return permit.poll(time, unit) != null;
    }

    @Override
    public void signal() {
      permit.offer(true);
    }
  }

  private static final class Appender extends GrpcLogAppender {
    private final CommitIndexNotifier notifier;
    private volatile long sentCommitIndex = -1;
    private volatile boolean nothingToSend;
    private final AwaitForSignal signal = new PermitSignal();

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

    @Override
    public AwaitForSignal getEventAwaitForSignal() {
      return signal;
    }

    // At 0 Ratis sends a heartbeat.
    @Override
    public long getHeartbeatWaitTimeMs() {
      Applied applied = notifier.lastApplied;
      return canSend(notifier.commitIndex.get())
              || (applied.delayMillis() == 0 && canSend(applied.index()))
          ? 0
          : super.getHeartbeatWaitTimeMs();
    }

    // A heartbeat can carry the index only if the follower has acknowledged the entry.
    private boolean canSend(long index) {
      return index > sentCommitIndex
          && getFollower().getNextIndex() > index
          && !hasPendingDataRequests();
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
      // Waking up at the end of the delay also finds a later entry, which then needs no signal.
      long delay = notifier.lastApplied.delayMillis();
      long wait = Math.min(super.getWaitTimeMs(), delay > 0 ? delay : Long.MAX_VALUE);
      return nothingToSend && wait <= 0
          ? Math.max(1, Math.min(SPIN_PAUSE_MILLIS, getHeartbeatWaitTimeMs()))
          : wait;
    }
  }
}
