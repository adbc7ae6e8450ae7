package bindery.dhcpd;

/** Reports an invalid declaration in a dhcpd lease file, and what was expected. */
final class MalformedDeclarationException extends Exception {
  MalformedDeclarationException(String message) {
    super(message);
  }

  MalformedDeclarationException(String message, Throwable cause) {
    super(message, cause);
  }
}
