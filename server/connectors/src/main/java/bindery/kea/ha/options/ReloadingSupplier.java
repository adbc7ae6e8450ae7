package bindery.kea.ha.options;

import bindery.tls.ReloadingValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Supplies a TLS context for Kea, and checks at each call whether its files have changed. */
final class ReloadingSupplier<T> implements Supplier<T> {
  private static final Logger LOG = LoggerFactory.getLogger(ReloadingSupplier.class);

  private final List<Path> files;
  private final ReloadingValue.Loader<T> loader;
  private final ReloadingValue<T> value;

  ReloadingSupplier(List<Path> files, ReloadingValue.Loader<T> loader) throws IOException {
    this.files = files;
    this.loader = loader;
    value = new ReloadingValue<>(files, loader);
  }

  @Override
  public T get() {
    if (value.reloadIfChanged(/* isForced= */ false, loader, ReloadingSupplier::logError)) {
      LOG.info("event=kea_tls_files_read reloaded the TLS files for Kea: {}", files);
    }
    return value.get();
  }

  private static void logError(String error) {
    LOG.error(
        "event=kea_tls_files_refused cannot load the changed TLS files for Kea, keeping the"
            + " previous ones: {}; fix the files",
        error);
  }
}
