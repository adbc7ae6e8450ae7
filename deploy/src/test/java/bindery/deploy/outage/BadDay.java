package bindery.deploy.outage;

import bindery.deploy.testbed.network.Haproxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Describes one day of {@code deploy/fault days}: the deployment, and what goes wrong in it.
 *
 * <p>Each day has two or three events from {@code BadDayEvent}, which a seed selects. Most days
 * begin with a failover, a move, a copy of Kea's host, an import or a long outage of the feeders.
 * Any 20 consecutive seeds have each such event at least three times.
 *
 * <p>A second host's clock is right, three minutes ahead or three minutes behind. The seed also
 * selects the optional parts of the deployment, such as HAProxy, and a router that must keep its
 * routes all day.
 *
 * @param seed also decides which customers vanish
 */
record BadDay(long seed, Setup setup, List<Feature> features, List<BadDayEvent> events) {
  /** The numbers of the router's customer-facing ports. */
  static final List<Integer> PORTS = List.of(1, 2);

  /** The name of the day that every build runs. Generated days are named by their seeds. */
  static final String FIXED = "fixed";

  /** The name of the day on which only the feeder fails, for longer than a lease lasts. */
  static final String FEEDER_STOPPED = "feeder-stopped";

  /** Whether days skip the backup, and run as few nodes as they can, to save CPU time. */
  static final boolean IS_QUICK = Boolean.getBoolean("fault.quick");

  // Five and the number of setups have no common divisor, so 20 consecutive days have each pair.
  private static final List<List<BadDayEvent>> OPENINGS =
      List.of(
          List.of(BadDayEvent.FEEDER_OUTLIVES_KEA),
          List.of(BadDayEvent.MOVE_AFTER_LONG_OVERLAP),
          List.of(BadDayEvent.LOAD_TEST_ON_COPY, BadDayEvent.COPY_WAITS_DURING_REBOOT),
          List.of(BadDayEvent.IMPORT, BadDayEvent.SPARE_WITH_OLDER_FILE),
          List.of(BadDayEvent.LONG_FEEDER_OUTAGE, BadDayEvent.MOVE_BY_ROUTERS));

  // Less than half of the shortest lifetime, so that a renewal has a later CLT on either host.
  private static final List<Duration> SECOND_CLOCK_ERRORS =
      List.of(Duration.ZERO, Duration.ofMinutes(3), Duration.ofMinutes(-3));

  /** The optional parts of a deployment. About half of the generated days have each. */
  enum Feature {
    /** The nodes have {@code reads: bounded} and {@code max-staleness: unlimited}. */
    STALE_READS,
    /** Routers also query through a {@link Haproxy}. */
    HAPROXY,
    /** The shared network has a subnet without a relay address, which Kea's answers omit. */
    OVERFLOW_SUBNET,
    /** One router runs all day, and is judged after each event. */
    RUNNING_ROUTER,
    /** A third of the customers have a much shorter lifetime than the others. */
    MIXED_LIFETIMES
  }

  /** The Kea servers and their feeders. */
  enum Setup {
    KEA_CSV,
    KEA_CSV_WITH_CONTROL_SOCKET,
    KEA_HA,
    KEA_HA_PAIR;

    boolean usesHaHook() {
      return this == KEA_HA || this == KEA_HA_PAIR;
    }

    int serverCount() {
      return this == KEA_HA_PAIR ? 2 : 1;
    }
  }

  static BadDay named(String name) {
    List<Feature> features =
        List.of(Feature.HAPROXY, Feature.OVERFLOW_SUBNET, Feature.RUNNING_ROUTER);
    return switch (name) {
      case FIXED ->
          new BadDay(
              0,
              Setup.KEA_CSV,
              features,
              List.of(
                  BadDayEvent.PREFIX_LENGTH_CHANGES,
                  BadDayEvent.KEA_LOSES_POWER,
                  BadDayEvent.CLUSTER_OUTAGE));
      case FEEDER_STOPPED ->
          new BadDay(0, Setup.KEA_CSV, features, List.of(BadDayEvent.LONG_FEEDER_OUTAGE));
      default -> generate(Long.parseLong(name));
    };
  }

