package bindery.kea.config;

import bindery.base.FileStamp;
import bindery.kea.syntax.KeaFormatException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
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
  private final Map<Path, FileStamp> stamps = new HashMap<>();
  private Optional<Exception> failure = Optional.empty();

  KeaConfigFile(Path file, LongSupplier nanoClock) {
    this.file = file;
    retry = new Cooldown(nanoClock);
  }

  /** Returns the configuration if it has changed since the last call and can be parsed. */
  Optional<KeaConfig> readIfChanged() {
    boolean isRetryDue = failure.isPresent() && !hasSyntaxError() && retry.isOver();
    if (!isRetryDue
        && !stamps.isEmpty()
        && stamps.entrySet().stream()
            .allMatch(last -> last.getValue().equals(FileStamp.of(last.getKey())))) {
      return Optional.empty();
    }
    stamps.clear();
    failure = Optional.empty();
    try {
      return Optional.of(
          KeaConfigParser.parseFile(
              file,
              path -> stamps.putIfAbsent(path, FileStamp.of(path)),
              KeaConfigParser.SUBNETS_MAX));
    } catch (IOException | KeaFormatException e) {
      failure = Optional.of(e);
      retry.start(RETRY_DELAY);
      return Optional.empty();
    }
  }

  /** Makes the next call read the file, even if it has not changed. */
  void invalidate() {
    stamps.clear();
  }

  /** Returns when the files last changed before they were read, in milliseconds since 1970. */
  long changedMillis() {
    return stamps.values().stream().mapToLong(FileStamp::changedMillis).max().orElse(0);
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
