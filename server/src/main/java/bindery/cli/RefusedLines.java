package bindery.cli;

import bindery.feeder.FeedEntry.Lines;
import bindery.feeder.FeedTally.Rejects;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Collects the messages about input lines that were rejected or had warnings. Thread-safe. */
final class RefusedLines implements Rejects {
  /** How many are kept; beyond that they are counted elsewhere. */
  static final int KEPT_MAX = 100;

  private static final int WARNINGS_MAX = 20;

  @GuardedBy("this") private final List<String> lines = new ArrayList<>();

  @GuardedBy("this") private final List<String> warnings = new ArrayList<>();

  /** Adds a warning. Warnings have their own limit, so that they cannot hide a reject. */
  synchronized void warn(Lines at, String message) {
    if (warnings.size() < WARNINGS_MAX) {
      warnings.add(at + ": " + message);
    } else if (warnings.size() == WARNINGS_MAX) {
      warnings.add("further warnings are counted only");
    }
  }

  @Override
  public void rejected(Lines at, String lease, String reason) {
    add(at + ": " + reason);
  }

  /** One more. */
  synchronized void add(String line) {
    if (lines.size() < KEPT_MAX) {
      lines.add(line);
    } else if (lines.size() == KEPT_MAX) {
      lines.add("further rejects are counted only");
    }
  }

  /** Returns the warnings, then the rejects, each in the order in which they were added. */
  synchronized List<String> lines() {
    return Stream.concat(warnings.stream(), lines.stream()).toList();
  }
}
