package bindery.node.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Holds a node's flags (by option key), environment and optional file, for reloading.
 *
 * @param plugin declares the options of the embedded feeder, and starts it
 */
public record ConfigSource(
    Map<String, String> flags,
    Map<String, String> environment,
    @Nullable Path file,
    FeederPlugin plugin) {
  public ConfigSource {
    flags = Map.copyOf(flags);
    environment = Map.copyOf(environment);
  }

  /** Creates the source of a node that cannot run a feeder. */
  public ConfigSource(
      Map<String, String> flags, Map<String, String> environment, @Nullable Path file) {
    this(flags, environment, file, FeederPlugin.NONE);
  }

  public NodeConfig load() throws ConfigException {
    return NodeConfig.load(flags, environment, file, plugin);
  }

  boolean isFileMissing() {
    return file != null && !Files.exists(file);
  }

  /**
   * Returns the file's modification time, size and readability, or empty if there is no file at the
   * moment.
   */
  Optional<String> fingerprint() {
    try {
      return file == null
          ? Optional.empty()
          : Optional.of(
              Files.getLastModifiedTime(file)
                  + " "
                  + Files.size(file)
                  + " "
                  + Files.isReadable(file));
    } catch (IOException e) {
      return Optional.empty(); // the file may be in the middle of being replaced
    }
  }
}
