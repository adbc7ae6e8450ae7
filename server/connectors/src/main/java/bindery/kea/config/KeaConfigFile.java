package bindery.kea.config;

import bindery.kea.syntax.KeaFormatException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Parses Kea's configuration file whenever it or an included file changes. The file need not exist
 * yet. Not thread-safe.
 */
final class KeaConfigFile {
  private static final Duration RETRY_DELAY = Duration.ofMinutes(1);

  private final Path file;
  private final Cooldown retry;
  private final Map<Path, Map<String, Object>> attributes = new HashMap<>();
  private Optional<Exception> failure = Optional.empty();

  KeaConfigFile(Path file, LongSupplier nanoClock) {
    this.file = file;
    retry = new Cooldown(nanoClock);
  }

  /** Returns the configuration if it has changed since the last call and can be parsed. */
  Optional<KeaConfig> readIfChanged() {
    boolean isRetryDue = failure.isPresent() && !hasSyntaxError() && retry.isOver();
    if (!isRetryDue
        && !attributes.isEmpty()
        && attributes.entrySet().stream()
            .allMatch(last -> last.getValue().equals(stat(last.getKey())))) {
      return Optional.empty();
    }
    attributes.clear();
    failure = Optional.empty();
    try {
      // The attributes are read first, so that a concurrent change is noticed.
      return Optional.of(
          KeaConfigParser.parseFile(
              file, path -> attributes.putIfAbsent(path, stat(path)), KeaConfigParser.SUBNETS_MAX));
    } catch (IOException | KeaFormatException e) {
      failure = Optional.of(e);
      retry.start(RETRY_DELAY);
      return Optional.empty();
    }
  }

  /** Makes the next call read the file, even if it has not changed. */
  void invalidate() {
    attributes.clear();
  }

  // Unlike the modification time, ctime also shows a restored copy and new permissions.
  private static Map<String, Object> stat(Path path) {
    try {
      return Files.readAttributes(path, "unix:ctime,size,ino");
    } catch (IOException e) {
      return Map.of();
    }
  }

  /** Returns when the files last changed before they were read, in milliseconds since 1970. */
  long changedMillis() {
    return attributes.values().stream()
        .mapToLong(each -> each.get("ctime") instanceof FileTime time ? time.toMillis() : 0)
        .max()
        .orElse(0);
  }

  boolean hasSyntaxError() {
    return failure.filter(KeaSyntaxException.class::isInstance).isPresent();
  }

  /** Returns why the last read failed. */
  Optional<String> error() {
    return failure.map(
        e ->
            e.getMessage()
                + (e instanceof NoSuchFileException ? ": no such file" : "")
                + (e instanceof AccessDeniedException ? ": permission denied" : ""));
  }
}
