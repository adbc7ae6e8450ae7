package bindery.store.apply.diagnostics;

import bindery.model.LeaseKey;
import bindery.store.model.LinkHint;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Keeps a source's last eight distinct link hints for diagnostics, each with a sample lease. */
public final class RecentLinkHints {
  public static final int HINTS_MAX = 8;

  // Leases are renewed, so a hint that was not repeated for a day is considered fixed.
  private static final long MAX_AGE_SECONDS = 86_400;

  private final List<Sample> samples = new ArrayList<>(HINTS_MAX);

  /**
   * Holds a hint and the last lease that had it.
   *
   * @param lastSeen cluster time when it was last seen, in seconds since 2000
   */
  record Sample(LinkHint linkHint, LeaseKey lease, long lastSeen) {}

  /** Adds a hint. It replaces an equal one, or the oldest if the list is full. */
  void add(LinkHint linkHint, LeaseKey lease, long now) {
    Sample sample = new Sample(linkHint, lease, now);
    if (!samples.removeIf(other -> other.linkHint().equals(linkHint))
        && samples.size() >= HINTS_MAX) {
      samples.remove(
          samples.stream().min(Comparator.comparingLong(Sample::lastSeen)).orElseThrow());
    }
    samples.add(sample);
  }

  /** Returns the hints of the last day, newest first. */
  Stream<Sample> recent(long now) {
    return samples.stream()
        .filter(sample -> now - sample.lastSeen() <= MAX_AGE_SECONDS)
        .sorted(Comparator.comparingLong(Sample::lastSeen).reversed());
  }
}
