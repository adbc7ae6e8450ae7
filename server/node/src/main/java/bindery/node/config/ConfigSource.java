package bindery.node.config;

import bindery.base.FileStamp;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Holds a node's flags (by option key), environment and optional file, for reloading. */
public record ConfigSource(
    Map<String, String> flags, Map<String, String> environment, @Nullable Path file) {
  public ConfigSource {
    flags = Map.copyOf(flags);
    environment = Map.copyOf(environment);
  }

  public NodeConfig load() throws ConfigException {
    return NodeConfig.load(flags, environment, file);
  }

  boolean isFileMissing() {
    return file != null && !Files.exists(file);
  }

  FileStamp stamp() {
    return file == null ? FileStamp.MISSING : FileStamp.of(file);
  }
}
