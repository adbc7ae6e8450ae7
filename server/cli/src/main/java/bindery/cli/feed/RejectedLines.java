package bindery.cli.feed;

import bindery.feeder.FeedEntry.LineRange;
import bindery.feeder.FeedTracker.RejectListener;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Collects the messages about input lines that were rejected or had warnings. Thread-safe. */
final class RejectedLines implements RejectListener {
  /** The most rejects that are kept; further ones are only counted, by the caller. */
  static final int REJECTS_MAX = 100;

  private static final int WARNINGS_MAX = 20;

  @GuardedBy("this") private final List<String> lines = new ArrayList<>();

  @GuardedBy("this") private final List<String> warnings = new ArrayList<>();

  /** Adds a warning. Warnings have their own limit, so that they cannot hide a reject. */
  synchronized void warn(LineRange location, String message) {
    if (warnings.size() < WARNINGS_MAX) {
      warnings.add(location + ": " + message);
    } else if (warnings.size() == WARNINGS_MAX) {
      warnings.add("further warnings are counted but not shown");
    }
  }

  @Override
  public void rejected(LineRange location, String lease, String reason) {
    add(location + ": " + reason);
  }

  synchronized void add(String line) {
    if (lines.size() < REJECTS_MAX) {
      lines.add(line);
    } else if (lines.size() == REJECTS_MAX) {
      lines.add("further rejected lines are counted but not shown");
    }
  }

  /** Returns the warnings, then the rejects, each in the order in which they were added. */
  synchronized List<String> lines() {
    return Stream.concat(warnings.stream(), lines.stream()).toList();
  }
}
