package bindery.store.model;

import java.util.function.Predicate;

/**
 * Names the rules that depend on the cluster level. An applier reads them once for each log entry.
 *
 * <p><b>At the newest level, every predicate is true, except {@link #namesFormerBindings}.</b> To
 * learn what the store does today, read each call as true and skip the other branch.
 *
 * <p>Replicas of different versions must compute the same rows, so a rule never changes once its
 * level is released. A correction is a new rule of the next level.
 *
 * <p>The methods form one table, ordered by level. Each decides one thing, so several can have the
 * same level.
 *
 * @param level the cluster level; 0 before the first entry
 * @param limits {@link EntryLimits#NONE} at the levels that enforce none
 */
public record LevelRules(long level, EntryLimits limits) {

  public LevelRules {
    limits = level >= 2 ? limits : EntryLimits.NONE;
  }

  /** Returns the rules of a level, with the standard limits. */
  public static LevelRules of(long level) {
    return new LevelRules(level, EntryLimits.STANDARD);
  }

  /** Returns the level that introduced a rule, such as {@code LevelRules::storesMarks}. */
  public static int firstLevelThat(Predicate<LevelRules> rule) {
    for (int level = 1; level <= Byte.MAX_VALUE; level++) {
      if (rule.test(of(level))) {
        return level;
      }
    }
    throw new IllegalArgumentException("no level has this rule");
  }

  /** Returns the limit on the parts of all links, which is three times as high with batches. */
  public long linkPartsMax() {
    return limits.linkParts() * (changesLinksInBatches() ? 3L : 1L);
  }

  // Level 2.

  /** The link-address and the pools select a lease's link before the subnet id does. */
  public boolean prefersLinkAddress() {
    return level >= 2;
  }

  /** A command that puts a link can require that no other link has changed. */
  public boolean checksLinksChanged() {
    return level >= 2;
  }

  /** The number of sources is limited. */
  public boolean limitsSources() {
    return level >= 2;
  }

  /**
   * The store records when each feeder was last seen, and removes long silent ones for a new one.
   */
  public boolean evictsSilentFeeders() {
    return level >= 2;
  }

  // Level 3.

  /** Every tombstone names its former binding. History replaced that at the next level. */
  public boolean namesFormerBindings() {
    return level == 3;
  }

  // Level 4.

  /** Ended periods are stored, and each lease has the start of its period. */
  public boolean storesHistory() {
    return level >= 4;
  }

  /** An update that equals the stored lease is no change. */
  public boolean ignoresRepeatedUpdates() {
    return level >= 4;
  }

  /** Removing a source resets the markers of {@code CarriedIdTracker}. */
  public boolean resetsCarriedIds() {
    return level >= 4;
  }

  // Level 5.

  /**
   * A resync marks its leases apart from their bindings, so a node can replace unchanged exchanges.
   */
  public boolean storesMarks() {
    return level >= 5;
  }

  /** The store records whether a source has a long-running feeder. */
  public boolean storesLongRunning() {
    return level >= 5;
  }

  /** History has its own retention time, the setting {@code retain-history}. */
  public boolean acceptsRetainHistory() {
    return level >= 5;
  }

  /** A change of the access line ends a period, even if the relay-IDs and remote-IDs stay. */
  public boolean recordsLineChanges() {
    return level >= 5;
  }

  /** A history record names the source of each period. */
  public boolean recordsPeriodSource() {
    return level >= 5;
  }

  /** History records the times in which a source may have missed updates. */
  public boolean recordsSourceGaps() {
    return level >= 5;
  }

  /** A lease row names the source that holds the lease, if there is only one. */
  public boolean storesSourceInLeaseRow() {
    return level >= 5;
  }

  // Level 6.

  /**
   * Relay data belongs to the lease: a client has one binding for each of its lines on a link, and
   * one for its registered addresses. The last relay data outlasts a direct exchange.
   */
  public boolean storesLinePerLease() {
    return level >= 6;
  }

  /** An exchange can declare that its prefixes replace those of other lengths. */
  public boolean replacesOtherLengths() {
    return level >= 6;
  }

  /**
   * A lookup can be certain about a time that following feeders have confirmed. Otherwise all
   * history is unknown.
   */
  public boolean provesHistory() {
    return level >= 6;
  }

  /** The store counts the leases of each new source, so that a sweep can skip its scan. */
  public boolean countsLeases() {
    return level >= 6;
  }

  /** The interface-ids of links select a lease's link before the link-address does. */
  public boolean matchesInterfaceIds() {
    return level >= 6;
  }

