package bindery.util;

/** Formats a count with an English noun that agrees with it, such as "1 binding". */
public final class Plural {
  private Plural() {}

  /** Formats a count with a noun whose plural adds an "s". */
  public static String of(long count, String noun) {
    return of(count, noun, noun + "s");
  }

  /** Formats a count with an irregular noun. */
  public static String of(long count, String singular, String plural) {
    return count + " " + (count == 1 ? singular : plural);
  }
}
