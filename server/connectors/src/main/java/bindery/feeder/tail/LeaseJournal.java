package bindery.feeder.tail;

import bindery.feeder.FeedEntry;
import bindery.feeder.FilePosition;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Opens the append-only lease files of a DHCPv6 server for tailing. Thread-safe. */
public interface LeaseJournal {
  /** Verifies that the existing files, if any, are readable lease files. */
  void check() throws IOException;

  /** Returns whether the last entry of each lease is marked as current. */
  default boolean marksLastEntries() {
    return false;
  }

  /** Starts at the beginning; throws {@link NoSuchFileException} if there is no file yet. */
  Tail open() throws IOException;

  /**
   * Resumes after an entry that was read earlier, possibly by another process.
   *
   * @throws GapException if that entry no longer exists
   */
  Tail resume(FilePosition position) throws IOException, GapException;

  /**
   * Returns true if the server's file has lost an entry that was read from it, as in a power cut.
   * Returns false if the server may have removed that entry itself. May read the whole file.
   *
   * @param readAt a time at which the file still had the entry
   * @param hasCrashed whether the feeder that read the entry did not stop cleanly. Otherwise the
   *     host had no power cut, and an administrator may have edited the file
   */
  boolean hasLost(FilePosition entry, Instant readAt, boolean hasCrashed) throws IOException;

  /**
   * Returns each entry once and in order as the server appends it, across file rotations. Not
   * thread-safe; the caller closes it.
   */
  interface Tail extends Closeable {
    /**
     * Returns the next entry, or null if there is none yet.
     *
     * @throws GapException if entries may have been missed, or the file as a whole is invalid
     */
    @Nullable FeedEntry next() throws IOException, GapException;

    /** Checks for a rotation if the poll interval has passed. Throws like {@link #next}. */
    void pollIfDue() throws IOException, GapException;

    /** Returns the position after the last entry read from the current file, if any. */
    Optional<FilePosition> position();

    /** Returns whether all complete entries that existed at opening have been read. */
    boolean hasReadInitialContent();

    /**
     * Returns whether the current file has a header; an empty file is no evidence that there are no
     * leases. Throws like {@link #next}.
     */
    boolean hasHeader() throws IOException, GapException;

    /** Returns the number of unread bytes, including a partial entry. */
    long unreadBytes() throws IOException;

    /** Returns the number of the current file, which increases with each rotation. */
    long fileNumber();

    /** Returns whether the server has finished cleaning up that file and all earlier ones. */
    boolean isCleanedUp(long fileNumber) throws IOException;

    Duration missingFor();
  }
}
