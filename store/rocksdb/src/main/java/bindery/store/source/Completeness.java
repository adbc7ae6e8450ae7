package bindery.store.source;

import bindery.log.v1.SourceOrBuilder;

/**
 * Says whether the store has all leases of a source's server. {@link SourceRecord} lists the
 * transitions.
 */
public enum Completeness {
  /** The source has sent no lease, or its first resync is still open. */
  NEVER_FED,
  /** The stored leases are usable, but the server may have others. */
  PARTLY_FED,
  /** The server has no lease that the store lacks, as of the feeders' last items. */
  FED;

  public static Completeness of(SourceOrBuilder source) {
    if (source.getFed()) {
      return FED;
    }
    return source.getPartlyFed() ? PARTLY_FED : NEVER_FED;
  }
}
