package bindery.store.model;

import bindery.v1.RejectReason;

/** Thrown when a feed item in a log entry is invalid and is rejected without changing the store. */
public final class RejectedItemException extends Exception {
  private static final long serialVersionUID = 1L;

  private final RejectReason reason;

  public RejectedItemException(RejectReason reason, String message) {
    super(message, null, false, false);
    this.reason = reason;
  }

  public RejectReason reason() {
    return reason;
  }
}
