package bindery.tls;

/** Thrown when a certificate names no valid principal. The message lists what it names. */
public final class NoPrincipalException extends Exception {
  private static final long serialVersionUID = 1L;

  NoPrincipalException(String message) {
    super(message);
  }
}
