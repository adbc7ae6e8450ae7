package bindery.raft.model;

import bindery.base.FileShortage;
import bindery.store.model.StoreDamagedException;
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
  private volatile Consumer<StoreDamagedException> onDamage = damage -> {};

  public FatalErrorReporter(Path dataDirectory, Consumer<String> onFatal) {
    this.dataDirectory = dataDirectory.toString();
    this.onFatal = onFatal;
  }

  /** Sets an action that runs before the error is reported. It must not block. */
  public void runBeforeReport(Runnable action) {
    beforeReport = action;
  }

  /** Sets an action that runs before an error is reported whose cause is a damaged store. */
  public void runOnDamage(Consumer<StoreDamagedException> action) {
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
      StoreDamagedException.find(cause).ifPresent(onDamage);
      String text = reason + directorySuffix(reason + cause);
      LOG.error(
          "event=replica-failed {}; replication cannot continue, so this node exits", text, cause);
      onFatal.accept(withRemedy(text + ": " + cause, cause));
    }
  }

  private static String withRemedy(String text, Throwable cause) {
    if (StoreDamagedException.find(cause).isPresent()) {
      return text
          + "; the node fetches a copy of another member's store when it starts again; if none is intact, restore a snapshot";
    }
    // A lack of file descriptors can surface in any component.
    return FileShortage.isCauseOf(cause) && !text.contains(FileShortage.REMEDY)
        ? text + "; " + FileShortage.REMEDY
        : text;
  }

  private String directorySuffix(String text) {
    return text.contains(dataDirectory) ? "" : " (data directory " + dataDirectory + ")";
  }

  /** Returns true once the replica has failed or is closing. */
  public boolean isStopping() {
    return isDone.get();
  }

  /** Suppresses all further reports, because the replica is closing. */
  public void disarm() {
    isDone.set(true);
  }
}
