package bindery.wire;

/** Thrown when a query is readable but must be refused; carries the status for the REPLY. */
final class RefusalException extends Exception {
  private static final long serialVersionUID = 1;

  private final transient Status status;

  RefusalException(StatusCode code, String text) {
    super(text);
    this.status = new Status(code, text);
  }

  Status status() {
    return status;
  }
}
