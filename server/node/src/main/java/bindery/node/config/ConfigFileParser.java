package bindery.node.config;

import bindery.base.NameSuggester;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;

/**
 * Parses a YAML configuration file into unvalidated strings by option key. Values are validated
 * later, in the same way as flags and environment variables.
 */
final class ConfigFileParser {
  private static final long SIZE_MAX_BYTES = 1L << 20;

  private static final YAMLMapper MAPPER =
      YAMLMapper.builder(
              YAMLFactory.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build())
          .build();

  private final Path file;
  private final ConfigProblems problems;
  private final Map<String, String> values = new LinkedHashMap<>();
  private final Map<String, Setting<?>> settings = new LinkedHashMap<>();
  // Keys without a value, which Jackson reports as an empty string.
  private final Set<String> blankKeys = new HashSet<>();

  private ConfigFileParser(Path file, List<Setting<?>> known, ConfigProblems problems) {
    this.file = file;
    this.problems = problems;
    known.forEach(setting -> settings.put(setting.key(), setting));
  }

  /** Returns the values by key. Unreadable entries are added to {@code problems} and omitted. */
  static Map<String, String> read(Path file, List<Setting<?>> known, ConfigProblems problems) {
    ConfigFileParser reader = new ConfigFileParser(file, known, problems);
    reader.read();
    return reader.values;
  }

  private void read() {
    @Nullable JsonNode root;
    try {
      if (Files.size(file) > SIZE_MAX_BYTES) {
        problems.add(file + ": the file is larger than 1 MiB (expected a YAML configuration file)");
        return;
      }
      String text = decode(Files.readAllBytes(file));
      root = readDocument(text);
      findBlankKeys(text);
    } catch (JsonProcessingException e) {
      problems.add(file + describe(e));
      return;
    } catch (IOException e) {
      problems.add(file + ": cannot read the file: " + describeIoError(e));
      return;
    }
    if (root == null || root.isMissingNode() || root.isNull()) {
      return;
    }
    if (!root.isObject()) {
      problems.add(file + ": expected options as KEY: VALUE lines");
      return;
    }
    root.properties().forEach(entry -> readEntry(entry.getKey(), entry.getValue()));
  }

  // Jackson reports the last good token and the parser's context. SnakeYAML knows the problem
  // itself.
  private static String describe(JsonProcessingException e) {
    if (e.getCause() instanceof MarkedYAMLException yaml && yaml.getProblemMark() != null) {
      String problem = String.valueOf(yaml.getProblem());
      String location = ", " + position(yaml.getProblemMark()) + ": ";
      if (problem.contains("(TAB)")) {
        return location + "tab character found (expected YAML, which is indented with spaces)";
      }
      String context =
          yaml.getContext() == null || yaml.getContextMark() == null
              ? ""
              : ", " + yaml.getContext() + " from " + position(yaml.getContextMark());
      return location + firstLine(problem) + context + " (expected YAML)";
    }
    JsonLocation jsonLocation = e.getLocation();
    String location =
        jsonLocation == null
            ? ""
            : ", line " + jsonLocation.getLineNr() + " column " + jsonLocation.getColumnNr();
    return location + ": " + firstLine(e.getOriginalMessage()) + " (expected YAML)";
  }

  private static String position(Mark mark) {
    return "line " + (mark.getLine() + 1) + " column " + (mark.getColumn() + 1);
  }

  /** Decodes UTF-8, or UTF-16 with a byte order mark (YAML 1.2, section 5.2). */
  private static String decode(byte[] bytes) throws CharacterCodingException {
    boolean hasByteOrderMark = bytes.length > 1 && (bytes[0] & bytes[1] & 0xfe) == 0xfe;
    return (hasByteOrderMark ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8)
        .newDecoder()
        .decode(ByteBuffer.wrap(bytes))
        .toString();
  }

