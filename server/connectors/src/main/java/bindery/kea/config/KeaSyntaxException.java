package bindery.kea.config;

import bindery.kea.syntax.KeaFormatException;

/** Reports a syntax error in Kea's configuration file, with its location. */
final class KeaSyntaxException extends KeaFormatException {
  KeaSyntaxException(String message, Throwable cause) {
    super(message, cause);
  }
}
