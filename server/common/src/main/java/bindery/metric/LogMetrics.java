package bindery.metric;

import bindery.logging.ProcessLog;
import java.util.List;

/** Exports how many log lines this process has dropped. */
public final class LogMetrics {
  private LogMetrics() {}

  public static void register(CallbackMetrics metrics) {
    metrics.counters(
        "log_dropped_lines",
        "Log lines that were dropped because standard error was blocked or could not be written.",
        List.of("kind"),
        callback -> {
          callback.call((double) ProcessLog.droppedQueryLines(), "query");
          callback.call((double) ProcessLog.droppedOtherLines(), "other");
        });
  }
}
