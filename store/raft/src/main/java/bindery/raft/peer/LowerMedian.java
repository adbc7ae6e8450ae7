package bindery.raft.peer;

import java.util.Arrays;

/**
 * Computes the median, taking the lower of the two middle values for an even count. If more than
 * half of the values are correct, the result lies between two correct ones.
 */
final class LowerMedian {
  private LowerMedian() {}

  /**
   * Returns the lower median: {@code of(5, 1, 9) == 5}, {@code of(5, 1) == 1}.
   *
   * @throws IllegalArgumentException if there are no values
   */
  static long of(long... values) {
    if (values.length == 0) {
      throw new IllegalArgumentException(
          "cannot compute the median of no values (expected at least one)");
    }
    long[] ascending = values.clone();
    Arrays.sort(ascending);
    return ascending[(ascending.length - 1) / 2];
  }
}
