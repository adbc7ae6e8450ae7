package bindery.lookup;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a lookup is refused or cannot finish. The message is written for the user. It is
 * unchecked because it aborts scans from within callbacks.
 */
public final class LookupException extends RuntimeException {
  public enum Kind {
    /** The request cannot be parsed. */
    INVALID,
    /** There is no quorum, or the node is stopping. */
    UNAVAILABLE,
    /** Too many other lookups are running. */
    BUSY,
    TIMED_OUT,
    CANCELLED
  }

  private final Kind kind;
  private @Nullable ValueWithTime historySearch;

  LookupException(Kind kind, String message) {
    this(kind, message, null);
  }

  LookupException(Kind kind, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.kind = kind;
  }

  static LookupException invalid(String message) {
    return new LookupException(Kind.INVALID, message);
  }

  static LookupException needsHistory(String message, ValueWithTime search) {
    LookupException refusal = invalid(message);
    refusal.historySearch = search;
    return refusal;
  }

  static LookupException busy(String reason) {
    return new LookupException(Kind.BUSY, reason + "; try again, or connect to another node");
  }

  public static LookupException cancelled() {
    return new LookupException(Kind.CANCELLED, "the lookup was cancelled");
  }

  static LookupException stopping() {
    return new LookupException(Kind.UNAVAILABLE, "this node is stopping; connect to another node");
  }

  /** Returns the exception for an interrupted wait, and restores the thread's interrupt flag. */
  static LookupException interrupted() {
    Thread.currentThread().interrupt();
    return stopping();
  }

  public Kind kind() {
    return kind;
  }

  /** Returns what to ask the history, if a search was refused because its text has a time. */
  public Optional<ValueWithTime> historySearch() {
    return Optional.ofNullable(historySearch);
  }
}
