package bindery.simulator.cluster;

import bindery.base.Scheduler;
import bindery.log.v1.Barrier;
import bindery.log.v1.Command;
import bindery.log.v1.Result;
import bindery.peer.v1.NodeReport;
import bindery.raft.ReplicatedStore;
import bindery.raft.model.ApplyLag;
import bindery.raft.model.ProposalPriority;
import bindery.raft.model.ReplicaStatus;
import bindery.raft.model.ReplicaStatus.MemberStatus;
import bindery.store.BindingStore;
import bindery.store.ReadPoint;
import bindery.store.StoreView;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Stands in for Raft: it is the leader of a cluster of one, and applies each command at once. */
final class LocalReplica implements ReplicatedStore {
  static final String NAME = "n1";

  private static final long TERM = 1;
  private static final long IDLE_MILLIS_MAX = 5_000;
  private static final Object MEMBER = newMember();

  private final BindingStore store;
  private final Scheduler clock;
  private final Function<Commit, Result> afterCommit;
  private long lastEntryMillis;
  private NodeReport report = NodeReport.getDefaultInstance();

  /** Creates the replica. {@code afterCommit} returns the result that the proposer gets. */
  LocalReplica(BindingStore store, Scheduler clock, Function<Commit, Result> afterCommit) {
    this.store = store;
    this.clock = clock;
    this.afterCommit = afterCommit;
  }

  Result apply(Command command) {
    lastEntryMillis = clock.millis();
    Command entry =
        command.toBuilder()
            .setLevel(Math.max(1, command.getLevel()))
            .setProposedAtMillis(lastEntryMillis)
            .build();
    Result result = store.apply(TERM, Math.max(0, store.applied().index()) + 1, entry);
    return afterCommit.apply(new Commit(entry, result));
  }

  /** Advances cluster time with an empty entry, as an idle leader does. */
  void advanceTimeIfIdle() {
    if (clock.millis() - lastEntryMillis > IDLE_MILLIS_MAX) {
      var unused = apply(Command.newBuilder().setBarrier(Barrier.getDefaultInstance()).build());
    }
  }

  ReadPoint readPoint() {
    return new ReadPoint(store.applied().index(), clock.millis(), clock.nanoTime());
  }

  @Override
  public CompletableFuture<Result> propose(Command command, ProposalPriority priority) {
    return CompletableFuture.completedFuture(apply(command));
  }

  @Override
  public CompletableFuture<ReadPoint> barrier() {
    return CompletableFuture.completedFuture(readPoint());
  }

  @Override
  public BindingStore store() {
    return store;
  }

  @Override
  public StoreView trustedView() {
    return store.view();
  }

  // The baseline needs the package of release 1.0.0, where the class Member is in another package.
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
  private static <T> T member() {
    return (T) MEMBER;
  }

  private static Object newMember() {
    try {
      return MemberStatus.class
          .getRecordComponents()[0]
          .getType()
          .getConstructor(String.class, String.class, boolean.class)
          .newInstance(NAME, NAME + ":5471", false);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("MemberStatus has changed", e);
    }
  }

  @Override
  public ReplicaStatus status() {
    long index = store.applied().index();
    MemberStatus self =
        new MemberStatus(member(), index, index, 0, OptionalLong.of(0), true, Optional.of(report));
    return new ReplicaStatus(
        ReplicaStatus.Role.LEADER,
        TERM,
        NAME,
        store.applied(),
        index,
        ApplyLag.NONE,
        /* snapshotIndex= */ 0,
        /* logStartIndex= */ 0,
        /* logBytes= */ 0,
        /* barrierAgeMillis= */ 0,
        /* clockOffsetMillis= */ 0,
        new ReplicaStatus.Disk(0, Long.MAX_VALUE, ""),
        List.of(self),
        /* isWaitingToJoin= */ false);
  }

  @Override
  public void publishReport(NodeReport latest) {
    report = latest;
  }

  @Override
  public NodeReport publishedReport() {
    return report;
  }
}
