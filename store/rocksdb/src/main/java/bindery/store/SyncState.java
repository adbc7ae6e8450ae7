package bindery.store;

import bindery.log.v1.Settings;
import bindery.log.v1.Source;
import bindery.store.model.ClusterTime;
import bindery.store.model.SourceMode;
import bindery.store.source.Completeness;
import bindery.store.source.SourceSilence;
import java.util.List;

/**
 * Indicates whether the sources have completed their first sync, and therefore whether an empty
 * answer can be trusted.
 */
public enum SyncState {
  /** Nothing was ever committed. Every query is terminated. */
  NEVER_FED,
  /** The only source's first sync is still running. Every query is terminated. */
  FIRST_SYNC,
  /** An additional source is in its first sync. Queries with an empty answer are terminated. */
  LATER_FIRST_SYNC,
  /** A first sync ended incomplete. Queries with an empty answer are terminated. */
  PARTLY_FED,
  /** The store has everything the feeders sent. */
  FED;

  /**
   * Derives the state from the sources that are not yet complete. Once any source is complete, an
   * incomplete one that has been idle past {@code source-silent-after} is considered abandoned and
   * ignored.
   */
  static SyncState of(List<Source> sources, Settings settings, ClusterTime time) {
    boolean fed = sources.stream().anyMatch(source -> Completeness.of(source) == Completeness.FED);
    List<Source> unfed =
        sources.stream()
            .filter(source -> Completeness.of(source) != Completeness.FED)
            .filter(source -> !fed || !SourceSilence.isIdle(source, settings, time))
            .toList();
    boolean syncing = unfed.stream().anyMatch(SourceMode::isResyncing);
    if (unfed.stream().anyMatch(source -> Completeness.of(source) == Completeness.PARTLY_FED)) {
      return PARTLY_FED;
    }
    if (fed) {
      return syncing ? LATER_FIRST_SYNC : FED;
    }
    return syncing ? FIRST_SYNC : NEVER_FED;
  }
}
