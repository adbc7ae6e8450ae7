package bindery.raft.propose;

import bindery.peer.v1.Progress;
import bindery.raft.model.ApplyLag;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures a node's {@link ApplyLag} by sampling the commit index, on the monotonic clock alone.
 *
 * <p>A node counts as behind from a lag of {@link #BEHIND} until the lag is below {@link
 * #CAUGHT_UP}. The gap keeps readiness from flapping, and a short stall from taking a node out of
 * service. Holds at most {@value #SAMPLES_MAX} samples. Thread-safe.
 */
public final class ApplyLagTracker {
  /** How often {@link #lag} must be called; this is the resolution of the lag. */
  public static final Duration SAMPLE_INTERVAL = Duration.ofMillis(250);

  static final Duration BEHIND = Duration.ofSeconds(3);
  static final Duration CAUGHT_UP = Duration.ofSeconds(1);
  private static final int SAMPLES_MAX = 4_096;

  private final LongSupplier committedIndex;
  private final LongSupplier appliedIndex;
  private final LongSupplier nanoTime;

  // Commit indexes that are not applied yet, and when each was first seen.
  @GuardedBy("this") private final TreeMap<Long, Long> samples = new TreeMap<>();

  @GuardedBy("this") private boolean isBehind;

  public ApplyLagTracker(
      LongSupplier committedIndex, LongSupplier appliedIndex, LongSupplier nanoTime) {
    this.committedIndex = committedIndex;
    this.appliedIndex = appliedIndex;
    this.nanoTime = nanoTime;
  }

  /**
   * Returns the highest index that is known to be committed. What peers have applied counts, since
   * a node's own commit index does not cover entries that it has not received.
   */
  public static long commitIndex(long own, List<Progress> peers) {
    return peers.stream().mapToLong(Progress::getAppliedIndex).reduce(own, Math::max);
  }

  public synchronized ApplyLag lag() {
    long committed = committedIndex.getAsLong();
    long applied = appliedIndex.getAsLong();
    long now = nanoTime.getAsLong();
    if (samples.isEmpty() || committed > samples.lastKey()) {
      samples.put(committed, now);
    }
    samples.headMap(applied, true).clear();
    if (samples.size() > SAMPLES_MAX) {
      halveSamples();
    }
    if (samples.isEmpty()) {
      isBehind = false;
      return ApplyLag.NONE;
    }
    long waited = now - samples.firstEntry().getValue();
    isBehind = waited >= (isBehind ? CAUGHT_UP : BEHIND).toNanos();
    return new ApplyLag(
        samples.lastKey() - applied, TimeUnit.NANOSECONDS.toMillis(waited), isBehind);
  }

  @GuardedBy("this") private void halveSamples() {
    Iterator<Map.Entry<Long, Long>> oldestFirst = samples.entrySet().iterator();
    for (int i = 0; oldestFirst.hasNext(); i++) {
      oldestFirst.next();
      if (i % 2 == 1) {
        oldestFirst.remove();
      }
    }
  }
}