  /**
   * Chooses two or three different events. Consecutive seeds use the setups in turn, and also the
   * events that can only begin a day.
   */
  static BadDay generate(long seed) {
    // Unlike Random, this gives unrelated first values for consecutive seeds.
    SplittableRandom random = new SplittableRandom(seed);
    Setup setup = Setup.values()[Math.floorMod(seed, Setup.values().length)];
    List<BadDayEvent> events = new ArrayList<>(OPENINGS.get(Math.floorMod(seed, OPENINGS.size())));
    events.removeIf(event -> !event.appliesTo(setup));
    int count = Math.max(random.nextInt(2, 4), events.size() + 1);
    if (events.stream().anyMatch(BadDayEvent::movesKea) && random.nextInt(3) == 0) {
      events.add(BadDayEvent.MOVE_BACK);
    }
    for (int left = count - events.size(); left > 0; left--) {
      List<BadDayEvent> possible =
          Stream.of(BadDayEvent.values())
              .filter(event -> OPENINGS.stream().noneMatch(opening -> opening.contains(event)))
              .filter(event -> event != BadDayEvent.MOVE_BACK)
              .filter(event -> event.appliesTo(setup) && events.stream().allMatch(event::canFollow))
              .toList();
      if (!possible.isEmpty()) {
        events.add(possible.get(random.nextInt(possible.size())));
      }
    }
    List<Feature> features =
        Stream.of(Feature.values())
            .filter(feature -> random.nextBoolean() || isNeeded(feature, events))
            .toList();
    return new BadDay(seed, setup, features, List.copyOf(events));
  }

  private static boolean isNeeded(Feature feature, List<BadDayEvent> events) {
    return switch (feature) {
      // The day FEEDER_STOPPED already has this outage with equal lifetimes.
      case MIXED_LIFETIMES -> events.contains(BadDayEvent.LONG_FEEDER_OUTAGE);
      case RUNNING_ROUTER -> events.stream().anyMatch(BadDayEvent::hasConflictingGrants);
      default -> false;
    };
  }

  /**
   * Returns how far the clock of a single server's second host is ahead. The setups of an opening
   * have different errors, which rotate every 20 seeds.
   */
  Duration secondClockError() {
    long round = seed / ((long) OPENINGS.size() * Setup.values().length);
    long turn = seed % Setup.values().length + seed % OPENINGS.size() + round;
    return events.stream().anyMatch(BadDayEvent::hasConflictingGrants)
        ? SECOND_CLOCK_ERRORS.get(Math.floorMod(turn, SECOND_CLOCK_ERRORS.size()))
        : Duration.ZERO;
  }

  /** Returns the number of hosts on which Kea runs at some time of the day. */
  int hostCount() {
    return events.stream().anyMatch(BadDayEvent::needsSpareHost) ? 2 : setup.serverCount();
  }

  boolean hasSingleNode() {
    return IS_QUICK
        && !events.contains(BadDayEvent.LEADER_LOSES_POWER)
        && !events.contains(BadDayEvent.ONLY_ONE_NODE_RETURNS);
  }

  /** Returns the shortest valid lifetime that customers get. */
  Duration shortestLifetime() {
    return has(Feature.MIXED_LIFETIMES) ? BadDayKeaConfig.SHORT_LIFETIME : BadDayKeaConfig.LIFETIME;
  }

  boolean has(Feature feature) {
    return features.contains(feature);
  }

  @Override
  public String toString() {
    long minutes = secondClockError().toMinutes();
    return "%s with %s: %s".formatted(setup, features, events)
        + (minutes == 0 ? "" : ", second clock %+d min".formatted(minutes));
  }
}
