package bindery.kea.ha;

import bindery.tls.FileChangeStamp;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supplies a value loaded from files, such as a TLS context, and reloads it when a call finds that
 * the files have changed. If reloading fails, it logs the error once and keeps the previous value.
 * Thread-safe.
 */
final class ReloadingSupplier<T> implements Supplier<T> {
  private static final Logger LOG = LoggerFactory.getLogger(ReloadingSupplier.class);

  interface Loader<T> {
    T load() throws IOException;
  }

  private final Path[] files;
  private final Loader<T> loader;

  @GuardedBy("this") private String changeToken;

  @GuardedBy("this") private T value;

  ReloadingSupplier(List<Path> files, Loader<T> loader) throws IOException {
    this.files = files.toArray(new Path[0]);
    this.loader = loader;
    changeToken = FileChangeStamp.of(this.files);
    value = loader.load();
  }

  @Override
  public synchronized T get() {
    String currentToken = FileChangeStamp.of(files);
    if (!currentToken.equals(changeToken)) {
      changeToken = currentToken;
      try {
        value = loader.load();
        LOG.info("event=kea_tls_files_read reloaded the TLS files for Kea: {}", List.of(files));
      } catch (IOException e) {
        LOG.error(
            "event=kea_tls_files_refused cannot load the changed TLS files for Kea, keeping the"
                + " previous ones: {}",
            e.getMessage());
      }
    }
    return value;
  }
}
