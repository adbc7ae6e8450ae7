package bindery.store.model;

import bindery.log.v1.FeederOrBuilder;
import bindery.log.v1.Source;
import bindery.log.v1.SourceOrBuilder;

/** Reads from a stored source what kind of feeders it has, and whether they are resyncing. */
public final class SourceMode {
  private SourceMode() {}

  /** Returns true if a feeder of the source has sent heartbeats or declared itself long-running. */
  public static boolean isLongRunning(Source source) {
    return source.getFollows() || source.getLongRunning();
  }

  /** Returns true if the feeder follows its server and confirms history. */
  public static boolean followsServer(FeederOrBuilder feeder) {
    return feeder.hasCoverage();
  }

  public static boolean hasFollowingFeeder(Source source) {
    return source.getFeedersList().stream().anyMatch(SourceMode::followsServer);
  }

  public static boolean isResyncing(SourceOrBuilder source) {
    for (int i = 0; i < source.getFeedersCount(); i++) {
      if (source.getFeedersOrBuilder(i).getSyncOpen()) {
        return true;
      }
    }
    return false;
  }
}
