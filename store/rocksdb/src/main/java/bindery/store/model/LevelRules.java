package bindery.store.model;

/**
 * Names the rules that depend on the cluster level. An applier reads them once for each log entry.
 *
 * <p>Replicas of different versions must compute the same rows, so a rule never changes once its
 * level is released. A correction is a new rule of the next level.
 *
 * @param level the cluster level; 0 before the first entry
 * @param limits {@link EntryLimits#NONE} at the levels that enforce none
 */
public record LevelRules(long level, EntryLimits limits) {
  public static final int LEVEL_OF_LIMITS = 2;
  public static final int LEVEL_OF_ENDS = 3;
  public static final int LEVEL_OF_HISTORY = 4;
  public static final int LEVEL_OF_TIMELINE = 5;
  public static final int LEVEL_OF_MARKS = 5;
  public static final int LEVEL_OF_LINES = 6;
  public static final int LEVEL_OF_COVERAGE = 6;
  public static final int LEVEL_OF_REPAIRS = 6;
  public static final int LEVEL_OF_SERVER_ORDER = 7;
  public static final int LEVEL_OF_DOUBT = 8;
  public static final int LEVEL_OF_HOLDS = 9;

  public LevelRules {
    limits = level >= LEVEL_OF_LIMITS ? limits : EntryLimits.NONE;
  }

  /** Returns the rules of a level, with the standard limits. */
  public static LevelRules of(long level) {
    return new LevelRules(level, EntryLimits.STANDARD);
  }

  /** Sources and feeders are limited, and the store records when each feeder was last seen. */
  public boolean limitsFeeders() {
    return level >= LEVEL_OF_LIMITS;
  }

  /** The link-address and the pools select a lease's link before the subnet id does. */
  public boolean prefersLinkAddress() {
    return level >= LEVEL_OF_LIMITS;
  }

  /** A link's put can require that no other link has changed. */
  public boolean checksLinksChanged() {
    return level >= LEVEL_OF_LIMITS;
  }

  /** Every tombstone names its former binding. History replaced that at the next level. */
  public boolean namesFormerBindings() {
    return level == LEVEL_OF_ENDS;
  }

  /** Ended periods are stored, and each lease has the start of its period. */
  public boolean storesHistory() {
    return level >= LEVEL_OF_HISTORY;
  }

  /** An update that equals the stored lease is no change. */
  public boolean ignoresRepeatedUpdates() {
    return level >= LEVEL_OF_HISTORY;
  }

  /** Removing a source resets the markers of {@code CarriedIdTracker}. */
  public boolean resetsCarriedIds() {
    return level >= LEVEL_OF_HISTORY;
  }

  /**
   * History has its own retention time, and includes changes of the access line, the source of each
   * period and the gaps of sources.
   */
  public boolean storesTimeline() {
    return level >= LEVEL_OF_TIMELINE;
  }

  /**
   * A resync marks unchanged leases apart from their bindings, and a lease row names its source.
   */
  public boolean storesMarks() {
    return level >= LEVEL_OF_MARKS;
  }

  /** The store records whether a source has a long-running feeder. */
  public boolean storesLongRunning() {
    return level >= LEVEL_OF_MARKS;
  }

  /**
   * Relay data belongs to the lease: a client has one binding for each of its lines on a link, and
   * one for its registered addresses. The last relay data outlasts a direct exchange and the end of
   * the lease.
   */
  public boolean storesLinePerLease() {
    return level >= LEVEL_OF_LINES;
  }

  /** An exchange can declare that its prefixes replace those of other lengths. */
  public boolean replacesOtherLengths() {
    return level >= LEVEL_OF_LINES;
  }

  /**
   * History is certain only for the times that live feeders have confirmed. It records the true or
   * uncertain end of each period, late updates, and the links on which each source has leases.
   */
  public boolean provesHistory() {
    return level >= LEVEL_OF_COVERAGE;
  }

  /** A jump of cluster time is not trusted at first, and can be undone. A resync can be forced. */
  public boolean repairsItself() {
    return level >= LEVEL_OF_REPAIRS;
  }

  /** The store records each feeder's findings about its server, and since when it is live. */
  public boolean storesFindings() {
    return level >= LEVEL_OF_SERVER_ORDER;
  }

  /** The store counts the leases of each new source, so that a sweep can skip its scan. */
  public boolean countsLeases() {
    return level >= LEVEL_OF_COVERAGE;
  }

  /**
   * Leases keep their server's times, and that server's clock decides which are live. A grant in
   * the future is no longer moved to cluster time.
   */
  public boolean followsServerClock() {
    return level >= LEVEL_OF_SERVER_ORDER;
  }

