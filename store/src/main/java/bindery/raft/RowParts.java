package bindery.raft;

import bindery.raft.folder.CheckpointSource;
import bindery.raft.folder.LogRetention;
import bindery.store.BindingStore;
import java.io.IOException;

/**
 * The rows of a replica, and their copies.
 *
 * @param logHoldsApplied whether the log still holds the entry applied last
 * @param catchUp fetches copies of others
 * @param checkpoints lends copies to others
 * @param waits who waits for an entry to be applied
 * @param kept snapshots that nodes are compared by
 */
record RowParts(
    BindingStore store,
    boolean logHoldsApplied,
    CatchUp catchUp,
    CheckpointSource checkpoints,
    AppliedWaits waits,
    KeptViews kept) {
  /**
   * Opens the rows, and fetches a copy before if they are missing or behind the log.
   *
   * @throws IOException as {@link RowsAtStart#open}
   */
  static RowParts open(
      ReplicaOptions options, LocalParts local, MemberParts members, Closing closing)
      throws IOException {
    CatchUp catchUp =
        new CatchUp(local.folder(), members.peers(), members.admission(), System::nanoTime);
    closing.add(catchUp);
    RowsAtStart rows =
        RowsAtStart.open(
            local.folder(),
            options.store(),
            LogRetention.atStart(options.snapshots().keptEntries()),
            catchUp);
    BindingStore store = closing.add(rows.store());
    members.progress().opened(store, catchUp);
    CheckpointSource checkpoints = new CheckpointSource(store, local.folder().tmp());
    closing.add(checkpoints::close);
    AppliedWaits waits = new AppliedWaits(store.applied().index());
    KeptViews kept = closing.add(new KeptViews(store, waits, local.timer(), KeptViews.KEPT_FOR));
    return new RowParts(store, rows.logHoldsApplied(), catchUp, checkpoints, waits, kept);
  }
}
