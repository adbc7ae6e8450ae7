package bindery.raft.model;

import java.time.Duration;

/**
 * Thrown when a proposal, read barrier or membership change fails or its outcome is unknown. The
 * {@link Kind} says whether a retry is safe.
 */
public final class ProposalException extends Exception {
  private static final long serialVersionUID = 1L;

  public enum Kind {
    /** Not accepted, because there is no leader or no majority. Safe to retry. */
    NO_LEADER,
    /** A majority confirmed the read barrier, but this node has not applied the log that far. */
    BEHIND,
    /** Not accepted, because too many proposals are in flight. Retry after a backoff. */
    OVERLOADED,
    /** Permanently rejected, for example because it is too large. */
    REFUSED,
    /** May or may not be committed, now or later. Retry only idempotent commands. */
    INDETERMINATE,
    /** Not accepted, because this node is stopping. */
    STOPPING
  }

  private final Kind kind;

  public ProposalException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  public ProposalException(Kind kind, String message, Throwable cause) {
    super(message, cause);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }

  public static ProposalException timedOut(boolean mayBeLogged, Duration timeout) {
    return mayBeLogged
        ? new ProposalException(
            Kind.INDETERMINATE,
            "the leader did not confirm the write within "
                + timeout.toMillis()
                + " ms; it may still be committed")
        : new ProposalException(
            Kind.NO_LEADER,
            "no leader was reachable within "
                + timeout.toMillis()
                + " ms; check that a majority of the members is running and connected");
  }
}