  /** A tombstone keeps the relay data of its lease, in case the client returns. */
  public boolean keepsRelayDataInTombstones() {
    return level >= 6;
  }

  /**
   * The store records which feeders follow their servers, and up to when each has confirmed its
   * server's changes.
   */
  public boolean tracksCoverage() {
    return level >= 6;
  }

  /** The store records the clock that each feeder reports for its server. */
  public boolean recordsServerClocks() {
    return level >= 6;
  }

  /** A history record shows if its period ended at an unknown time between two others. */
  public boolean recordsUncertainEnds() {
    return level >= 6;
  }

  /** The store records the links on which each source has had leases. */
  public boolean recordsSourceLinks() {
    return level >= 6;
  }

  /** An operator can remove a feeder. */
  public boolean acceptsFeederRemoval() {
    return level >= 6;
  }

  /** A jump of cluster time is not trusted at first, and cluster time can be set back. */
  public boolean rewindsClusterTime() {
    return level >= 6;
  }

  /** A log entry can make all feeders resync. */
  public boolean acceptsForcedResync() {
    return level >= 6;
  }

  /**
   * A period ends when its feeder saw the end. Otherwise it ends at the CLT of a release or
   * decline, or else when the end is applied.
   */
  public boolean usesReportedEndTimes() {
    return level >= 6;
  }

  // Level 7.

  /** The store records each feeder's findings about its server. */
  public boolean storesFindings() {
    return level >= 7;
  }

  /**
   * Leases keep their server's times, and that server's clock decides which are live. A grant in
   * the future is no longer moved to cluster time.
   */
  public boolean followsServerClock() {
    return level >= 7;
  }

  /** A server's current state replaces a stored lease with a newer CLT. */
  public boolean followsServerOrder() {
    return level >= 7;
  }

  /** A lease is on the link that both its subnet id and its own address or prefix select. */
  public boolean followsServerSubnet() {
    return level >= 7;
  }

  /** An update removes a stored hardware address that may be that of the lease's former client. */
  public boolean dropsInheritedHardwareAddress() {
    return level >= 7;
  }

  /** The store records when each long-running feeder first opened a session. */
  public boolean recordsLiveSince() {
    return level >= 7;
  }

  /** The result of a stale copy has the CLT of the later grant that it lost to. */
  public boolean reportsNewerClt() {
    return level >= 7;
  }

  /** A binding can move to a line on which its client has only expired leases. */
  public boolean movesOntoExpiredLeases() {
    return level >= 7;
  }

  /** An old update sets a binding's CLT back no further than to that of its newest lease. */
  public boolean keepsCltOfNewestLease() {
    return level >= 7;
  }

  /** A period expires by its server's clock, instead of by cluster time. */
  public boolean expiresPeriodsByServerClock() {
    return level >= 7;
  }

  /** A new MAC address or host name starts a new period. */
  public boolean recordsDetailChanges() {
    return level >= 7;
  }

  /** A client's first line on a link is recorded as an update, instead of as a move. */
  public boolean recordsFirstLineAsUpdate() {
    return level >= 7;
  }

  /** History does not record an end reason that the feeder has only assumed. */
  public boolean checksAssumedEndReasons() {
    return level >= 7;
  }

  // Level 8.

  /** An expiry that a server reports only because its clock is ahead does not end the lease. */
  public boolean ignoresEarlyExpiry() {
    return level >= 8;
  }

  /** A feeder can ask for conflicts, and correct a lease whose stored version is unchanged. */
  public boolean acceptsCorrections() {
    return level >= 8;
  }

  /** A server's current state never replaces what another feeder has written during the resync. */
  public boolean keepsUpdatesDuringResync() {
    return level >= 8;
  }

  /** A copy of an older grant that has expired does not protect the stored lease from the sweep. */
  public boolean sweepsDespiteExpiredCopy() {
    return level >= 8;
  }

  /** A sweep of more than half of a source waits for approval, and not only one of all leases. */
  public boolean holdsSweepOfMajority() {
    return level >= 8;
  }

  /**
   * If a server's clock is ahead, the age of its last clock report is also measured by the members'
   * clocks. The report can then become overdue while cluster time stalls.
   */
  public boolean timesLeadsByMembersClocks() {
    return level >= 8;
  }

  /**
   * The first report after a server's clock was uncertain counts as a step of that clock, so that
   * subscribers reload their leases.
   */
  public boolean recordsClockConfirmations() {
    return level >= 8;
  }

  /** One entry can change many links. */
  public boolean changesLinksInBatches() {
    return level >= 8;
  }

