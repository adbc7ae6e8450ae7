package bindery.store.model;

/**
 * Holds what the apply rules need to know about the feeder of an item. Times are seconds since
 * 2000.
 *
 * @param clockAhead how many seconds the server's clock is ahead of cluster time
 * @param futureAfter a CLT more than this many seconds after cluster time is in the server's future
 * @param coveredUntil the feeder had delivered every change before this time; 0 if unknown
 * @param gapStart the start of the gap that the feeder's next confirmation will close, as after a
 *     restart or a resync; {@link #NO_GAP} if there is none
 * @param replayBegan when the open resync began, if it replays a journal; otherwise 0
 * @param isRealTime true if the item is a following feeder's update outside a resync
 * @param reportsClock true if the feeder is long-running and reports its server's clock
 */
public record FeederState(
    long clockAhead,
    long futureAfter,
    long coveredUntil,
    long gapStart,
    long replayBegan,
    boolean isRealTime,
    boolean reportsClock) {
  public static final long NO_GAP = Long.MAX_VALUE;
}
