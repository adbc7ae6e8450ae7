package bindery.store.apply.lease;

/** States whether a lease update wins, and why. {@link LeaseArbiter} decides it. */
enum Verdict {
  /** The update wins by its CLT, or by a tie-break. */
  NEWEST,

  /** The update wins only because it is the server's current state. */
  CURRENT_STATE,

  /** The update corrects the stored version. Its CLT does not show when the server changed. */
  CORRECTION,

  /** The put corrects the stored version, and is the newest anyway. */
  NEWEST_CORRECTION,

  /** The correction expects another version, changes nothing, or concerns another source. */
  REFUSED_CORRECTION,

  /** The server reports an expiry only because its clock is ahead. */
  EARLY_EXPIRY,

  /** The put is an old copy of a lease that a correction ended in favour of a newer one. */
  SUPERSEDED,

  STALE;

  boolean applies() {
    return this == NEWEST || this == NEWEST_CORRECTION || overrules();
  }

  /** Returns true if the update wins, but not by its CLT. */
  boolean overrules() {
    return this == CURRENT_STATE || this == CORRECTION;
  }

  boolean isCorrection() {
    return this == CORRECTION || this == NEWEST_CORRECTION || this == REFUSED_CORRECTION;
  }
}
