package bindery.store.model;

/**
 * Holds what the apply rules need to know about the feeder of an item. Times are seconds since
 * 2000.
 *
 * @param clockAhead how many seconds the server's clock is ahead of cluster time
 * @param futureAfter a CLT more than this many seconds after cluster time is in the server's future
 * @param coveredUntil the feeder had delivered every change before this time; 0 if unknown
 * @param isInterrupted true from a restart or the start of a resync until the next confirmation.
 *     The store may then still have leases that the server has ended since {@code coveredUntil}
 * @param replayBegan when the open resync began, if it replays a journal; otherwise 0
 * @param isLive true if the item is a live feeder's update outside a resync
 * @param reportsClock true if the feeder is long-running and reports its server's clock
 */
public record FeederState(
    long clockAhead,
    long futureAfter,
    long coveredUntil,
    boolean isInterrupted,
    long replayBegan,
    boolean isLive,
    boolean reportsClock) {
  public static final FeederState UNKNOWN = new FeederState(0, 0, 0, false, 0, false, false);
}
