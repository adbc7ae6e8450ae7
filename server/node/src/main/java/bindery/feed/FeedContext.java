package bindery.feed;

/**
 * Holds the proposer, batcher, byte budget, limits, metrics and session registry that all feed
 * streams of a node share.
 */
record FeedContext(
    PriorityProposer proposer,
    ProposalBatcher batcher,
    ByteBudget budget,
    FeedLimits limits,
    FeedMetrics metrics,
    SessionRegistry registry) {
  static FeedContext of(
      PriorityProposer proposer, FeedLimits limits, FeedMetrics metrics, SessionRegistry registry) {
    return new FeedContext(
        proposer,
        new ProposalBatcher(proposer, metrics),
        new ByteBudget(limits.bytesMax()),
        limits,
        metrics,
        registry);
  }
}
