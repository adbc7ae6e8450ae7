package bindery.base;

/** Formats durations as an operator writes them in a configuration file. */
public final class DurationText {
  private DurationText() {}

  /** Formats in the largest exact unit up to hours; a day is 24h. */
  public static String ofSeconds(long seconds) {
    if (seconds % 3_600 == 0) {
      return seconds / 3_600 + "h";
    }
    return seconds % 60 == 0 ? seconds / 60 + "m" : seconds + "s";
  }
}
