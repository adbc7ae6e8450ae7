package bindery.feeder.tail;

import java.util.OptionalDouble;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Holds the flags and the progress that a tailer's threads share. Thread-safe. */
final class TailerState {

  private final AtomicBoolean resyncRequested = new AtomicBoolean();
  private final AtomicLong unreadBytes = new AtomicLong();
  private final AtomicBoolean caughtUp = new AtomicBoolean();
  private volatile @Nullable ResyncStart resync;

  void requestResync() {
    resyncRequested.set(true);
  }

  boolean takeResyncRequest() {
    return resyncRequested.getAndSet(false);
  }

  /**
   * The start of a full resync.
   *
   * @param bytes the size of the files
   * @param linesBefore the number of lines that the tailer had read before
   */
  record ResyncStart(long bytes, long linesBefore) {}

  void beginResync(long bytes, long linesBefore) {
    unreadBytes.set(bytes);
    resync = new ResyncStart(bytes, linesBefore);
  }

  /** Returns the start of the running resync, or null if none is running. */
  @Nullable ResyncStart resync() {
    return resync;
  }

  /** Returns the share of the files that the running resync has read; empty if none is running. */
  OptionalDouble resyncShare() {
    ResyncStart start = resync;
    return start == null || start.bytes() == 0
        ? OptionalDouble.empty()
        : OptionalDouble.of(Math.max(0, 1 - (double) unreadBytes.get() / start.bytes()));
  }

  void setUnreadBytes(long bytes) {
    unreadBytes.set(bytes);
  }

  /** Returns the number of unread bytes at the last poll. */
  long unreadBytes() {
    return unreadBytes.get();
  }

  void setCaughtUp(boolean value) {
    caughtUp.set(value);
    if (value) {
      resync = null;
    }
  }

  /** Returns whether the initial contents of the file are acknowledged. */
  boolean isCaughtUp() {
    return caughtUp.get();
  }
}
