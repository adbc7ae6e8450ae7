package bindery.base;

import java.util.Collection;
import java.util.Optional;

/** Finds the known name closest to a misspelled one, for use in error messages. */
public final class NameSuggester {
  private NameSuggester() {}

  /**
   * Returns the first name with the smallest edit distance, or empty if that exceeds one edit per
   * three characters.
   */
  public static Optional<String> nearest(String unknown, Collection<String> known) {
    String nearest = "";
    int minDistance = Integer.MAX_VALUE;
    for (String candidate : known) {
      int distance = distance(unknown, candidate);
      if (distance < minDistance) {
        minDistance = distance;
        nearest = candidate;
      }
    }
    return minDistance <= Math.max(1, unknown.length() / 3)
        ? Optional.of(nearest)
        : Optional.empty();
  }

  /** Returns the Levenshtein distance. */
  public static int distance(String a, String b) {
    int[] row = new int[b.length() + 1];
    for (int j = 0; j <= b.length(); j++) {
      row[j] = j;
    }
    for (int i = 1; i <= a.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int substitution = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(substitution, 1 + Math.min(row[j], row[j - 1]));
      }
    }
    return row[b.length()];
  }
}
