package bindery.released;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Describes a feature of a released version that was removed on purpose: one line of the file
 * {@code retired}.
 *
 * @param fact the line in the format of {@link CommandFacts}
 * @param arguments arguments that use the removed feature
 * @param message the expected error message
 */
public record RetiredFeature(String fact, String arguments, String message) {
  private static final Path FILE = Path.of("src", "test", "resources", "released", "retired");
  private static final Pattern SEPARATOR = Pattern.compile(" -> ");

  public static List<RetiredFeature> all() throws IOException {
    return Files.readAllLines(FILE).stream()
        .filter(line -> !line.startsWith("#"))
        .map(RetiredFeature::parse)
        .toList();
  }

  static RetiredFeature parse(String line) {
    String[] parts = SEPARATOR.split(line, -1);
    if (parts.length != 3) {
      throw new IllegalArgumentException(line + " (expected FACT -> WORDS -> ANSWER)");
    }
    return new RetiredFeature(parts[0], parts[1], parts[2]);
  }

  /** Returns true if the output is a usage error with the expected message. */
  boolean isReportedIn(CommandOutput output) {
    return output.exit() == 2 && output.err().contains(message);
  }
}