  /** Parses the file's only document; returns null if there is none. */
  private @Nullable JsonNode readDocument(String text) throws IOException {
    try (JsonParser parser = MAPPER.createParser(text)) {
      JsonNode first = MAPPER.readTree(parser);
      if (parser.nextToken() != null) {
        problems.add(
            file
                + ", line "
                + parser.currentTokenLocation().getLineNr()
                + ": a second YAML document starts here (expected only one); remove the --- line"
                + " above it");
      }
      return first;
    }
  }

  private void findBlankKeys(String text) throws IOException {
    int[] characters = text.codePoints().toArray();
    try (JsonParser parser = MAPPER.createParser(text)) {
      for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
        if (token == JsonToken.VALUE_STRING && parser.getText().isEmpty()) {
          long offset = parser.currentTokenLocation().getCharOffset();
          boolean isQuoted =
              offset < characters.length && "\"'".indexOf(characters[Math.toIntExact(offset)]) >= 0;
          String path = parser.getParsingContext().pathAsPointer().toString();
          if (!isQuoted && !path.isEmpty()) {
            blankKeys.add(path.substring(1).replace('/', '.'));
          }
        }
      }
    }
  }

  private boolean isBlank(String key, JsonNode value) {
    return value.isNull() || blankKeys.contains(key);
  }

  private String describeIoError(IOException e) {
    if (Files.isDirectory(file)) {
      return "it is a directory";
    }
    if (e instanceof NoSuchFileException) {
      return "no such file";
    }
    if (e instanceof AccessDeniedException) {
      return "permission denied";
    }
    return e instanceof CharacterCodingException
        ? "it is not valid UTF-8"
        : String.valueOf(e.getMessage());
  }

  private void readEntry(String key, JsonNode value) {
    Setting<?> setting = settings.get(key);
    if (setting != null) {
      readValue(setting, value);
    } else if (isSection(key)) {
      // A section with all of its lines commented out is blank, not an object.
      if (!value.isObject() && !isBlank(key, value)) {
        problems.add(
            "%s: %s: %s (expected a section that contains options such as %s)"
                .formatted(file, key, value, firstOptionIn(key)));
      }
      value.properties().forEach(entry -> readEntry(key + "." + entry.getKey(), entry.getValue()));
    } else {
      problems.add(
          file
              + ": unknown option "
              + key
              + NameSuggester.nearest(key, settings.keySet())
                  .map(name -> " (did you mean " + name + "?)")
                  .orElse(" (bindery node --print-sample lists all options)"));
    }
  }

  private boolean isSection(String key) {
    return settings.keySet().stream().anyMatch(option -> option.startsWith(key + "."));
  }

  private String firstOptionIn(String section) {
    return settings.keySet().stream()
        .filter(option -> option.startsWith(section + "."))
        .findFirst()
        .orElse(section);
  }

  private void readValue(Setting<?> setting, JsonNode value) {
    String key = setting.key();
    boolean hasValidShape =
        switch (setting.type().shape()) {
          case SCALAR -> value.isValueNode();
          case LIST, OBJECTS -> value.isValueNode() || value.isArray();
          case MAP -> value.isValueNode() || value.isObject();
        };
    if (!hasValidShape) {
      problems.add(
          file + ": " + key + ": " + value + " (expected " + setting.type().expected() + ")");
      return;
    }
    if (isBlank(key, value)) {
      return;
    }
    StringJoiner joined = new StringJoiner(",");
    if (setting.type().shape() == SettingType.Shape.OBJECTS && value.isArray()) {
      joined.add(value.toString()); // as JSON
    } else if (value.isObject()) {
      value.properties().forEach(e -> joined.add(e.getKey() + "=" + e.getValue().asText()));
    } else if (value.isArray()) {
      value.forEach(element -> joined.add(element.asText()));
    } else {
      joined.add(value.asText());
    }
    // An empty list counts as unset; an empty string is validated like any other value.
    if (value.isValueNode() || !value.isEmpty()) {
      values.put(key, joined.toString());
    }
  }

  private static String firstLine(String text) {
    int end = text.indexOf('\n');
    return end < 0 ? text : text.substring(0, end);
  }
}
