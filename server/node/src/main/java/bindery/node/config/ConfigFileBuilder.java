package bindery.node.config;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Builds a node's configuration file from several sets of options, and validates it as the node
 * would. An error names the place that each value came from. A later value replaces an earlier one.
 */
public final class ConfigFileBuilder {
  private static final YAMLMapper YAML =
      YAMLMapper.builder()
          .disable(YAMLGenerator.Feature.WRITE_DOC_START_MARKER)
          .enable(YAMLGenerator.Feature.INDENT_ARRAYS_WITH_INDICATOR)
          .build();

  private final List<Setting<?>> settings = NodeSettings.all();
  private final ConfigProblems inputProblems = new ConfigProblems();
  private final Map<String, ConfigFileParser.Value> values = new HashMap<>();

  /** Sets options that are written as in a node's file. */
  public void setAll(JsonNode options, String origin) {
    values.putAll(ConfigFileParser.read(options, origin, settings, inputProblems));
  }

  /** Sets one option to a string, a list, a map or a {@link JsonNode}. */
  public void set(Setting<?> setting, Object value, String origin) {
    setAll(YAML.valueToTree(Map.of(setting.key(), value)), origin);
  }

  /** Returns an option's value as it was written, or a {@link MissingNode}. */
  public JsonNode get(Setting<?> setting) {
    ConfigFileParser.Value value = values.get(setting.key());
    return value == null ? MissingNode.getInstance() : value.node();
  }

  /** Validates the options. It reads no TLS file. */
  public NodeConfig build() throws ConfigException {
    ConfigProblems problems = new ConfigProblems();
    inputProblems.list().forEach(problems::add);
    ConfigValues parsed = ConfigValues.read(Map.of(), Map.of(), values, settings, problems);
    return NodeConfig.validate(parsed, Map.of(), true, problems);
  }

  /** Returns the file's text, with the options in the order of the sample file. */
  public String toYaml() {
    ObjectNode root = YAML.createObjectNode();
    for (Setting<?> setting : settings) {
      if (values.containsKey(setting.key())) {
        String[] path = setting.key().split("\\.", 2);
        ObjectNode section = path.length == 1 ? root : root.withObjectProperty(path[0]);
        section.set(path[path.length - 1], get(setting));
      }
    }
    try {
      return YAML.writeValueAsString(root);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("cannot write a tree of values as YAML", e);
    }
  }

  /** Validates a text that {@link #toYaml} has returned. */
  public static NodeConfig parse(String yaml) throws ConfigException, JsonProcessingException {
    ConfigFileBuilder builder = new ConfigFileBuilder();
    builder.setAll(YAML.readTree(yaml), "");
    return builder.build();
  }
}
