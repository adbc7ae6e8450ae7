package bindery.raft.model;

import bindery.util.Plural;
import java.util.Locale;

/**
 * Describes how far a node is behind in applying committed entries. Queries at that node wait for
 * these entries.
 *
 * @param entries committed entries that are not applied here, as far as this node and its peers
 *     know
 * @param millis how long the oldest of them has been known to be committed
 * @param isBehind whether the node should not be sent queries, see {@code ApplyLagTracker}
 */
public record ApplyLag(long entries, long millis, boolean isBehind) {
  public static final ApplyLag NONE = new ApplyLag(0, 0, false);

  /** Returns the lag for messages, such as {@code 3.5 s (120 entries)}. */
  public String text() {
    return String.format(
        Locale.ROOT, "%.1f s (%s)", millis / 1e3, Plural.of(entries, "entry", "entries"));
  }
}
