package bindery.raft.storage;

/**
 * Limits the part of the Raft log that is kept only for lagging members. Both limits count back
 * from the end of the log, and the one that is reached first applies. Only whole segments are
 * deleted, so the log can exceed a limit by one segment. Entries that the store has not flushed are
 * always kept.
 *
 * <p>A starting node keeps less. If it then becomes the leader, a member that was already down
 * needs a checkpoint.
 */
public record LogRetention(int entries, long bytes) {
  // About the size of an entry of a full-speed feed.
  private static final long RUNNING_BYTES_PER_ENTRY = 128L << 10;
  private static final long STARTING_BYTES_PER_ENTRY = 8L << 10;

  public static LogRetention whileRunning(int keptEntries) {
    return new LogRetention(keptEntries, keptEntries * RUNNING_BYTES_PER_ENTRY);
  }

  /**
   * Returns the limits of a starting node. They are lower, because Ratis parses every segment
   * before it starts. A rolling restart needs no more: the member that stops next misses only
   * entries that are written after this start.
   */
  public static LogRetention atStart(int keptEntries) {
    return new LogRetention(keptEntries, keptEntries * STARTING_BYTES_PER_ENTRY);
  }

  /**
   * Returns whether a closed segment may be deleted.
   *
   * @param last the segment's last entry
   * @param flushed the last entry that the store has on disk
   * @param entriesAfter how many entries follow the segment
   * @param bytesAfter the size of the segments that follow it
   */
  boolean allowsDeleting(long last, long flushed, long entriesAfter, long bytesAfter) {
    // The snapshot reported to Ratis is the entry before the flushed one. It must stay in the log:
    // a log that starts right after the snapshot can make Ratis loop (RATIS-2500).
    return last < flushed - 1 && (entriesAfter >= entries || bytesAfter >= bytes);
  }
}