  /** The purge keeps the leases of a silent source, even if it never sent heartbeats. */
  public boolean keepsLeasesOfAnySilentSource() {
    return level >= 8;
  }

  /**
   * The purge and the count of a sweep treat a lease as live if it has expired only by a server's
   * clock that is ahead.
   */
  public boolean keepsLeasesExpiredByFastClock() {
    return level >= 8;
  }

  /**
   * While a client holds a lease, a history lookup ignores the gaps of sources that do not hold it.
   * This is safe because history records conflicting grants from those sources.
   */
  public boolean trustsHoldersOwnSources() {
    return level >= 8;
  }

  /** History records a grant that lost to another source's client. */
  public boolean recordsContradictingGrants() {
    return level >= 8;
  }

  // Level 9.

  /** An exchange ends each period of a lease's history only once. */
  public boolean endsPeriodOnce() {
    return level >= 9;
  }

  /** A backdated renewal continues a period that its own exchange has restarted. */
  public boolean continuesRestartedPeriod() {
    return level >= 9;
  }

  /** A backdated grant is recorded in the middle of its possible times, instead of at the first. */
  public boolean centersBackdatedGrants() {
    return level >= 9;
  }

  /** A history record names every source that held the lease. */
  public boolean recordsAllSources() {
    return level >= 9;
  }

  /** A copy of a grant that a correction has ended does not restore the lease. */
  public boolean keepsCorrectedEnds() {
    return level >= 9;
  }

  /**
   * A sweep stays on hold until it is approved, or its leases have returned or expired. A prefix on
   * hold ends if it lies inside a later grant.
   */
  public boolean keepsHolds() {
    return level >= 9;
  }

  /** A binding's row shows whether a lease was granted after its CLT. */
  public boolean flagsGrantsAfterClt() {
    return level >= 9;
  }

  /**
   * A put that replaces the prefixes of other lengths at its address ends all of them, except those
   * that the same exchange grants.
   */
  public boolean replacesUnlessGranted() {
    return level >= 9;
  }

  /**
   * A link change scans only the links that may lose leases, and does not restart the scans of
   * earlier changes.
   */
  public boolean rehomesSelectively() {
    return level >= 9;
  }

  /** A tombstone shows that a correction ended the lease because its client has a newer one. */
  public boolean marksSupersededLeases() {
    return level >= 9;
  }

  /** History records the last contact of a source that is removed. */
  public boolean recordsLastContactAtRemoval() {
    return level >= 9;
  }

  /** The store records the outliers of each link. */
  public boolean recordsOutliers() {
    return level >= 9;
  }

  // Level 10.

  /**
   * A hold does not stop the confirmations of its source. Instead, the holder of each lease on hold
   * is certain only up to its CLT.
   */
  public boolean doubtsLeasesOnHold() {
    return level >= 10;
  }

  /**
   * If a live lease goes to another client while a feeder is closing a gap, the former holder is
   * certain only up to the start of that gap.
   */
  public boolean doubtsHolderReplacedAfterGap() {
    return level >= 10;
  }

  /** A session can be a guest's, or ask that its resync puts all omitted leases on hold. */
  public boolean acceptsGuests() {
    return level >= 10;
  }

  /**
   * An older version overrules neither a lease on hold nor what a guest wrote, and the end of an
   * older grant does not overrule a newer grant.
   */
  public boolean protectsUnseenGrants() {
    return level >= 10;
  }

  /**
   * What another feeder wrote is not in the future merely because the sender's clock is behind,
   * unless the update has just happened.
   */
  public boolean distrustsOldRowsOfSlowClocks() {
    return level >= 10;
  }

  // Level 11.

  /** The store records each guest's clock, and converts the guest's times to its owner's clock. */
  public boolean convertsGuestTimes() {
    return level >= 11;
  }

  /**
   * A lease is disputed whenever a server and the cluster disagree about its end or its holder.
   * Otherwise a takeover makes the whole source unknown from the guest's first refused change.
   */
  public boolean disputesEachLease() {
    return level >= 11;
  }

  /** While a source has two hosts, an old row does not undo a recorded Release. */
  public boolean protectsUnseenReleases() {
    return level >= 11;
  }

  /** An approved sweep keeps the leases on hold that their server has in an older version. */
  public boolean sparesOlderVersions() {
    return level >= 11;
  }

  /**
   * The store records the host of each feeder, and the host that has lost a name. A hold follows
   * whenever a host that has served clients leaves the source.
   */
  public boolean tracksHosts() {
    return level >= 11;
  }
}