  /**
   * A server's current state replaces a stored lease with a newer CLT, and an expired lease keeps
   * no binding from moving to its line.
   */
  public boolean followsServerOrder() {
    return level >= LEVEL_OF_SERVER_ORDER;
  }

  /** An expiry that a server reports only because its clock is ahead does not end the lease. */
  public boolean ignoresEarlyExpiry() {
    return level >= LEVEL_OF_DOUBT;
  }

  /** A feeder can ask for conflicts, and correct a lease whose stored version is unchanged. */
  public boolean acceptsCorrections() {
    return level >= LEVEL_OF_DOUBT;
  }

  /** A server's current state never replaces what another feeder has written during the resync. */
  public boolean keepsUpdatesDuringResync() {
    return level >= LEVEL_OF_DOUBT;
  }

  /** A copy of an older grant that has expired does not protect the stored lease from the sweep. */
  public boolean sweepsDespiteExpiredCopy() {
    return level >= LEVEL_OF_DOUBT;
  }

  /** A lease is on the link that both its subnet id and its own address or prefix select. */
  public boolean followsServerSubnet() {
    return level >= LEVEL_OF_SERVER_ORDER;
  }

  /**
   * A change of the MAC address, host name or relay data that a lookup shows starts a new period.
   */
  public boolean recordsDetailChanges() {
    return level >= LEVEL_OF_SERVER_ORDER;
  }

  /** History does not store an end reason that the feeder has only assumed. */
  public boolean omitsAssumedReasons() {
    return level >= LEVEL_OF_SERVER_ORDER;
  }

  /** An update removes a stored hardware address that may be that of the lease's former client. */
  public boolean dropsInheritedHardwareAddress() {
    return level >= LEVEL_OF_SERVER_ORDER;
  }

  /**
   * The purge and the count of a sweep ignore a server's lead, and the purge keeps the leases of a
   * silent source that never sent heartbeats.
   */
  public boolean keepsLeasesInDoubt() {
    return level >= LEVEL_OF_DOUBT;
  }

  /**
   * History records a grant that lost to another source's client. A holder without such a
   * contradiction needs only its own source's confirmation.
   */
  public boolean recordsContradictions() {
    return level >= LEVEL_OF_DOUBT;
  }

  /** A sweep of more than half of a source waits for approval, and not only one of all leases. */
  public boolean holdsSweepOfMajority() {
    return level >= LEVEL_OF_DOUBT;
  }

  /** While cluster time stalls, the members' clocks decide when a server's lead ends. */
  public boolean timesLeadsByMembersClocks() {
    return level >= LEVEL_OF_DOUBT;
  }

  /** The report that ends a doubt about a clock counts as a step, so that subscribers reload. */
  public boolean recordsClockConfirmations() {
    return level >= LEVEL_OF_DOUBT;
  }

  /** One entry can change many links. */
  public boolean changesLinksInBatches() {
    return level >= LEVEL_OF_DOUBT;
  }

  /** An exchange ends each period of a lease's history only once. */
  public boolean endsPeriodOnce() {
    return level >= LEVEL_OF_HOLDS;
  }

  /** A history record names every source that held the lease. */
  public boolean recordsAllSources() {
    return level >= LEVEL_OF_HOLDS;
  }

  /** A copy of a grant that a correction has ended does not restore the lease. */
  public boolean keepsCorrectedEnds() {
    return level >= LEVEL_OF_HOLDS;
  }

  /**
   * A sweep stays on hold until it is approved, or its leases have returned or expired. A prefix on
   * hold ends if it lies inside a later grant.
   */
  public boolean keepsHolds() {
    return level >= LEVEL_OF_HOLDS;
  }

  /** A binding's row shows whether a lease was granted after its CLT. */
  public boolean flagsGrantsAfterClt() {
    return level >= LEVEL_OF_HOLDS;
  }

  /** A put ends each prefix of another length that its exchange does not grant too. */
  public boolean replacesUnlessGranted() {
    return level >= LEVEL_OF_HOLDS;
  }

  /**
   * The store records the outliers of each link. A link change scans only the links that may lose
   * leases, and does not restart the scans of earlier changes.
   */
  public boolean rehomesSelectively() {
    return level >= LEVEL_OF_HOLDS;
  }

  /** Returns the limit on the parts of all links, which is three times as high with batches. */
  public long linkPartsMax() {
    return limits.linkParts() * (changesLinksInBatches() ? 3L : 1L);
  }

  /** The interface-ids of links select a lease's link before the link-address does. */
  public boolean matchesInterfaceIds() {
    return level >= LEVEL_OF_LINES;
  }
}
