package bindery.tls;

import java.util.Optional;

/**
 * Tracks the error from reloading files, and lets it be logged only if it persists. Files that are
 * replaced one by one are briefly inconsistent.
 *
 * <p>One thread at a time writes; any thread may read.
 */
final class ReloadErrorTracker {
  private volatile Optional<String> current = Optional.empty();
  private String logged = "";

  Optional<String> current() {
    return current;
  }

  void clear() {
    current = Optional.empty();
    logged = "";
  }

  /**
   * Records an error. Returns true if the previous check found it too and it was not logged yet.
   */
  boolean recordAndShouldLog(String error) {
    Optional<String> previous = current;
    current = Optional.of(error);
    if (!previous.equals(current) || logged.equals(error)) {
      return false;
    }
    logged = error;
    return true;
  }
}
