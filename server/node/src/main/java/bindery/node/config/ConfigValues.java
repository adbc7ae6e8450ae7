package bindery.node.config;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Holds the parsed value of every node option. A flag takes precedence over the environment, then
 * the file, then the default.
 */
final class ConfigValues {
  private final Map<String, Object> values = new HashMap<>();
  private final Map<String, String> origins = new HashMap<>();
  private final Set<String> explicitKeys = new HashSet<>();

  private ConfigValues() {}

  /** Reads all options. An invalid one is added to {@code problems} and has no value. */
  static ConfigValues read(
      Map<String, String> flags,
      Map<String, String> environment,
      Map<String, ConfigFileParser.Value> fromFile,
      List<Setting<?>> settings,
      ConfigProblems problems) {
    ConfigValues result = new ConfigValues();
    for (Setting<?> setting : settings) {
      String flag = flags.get(setting.key());
      String variable = environment.get(setting.environmentVariable());
      ConfigFileParser.Value inFile = fromFile.get(setting.key());
      if (flag != null || variable != null || inFile != null) {
        result.explicitKeys.add(setting.key());
      }
      if (flag != null) {
        result.parse(setting, flag, setting.flag(), problems);
      } else if (variable != null) {
        result.parse(setting, variable, setting.environmentVariable(), problems);
      } else if (inFile != null) {
        result.parse(setting, inFile.text(), inFile.origin(), problems);
      } else if (setting.defaultText() != null) {
        result.parse(setting, setting.defaultText(), setting.key(), problems);
      }
    }
    return result;
  }

  private void parse(Setting<?> setting, String text, String origin, ConfigProblems problems) {
    origins.put(setting.key(), origin);
    try {
      values.put(setting.key(), setting.type().parser().apply(text.strip()));
    } catch (ConfigProblems.InvalidValueException e) {
      e.errors().forEach(error -> problems.add(origin + ": " + error));
    } catch (IllegalArgumentException e) {
      String reason = e.getMessage() == null ? "" : ", " + e.getMessage();
      problems.add(
          origin + ": \"" + text + "\"" + reason + " (expected " + setting.type().expected() + ")");
    }
  }

  /** Returns the value of an option that has a default, or throws {@link IllegalStateException}. */
  <T> T get(Setting<T> setting) {
    T value = find(setting);
    if (value == null) {
      throw new IllegalStateException("no value for " + setting.key());
    }
    return value;
  }

  boolean isSet(Setting<?> setting) {
    return explicitKeys.contains(setting.key());
  }

  /** Returns the flag, variable or file key that set the option, for error messages. */
  String origin(Setting<?> setting) {
    return origins.getOrDefault(setting.key(), setting.key());
  }

  @SuppressWarnings("unchecked") // each value was put by its own setting's parser
  <T> @Nullable T find(Setting<T> setting) {
    return (T) values.get(setting.key());
  }
}
