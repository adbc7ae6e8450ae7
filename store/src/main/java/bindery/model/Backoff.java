package bindery.model;

import java.time.Duration;

/** The waits between tries that go on failing. */
public final class Backoff {
  private Backoff() {}

  /** The wait behind one more failure: twice the last, and no longer than the longest. */
  public static Duration longer(Duration last, Duration longest) {
    Duration doubled = last.multipliedBy(2);
    return doubled.compareTo(longest) < 0 ? doubled : longest;
  }

  /** Returns {@code first} doubled that many times, but at most {@code longest}. */
  public static Duration doubled(Duration first, int times, Duration longest) {
    Duration wait = first;
    for (int i = 0; i < times && wait.compareTo(longest) < 0; i++) {
      wait = longer(wait, longest);
    }
    return wait.compareTo(longest) < 0 ? wait : longest;
  }
}
