package bindery.raft.ratis;

import bindery.base.FileShortage;
import bindery.log.v1.Command;
import bindery.log.v1.Result;
import bindery.raft.checkpoint.StartupRecovery;
import bindery.raft.model.FatalErrorReporter;
import bindery.raft.storage.ApplyMarkerFile;
import bindery.raft.storage.LogRetention;
import bindery.raft.storage.RaftConfigurationFile;
import bindery.raft.storage.RaftLogFiles;
import bindery.raft.storage.SegmentDirectorySync;
import bindery.raft.storage.SkippedEntries;
import bindery.store.BindingStore;
import bindery.store.model.AppliedIndex;
import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Implements the Ratis state machine on top of the binding store: it timestamps commands on the
 * leader, applies committed entries, flushes for snapshots and installs checkpoints.
 *
 * <p>Entries arrive on one thread, in order, at least once; entries that the store has already
 * applied are skipped. Each apply finishes before the next begins. A store failure is fatal,
 * because an entry whose write is uncertain must not count as applied.
 *
 * <h2>The snapshot index reported to Ratis</h2>
 *
 * A Raft snapshot is a flush. If a follower's snapshot ends exactly where the leader's log begins,
 * Ratis exchanges "install" and "already installed" forever. So the reported index is one less than
 * the flushed index, and a follower at exactly that position installs a checkpoint instead. If the
 * log begins right after an installed checkpoint, that checkpoint's index is reported until the
 * start of the log moves.
 */
public final class BindingStateMachine extends BaseStateMachine {
  /** Receives state machine events on Ratis's threads. Must not block. */
  public interface Listener {
    /** Called when this node leads and has applied all entries of earlier terms. */
    void onLeaderReady();

    void onLeaderChanged();

    void onShutdown();

    /** Called when a configuration is committed, with the names that may still be members. */
    void onMembersChanged(Set<String> names);

    /**
     * Fetches a checkpoint because the leader's log begins after the end of this node's.
     *
     * @param minIndex the checkpoint must contain at least this entry
     * @return the checkpoint's last entry, once it is ready to be installed
     */
    CompletableFuture<AppliedIndex> onCheckpointNeeded(String leader, long minIndex);

    void onInstallCheckpoint() throws IOException;
  }

  private final BindingStore store;
  private final LeaderClock clock;
  private final AppliedIndexWaiters waiters;
  private final CommitIndexNotifier commitNotifier;
  private final HashSnapshotCache hashSnapshots;
  private final FatalErrorReporter fatal;
  private final Listener listener;
  private final ApplyMarkerFile applyMarker;
  private final SkippedEntries skipped;
  private final SegmentDirectorySync segments;
  private final RatisMetadataRepair metadataRepair;
  private final Path logDirectory;
  private final LogRetention retention;
  private final boolean logContainsApplied;
  private final AtomicLong bytesSinceFlush = new AtomicLong();
  private volatile @Nullable LogEntryEvictor eviction; // set by initialize
  private final AtomicReference<@Nullable SnapshotInfo> reportedSnapshot = new AtomicReference<>();
  private volatile long flushedNanos = System.nanoTime();

  public BindingStateMachine(
      StartupRecovery storeParts,
      AppliedIndexWaiters waiters,
      HashSnapshotCache hashSnapshots,
      LogFiles files,
      LeaderClock clock,
      CommitIndexNotifier commitNotifier,
      FatalErrorReporter fatal,
      Listener listener) {
    store = storeParts.store();
    this.waiters = waiters;
    this.hashSnapshots = hashSnapshots;
    logContainsApplied = storeParts.logContainsApplied();
    applyMarker = files.applyMarker();
    skipped = files.skipped();
    segments = files.segments();
    metadataRepair = files.metadataRepair();
    logDirectory = files.directory();
    retention = files.retention();
    this.clock = clock;
    this.commitNotifier = commitNotifier;
    this.fatal = fatal;
    this.listener = listener;
  }

  @Override
  public DataApi data() {
    return segments;
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage)
      throws IOException {
    getLifeCycle()
        .startAndTransition(
            () -> {
              super.initialize(server, group, storage);
              metadataRepair.setStorage(storage);
              eviction = new LogEntryEvictor(server.getDivision(group));
              AppliedIndex applied = store.applied();
              long index = logContainsApplied ? applied.index() - 1 : applied.index();
              reportedSnapshot.set(snapshot(TermIndex.valueOf(applied.term(), index)));
            });
  }

  private static @Nullable SnapshotInfo snapshot(TermIndex position) {
    return position.getIndex() < 0 ? null : new FlushSnapshot(position);
  }

  private record FlushSnapshot(TermIndex termIndex) implements SnapshotInfo {
    @Override
    public TermIndex getTermIndex() {
      return termIndex;
    }

    @Override
    public List<org.apache.ratis.server.storage.FileInfo> getFiles() {
      return List.of(); // checkpoints are transferred outside Ratis
    }
  }

  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() {
    return reportedSnapshot.get();
  }

