package bindery.node.config;

import java.util.ArrayList;
import java.util.List;

/**
 * Generates the commented sample configuration file from the declared options, so that none can be
 * missing. Each value is commented out and shows the default, or else an example.
 */
public final class SampleConfig {
  private static final int WIDTH = 100;

  private SampleConfig() {}

  public static String generate() {
    StringBuilder out = new StringBuilder();
    out.append(
        """
        # Configuration of a Bindery node. Every option is listed, commented out, with its default value
        # or an example.
        # Each option can also be set by a flag (--leasequery-data-timeout 30s) or an environment variable
        # (BINDERY_LEASEQUERY_DATA_TIMEOUT=30s). Flags override variables, and variables override this file.
        # Durations: 500ms, 30s, 5m, 24h, 7d. Sizes: 64KiB, 512MiB, 1GiB.
        # To check a file without starting the node: bindery node --check --config FILE
        """);
    String section = "";
    for (Setting<?> setting : NodeSettings.all()) {
      int dot = setting.key().indexOf('.');
      String prefix = dot < 0 ? "" : setting.key().substring(0, dot);
      String name = setting.key().substring(dot + 1);
      String indent = dot < 0 ? "" : "  ";
      out.append('\n');
      if (!prefix.isEmpty() && !prefix.equals(section)) {
        out.append(prefix).append(":\n");
      }
      section = prefix;
      wrap(setting.help(), WIDTH - indent.length() - 2)
          .forEach(line -> out.append(indent).append("# ").append(line).append('\n'));
      if (setting.defaultText() == null) {
        out.append(indent).append("# No default; an example:\n");
      }
      out.append(indent)
          .append('#')
          .append(name)
          .append(": ")
          .append(quoted(setting.example()))
          .append('\n');
    }
    return out.toString();
  }

  private static List<String> wrap(String text, int width) {
    List<String> lines = new ArrayList<>();
    StringBuilder line = new StringBuilder();
    for (String word : List.of(text.split(" ", -1))) {
      if (!line.isEmpty() && line.length() + 1 + word.length() > width) {
        lines.add(line.toString());
        line.setLength(0);
      }
      if (!line.isEmpty()) {
        line.append(' ');
      }
      line.append(word);
    }
    lines.add(line.toString());
    return lines;
  }

  /** Quotes a value that YAML would not read as a string. */
  private static String quoted(String example) {
    boolean structured =
        example.startsWith("{") || (example.startsWith("[") && example.endsWith("]"));
    return !structured && example.indexOf(':') >= 0 ? '"' + example + '"' : example;
  }
}
