package bindery.client;

import java.io.IOException;

/**
 * Thrown when no leasequery server accepts a connection. The message gives the reason for each
 * server.
 */
public final class UnreachableException extends IOException {
  private static final long serialVersionUID = 1;

  UnreachableException(String message) {
    super(message);
  }
}
