package bindery.raft;

import bindery.base.DurableFiles;
import bindery.log.v1.Barrier;
import bindery.log.v1.Command;
import bindery.log.v1.Result;
import bindery.model.Duid;
import bindery.peer.v1.NodeReport;
import bindery.raft.member.LeadershipTransfer;
import bindery.raft.model.ApplyLag;
import bindery.raft.model.CommandLevel;
import bindery.raft.model.FatalErrorReporter;
import bindery.raft.model.FlowControlStatus;
import bindery.raft.model.MemberChange;
import bindery.raft.model.PinnedRevision;
import bindery.raft.model.ProposalPriority;
import bindery.raft.model.ReplicaOptions;
import bindery.raft.model.ReplicaStats;
import bindery.raft.model.ReplicaStatus;
import bindery.raft.peer.LastQueriesExchange;
import bindery.raft.propose.CommandLimits;
import bindery.raft.propose.ProposalDispatcher;
import bindery.raft.storage.DirectoryMarker;
import bindery.raft.storage.SnapshotFile;
import bindery.raft.storage.StoreRepair;
import bindery.raft.task.DiskProbe;
import bindery.raft.task.FileDiskProbe;
import bindery.store.BindingStore;
import bindery.store.ReadPoint;
import bindery.store.StoreView;
import bindery.store.model.AppliedIndex;
import bindery.store.model.StoreDamagedException;
import bindery.store.model.StoreException;
import bindery.v1.RequestorQuery;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs this node's replica of the Raft group (log, state machine and store), and offers proposals,
 * read barriers and membership changes.
 *
 * <p>Has no process-wide state, so a process can run several replicas. Thread-safe; only {@link
 * #start}, {@link #writeSnapshot} and {@link #close} block. Futures complete on the replica's
 * threads, which callbacks must not block.
 */
public final class Replica implements ReplicatedStore, AutoCloseable {
  public static final int COMMAND_BYTES_MAX = CommandLimits.COMMAND_BYTES_MAX;

  public static final Duration CLOSE_TIMEOUT =
      LeadershipTransfer.DURATION_MAX.plus(ReplicaAssembly.CLOSE_MAX);

  private static final SecureRandom TOKENS = new SecureRandom();

  private final ReplicaAssembly parts;

  private Replica(ReplicaAssembly parts) {
    this.parts = parts;
  }

  /**
   * Opens the data directory and joins the group, without waiting for a leader. If the store is
   * missing or older than the start of an intact log, first fetches a checkpoint from a peer.
   *
   * @param onFatal called once, with the reason, when the replica cannot continue (a full disk, a
   *     closed log, a repair, an unrecognized data directory); the process should then exit
   * @throws IOException if the port cannot be bound or the directory cannot be used (empty under a
   *     known member name, another cluster's, in use, corrupt); the message gives the remedy
   */
  public static Replica start(ReplicaOptions options, Consumer<String> onFatal) throws IOException {
    return start(
        options,
        onFatal,
        ProposalDispatcher.DEFAULT_TIMEOUT,
        FileDiskProbe::new,
        InstantSource.system());
  }

  static Replica start(
      ReplicaOptions options,
      Consumer<String> onFatal,
      Duration proposalTimeout,
      Function<Path, DiskProbe> probe,
      InstantSource clock)
      throws IOException {
    try {
      return new Replica(
          ReplicaAssembly.start(
              options,
              new FatalErrorReporter(options.identity().dataDirectory(), onFatal),
              proposalTimeout,
              probe,
              clock));
    } catch (StoreException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * Returns a stage that completes when this node has applied the entries that it knew to be
   * committed at its start. That needs no leader. Dependent actions must not block.
   */
  public CompletionStage<?> replayed() {
    return parts.replayed.minimalCompletionStage();
  }

  public StoreHealth storeHealth() {
    return parts.storeHealth;
  }

  /**
   * Opens a snapshot from which to answer a client. The caller closes it.
   *
   * @throws StoreDamagedException if the store's content is known to be wrong
   */
  @Override
  public StoreView trustedView() {
    parts.storeHealth.checkContent();
    return parts.store.view();
  }

  /** Like {@link #trustedView}, but see {@code BindingStore.cacheOnlyView}. */
  public StoreView trustedCacheOnlyView() {
    parts.storeHealth.checkContent();
    return parts.store.cacheOnlyView();
  }

  /** Returns when the store was last replaced because of damage, in seconds since 1970; or 0. */
  public long lastRepairSeconds() {
    return parts.lastRepairSeconds;
  }

  /**
   * Reports a failed read. Damage is repaired when that is safe; any other failure stops this node.
   */
  public void reportCorruption(StoreException cause) {
    if (cause instanceof StoreDamagedException damage) {
      parts.storeHealth.report(StoreRepair.Fault.of(damage));
    } else {
      parts.fatal.report("cannot read the store", cause);
    }
  }

  /**
   * Proposes a command through the current leader. Retries for up to 10 s while there is no leader,
   * the leader changes, or it does not know the time yet. Duplicates are detected unless the leader
   * restarted or installed a checkpoint within that time, so commands must be idempotent, as the
   * feed's are by their sequence numbers.
   *
   * @param command without a timestamp; at most {@link #COMMAND_BYTES_MAX} bytes encoded
   * @return the result of applying it; fails with a {@code ProposalException}, as overloaded beyond
   *     64 in flight. Consecutive proposals are usually, but not always, applied in order
   */
  public CompletableFuture<Result> propose(Command command) {
    return parts.proposer.propose(command);
  }

  /**
   * Like {@link #propose(Command)}, with the priority that applies while the leader delays the
   * feed.
   */
  @Override
  public CompletableFuture<Result> propose(Command command, ProposalPriority priority) {
    return parts.proposer.propose(command, priority);
  }

  /**
   * Completes when this node has applied everything acknowledged before the call. Calls that arrive
   * while a barrier is in flight share the next one.
   *
   * @return fails with a {@code ProposalException} if no majority replies, or this node does not
   *     catch up, within the barrier timeout
   */
  @Override
  public CompletableFuture<ReadPoint> barrier() {
    return parts.barriers.barrier();
  }

  /**
   * Like {@link #barrier}, but may complete on a network thread, which saves a query a handoff.
   * Callbacks must not even read the store.
   */
  public CompletableFuture<ReadPoint> directBarrier() {
    return parts.barriers.directBarrier();
  }

  /**
   * Like {@link #barrier}, but commits a log entry. This proves that a majority can write to disk,
   * and that no later entry has an earlier cluster time, even under another leader.
   */
  public CompletableFuture<ReadPoint> loggedBarrier() {
    return parts.barriers.loggedBarrier();
  }

  /**
   * Makes every node pin a store snapshot at the same revision for a minute, so that the stores can
   * be compared. A node holds only the newest two. Fails like {@link #propose}.
   */
  public CompletableFuture<PinnedRevision> pinRevision() {
    long token = TOKENS.nextLong() | 1; // never 0
    return propose(
            Command.newBuilder()
                .setLevel(CommandLevel.ANY)
                .setBarrier(Barrier.newBuilder().setKeep(token))
                .build())
        .thenApply(result -> new PinnedRevision(token, result.getRevision()));
  }

  /**
   * Returns this node's pinned snapshot. It is absent if the node has not reached the revision, has
   * released the snapshot, has restarted or has installed a checkpoint. The replica may close the
   * view at any time; a read that has begun continues.
   */
  public Optional<StoreView> pinnedView(PinnedRevision pinned) {
    return parts.hashSnapshots.find(pinned);
  }

  /**
   * Waits until this node has applied the revision.
   *
   * @return fails with a {@link java.util.concurrent.TimeoutException} on timeout
   */
  public CompletableFuture<Void> awaitApplied(long revision, Duration timeout) {
    return parts.hashSnapshots.awaitApplied(revision, timeout);
  }

  /**
   * Raises the cluster level by one if every member supports it. After that, a node of an older
   * version stops with an error. Fails like {@link #barrier} and {@link #propose}.
   */
  public CompletableFuture<LevelUpgrade> upgradeLevel() {
    return barrier().thenCompose(unused -> LevelUpgrade.attempt(parts));
  }

  /**
   * Changes the membership or the leader, through the current leader. May take as long as a new
   * member needs to catch up.
   *
   * @return fails with a {@code ProposalException}. {@code REFUSED} means that the change is
   *     invalid or would cost the quorum; nothing has changed then, except that a replacement may
   *     have been added as a learner
   */
  public CompletableFuture<Void> changeMembers(MemberChange change) {
    return parts.changes.submit(change);
  }

  /**
   * Writes a {@link SnapshotFile} of the store, from a temporary hard-linked checkpoint. Blocks
   * while it reads the whole store. Entries may be applied meanwhile; at most one is partly
   * included.
   *
   * @param onStart receives the snapshot's applied index before the first byte is written
   * @throws IOException if reading or writing fails
   * @throws StoreException if the checkpoint cannot be created
   */
  public void writeSnapshot(Consumer<AppliedIndex> onStart, OutputStream out) throws IOException {
    // Before the checkpoint, so that a store that was still empty is not given the cluster's DUID.
    Optional<Duid> duid;
    try (StoreView view = parts.store.view()) {
      duid = view.clusterDuid();
    }
    Path checkpoint =
        parts.directory.tmp().resolve("save-" + Long.toHexString(TOKENS.nextLong() >>> 1));
    try {
      AppliedIndex position = parts.checkpoint(checkpoint);
      onStart.accept(position);
      String cluster = parts.directory.marker().cluster();
      SnapshotFile.write(checkpoint, new SnapshotFile.Manifest(cluster, duid, position), out);
    } finally {
      DurableFiles.delete(checkpoint);
    }
  }

  /** Returns the store, for reading only. The replica closes it. */
  @Override
  public BindingStore store() {
    return parts.store;
  }

  @Override
  public ReplicaStatus status() {
    return ReplicaStatusCollector.collect(parts);
  }

  /** Sets the report that this node sends to the other members with its peer heartbeats. */
  @Override
  public void publishReport(NodeReport report) {
    parts.progress.setReport(report);
  }

  @Override
  public NodeReport publishedReport() {
    return parts.progress.report();
  }

  /**
   * Returns whether a node is a voter or learner in this node's newest Raft configuration.
   *
   * <p>Until a leader is reached, that is the configuration on disk, which may be outdated. It is
   * used anyway: an operator must be able to reach the nodes of a cluster without quorum, nothing
   * can be written then, and a removed member can read no more than it stored itself. A node that
   * is waiting to join uses the members in its options.
   */
  public boolean isMember(String node) {
    return ReplicaStatusCollector.configuredMembers(parts).stream()
        .anyMatch(member -> member.name().equals(node));
  }

  /** Returns whether the node has no data, and no permit from the time of its start. */
  public boolean isWaitingForData() {
    return !parts.isBootstrapping
        && parts.directory.marker().state() != DirectoryMarker.State.JOINED;
  }

  /** Returns whether the data directory has a permit to create a cluster. A start uses it. */
  public boolean mayBootstrap() {
    return parts.directory.mayBootstrap();
  }

  /** Returns the members that this node ignores because they run with another data directory. */
  public List<String> refusedMembers() {
    return parts.admission.gate().refusedMembers();
  }

  /** Returns the running members whose list of members differs from the leader's, by name. */
  public List<String> membersWithOtherList() {
    return ReplicaStatusCollector.membersWithOtherList(parts);
  }

  /** Returns the other voters with which heartbeats have recently succeeded in both directions. */
  public List<String> connectedVoters() {
    return parts.connectivity.connectedVoters();
  }

  /** Returns this node's options, whose members may differ from the Raft configuration. */
  public ReplicaOptions.MemberIdentity identity() {
    return parts.options.identity();
  }

  public ApplyLag applyLag() {
    return parts.applyLag.lag();
  }

  /** Sets the supplier of the last leasequeries that this node reports to other members. */
  public void setLastQueries(Supplier<List<RequestorQuery>> queries) {
    parts.lastQueries.setLocal(queries);
  }

  /** Requests every member's last leasequeries; see {@link LastQueriesExchange#collect}. */
  public Map<String, CompletableFuture<List<RequestorQuery>>> collectLastQueries() {
    return parts.lastQueries.collect(parts.peers);
  }

  public FlowControlStatus flowControl() {
    return parts.proposer.flowControl();
  }

  public ReplicaStats stats() {
    return new ReplicaStats(
        parts.events.leaderChanges(),
        parts.proposer.commits(),
        parts.proposer.failed(),
        Duration.ofNanos(parts.stateMachine.flushAgeNanos()));
  }

  /**
   * Flushes the store and takes a Raft snapshot now.
   *
   * @return the last entry that is durable in the store
   */
  public CompletableFuture<AppliedIndex> snapshot() {
    return parts.ratis.snapshot().thenApplyAsync(index -> parts.store.flushed(), parts.executor);
  }

  ReplicaAssembly parts() {
    return parts;
  }

  /**
   * Transfers leadership if this node leads, then closes the log and the store, within {@link
   * #CLOSE_TIMEOUT}.
   */
  @Override
  public void close() {
    parts.leadershipTransfer.transferBeforeShutdown();
    parts.close();
  }
}
