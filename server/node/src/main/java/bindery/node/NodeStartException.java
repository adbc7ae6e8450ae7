package bindery.node;

/** Thrown when a node cannot start; the message gives the cause and the remedy. */
public final class NodeStartException extends Exception {
  NodeStartException(String message, Throwable cause) {
    super(message, cause);
  }
}
