package bindery.raft;

import bindery.model.FileShortage;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The report that the replica cannot go on, which names its data folder: made once, and never while
 * it is being closed. Any thread.
 */
final class Fatal {
  private static final Logger LOG = LoggerFactory.getLogger(Fatal.class);

  private final String data;
  private final Consumer<String> told;
  private final AtomicBoolean over = new AtomicBoolean();
  private volatile Runnable first = () -> {};

  Fatal(Path data, Consumer<String> told) {
    this.data = data.toString();
    this.told = told;
  }

  /** What is to be done before anybody is told; must not block. */
  void before(Runnable action) {
    first = action;
  }

  /** Tells the reason, if it is the first. */
  void report(String reason) {
    if (over.compareAndSet(false, true)) {
      first.run();
      String text = reason + where(reason);
      LOG.error("event=replica-failed {}", text);
      told.accept(text);
    }
  }

  /** Tells the reason with its cause, if it is the first. */
  void report(String reason, Throwable cause) {
    if (over.compareAndSet(false, true)) {
      first.run();
      String text = reason + where(reason + cause);
      LOG.error("event=replica-failed {}", text, cause);
      told.accept(withRemedy(text + ": " + cause, cause));
    }
  }

  // Whichever part opens the next file meets the shortage.
  private static String withRemedy(String text, Throwable cause) {
    return FileShortage.isCauseOf(cause) && !text.contains(FileShortage.REMEDY)
        ? text + "; " + FileShortage.REMEDY
        : text;
  }

  private String where(String text) {
    return text.contains(data) ? "" : " (data folder " + data + ")";
  }

  /** From now on nothing is told: the replica is being closed. */
  void disarm() {
    over.set(true);
  }
}
