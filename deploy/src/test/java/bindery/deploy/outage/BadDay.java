package bindery.deploy.outage;

import bindery.deploy.testbed.network.Haproxy;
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

  /** The optional parts of a deployment. Half of the generated days have each. */
  enum Feature {
    /** The nodes have {@code reads: bounded} and {@code max-staleness: unlimited}. */
    STALE_READS,
    /** Routers also query through a {@link Haproxy}. */
    HAPROXY,
    /** The shared network has a subnet without a relay address, which Kea's answers omit. */
    OVERFLOW_SUBNET,
    /** One router runs all day, and is judged after each event. */
    RUNNING_ROUTER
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

  /** Chooses two or three different events. Consecutive seeds use the setups in turn. */
  static BadDay generate(long seed) {
    // Unlike Random, this gives unrelated first values for consecutive seeds.
    SplittableRandom random = new SplittableRandom(seed);
    Setup setup = Setup.values()[Math.floorMod(seed, Setup.values().length)];
    List<BadDayEvent> events = new ArrayList<>();
    for (int left = random.nextInt(2, 4); left > 0; left--) {
      List<BadDayEvent> possible =
          Stream.of(BadDayEvent.values())
              .filter(event -> event.appliesTo(setup) && events.stream().allMatch(event::canFollow))
              .toList();
      if (!possible.isEmpty()) {
        events.add(possible.get(random.nextInt(possible.size())));
      }
    }
    List<Feature> features =
        Stream.of(Feature.values()).filter(unused -> random.nextBoolean()).toList();
    return new BadDay(seed, setup, features, List.copyOf(events));
  }

  boolean has(Feature feature) {
    return features.contains(feature);
  }

  @Override
  public String toString() {
    return "%s with %s: %s".formatted(setup, features, events);
  }
}