  @Override
  public TermIndex getLastAppliedTermIndex() {
    AppliedIndex position = store.applied();
    return TermIndex.valueOf(position.term(), position.index());
  }

  /** Returns the size of the entries applied since the last flush. Thread-safe. */
  public long bytesSinceFlush() {
    return bytesSinceFlush.get();
  }

  @Override
  public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
    TransactionContext.Builder context =
        TransactionContext.newBuilder()
            .setStateMachine(this)
            .setServerRole(RaftPeerRole.LEADER)
            .setClientRequest(request);
    if (!(request.getMessage() instanceof CommandMessage message)) {
      return context
          .setLogData(ByteString.EMPTY)
          .build()
          .setException(
              new IOException(
                  "Ratis client requests are not accepted; only cluster members can propose"
                      + " commands"));
    }
    long stamp = clock.nextTimestamp();
    return context
        .setLogData(message.encodeWithTimestamp(stamp))
        .setStateMachineContext(new StampedCommand(message, message.withTimestamp(stamp)))
        .build();
  }

  /**
   * Called for an entry that was not proposed here: when it is appended, and when it is applied.
   */
  @Override
  public TransactionContext startTransaction(LogEntryProto entry, RaftPeerRole role) {
    eviction().dropTransaction(entry);
    eviction().count(entry);
    return super.startTransaction(entry, role);
  }

  private LogEntryEvictor eviction() {
    return Objects.requireNonNull(eviction, "the state machine is not initialized");
  }

  private record StampedCommand(CommandMessage message, Command command) {}

  @Override
  public TransactionContext preAppendTransaction(TransactionContext transaction) {
    if (transaction.getStateMachineContext() instanceof StampedCommand stamped) {
      stamped.message().markLogged();
    }
    return transaction;
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto entry = transaction.getLogEntry();
    long index = entry.getIndex();
    if (index <= store.applied().index()) {
      return CompletableFuture.completedFuture(Message.EMPTY);
    }
    try {
      applyMarker.begin(index);
      Command command = command(transaction, entry);
      Result result = store.apply(entry.getTerm(), index, command);
      applyMarker.end();
      bytesSinceFlush.addAndGet(entry.getSerializedSize());
      if (command.getBarrier().getKeep() != 0) {
        // before waiters learn that the entry is applied
        hashSnapshots.pin(command.getBarrier().getKeep());
      }
      waiters.advanceTo(index);
      if (transaction.getStateMachineContext() != null) {
        commitNotifier.notifyApplied(index); // only the leader has a context
        eviction().count(entry);
      }
      return CompletableFuture.completedFuture(
          SoftCachedReply.of(
              result.toByteArray(),
              transaction.getStateMachineContext() instanceof StampedCommand));
    } catch (InvalidProtocolBufferException e) {
      fatal.report("cannot parse Raft log entry " + index + " as a command", e);
      throw new IllegalStateException(e);
    } catch (RuntimeException e) {
      applyMarker.end(); // not a crash: the error is reported below
      fatal.report("cannot apply Raft log entry " + index, e);
      throw e;
    } catch (Error e) {
      fatal.report("cannot apply Raft log entry " + index, e);
      throw e;
    }
  }

  private Command command(TransactionContext transaction, LogEntryProto entry)
      throws InvalidProtocolBufferException {
    if (transaction.getStateMachineContext() instanceof StampedCommand stamped) {
      return stamped.command();
    }
    return skipped.command(entry);
  }

  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    if (index > store.applied().index()) {
      store.advanceApplied(term, index);
      waiters.advanceTo(index);
    }
  }

  /**
   * Flushes the store and purges the log. Called by {@link SnapshotExecutor}, never by Ratis, while
   * entries are being applied.
   */
  @Override
  public long takeSnapshot() throws IOException {
    RaftServer.Division division = getServer().join().getDivision(getGroupId());
    long startNanos = System.nanoTime();
    long bytes = bytesSinceFlush.get();
    long flushed;
    try {
      flushed = store.flush().index();
    } catch (RuntimeException e) {
      fatal.report("cannot flush the store", e);
      division.close();
      throw e;
    }
    flushedNanos = startNanos;
    bytesSinceFlush.updateAndGet(since -> Math.max(0, since - bytes));
    RaftLog log = division.getRaftLog();
    updateReportedSnapshot(log, flushed);
    long purgeable =
        RaftLogFiles.scan(logDirectory).lastDeletable(retention, flushed, log.getNextIndex() - 1);
    if (purgeable >= 0) {
      var unused = log.purge(purgeable); // Ratis deletes the files, and reports a failure
    }
    return flushed;
  }

  /** Returns the time since the last flush, or since startup. */
  public long flushAgeNanos() {
    return System.nanoTime() - flushedNanos;
  }

  private void updateReportedSnapshot(RaftLog log, long flushed) {
    SnapshotInfo before = reportedSnapshot.get();
    if (before != null
        && (log.getStartIndex() == before.getIndex() + 1 || before.getIndex() >= flushed)) {
      return;
    }
    TermIndex entry = log.getTermIndex(flushed - 1);
    if (entry != null) {
      reportedSnapshot.compareAndSet(
          before, snapshot(entry)); // a checkpoint installed meanwhile is newer
    }
  }

  @Override
  public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(
      RoleInfoProto role, TermIndex firstInLog) {
    // A leader that has restarted an appender sends a notification although it has the whole log.
    // Before the first commit, a checkpoint would be empty. Ratis never finishes installing such a
    // one, and rejects all entries meanwhile.
    if (firstInLog.getIndex() == 0 && isVoter()) {
      return CompletableFuture.completedFuture(null); // null means that there is no snapshot
    }
    String leader = role.getFollowerInfo().getLeaderInfo().getId().getId().toStringUtf8();
    return listener
        .onCheckpointNeeded(leader, firstInLog.getIndex() - 1)
        .thenApply(position -> TermIndex.valueOf(position.term(), position.index()));
  }

  // A joining node is a learner. A checkpoint brings it up to date sooner than a long log.
  private boolean isVoter() {
    return currentConfiguration().filter(members -> members.getPeer(getId()) != null).isPresent();
  }

  private Optional<RaftConfiguration> currentConfiguration() {
    try {
      return Optional.of(getServer().join().getDivision(getGroupId()).getRaftConf());
    } catch (IOException e) {
      return Optional.empty(); // Ratis is stopping
    }
  }

  /**
   * Only changes the state: Ratis calls this under its lock while an entry may be being applied.
   */
  @Override
  public void pause() {
    if (getLifeCycleState() == LifeCycle.State.RUNNING) {
      getLifeCycle().transition(LifeCycle.State.PAUSING);
      getLifeCycle().transition(LifeCycle.State.PAUSED);
    }
  }

  /** Installs the fetched checkpoint. Runs on the apply thread, between entries. */
  @Override
  public void reinitialize() throws IOException {
    try {
      getLifeCycle()
          .startAndTransition(
              () -> {
                hashSnapshots.clear();
                listener.onInstallCheckpoint();
                AppliedIndex position = store.applied();
                bytesSinceFlush.set(0);
                reportedSnapshot.set(
                    snapshot(TermIndex.valueOf(position.term(), position.index())));
                waiters.advanceTo(position.index());
              });
    } catch (IOException | RuntimeException e) {
      fatal.report("cannot install the checkpoint fetched from another member", e);
      throw e;
    }
  }

  @Override
  public CompletableFuture<Message> queryStale(Message request, long minIndex) {
    return query(request);
  }

  @Override
  public CompletableFuture<Message> query(Message request) {
    return CompletableFuture.failedFuture(
        new UnsupportedOperationException("reading the store through Ratis is not supported"));
  }

  @Override
  public void notifyConfigurationChanged(
      long term, long index, RaftConfigurationProto configuration) {
    LogEntryProto entry =
        LogEntryProto.newBuilder()
            .setTerm(term)
            .setIndex(index)
            .setConfigurationEntry(configuration)
            .build();
    metadataRepair.setConfiguration(entry);
    // Term 0 marks the leader's configuration in a request to fetch a checkpoint.
    if (term > 0 && index > store.applied().index()) {
      try {
        store.applyRaftConfiguration(RaftConfigurationFile.toRow(entry));
      } catch (RuntimeException e) {
        fatal.report("cannot apply Raft log entry " + index, e);
        throw e;
      }
      waiters.advanceTo(index);
    }
    listener.onMembersChanged(membersAfter(configuration));
  }

  // During a replay, Ratis already has later configurations, whose new members must stay known.
  private Set<String> membersAfter(RaftConfigurationProto applied) {
    Set<String> members = new HashSet<>();
    currentConfiguration()
        .map(latest -> LogProtoUtils.toRaftConfigurationProtoBuilder(latest).build())
        .ifPresent(
            latest -> members.addAll(names(latest.getPeersList(), latest.getListenersList())));
    members.removeAll(names(applied.getOldPeersList(), applied.getOldListenersList()));
    members.addAll(names(applied.getPeersList(), applied.getListenersList()));
    return members;
  }

  private static Set<String> names(List<RaftPeerProto> voters, List<RaftPeerProto> learners) {
    return Stream.concat(voters.stream(), learners.stream())
        .map(peer -> peer.getId().toStringUtf8())
        .collect(Collectors.toSet());
  }

  @Override
  public void notifyLeaderReady() {
    listener.onLeaderReady();
  }

  @Override
  public void notifyLeaderChanged(RaftGroupMemberId self, RaftPeerId leader) {
    listener.onLeaderChanged();
  }

  @Override
  public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
    fatal.report(
        "cannot write the Raft log"
            + (entry == null ? "" : " at entry " + entry.getIndex())
            + ": "
            + FileShortage.advice(cause, "check whether the disk is full or failing"),
        cause);
  }

  @Override
  public void notifyServerShutdown(RoleInfoProto role, boolean allServers) {
    listener.onShutdown();
  }
}
