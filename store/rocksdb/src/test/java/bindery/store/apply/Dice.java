package bindery.store.apply;

import java.util.List;
import java.util.SplittableRandom;

/** Makes the random choices of one generated log. Adjacent seeds give unrelated choices. */
final class Dice {
  private final SplittableRandom random;

  Dice(long seed) {
    random = new SplittableRandom(seed);
  }

  int below(int bound) {
    return random.nextInt(bound);
  }

  boolean oneIn(int count) {
    return below(count) == 0;
  }

  int pick(int... values) {
    return values[below(values.length)];
  }

  <T> T pick(List<T> values) {
    return values.get(below(values.size()));
  }
}
