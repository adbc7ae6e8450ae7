package bindery.store.apply.diagnostics;

import bindery.store.model.SourceObservation;

/** Counts how many of the last 1,000 to 2,000 events matched a condition. Not thread-safe. */
final class RollingRatio {
  /** The number of events that are dropped at a time. */
  static final int WINDOW = 1_000;

  private long matched;
  private long total;
  private long previousMatched;
  private long previousTotal;

  void add(boolean matches) {
    if (total == WINDOW) {
      previousMatched = matched;
      previousTotal = total;
      matched = 0;
      total = 0;
    }
    total++;
    if (matches) {
      matched++;
    }
  }

  SourceObservation.Ratio ratio() {
    return new SourceObservation.Ratio(previousMatched + matched, previousTotal + total);
  }
}
