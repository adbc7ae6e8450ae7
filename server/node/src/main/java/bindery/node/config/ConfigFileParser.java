package bindery.node.config;

import bindery.base.NameSuggester;
import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/**
 * Maps the values of a {@link YamlFile} to unvalidated strings by option key. Values are validated
 * later, in the same way as flags and environment variables.
 */
final class ConfigFileParser {
  private final Path file;
  private final ConfigProblems problems;
  private final Map<String, String> values = new LinkedHashMap<>();
  private final Map<String, Setting<?>> settings = new LinkedHashMap<>();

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
    JsonNode root;
    try {
      root = YamlFile.read(file).root();
    } catch (ConfigException e) {
      e.problems().forEach(problems::add);
      return;
    }
    if (root.isNull()) {
      return;
    }
    if (!root.isObject()) {
      problems.add(file + ": expected options as KEY: VALUE lines");
      return;
    }
    root.properties().forEach(entry -> readEntry(entry.getKey(), entry.getValue()));
  }

  private void readEntry(String key, JsonNode value) {
    Setting<?> setting = settings.get(key);
    if (setting != null) {
      readValue(setting, value);
    } else if (isSection(key)) {
      // A section with all of its lines commented out is blank, not an object.
      if (!value.isObject() && !value.isNull()) {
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
    if (value.isNull()) {
      return;
    }
    StringJoiner joined = new StringJoiner(",");
    if (setting.type().shape() == SettingType.Shape.OBJECTS && value.isArray()) {
      joined.add(value.toString()); // as JSON
    } else if (value.isObject()) {
      value.properties().forEach(e -> joined.add(e.getKey() + "=" + e.getValue().asText("")));
    } else if (value.isArray()) {
      value.forEach(element -> joined.add(element.asText("")));
    } else {
      joined.add(value.asText());
    }
    // An empty list counts as unset; an empty string is validated like any other value.
    if (value.isValueNode() || !value.isEmpty()) {
      values.put(key, joined.toString());
    }
  }
}
