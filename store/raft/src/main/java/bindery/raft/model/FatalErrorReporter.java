package bindery.raft.model;

import bindery.model.FileShortage;
import bindery.store.model.StoreException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the first fatal error of a replica to the log and to a callback. The message names the
 * data directory. Errors during shutdown are ignored. Thread-safe.
 */
public final class FatalErrorReporter {
  private static final Logger LOG = LoggerFactory.getLogger(FatalErrorReporter.class);

  private final String dataDirectory;
  private final Consumer<String> onFatal;
  private final AtomicBoolean isDone = new AtomicBoolean();
  private volatile Runnable beforeReport = () -> {};
  private volatile Runnable onDamage = () -> {};

  public FatalErrorReporter(Path dataDirectory, Consumer<String> onFatal) {
    this.dataDirectory = dataDirectory.toString();
    this.onFatal = onFatal;
  }

  /** Sets an action that runs before the error is reported. It must not block. */
  public void runBeforeReport(Runnable action) {
    beforeReport = action;
  }

  /** Sets an action that runs before an error is reported whose cause is a damaged store. */
  public void runOnDamage(Runnable action) {
    onDamage = action;
  }

  public void report(String reason) {
    if (isDone.compareAndSet(false, true)) {
      beforeReport.run();
      String text = reason + directorySuffix(reason);
      LOG.error("event=replica-failed {}; replication cannot continue, so this node exits", text);
      onFatal.accept(text);
    }
  }

  public void report(String reason, Throwable cause) {
    if (isDone.compareAndSet(false, true)) {
      beforeReport.run();
      if (StoreException.isDamage(cause)) {
        onDamage.run();
      }
      String text = reason + directorySuffix(reason + cause);
      LOG.error(
          "event=replica-failed {}; replication cannot continue, so this node exits", text, cause);
      onFatal.accept(withRemedy(text + ": " + cause, cause));
    }
  }

  // A lack of file descriptors can surface in any component.
  private static String withRemedy(String text, Throwable cause) {
    return FileShortage.isCauseOf(cause) && !text.contains(FileShortage.REMEDY)
        ? text + "; " + FileShortage.REMEDY
        : text;
  }

  private String directorySuffix(String text) {
    return text.contains(dataDirectory) ? "" : " (data directory " + dataDirectory + ")";
  }

  /** Suppresses all further reports, because the replica is closing. */
  public void disarm() {
    isDone.set(true);
  }
}
