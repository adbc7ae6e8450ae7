package bindery.feed.item;

import bindery.v1.RejectReason;

/** Reports a feed item that fails a stateless check, and what was expected. */
final class InvalidItemException extends Exception {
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
