package bindery.store;

/**
 * Holds the result of a read barrier: a revision, applied on this node, that includes every write
 * acknowledged before the barrier was sent.
 *
 * <p>For lifetimes, the current time is {@code clusterTimeMillis} plus the monotonic time since
 * {@code receivedNanos}. That is never ahead, because the leader read its time before this node
 * received it. It is behind by the reply's transit time, which the barrier's timeout bounds.
 * Counting from {@code sentNanos} would be ahead by the time the barrier waited for a leader.
 *
 * @param revision the commit index when the barrier was answered
 * @param clusterTimeMillis cluster time at the barrier, in milliseconds since 1970
 * @param sentNanos {@link System#nanoTime()} when the barrier was sent
 * @param receivedNanos {@link System#nanoTime()} when this node received that cluster time
 */
public record ReadPoint(long revision, long clusterTimeMillis, long sentNanos, long receivedNanos) {
  public ReadPoint(long revision, long clusterTimeMillis, long nanos) {
    this(revision, clusterTimeMillis, nanos, nanos);
  }
}
