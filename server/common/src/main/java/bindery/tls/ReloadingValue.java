package bindery.tls;

import bindery.base.FileStamp;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Holds a value that was loaded from files, and reloads it when their metadata changes. If that
 * fails, the previous value stays. Thread-safe.
 */
public final class ReloadingValue<T> {
  public interface Loader<T> {
    T load() throws IOException;
  }

  private final List<Path> files;
  private volatile T value;
  private volatile Optional<String> error = Optional.empty();

  @GuardedBy("this") private List<FileStamp> stamps;

  @GuardedBy("this") private String loggedError = "";

  public ReloadingValue(List<Path> files, Loader<T> loader) throws IOException {
    this.files = List.copyOf(files);
    stamps = files.stream().map(FileStamp::of).toList();
    value = loader.load();
  }

  public T get() {
    return value;
  }

  /** Returns why the changed files cannot be loaded; empty if the value is current. */
  Optional<String> error() {
    return error;
  }

  /**
   * Reloads the value if a file has changed, and returns whether it did.
   *
   * @param isForced true to reload unchanged files too
   * @param errorLog receives an error once, when two checks in a row have found it. Files that are
   *     replaced one by one are briefly inconsistent
   */
  public synchronized boolean reloadIfChanged(
      boolean isForced, Loader<T> loader, Consumer<String> errorLog) {
    List<FileStamp> current = files.stream().map(FileStamp::of).toList();
    boolean isChanged = isForced || !current.equals(stamps);
    try {
      value = isChanged ? loader.load() : value;
      stamps = current;
      error = Optional.empty();
      loggedError = "";
      return isChanged;
    } catch (IOException | RuntimeException e) {
      String message = String.valueOf(e.getMessage());
      boolean persists = error.equals(Optional.of(message));
      error = Optional.of(message);
      if (persists && !loggedError.equals(message)) {
        loggedError = message;
        errorLog.accept(message);
      }
      return false;
    }
  }
}
