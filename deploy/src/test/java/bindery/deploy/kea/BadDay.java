package bindery.deploy.kea;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Describes one day of {@code deploy/fault days}: the deployment, and what goes wrong in it.
 *
 * @param seed also decides which customers vanish
 * @param allowsStaleReads whether the nodes have {@code reads: bounded} and {@code max-staleness:
 *     unlimited}
 */
record BadDay(long seed, Setup setup, boolean allowsStaleReads, List<BadDayEvent> events) {
  /** The name of the day that every build runs. Other days are named by their seeds. */
  static final String FIXED = "fixed";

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
    return name.equals(FIXED)
        ? new BadDay(
            0,
            Setup.KEA_CSV,
            false,
            List.of(BadDayEvent.KEA_LOSES_POWER, BadDayEvent.CLUSTER_OUTAGE))
        : generate(Long.parseLong(name));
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
    return new BadDay(seed, setup, random.nextBoolean(), List.copyOf(events));
  }

  @Override
  public String toString() {
    return "%s, %s reads, %s"
        .formatted(setup, allowsStaleReads ? "bounded" : "linearizable", events);
  }
}
