package bindery.node.config;

import bindery.base.FileStamp;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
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

  FileStamp stamp() {
    return file == null ? FileStamp.MISSING : FileStamp.of(file);
  }
}
