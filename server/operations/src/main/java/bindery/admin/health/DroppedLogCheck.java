package bindery.admin.health;

import bindery.util.Plural;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.Optional;

/** Warns for 15 minutes after it finds that the node has dropped more log lines. Thread-safe. */
public final class DroppedLogCheck {
  private static final Duration WARNING_TIME = Duration.ofMinutes(15);

  @GuardedBy("this") private long lines;

  @GuardedBy("this") private long changedNanos;

  /** Takes the number of lines dropped since the start, and the monotonic time. */
  public synchronized Optional<HealthCheck> run(long droppedLines, long nowNanos) {
    if (droppedLines > lines) {
      lines = droppedLines;
      changedNanos = nowNanos;
    }
    if (lines == 0 || nowNanos - changedNanos >= WARNING_TIME.toNanos()) {
      return Optional.empty();
    }
    return Optional.of(
        HealthCheck.warning(
            HealthCheck.CheckType.LOG,
            "the node has dropped "
                + Plural.of(lines, "log line")
                + " since it started, because it could not write them; check journald and its disk"));
  }
}
