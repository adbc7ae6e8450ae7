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

  /** The owner's grant replaces what a guest wrote before the cluster knew that grant. */
  OWNER_FIRST,
  /** A guest may not make this change; see {@link GuestRule}. */
  REFUSED_GUEST,
  /** The update is older than a stored state that its server may never have seen. */
  OLDER_THAN_UNSEEN,
  STALE;

  boolean applies() {
    return this == NEWEST || this == NEWEST_CORRECTION || overrules();
  }

  /** Returns true if the update wins, but not by its CLT. */
  boolean overrules() {
    return this == CURRENT_STATE || this == CORRECTION || this == OWNER_FIRST;
  }

  /**
   * Returns true if the update has lost, and is no evidence that its source has the stored lease.
   */
  boolean isDisregarded() {
    return this == REFUSED_GUEST || this == OLDER_THAN_UNSEEN;
  }

  boolean isCorrection() {
    return this == CORRECTION || this == NEWEST_CORRECTION || this == REFUSED_CORRECTION;
  }
}
