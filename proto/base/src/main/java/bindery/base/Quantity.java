package bindery.base;

import java.time.Duration;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses durations, percentages and sizes with units, in one syntax for files, environment
 * variables, flags and settings.
 *
 * @param <T> the parsed type
 */
public final class Quantity<T> {
  /** A positive duration. A month ({@code mo}) is 30 days, and a year ({@code y}) is 365. */
  public static final Quantity<Duration> DURATION =
      new Quantity<>(
          "a duration",
          "500ms, 30s, 5m, 24h, 7d, 6mo or 1y",
          Pattern.compile("(\\d{1,9})(ms|s|m|h|d|mo|y)"),
          Quantity::duration);

  /** A percentage, parsed to thousandths. */
  public static final Quantity<Integer> PERMILLE =
      new Quantity<>(
          "a percentage",
          "10% or 2.5%",
          Pattern.compile("(\\d{1,3})(?:\\.(\\d))?%"),
          Quantity::permille);

  /** A size in bytes. */
  public static final Quantity<Long> OCTETS =
      new Quantity<>(
          "a size",
          "64KiB, 512MiB or 1GiB",
          Pattern.compile("(\\d{1,12})(B|KiB|MiB|GiB)?"),
          Quantity::bytes);

  private static final int PERMILLE_MAX = 1_000;

  private final String name;
  private final String examples;
  private final Pattern syntax;
  private final Function<Matcher, T> converter;

  private Quantity(String name, String examples, Pattern syntax, Function<Matcher, T> converter) {
    this.name = name;
    this.examples = examples;
    this.syntax = syntax;
    this.converter = converter;
  }

  /** Describes the expected input, such as {@code a duration such as 30s}. */
  public String expected() {
    return name + " such as " + examples;
  }

  /** Returns example values for an error message. */
  public String examples() {
    return examples;
  }

  /** Returns whether the text has the right syntax; its value may still be out of range. */
  public boolean isForm(String text) {
    return syntax.matcher(text).matches();
  }

  /**
   * Parses a value.
   *
   * @throws IllegalArgumentException if the text is invalid; the message has the text, the error
   *     and examples
   */
  public T parse(String text) {
    try {
      return read(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "\""
              + text
              + "\" is not valid: "
              + e.getMessage()
              + " (expected "
              + name
              + " such as "
              + examples
              + ")",
          e);
    }
  }

  /**
   * Like {@link #parse}, for a caller that builds its own error message.
   *
   * @throws IllegalArgumentException if the text is invalid; the message has only the reason
   */
  public T read(String text) {
    Matcher matcher = syntax.matcher(text);
    if (!matcher.matches()) {
      throw new IllegalArgumentException("wrong format");
    }
    return converter.apply(matcher);
  }

  private static Duration duration(Matcher matcher) {
    long amount = Long.parseLong(matcher.group(1));
    if (amount == 0) {
      throw new IllegalArgumentException("must be greater than zero");
    }
    return switch (matcher.group(2)) {
      case "ms" -> Duration.ofMillis(amount);
      case "s" -> Duration.ofSeconds(amount);
      case "m" -> Duration.ofMinutes(amount);
      case "h" -> Duration.ofHours(amount);
      case "mo" -> Duration.ofDays(30 * amount);
      case "y" -> Duration.ofDays(365 * amount);
      default -> Duration.ofDays(amount);
    };
  }

  private static Integer permille(Matcher matcher) {
    int tenth = matcher.group(2) == null ? 0 : Integer.parseInt(matcher.group(2));
    int permille = Integer.parseInt(matcher.group(1)) * 10 + tenth;
    if (permille > PERMILLE_MAX) {
      throw new IllegalArgumentException("above 100%");
    }
    return permille;
  }

  private static Long bytes(Matcher matcher) {
    String unit = matcher.group(2) == null ? "B" : matcher.group(2);
    int shift =
        switch (unit) {
          case "B" -> 0;
          case "KiB" -> 10;
          case "MiB" -> 20;
          default -> 30;
        };
    long count = Long.parseLong(matcher.group(1));
    if (count > Long.MAX_VALUE >> shift) {
      throw new IllegalArgumentException("too large");
    }
    return count << shift;
  }
}
