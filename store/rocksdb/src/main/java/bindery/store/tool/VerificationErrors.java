package bindery.store.tool;

import java.util.ArrayList;
import java.util.List;

/**
 * Collects the error messages of a store verification, keeping only the first ones up to a limit.
 */
final class VerificationErrors {
  private final List<String> messages = new ArrayList<>();
  private final int limit;

  VerificationErrors(int limit) {
    this.limit = limit;
  }

  void add(String message) {
    if (messages.size() < limit) {
      messages.add(message);
    }
  }

  List<String> messages() {
    return messages;
  }
}
