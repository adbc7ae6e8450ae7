package bindery.node;

/** Thrown when a node cannot start; the message gives the cause and the remedy. */
public final class NodeStartException extends Exception {
  private static final long serialVersionUID = 1L;

  NodeStartException(String message, Throwable cause) {
    super(message, cause);
  }
}
