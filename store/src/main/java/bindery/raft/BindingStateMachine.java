package bindery.raft;

import bindery.log.v1.Command;
import bindery.log.v1.Result;
import bindery.model.FileShortage;
import bindery.raft.folder.ApplyMark;
import bindery.raft.folder.LogRetention;
import bindery.raft.folder.RaftLogFiles;
import bindery.raft.folder.SegmentNames;
import bindery.raft.folder.SkippedEntries;
import bindery.store.AppliedIndex;
import bindery.store.BindingStore;
import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * The engine's view of the store: stamps commands on the leader, applies the committed ones on
 * every node, flushes, and puts another member's rows in place of its own.
 *
 * <p>Entries arrive on one thread, in order, each at least once: one that the store has applied is
 * passed over, so a replay changes nothing. Apply answers in full before the next entry; a failure
 * of the store is fatal, since an entry whose write is unsure must not count as applied.
 *
 * <h2>The snapshot told to the engine</h2>
 *
 * A Raft snapshot is a flush, so its index would move with every flush. Between two members whose
 * snapshot ends exactly where the leader's log begins, the engine would then send "install" and
 * "installed already" for ever. So what is told is one entry less than what is flushed: a follower
 * that stands exactly there installs a copy instead. Only a log that begins right behind an
 * installed copy keeps being told of that copy, until the log's beginning moves.
 */
final class BindingStateMachine extends BaseStateMachine {
  /**
   * What the replica hears from its state machine. Called on the engine's threads; never blocks.
   */
  interface Listener {
    /** This node leads and has applied everything committed before it did. */
    void onLeading();

    /** Somebody else leads, or nobody. */
    void onLeaderChanged();

    /** The engine has ended this node's part in the group. */
    void onShutdown();

    /** The configuration was committed with these members. */
    void onMembers(Set<String> names);

    /**
     * The leader's log begins behind this node's: fetch a copy that holds at least the entries up
     * to {@code indexMin}.
     *
     * @return what the copy holds, once it is ready to be installed
     */
    CompletableFuture<AppliedIndex> onBehindLog(String leader, long indexMin);

    /** Puts the fetched copy in the place of the store's rows. */
    void onInstall() throws IOException;
  }

  private final BindingStore store;
  private final LeaderClock clock;
  private final AppliedWaits waits;
  private final PromptCommit prompt;
  private final KeptViews kept;
  private final Fatal fatal;
  private final Listener listener;
  private final ApplyMark mark;
  private final SkippedEntries skipped;
  private final SegmentNames segments;
  private final EngineFiles engineFiles;
  private final Path logFolder;
  private final LogRetention retention;
  private final boolean logHoldsApplied;
  private final AtomicLong octetsSinceFlush = new AtomicLong();
  private volatile @Nullable EntryEviction eviction; // set by initialize
  private final AtomicReference<@Nullable SnapshotInfo> reported = new AtomicReference<>();
  private volatile long flushedNanos = System.nanoTime();

