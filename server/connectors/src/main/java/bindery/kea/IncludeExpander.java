package bindery.kea;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Expands the {@code <?include "FILE"?>} directives in a Kea configuration file. Paths are resolved
 * against the including file. Kea uses its working directory, but the configuration does not reveal
 * that.
 *
 * <p>Each piece is preceded by a comment such as {@code # <?line 3 /etc/kea/subnets.inc?>}, so that
 * {@link #locate} can locate an error. Use an instance once, from one thread.
 */
final class IncludeExpander {
  /** Maximum size of a configuration with all included files. */
  static final long BYTES_MAX = 64 << 20;

  /** Maximum nesting depth, as in Kea. */
  private static final int DEPTH_MAX = 10;

  private static final int FILES_MAX = 10_000;
  private static final Pattern INCLUDE =
      Pattern.compile("<\\?\\s*include\\s*\"([^\"\n]+)\"\\s*\\?>");
  private static final Pattern LINE_MARKER = Pattern.compile("# <\\?line (\\d{1,9}) (.*)\\?>");

  // Matches strings and comments too, because directives inside them do not count.
  private static final Pattern TOKEN =
      Pattern.compile(KeaSyntax.STRING_OR_COMMENT + "|<\\?", Pattern.DOTALL);

  private final List<Path> files = new ArrayList<>();
  private final Deque<Path> includeStack = new ArrayDeque<>();
  // One char per byte: the syntax is ASCII.
  private final StringBuilder text = new StringBuilder();
  private long totalBytes;

  /** Returns all referenced files, including a missing one. */
  List<Path> files() {
    return List.copyOf(files);
  }

  /**
   * Returns the configuration with all includes expanded.
   *
   * @throws IOException if the top-level file cannot be read
   * @throws KeaFormatException if an included file cannot be read or a limit is exceeded
   */
  byte[] read(Path file) throws IOException, KeaFormatException {
    expand(file, file.toString());
    return text.toString().getBytes(StandardCharsets.ISO_8859_1);
  }

  private void expand(Path file, String location) throws IOException, KeaFormatException {
    files.add(file);
    if (Files.isDirectory(file)) {
      throw new KeaFormatException(
          location + ": is a directory (expected a kea-dhcp6 configuration file)");
    }
    totalBytes += Files.size(file);
    if (totalBytes > BYTES_MAX) {
      throw new KeaFormatException(
          String.format(
              "%s: the configuration is too large: %s bytes with its included files"
                  + " (expected at most %s)",
              location, totalBytes, BYTES_MAX));
    }
    includeStack.push(file);
    String content = new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1);
    int copiedUpTo = 0;
    Matcher token = TOKEN.matcher(content);
    while (token.find()) {
      if (token.group().equals("<?")) {
        Matcher include = INCLUDE.matcher(content).region(token.start(), content.length());
        int line = lineNumberAt(content, token.start());
        if (!include.lookingAt()) {
          throw new KeaFormatException(
              file + ":" + line + ": invalid directive (expected <?include \"FILE\"?>)");
        }
        text.append(content, copiedUpTo, token.start());
        include(file, line, decodeName(include.group(1)));
        copiedUpTo = include.end();
        appendLineMarker(file, lineNumberAt(content, copiedUpTo));
        token.region(copiedUpTo, content.length());
      }
    }
    text.append(content, copiedUpTo, content.length());
    includeStack.pop();
  }

  private void include(Path from, int line, String name) throws KeaFormatException {
    String location = from + ":" + line + ": <?include \"" + name + "\"?>";
    try {
      Path file = from.resolveSibling(name).normalize();
      if (includeStack.contains(file)) {
        throw new KeaFormatException(
            location
                + ": the file includes itself, directly or through other files; remove the circular"
                + " include");
      }
      if (includeStack.size() > DEPTH_MAX || files.size() >= FILES_MAX) {
        throw new KeaFormatException(
            String.format(
                "%s: too many included files (expected at most %s levels of nesting and"
                    + " %s files in total)",
                location, DEPTH_MAX, FILES_MAX));
      }
      appendLineMarker(file, 1);
      expand(file, location);
    } catch (NoSuchFileException e) {
      throw new KeaFormatException(
          "%s: no such file %s (relative paths are resolved against the directory of %s)"
              .formatted(location, e.getMessage(), from),
          e);
    } catch (IOException | InvalidPathException e) {
      throw new KeaFormatException(location + ": " + e, e);
    }
  }

  private void appendLineMarker(Path file, int line) {
    String name = file.toString().replaceAll("\\p{Cntrl}", " ");
    text.append("\n# <?line ").append(line).append(' ');
    text.append(new String(name.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
    text.append("?>\n");
  }

  private static String decodeName(String raw) {
    return new String(raw.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
  }

  private static int lineNumberAt(String text, int offset) {
    return 1 + (int) text.chars().limit(offset).filter(c -> c == '\n').count();
  }

  /**
   * Maps a line of the expanded text to its original file and line.
   *
   * @param file the top-level file
   * @param line starting at 1
   */
  static String locate(String text, String file, int line) {
    List<String> lines = text.lines().limit(line).toList();
    for (int i = lines.size() - 1; i >= 0; i--) {
      Matcher marker = LINE_MARKER.matcher(lines.get(i));
      if (marker.matches()) {
        return marker.group(2) + ":" + (Integer.parseInt(marker.group(1)) + line - i - 2);
      }
    }
    return file + ":" + line;
  }
}
