package bindery.store.tool;

import java.util.ArrayList;
import java.util.List;

/** Collects the first error messages of a store verification, up to a limit. */
final class VerificationErrors {
  private final List<String> messages = new ArrayList<>();

  void add(String message) {
    if (messages.size() < StoreVerifier.ERRORS_MAX) {
      messages.add(message);
    }
  }

  List<String> messages() {
    return messages;
  }
}
