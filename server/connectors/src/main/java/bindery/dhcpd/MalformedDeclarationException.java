package bindery.dhcpd;

/**
 * Thrown when a declaration in a dhcpd lease file is invalid. The message gives what was found and
 * what was expected.
 */
final class MalformedDeclarationException extends Exception {
  private static final long serialVersionUID = 1L;

  MalformedDeclarationException(String message) {
    super(message);
  }

  MalformedDeclarationException(String message, Throwable cause) {
    super(message, cause);
  }
}
