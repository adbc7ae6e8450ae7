package bindery.store.model;

import bindery.log.v1.Source;

/** Distinguishes sources that should always have a running feeder from one-time imports. */
public final class SourceMode {
  private SourceMode() {}

  /** Returns true if a feeder of the source has sent heartbeats or declared itself long-running. */
  public static boolean isLongRunning(Source source) {
    return source.getFollows() || source.getLongRunning();
  }
}
