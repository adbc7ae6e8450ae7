package bindery.feed;

import bindery.v1.RejectReason;

/**
 * Thrown when a feed item fails a stateless check. The message states what was found and expected.
 */
final class InvalidItemException extends Exception {
  private static final long serialVersionUID = 1L;

  private final RejectReason reason;

  InvalidItemException(RejectReason reason, String message) {
    // No stack trace: it is only reported to the feeder, and a bad file may cause a million.
    super(message, null, false, false);
    this.reason = reason;
  }

  RejectReason reason() {
    return reason;
  }

  String text() {
    return String.valueOf(getMessage());
  }
}
