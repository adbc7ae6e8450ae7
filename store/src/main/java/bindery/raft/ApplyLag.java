package bindery.raft;

import java.util.Locale;

/**
 * Describes how far a node is behind in applying committed entries. Queries at that node wait for
 * these entries.
 *
 * @param entries committed entries that are not applied here, by what this node and its peers know
 * @param millis for how long the oldest of them has been known to be committed
 * @param isBehind whether the node should not be sent queries, see {@link ApplyLagTracker}
 */
public record ApplyLag(long entries, long millis, boolean isBehind) {
  /** The lag of a node that has applied everything. */
  public static final ApplyLag NONE = new ApplyLag(0, 0, false);

  /** Returns the lag for messages, such as {@code 3.5 s (120 entries)}. */
  public String text() {
    return String.format(
        Locale.ROOT, "%.1f s (%d %s)", millis / 1e3, entries, entries == 1 ? "entry" : "entries");
  }
}
