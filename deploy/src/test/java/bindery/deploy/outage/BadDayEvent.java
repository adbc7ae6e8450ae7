package bindery.deploy.outage;

import java.util.Set;

/**
 * Lists what can go wrong on a {@link BadDay}, and in which order. {@link BadDayRun} plays the
 * events. A failure lasts until the routers have booted, unless its description says otherwise.
 */
enum BadDayEvent {
  /** All nodes lose power, and return some minutes later. */
  CLUSTER_OUTAGE,
  /** All nodes lose power, and only one returns. */
  ONLY_ONE_NODE_RETURNS,
  LEADER_LOSES_POWER,
  /** Every Kea host loses power, with its feeders. */
  KEA_LOSES_POWER,
  PRIMARY_LOSES_POWER,
  NODE_CLOCKS_AHEAD,
  NODE_CLOCKS_BEHIND,
  KEA_CLOCK_AHEAD,
  KEA_CLOCK_BEHIND,
  /** Kea's host boots with a clock that is ahead, and corrects it within seconds. */
  KEA_BOOTS_AHEAD,
  /** Kea grants a lease while its clock is ahead, and is stopped before the clock is corrected. */
  KEA_STOPS_WHILE_AHEAD,
  STANDBY_CLOCK_AHEAD,
  FEEDERS_STOP,
  /**
   * The feeders return after more than the shortest lifetime. Every minute is judged, which needs a
   * healthy deployment.
   */
  LONG_FEEDER_OUTAGE,
  /** The feeders restart without their state directories. */
  FEEDERS_LOSE_STATE,
  /** A configuration without one subnet is saved, but Kea does not load it. */
  UNLOADED_CONFIGURATION,
  /** Kea restarts with each port of its shared network as a separate link. */
  SHARED_NETWORK_SPLIT,
  /** Kea starts without its lease file, and grants a lease before its feeder starts. */
  LEASE_FILE_LOST,
  /**
   * Kea restarts without its leases, and delegates larger prefixes from the same pools. Each
   * customer's new prefix contains another customer's old one.
   */
  PREFIX_LENGTH_CHANGES,
  /** The cluster is lost, and three new nodes are built from a snapshot. */
  RESTORE,
  /** Another feeder starts to report the same leases as a second source. */
  NEW_SOURCE,
  /** The feeders continue under a new source name, and nobody removes the old source. */
  RETIRED_SOURCE,
  /**
   * Kea crashes, and its feeder keeps running. The spare host starts Kea with the same leases, and
   * a feeder with the same name.
   */
  FEEDER_OUTLIVES_KEA,
  /** The spare host runs for more than a minute. Then Kea moves to it, and the old host stops. */
  MOVE_AFTER_LONG_OVERLAP,
  /** After a move, the new host stops, and Kea returns to the first one with its current leases. */
  MOVE_BACK,
  /**
   * A copy of Kea's host boots, and serves a few test clients. After more than a minute, the
   * original reboots. The copy runs for the rest of the day.
   */
  COPY_WAITS_DURING_REBOOT,
  /**
   * A copy of Kea's host serves many test clients, while production is quiet for a minute. Some get
   * a prefix that equals, contains or lies inside that of a present or later customer. Then both
   * hosts serve. The operator stops the copy, removes its feeder, and resyncs production.
   */
  LOAD_TEST_ON_COPY,
  /**
   * Kea's host loses power, and a running spare takes over with a file that is some minutes old. It
   * grants two prefixes again that its file lacks, one as part of a larger prefix.
   */
  SPARE_WITH_OLDER_FILE,
  /**
   * One router moves to a new host, which has an older file and grants two prefixes again. The old
   * host is quiet for a minute, and then serves the other router. Finally that router moves too,
   * the old host stops, and the operator reloads the new feeder.
   */
  MOVE_BY_ROUTERS,
  /**
   * The operator imports Kea's current lease file while the feeders run. A {@code kea-csv} feeder
   * has been reading an outdated file, because Kea's file has a new name. The operator restarts
   * that feeder after the import has been judged.
   */
  IMPORT;

  boolean appliesTo(BadDay.Setup setup) {
    return switch (this) {
      case PRIMARY_LOSES_POWER, STANDBY_CLOCK_AHEAD -> setup.serverCount() == 2;
      case LEASE_FILE_LOST -> setup.serverCount() == 1;
      default -> !(setsKeaClock() || needsSpareHost()) || setup.serverCount() == 1;
    };
  }

  /** Returns false if this event needs something that the earlier one has taken away. */
  boolean canFollow(BadDayEvent earlier) {
    return this != earlier
        && switch (earlier) {
          case ONLY_ONE_NODE_RETURNS ->
              this == KEA_LOSES_POWER || this == FEEDERS_STOP || setsNodeClocks();
          case KEA_LOSES_POWER, KEA_STOPS_WHILE_AHEAD -> affectsOnlyNodes();
          case FEEDERS_STOP, PRIMARY_LOSES_POWER, STANDBY_CLOCK_AHEAD ->
              affectsOnlyNodes() || this == KEA_LOSES_POWER || this == FEEDERS_STOP;
          case KEA_CLOCK_AHEAD, KEA_CLOCK_BEHIND -> !setsKeaClock();
          // The old source would still report the old prefixes, and reported prefixes may nest.
          case RETIRED_SOURCE -> this != PREFIX_LENGTH_CHANGES;
          default -> true;
        };
  }

  /** Returns true if Kea moves to another host with all its leases. */
  boolean movesKea() {
    return this == FEEDER_OUTLIVES_KEA || this == MOVE_AFTER_LONG_OVERLAP || this == MOVE_BACK;
  }

  boolean needsSpareHost() {
    return movesKea() || hasConflictingGrants() || this == COPY_WAITS_DURING_REBOOT;
  }

  /** Returns true if two hosts grant overlapping prefixes to different clients. */
  boolean hasConflictingGrants() {
    return this == LOAD_TEST_ON_COPY || this == SPARE_WITH_OLDER_FILE || this == MOVE_BY_ROUTERS;
  }

  private boolean setsKeaClock() {
    return Set.of(KEA_CLOCK_AHEAD, KEA_CLOCK_BEHIND, KEA_BOOTS_AHEAD, KEA_STOPS_WHILE_AHEAD)
        .contains(this);
  }

  private boolean setsNodeClocks() {
    return this == NODE_CLOCKS_AHEAD || this == NODE_CLOCKS_BEHIND;
  }

  private boolean affectsOnlyNodes() {
    return setsNodeClocks()
        || Set.of(CLUSTER_OUTAGE, ONLY_ONE_NODE_RETURNS, LEADER_LOSES_POWER, RESTORE)
            .contains(this);
  }
}
