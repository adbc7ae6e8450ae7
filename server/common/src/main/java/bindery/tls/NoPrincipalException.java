package bindery.tls;

/** Thrown when a certificate names no valid principal. The message lists what it names. */
public final class NoPrincipalException extends Exception {
  NoPrincipalException(String message) {
    super(message);
  }
}
