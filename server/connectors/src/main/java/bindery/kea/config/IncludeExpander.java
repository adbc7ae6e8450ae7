package bindery.kea.config;

import bindery.feeder.tail.FileSignature;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Streams a Kea configuration file as JSON, with its {@code <?include "FILE"?>} directives
 * expanded. Paths are resolved against the including file. Kea uses its working directory, but the
 * configuration does not reveal that.
 *
 * <p>It also removes comments and repeated commas. Jackson has no option for repeated commas in an
 * object, or for control characters in a comment. Not thread-safe; the caller closes it.
 */
final class IncludeExpander extends InputStream {
  /** Maximum size of a configuration with all included files. */
  static final long BYTES_MAX = 1L << 30;

  /** Maximum nesting depth, as in Kea. */
  private static final int DEPTH_MAX = 10;

  private static final int FILES_MAX = 10_000;
  private static final int DIRECTIVE_BYTES_MAX = 8 << 10;
  private static final Pattern INCLUDE =
      Pattern.compile("\\?\\s*include\\s*\"([^\"\n]+)\"\\s*\\?>");

  private final Consumer<Path> onFile;
  private final Deque<OpenFile> including = new ArrayDeque<>();
  // By line of the output. Each included file starts and ends with a line of its own.
  private final NavigableMap<Integer, Location> origins = new TreeMap<>();
  private final Optional<String> encodingProblem;
  private OpenFile current;
  private int outputLine = 1;
  private int fileCount;
  private long totalBytes;
  private State state = State.JSON;
  private boolean isAfterComma;

  private enum State {
    JSON,
    STRING,
    ESCAPE,
    LINE_COMMENT,
    BLOCK_COMMENT
  }

  /** Reports an include or comment that cannot be processed. The message has the location. */
  static final class ExpansionException extends IOException {
    final boolean isSyntaxError;

    ExpansionException(String message, boolean isSyntaxError) {
      super(message);
      this.isSyntaxError = isSyntaxError;
    }
  }

  private record Location(Path file, int line) {
    @Override
    public String toString() {
      return file + ":" + line;
    }
  }

  /** Opens the file. The listener receives each file before it is opened, even a missing one. */
  IncludeExpander(Path file, Consumer<Path> onFile) throws IOException {
    this.onFile = onFile;
    current = open(file, file.toString());
    origins.put(outputLine, current.location());
    encodingProblem = FileSignature.problem(current.buffer);
  }

  /** Says why the top-level file is not plain text, which explains a syntax error. */
  Optional<String> encodingProblem() {
    return encodingProblem;
  }

  /** Maps a line of the output, from 1, to its original file and line. */
  String locate(int line) {
    Map.Entry<Integer, Location> start =
        Objects.requireNonNull(origins.floorEntry(Math.max(1, line)));
    return start.getValue().file() + ":" + (start.getValue().line() + line - start.getKey());
  }

  private OpenFile open(Path file, String location) throws IOException {
    onFile.accept(file);
    fileCount++;
    if (Files.isDirectory(file)) {
      throw new ExpansionException(
          location + ": is a directory (expected a kea-dhcp6 configuration file)", false);
    }
    InputStream in = Files.newInputStream(file);
    try {
      return new OpenFile(file, in);
    } catch (IOException e) {
      in.close();
      throw e;
    }
  }