  /**
   * Over an open store.
   *
   * @param clock stamps what is proposed here
   * @param prompt told of what was proposed here
   */
  BindingStateMachine(
      RowsAtStart rows,
      AppliedWaits waits,
      KeptViews kept,
      LogFiles files,
      LeaderClock clock,
      PromptCommit prompt,
      Fatal fatal,
      Listener listener) {
    store = rows.store();
    this.waits = waits;
    this.kept = kept;
    logHoldsApplied = rows.logHoldsApplied();
    mark = files.mark();
    skipped = files.skipped();
    segments = files.segments();
    engineFiles = files.engine();
    logFolder = files.folder();
    retention = files.retention();
    this.clock = clock;
    this.prompt = prompt;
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
              engineFiles.opened(storage);
              eviction = new EntryEviction(server.getDivision(group));
              AppliedIndex held = store.applied();
              long index = logHoldsApplied ? held.index() - 1 : held.index();
              reported.set(snapshot(TermIndex.valueOf(held.term(), index)));
            });
  }

  private static @Nullable SnapshotInfo snapshot(TermIndex at) {
    return at.getIndex() < 0 ? null : new FlushedRows(at);
  }

  private record FlushedRows(TermIndex termIndex) implements SnapshotInfo {
    @Override
    public TermIndex getTermIndex() {
      return termIndex;
    }

    @Override
    public List<org.apache.ratis.server.storage.FileInfo> getFiles() {
      return List.of(); // members fetch them from each other, not through the engine
    }
  }

  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() {
    return reported.get();
  }

  @Override
  public TermIndex getLastAppliedTermIndex() {
    AppliedIndex at = store.applied();
    return TermIndex.valueOf(at.term(), at.index());
  }

  /** Octets of the entries applied since the last flush. Any thread. */
  long octetsSinceFlush() {
    return octetsSinceFlush.get();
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
              new IOException("only a member of the cluster can propose, by its own way"));
    }
    long stamp = clock.stamp();
    return context
        .setLogData(message.stampedOctets(stamp))
        .setStateMachineContext(new Stamped(message, message.stamped(stamp)))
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

  private EntryEviction eviction() {
    return Objects.requireNonNull(eviction, "the state machine is not initialized");
  }

  /** What the leader keeps of an entry until it applies it. */
  private record Stamped(CommandMessage message, Command command) {}

  @Override
  public TransactionContext preAppendTransaction(TransactionContext transaction) {
    if (transaction.getStateMachineContext() instanceof Stamped stamped) {
      stamped.message().noteLogged();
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
      mark.begin(index);
      Command command = command(transaction, entry);
      Result result = store.apply(entry.getTerm(), index, command);
      mark.end();
      octetsSinceFlush.addAndGet(entry.getSerializedSize());
      if (command.getBarrier().getKeep() != 0) {
        kept.keep(command.getBarrier().getKeep()); // before anybody hears that it is applied
      }
      waits.applied(index);
      if (transaction.getStateMachineContext() != null) {
        prompt.tell(index); // proposed through this node, which leads
        eviction().count(entry);
      }
      return CompletableFuture.completedFuture(
          KeptResult.of(
              result.toByteArray(), transaction.getStateMachineContext() instanceof Stamped));
    } catch (InvalidProtocolBufferException e) {
      fatal.report("entry " + index + " of the log is no command of this program's grammar", e);
      throw new IllegalStateException(e);
    } catch (RuntimeException e) {
      mark.end(); // what is wrong is told here
      fatal.report("cannot apply entry " + index, e);
      throw e;
    } catch (Error e) {
      fatal.report("cannot apply entry " + index, e);
      throw e;
    }
  }

  private Command command(TransactionContext transaction, LogEntryProto entry)
      throws InvalidProtocolBufferException {
    if (transaction.getStateMachineContext() instanceof Stamped stamped) {
      return stamped.command();
    }
    return skipped.command(entry);
  }

  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    if (index > store.applied().index()) {
      store.passed(term, index);
      waits.applied(index);
    }
  }

  /**
   * Flushes the store and purges the log. Called by {@link SnapshotRequests}, never by Ratis, while
   * entries are being applied.
   */
  @Override
  public long takeSnapshot() throws IOException {
    RaftServer.Division division = getServer().join().getDivision(getGroupId());
    long begunNanos = System.nanoTime();
    long octets = octetsSinceFlush.get();
    long flushed;
    try {
      flushed = store.flush().index();
    } catch (RuntimeException e) {
      fatal.report("cannot flush the store", e);
      division.close();
      throw e;
    }
    flushedNanos = begunNanos;
    octetsSinceFlush.updateAndGet(since -> Math.max(0, since - octets));
    RaftLog log = division.getRaftLog();
    report(log, flushed);
    long purgeable =
        RaftLogFiles.scan(logFolder).lastDeletable(retention, flushed, log.getNextIndex() - 1);
    if (purgeable >= 0) {
      var unused = log.purge(purgeable); // Ratis deletes the files, and reports a failure
    }
    return flushed;
  }

  /** How long ago the rows were flushed for the last time, or this node was started. */
  long flushAgeNanos() {
    return System.nanoTime() - flushedNanos;
  }

  private void report(RaftLog log, long flushed) {
    SnapshotInfo before = reported.get();
    if (before != null
        && (log.getStartIndex() == before.getIndex() + 1 || before.getIndex() >= flushed)) {
      return;
    }
    TermIndex entry = log.getTermIndex(flushed - 1);
    if (entry != null) {
      reported.compareAndSet(before, snapshot(entry)); // a checkpoint installed meanwhile is newer
    }
  }

  @Override
  public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(
      RoleInfoProto role, TermIndex firstInLog) {
    String leader = role.getFollowerInfo().getLeaderInfo().getId().getId().toStringUtf8();
    return listener
        .onBehindLog(leader, firstInLog.getIndex() - 1)
        .thenApply(at -> TermIndex.valueOf(at.term(), at.index()));
  }

  /** Called under the engine's lock while an entry may be applied, so it only changes the state. */
  @Override
  public void pause() {
    if (getLifeCycleState() == LifeCycle.State.RUNNING) {
      getLifeCycle().transition(LifeCycle.State.PAUSING);
      getLifeCycle().transition(LifeCycle.State.PAUSED);
    }
  }

  /** On the thread that applies, nothing applying. */
  @Override
  public void reinitialize() throws IOException {
    try {
      getLifeCycle()
          .startAndTransition(
              () -> {
                kept.clear();
                listener.onInstall();
                AppliedIndex at = store.applied();
                octetsSinceFlush.set(0);
                reported.set(snapshot(TermIndex.valueOf(at.term(), at.index())));
                waits.applied(at.index());
              });
    } catch (IOException | RuntimeException e) {
      fatal.report("cannot install a copy of another member's store", e);
      throw e;
    }
  }

  @Override
  public CompletableFuture<Message> queryStale(Message request, long indexMin) {
    return query(request);
  }

  @Override
  public CompletableFuture<Message> query(Message request) {
    return CompletableFuture.failedFuture(
        new UnsupportedOperationException("the store is not read through the log"));
  }

  @Override
  public void notifyConfigurationChanged(
      long term, long index, RaftConfigurationProto configuration) {
    engineFiles.configured(
        LogEntryProto.newBuilder()
            .setTerm(term)
            .setIndex(index)
            .setConfigurationEntry(configuration)
            .build());
    listener.onMembers(
        Stream.concat(
                configuration.getPeersList().stream(), configuration.getListenersList().stream())
            .map(peer -> peer.getId().toStringUtf8())
            .collect(Collectors.toSet()));
  }

  @Override
  public void notifyLeaderReady() {
    listener.onLeading();
  }

  @Override
  public void notifyLeaderChanged(RaftGroupMemberId self, RaftPeerId leader) {
    listener.onLeaderChanged();
  }

  @Override
  public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
    fatal.report(
        "the Raft log cannot be written"
            + (entry == null ? "" : " at entry " + entry.getIndex())
            + ": "
            + FileShortage.advice(cause, "is the disk full or broken?"),
        cause);
  }

  @Override
  public void notifyServerShutdown(RoleInfoProto role, boolean allServers) {
    listener.onShutdown();
  }
}
