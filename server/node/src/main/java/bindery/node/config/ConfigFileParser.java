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
  /**
   * One option in a file.
   *
   * @param text the value as a flag would have it
   * @param origin names the file and the key, for error messages
   */
  record Value(JsonNode node, String text, String origin) {}

  /** Says what to do about each option or section that an earlier version had. */
  private static final Map<String, String> REMOVED_OPTIONS =
      Map.of(
          "join",
          "delete that line, because a node without data always waits to join",
          "kea-ha",
          "run the service bindery-kea-ha on Kea's host instead, and delete this section; see"
              + " docs/kea.md");

  private final String origin;
  private final ConfigProblems problems;
  private final Map<String, Value> values = new LinkedHashMap<>();
  private final Map<String, Setting<?>> settings = new LinkedHashMap<>();

  private ConfigFileParser(String origin, List<Setting<?>> known, ConfigProblems problems) {
    this.origin = origin;
    this.problems = problems;
    known.forEach(setting -> settings.put(setting.key(), setting));
  }

  /** Returns the values by key. Unreadable entries are added to {@code problems} and omitted. */
  static Map<String, Value> read(Path file, List<Setting<?>> known, ConfigProblems problems) {
    try {
      return read(YamlFile.read(file).root(), file.toString(), known, problems);
    } catch (ConfigException e) {
      e.problems().forEach(problems::add);
      return Map.of();
    }
  }

  /** Does the same for a part of a file, which {@code origin} names. */
  static Map<String, Value> read(
      JsonNode options, String origin, List<Setting<?>> known, ConfigProblems problems) {
    if (!options.isObject() && !options.isNull()) {
      problems.add(origin + ": expected options as KEY: VALUE lines");
    }
    ConfigFileParser reader = new ConfigFileParser(origin, known, problems);
    options.properties().forEach(entry -> reader.readEntry(entry.getKey(), entry.getValue()));
    return reader.values;
  }

  private void readEntry(String key, JsonNode value) {
    Setting<?> setting = settings.get(key);
    String removal = REMOVED_OPTIONS.get(key.split("\\.", 2)[0]);
    if (setting != null) {
      readValue(setting, value);
    } else if (isSection(key)) {
      // A section with all of its lines commented out is blank, not an object.
      if (!value.isObject() && !value.isNull()) {
        problems.add(
            "%s: %s: %s (expected a section that contains options such as %s)"
                .formatted(origin, key, value, firstOptionIn(key)));
      }
      value.properties().forEach(entry -> readEntry(key + "." + entry.getKey(), entry.getValue()));
    } else if (removal != null) {
      // The sample files of earlier versions have a blank kea-ha section, which sets nothing.
      boolean isBlank =
          value.isNull() || (value.isObject() && value.valueStream().allMatch(JsonNode::isNull));
      if (!isBlank) {
        problems.add(
            "%s: the option %s was removed in version 3.0.0; %s".formatted(origin, key, removal));
      }
    } else {
      problems.add(
          origin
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
          origin + ": " + key + ": " + value + " (expected " + setting.type().expected() + ")");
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
      values.put(key, new Value(value, joined.toString(), origin + ": " + key));
    }
  }
}