  // The inherited method would hide an exception after the first byte.
  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    for (int count = 0; count < length; count++) {
      int next = read();
      if (next < 0) {
        return count == 0 ? -1 : count;
      }
      into[offset + count] = (byte) next;
    }
    return length;
  }

  @Override
  public int read() throws IOException {
    int next = current.next();
    if (++totalBytes > BYTES_MAX) {
      throw new ExpansionException(
          current.path
              + ": the configuration is too large (expected at most "
              + BYTES_MAX
              + " bytes with its included files)",
          false);
    }
    int output = next < 0 ? endFile() : translate(next);
    if (output == '\n') {
      outputLine++;
    }
    return output;
  }

  private int translate(int next) throws IOException {
    return switch (state) {
      case JSON -> translateJson(next);
      case STRING ->
          next == '"'
              ? enter(State.JSON, next)
              : enter(next == '\\' ? State.ESCAPE : State.STRING, next);
      case ESCAPE -> enter(State.STRING, next);
      case LINE_COMMENT -> next == '\n' ? enter(State.JSON, next) : ' ';
      case BLOCK_COMMENT -> {
        if (next == '*' && current.skip('/')) {
          state = State.JSON;
        }
        yield next == '\n' ? next : ' ';
      }
    };
  }

  private int enter(State next, int output) {
    state = next;
    return output;
  }

  private int translateJson(int next) throws IOException {
    if (next == '\n') {
      return next;
    }
    if (next == ' ' || next == '\t' || next == '\r' || (next == ',' && isAfterComma)) {
      return ' ';
    }
    if (next == '#' || (next == '/' && current.skip('/'))) {
      return enter(State.LINE_COMMENT, ' ');
    }
    if (next == '/' && current.skip('*')) {
      return enter(State.BLOCK_COMMENT, ' ');
    }
    if (next == '<' && current.peek() == '?') {
      return include();
    }
    isAfterComma = next == ',';
    return next == '"' ? enter(State.STRING, next) : next;
  }

  private int endFile() throws IOException {
    if (state == State.BLOCK_COMMENT) {
      throw new ExpansionException(
          current.location() + ": not JSON: the file ends in a comment (expected */)", true);
    }
    if (including.isEmpty()) {
      return -1;
    }
    current.in.close();
    return continueIn(including.pop());
  }

  private int continueIn(OpenFile file) {
    current = file;
    origins.put(outputLine + 1, file.location());
    return enter(State.JSON, '\n');
  }

  private int include() throws IOException {
    Location start = current.location();
    String name = readDirective(start);
    String location = start + ": <?include \"" + name + "\"?>";
    including.push(current);
    try {
      Path file = current.path.resolveSibling(name).normalize();
      if (including.stream().anyMatch(outer -> outer.path.equals(file))) {
        throw new ExpansionException(
            location
                + ": the file includes itself, directly or through other files; remove the circular include",
            true);
      }
      if (including.size() > DEPTH_MAX || fileCount >= FILES_MAX) {
        throw new ExpansionException(
            "%s: too many included files (expected at most %s levels of nesting and %s files in total)"
                .formatted(location, DEPTH_MAX, FILES_MAX),
            false);
      }
      return continueIn(open(file, location));
    } catch (NoSuchFileException e) {
      throw new ExpansionException(
          "%s: no such file %s (relative paths are resolved against the directory of %s)"
              .formatted(location, e.getMessage(), start.file()),
          false);
    } catch (FileSystemException | InvalidPathException e) {
      throw new ExpansionException(location + ": " + e, false);
    }
  }

  private String readDirective(Location start) throws IOException {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    while (text.size() < DIRECTIVE_BYTES_MAX && current.peek() >= 0) {
      int next = current.next();
      text.write(next);
      if (next == '>') {
        Matcher include = INCLUDE.matcher(text.toString(StandardCharsets.UTF_8));
        if (include.matches()) {
          return include.group(1);
        }
      }
    }
    throw new ExpansionException(
        start + ": invalid directive (expected <?include \"FILE\"?>)", true);
  }

  @Override
  public void close() throws IOException {
    current.in.close();
    for (OpenFile outer : including) {
      outer.in.close();
    }
  }

  /** Reads one file with a lookahead of one byte, and counts its lines. */
  private static final class OpenFile {
    private static final int BUFFER_BYTES = 8 << 10;

    private final Path path;
    private final InputStream in;
    private byte[] buffer;
    private int position;
    private int line = 1;

    OpenFile(Path path, InputStream in) throws IOException {
      this.path = path;
      this.in = in;
      buffer = in.readNBytes(BUFFER_BYTES);
      if (new String(buffer, StandardCharsets.ISO_8859_1)
          .startsWith(FileSignature.BYTE_ORDER_MARK)) {
        position = FileSignature.BYTE_ORDER_MARK.length();
      }
    }

    Location location() {
      return new Location(path, line);
    }

    int peek() throws IOException {
      if (position == buffer.length) {
        buffer = in.readNBytes(BUFFER_BYTES);
        position = 0;
      }
      return position < buffer.length ? buffer[position] & 0xff : -1;
    }

    int next() throws IOException {
      int next = peek();
      position += next < 0 ? 0 : 1;
      line += next == '\n' ? 1 : 0;
      return next;
    }

    boolean skip(char expected) throws IOException {
      return peek() == expected && next() >= 0;
    }
  }
}
