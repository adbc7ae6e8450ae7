package bindery.feed;

import bindery.base.Scheduler;
import bindery.store.StoreView;
import com.google.protobuf.ByteString;
import java.util.function.Supplier;

/** Holds what all feed streams of a node share. */
record FeedContext(
    PriorityProposer proposer,
    ProposalBatcher batcher,
    ByteBudget budget,
    FeedLimits limits,
    FeedMetrics metrics,
    SessionRegistry registry,
    Supplier<StoreView> views,
    Supplier<ByteString> clusterDuid,
    Scheduler scheduler) {
  static FeedContext of(
      PriorityProposer proposer,
      FeedLimits limits,
      FeedMetrics metrics,
      SessionRegistry registry,
      Supplier<StoreView> views,
      Scheduler scheduler) {
    return new FeedContext(
        proposer,
        new ProposalBatcher(proposer, metrics, limits.retryTimeout(), scheduler),
        new ByteBudget(limits.bytesMax()),
        limits,
        metrics,
        registry,
        views,
        new ClusterDuidCache(views),
        scheduler);
  }
}
