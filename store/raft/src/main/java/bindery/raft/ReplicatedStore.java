package bindery.raft;

import bindery.log.v1.Command;
import bindery.log.v1.Result;
import bindery.peer.v1.NodeReport;
import bindery.raft.model.ProposalPriority;
import bindery.raft.model.ReplicaStatus;
import bindery.store.BindingStore;
import bindery.store.ReadPoint;
import bindery.store.StoreView;
import java.util.concurrent.CompletableFuture;

/**
 * Declares what the feed service and the source warnings need from a {@link Replica}, which
 * documents each method. The simulator implements it without Raft. Thread-safe.
 */
public interface ReplicatedStore {
  CompletableFuture<Result> propose(Command command, ProposalPriority priority);

  CompletableFuture<ReadPoint> barrier();

  BindingStore store();

  StoreView trustedView();

  ReplicaStatus status();

  void publishReport(NodeReport report);

  NodeReport publishedReport();
}
