package bindery.raft.ratis;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.thirdparty.io.grpc.stub.CallStreamObserver;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Sends the leader's log, heartbeats and commit index to one follower, on a thread of its own.
 *
 * <p>Entries are sent only if the {@link AppendWindow} has room and the connection accepts data.
 * Ratis would wait for the connection and send no heartbeats meanwhile, so a slow line could cause
 * elections.
 */
final class FollowerAppender extends GrpcLogAppender {
  // The leader sees progress only when a whole request has arrived. On a slow network, a larger
  // request would look like a stalled connection.
  private static final int REQUEST_BYTES_MAX = 256 << 10;
  private static final long SPIN_PAUSE_MILLIS = 10;
  // Ratis registers no callback for when a stream accepts data again.
  private static final long STREAM_POLL_MILLIS = 1;

  private final FollowerAppenders appenders;
  private final LeaderState state;
  private final CommitIndexNotifier notifier;
  private final AppendWindow window;
  private final AwaitForSignal signal = new PermitSignal();
  private volatile long sentCommitIndex = -1;

  // Confined to the appender's thread.
  private @Nullable CallStreamObserver<?> stream;
  private boolean isWaitingForStream;
  private boolean nothingToSend;

  FollowerAppender(
      FollowerAppenders appenders,
      AppendWindow window,
      RaftServer.Division server,
      LeaderState state,
      FollowerInfo follower) {
    super(server, new ReplyListeningLeaderState(state, window::onReply), follower);
    this.appenders = appenders;
    this.state = state;
    this.notifier = appenders.commitNotifier();
    this.window = window;
  }

  @Override
  public void start() {
    appenders.add(this);
    super.start();
  }

  @Override
  public CompletableFuture<LifeCycle.State> stopAsync() {
    appenders.remove(this);
    return super.stopAsync();
  }

  void checkIfJoining() {
    RatisLearners.checkIfJoining(getServer(), state, getFollower());
  }

  void notifyCommitted(long committed) {
    if (committed > sentCommitIndex) {
      notifyLogAppender();
    }
  }

  Optional<FollowerAppenders.Delivery> pendingDelivery() {
    boolean answersHeartbeats =
        getFollower().getLastRpcResponseTime().elapsedTimeMs()
            < getServer().properties().maxRpcTimeoutMs();
    return window.hasUndeliveredEntries()
        ? Optional.of(new FollowerAppenders.Delivery(window.deliveries(), answersHeartbeats))
        : Optional.empty();
  }

  @Override
  public AwaitForSignal getEventAwaitForSignal() {
    return signal;
  }

  // If this returns false, Ratis uses the last entry sent as a heartbeat's previous log entry.
  // Heartbeats have their own connection, so one could arrive before that entry and be rejected.
  @Override
  public boolean hasPendingDataRequests() {
    return !window.isEmpty();
  }

  // At 0 Ratis sends a heartbeat.
  @Override
  public long getHeartbeatWaitTimeMs() {
    return notifier.isDue(this::canSendCommitIndex) ? 0 : super.getHeartbeatWaitTimeMs();
  }

  // A heartbeat can carry the index only if the follower has acknowledged the entry.
  private boolean canSendCommitIndex(long index) {
    return index > sentCommitIndex && getFollower().getNextIndex() > index && window.isEmpty();
  }

  @Override
  public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
      throws RaftLogIOException {
    isWaitingForStream = false;
    boolean wasWindowEmpty = window.isEmpty();
    AppendEntriesRequestProto request =
        appenders.isSuspended() ? null : nextRequest(callId, heartbeat);
    nothingToSend = request == null;
    if (request == null) {
      return null;
    }
    int entries = request.getEntriesCount();
    if (entries > 0) {
      window.onSent(callId, request.getEntries(entries - 1).getIndex());
    }
    if (entries > 0 || wasWindowEmpty) {
      sentCommitIndex = request.getLeaderCommit();
    }
    return request;
  }

  private @Nullable AppendEntriesRequestProto nextRequest(long callId, boolean heartbeatOnly)
      throws RaftLogIOException {
    CallStreamObserver<?> current = RatisTransport.entryStream(this);
    if (!Objects.equals(current, stream)) {
      stream = current;
      window.onStreamReplaced();
    }
    if (current == null) {
      return super.newAppendEntriesRequest(callId, true); // opens the streams
    }
    resendFirstEntryIfReplyIsLost();
    if (!window.hasRoom()) {
      return heartbeatIfDue(callId);
    }
    // Ratis's only other reason to send no entries is that too many requests are pending.
    if (heartbeatOnly && window.isEmpty()) {
      window.onCheckpointNeeded();
    } else if (!current.isReady()) {
      isWaitingForStream = true;
      if (hasAppendEntries()) {
        window.onBlocked(getFollower().getNextIndex());
      }
      return heartbeatIfDue(callId);
    }
    AppendEntriesRequestProto request = super.newAppendEntriesRequest(callId, heartbeatOnly);
    return request == null ? null : limitSize(request);
  }

  // Ratis does not resend an entry whose reply was lost, because the reply to the next one covers
  // it. But a new leader appends nothing until the first entry of its term is committed. No other
  // entry is resent, because a follower of 2.0.0 acknowledges a duplicate before its fsync.
  private void resendFirstEntryIfReplyIsLost() {
    if (!window.isEmpty() || getServer().getInfo().isLeaderReady()) {
      return;
    }
    long last = getRaftLog().getNextIndex() - 1;
    if (getFollower().getMatchIndex() < last && getRaftLog().getLastCommittedIndex() < last) {
      getFollower().computeNextIndex(next -> Math.min(next, last));
    }
  }

  private @Nullable AppendEntriesRequestProto heartbeatIfDue(long callId)
      throws RaftLogIOException {
    return getHeartbeatWaitTimeMs() <= 0 ? super.newAppendEntriesRequest(callId, true) : null;
  }

  // Truncates a request to REQUEST_BYTES_MAX, but keeps at least one entry. Ratis's own setting
  // cannot be lowered that far, because it also limits the size of a single entry.
  private static AppendEntriesRequestProto limitSize(AppendEntriesRequestProto request) {
    int bytes = 0;
    for (int i = 0; i < request.getEntriesCount(); i++) {
      bytes += request.getEntries(i).getSerializedSize();
      if (i > 0 && bytes > REQUEST_BYTES_MAX) {
        return request.toBuilder()
            .clearEntries()
            .addAllEntries(request.getEntriesList().subList(0, i))
            .build();
      }
    }
    return request;
  }

  @Override
  public long getWaitTimeMs() {
    if (isWaitingForStream && hasAppendEntries()) {
      return STREAM_POLL_MILLIS;
    }
    // Wake up when the notifier's delay ends. The notifier relies on this, and does not signal
    // entries that are applied during the delay.
    long delay = notifier.delayMillis();
    long wait = Math.min(super.getWaitTimeMs(), delay > 0 ? delay : Long.MAX_VALUE);
    // Ratis would not wait at all while there are entries that cannot be sent.
    return nothingToSend && wait <= 0
        ? Math.max(1, Math.min(SPIN_PAUSE_MILLIS, getHeartbeatWaitTimeMs()))
        : wait;
  }
}
