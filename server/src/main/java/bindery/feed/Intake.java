package bindery.feed;

/**
 * What takes in the batches of all streams of a node.
 *
 * @param proposals where sessions are opened
 * @param gatherer puts what waits from all streams into log entries
 * @param budget of what all streams hold that is not acknowledged
 */
record Intake(
    EntryProposer proposals,
    EntryGatherer gatherer,
    ByteBudget budget,
    FeedLimits limits,
    FeedMetrics metrics) {
  /** Proposes there, within those limits. */
  static Intake of(EntryProposer proposals, FeedLimits limits, FeedMetrics metrics) {
    return new Intake(
        proposals,
        new EntryGatherer(proposals, metrics),
        new ByteBudget(limits.bytesMax()),
        limits,
        metrics);
  }
}
