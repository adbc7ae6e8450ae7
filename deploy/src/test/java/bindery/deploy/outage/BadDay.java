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
 * @param seed also decides which customers vanish
 */
record BadDay(long seed, Setup setup, List<Feature> features, List<BadDayEvent> events) {
  /** The numbers of the router's customer-facing ports. */
  static final List<Integer> PORTS = List.of(1, 2);

  /** The name of the day that every build runs. Generated days are named by their seeds. */
  static final String FIXED = "fixed";

  /** The name of the day on which only the feeder fails, for longer than a lease lasts. */
  static final String FEEDER_STOPPED = "feeder-stopped";

  // Five and the number of setups have no common divisor, so 20 consecutive days have each pair.
  private static final List<BadDayEvent> FIRST_EVENTS =
      List.of(
          BadDayEvent.FEEDER_OUTLIVES_KEA,
          BadDayEvent.MOVE_AFTER_LONG_OVERLAP,
          BadDayEvent.COPY_WAITS_DURING_REBOOT,
          BadDayEvent.IMPORT,
          BadDayEvent.LONG_FEEDER_OUTAGE);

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
    List<BadDayEvent> events = new ArrayList<>();
    BadDayEvent first = FIRST_EVENTS.get(Math.floorMod(seed, FIRST_EVENTS.size()));
    if (first.appliesTo(setup)) {
      events.add(first);
      if (first.movesKea() && random.nextInt(3) == 0) {
        events.add(BadDayEvent.MOVE_BACK);
      }
    }
    for (int left = random.nextInt(2, 4) - events.size(); left > 0; left--) {
      List<BadDayEvent> possible =
          Stream.of(BadDayEvent.values())
              .filter(event -> !FIRST_EVENTS.contains(event) && event != BadDayEvent.MOVE_BACK)
              .filter(event -> event.appliesTo(setup) && events.stream().allMatch(event::canFollow))
              .toList();
      if (!possible.isEmpty()) {
        events.add(possible.get(random.nextInt(possible.size())));
      }
    }
    List<Feature> features =
        Stream.of(Feature.values())
            .filter(feature -> random.nextBoolean() || isNeeded(feature, first))
            .toList();
    return new BadDay(seed, setup, features, List.copyOf(events));
  }

  // The day FEEDER_STOPPED already has this outage with equal lifetimes.
  private static boolean isNeeded(Feature feature, BadDayEvent first) {
    return feature == Feature.MIXED_LIFETIMES && first == BadDayEvent.LONG_FEEDER_OUTAGE;
  }

  /** Returns the number of hosts on which Kea runs at some time of the day. */
  int hostCount() {
    return events.stream().anyMatch(BadDayEvent::needsSpareHost) ? 2 : setup.serverCount();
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
    return "%s with %s: %s".formatted(setup, features, events);
  }
}
