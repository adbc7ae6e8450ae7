package bindery.routes.command;

import bindery.base.InputFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Holds the variables of the installed service. It reads their file as systemd reads an {@code
 * EnvironmentFile}, and not as a shell does, so that a mistake has the same effect as in the
 * service: a line with {@code export} is ignored, and a comment after a value is part of it.
 *
 * @param ignoredLines the lines that are neither comments nor assignments
 */
record ServiceSettings(Map<String, String> variables, List<String> ignoredLines) {
  static final Path FILE = Path.of("/etc/default/bindery-routes");

  private static final int BYTES_MAX = 1 << 20;
  private static final Pattern ASSIGNMENT = Pattern.compile("([A-Za-z_]\\w*)\\s*=\\s*(.*)");
  private static final Pattern QUOTED = Pattern.compile("([\"'])(.*)\\1");

  /** Returns the settings in a file; empty if it does not exist. */
  static Optional<ServiceSettings> read(Path file) throws IOException {
    try {
      return Optional.of(
          parse(new String(InputFiles.read(file, BYTES_MAX), StandardCharsets.UTF_8)));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  static ServiceSettings parse(String text) {
    Map<String, String> variables = new TreeMap<>();
    List<String> ignored = new ArrayList<>();
    String joined = text.replaceAll("(?m)^\\h*[#;].*$", "").replace("\\\n", "");
    for (String line : joined.lines().map(String::strip).toList()) {
      Matcher assignment = ASSIGNMENT.matcher(line);
      if (assignment.matches()) {
        Matcher quoted = QUOTED.matcher(assignment.group(2));
        variables.put(
            assignment.group(1), quoted.matches() ? quoted.group(2) : assignment.group(2));
      } else if (!line.isEmpty()) {
        ignored.add(line);
      }
    }
    return new ServiceSettings(variables, ignored);
  }
}
