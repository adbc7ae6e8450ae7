package bindery.admin.health;

import bindery.raft.model.ReplicaStatus;
import java.util.Locale;
import java.util.Optional;

/** Formats the warning for a node whose clock differs too much from the other members' clocks. */
public final class ClockSkewWarning {
  private ClockSkewWarning() {}

  /**
   * Returns the warning, or empty if the offset is acceptable.
   *
   * @param offsetMillis the node's clock minus the median of the members' clocks
   */
  public static Optional<String> forOffset(long offsetMillis) {
    return ReplicaStatus.isClockSkewed(offsetMillis)
        ? Optional.of(
            String.format(
                Locale.ROOT,
                "this node's clock is %.1fs %s the median of the members' clocks; check time"
                    + " synchronization (NTP) on its host",
                Math.abs(offsetMillis) / 1e3,
                offsetMillis > 0 ? "ahead of" : "behind"))
        : Optional.empty();
  }
}
