package bindery.argument;

import java.util.function.Function;
import picocli.CommandLine.TypeConversionException;

/** Parses a command-line value and turns a parse failure into a picocli usage error. */
public final class ArgumentConversion {
  private ArgumentConversion() {}

  /**
   * Parses the text.
   *
   * @param parse throws an {@link IllegalArgumentException} that names the text and what was
   *     expected
   */
  public static <T> T convert(String text, Function<String, T> parse) {
    try {
      return parse.apply(text);
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(String.valueOf(e.getMessage()));
    }
  }
}
