package bindery.util;

import java.time.Duration;

/** Computes the delays of an exponential backoff. */
public final class Backoff {
  private Backoff() {}

  /** Returns twice the last delay, capped at {@code max}. */
  public static Duration longer(Duration last, Duration max) {
    Duration doubled = last.multipliedBy(2);
    return doubled.compareTo(max) < 0 ? doubled : max;
  }

  /** Returns {@code first} doubled that many times, but at most {@code max}. */
  public static Duration doubled(Duration first, int times, Duration max) {
    Duration wait = first;
    for (int i = 0; i < times && wait.compareTo(max) < 0; i++) {
      wait = longer(wait, max);
    }
    return wait.compareTo(max) < 0 ? wait : max;
  }
}
