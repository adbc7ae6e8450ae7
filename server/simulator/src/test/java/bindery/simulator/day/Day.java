package bindery.simulator.day;

import bindery.simulator.judge.DayScorer;
import bindery.simulator.kea.Lease;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Holds everything that happens on one day. It is drawn before the day runs, so no answer of the
 * product changes it. Its text can be edited and played again:
 *
 * <pre>{@code
 * setup=kea-csv clients=14 pool=64 lifetime=600 affinity=true seconds=3600; 600 kill-feeder A 120
 * }</pre>
 *
 * @param clientsPerLink the number of customers that each link starts with
 * @param pool the number of prefixes on each link
 * @param lifetime the valid lifetime in seconds; by default, clients renew after half of it
 * @param hasAffinity whether Kea keeps an ended lease for its client, as Kea 3 does by default
 * @param seconds the length of the day
 */
public record Day(
    Setup setup,
    int clientsPerLink,
    int pool,
    int lifetime,
    boolean hasAffinity,
    int seconds,
    List<Event> events) {
  /** From this seed on, each day is an {@link HaDay}. */
  public static final long FIRST_HA_SEED = 1_000_001;

  /** Events happen at multiples of this many seconds. */
  static final int TICK = DayScorer.SAMPLE_SECONDS;

  /** The number of clients that have no lease at the start of the day, but may arrive. */
  static final int NEWCOMERS = 12;

  // Several rules count to 10 or 20, so a small site is on one side of them, and a large one on the
  // other.
  private static final int SMALL_LINK = 14;
  private static final int LARGE_LINK = 50;
  private static final int CLIENTS_PER_LINK_MAX = 100;
  private static final int MAINTENANCE_PERCENT = 10;
  // Higher than any chance of trouble, so that each job meets each occasional event.
  private static final double OCCASIONAL_CHANCE_IN_MAINTENANCE = 0.25;
  private static final int HOUR = 3_600;
  private static final int SECONDS_MAX = 24 * HOUR;
  // Covers the fixed steps of a procedure, such as the reload after a failover.
  private static final int SETTLING_SECONDS = 300;
  private static final Pattern SETTINGS =
      Pattern.compile(
          "setup=(\\S+) clients=(\\d{1,3}) pool=(\\d{1,3}) lifetime=(\\d{1,7}) affinity=(true|false) seconds=(\\d{1,6})");

  public Day {
    events = List.copyOf(events);
    check(
        clientsPerLink >= 1 && clientsPerLink <= CLIENTS_PER_LINK_MAX,
        "clients",
        "1.." + CLIENTS_PER_LINK_MAX);
    check(
        Integer.bitCount(pool) == 1 && pool <= Lease.PREFIXES_PER_LINK,
        "pool",
        "a power of two up to 256");
    check(lifetime >= 4 * TICK, "lifetime", "at least " + 4 * TICK);
    check(
        seconds % TICK == 0 && seconds <= SECONDS_MAX,
        "seconds",
        "a multiple of " + TICK + " up to " + SECONDS_MAX);
    for (Event event : events) {
      check(
          event.kind().canHappenIn(setup),
          "event \"" + event + "\"",
          "one that can happen with the setup " + setup.label());
      check(event.time() <= seconds, "event \"" + event + "\"", "a time within the day");
    }
  }

  private static void check(boolean isValid, String what, String expected) {
    if (!isValid) {
      throw new IllegalArgumentException("invalid " + what + " (expected " + expected + ")");
    }
  }

  /** Draws the day of a seed. */
  public static Day of(long seed) {
    if (seed >= FIRST_HA_SEED) {
      return HaDay.of(seed);
    }
    SplittableRandom random = new SplittableRandom(seed);
    int lifetime = pick(random, List.of(600, 600, 1_200, 1_200, HOUR, 4 * HOUR, 168 * HOUR));
    boolean hasAffinity = random.nextInt(3) > 0;
    int clientsPerLink = pick(random, List.of(SMALL_LINK, LARGE_LINK));
    // In the smallest pool that fits, Kea soon gives a prefix to another client.
    int pool = 2 * Integer.highestOneBit(clientsPerLink) * pick(random, List.of(1, 4));
    double trouble = pick(random, List.of(0.03, 0.08, 0.08, 0.16));
    Setup setup = drawSetup(random);
    int customers = 2 * clientsPerLink;
    List<EventKind> kinds =
        Stream.of(EventKind.values()).filter(kind -> kind.canHappenIn(setup)).toList();
    List<Event> events = new ArrayList<>();
    int seconds;
    if (random.nextInt(100) < MAINTENANCE_PERCENT) {
      lifetime = Math.min(lifetime, HOUR);
      for (EventKind kind : kinds) {
        if (kind.frequency().isOrdinary()) {
          events.addAll(drawEvents(seed, kind, OCCASIONAL_CHANCE_IN_MAINTENANCE, customers));
        }
      }
      Event job =
          drawEvent(random, pick(random, kinds.stream().filter(EventKind::isJob).toList()), 0);
      events.add(job);
      // Every lease from before the job ends within the day, and so must each warning about it.
      seconds = Math.max(lengthFor(events, lifetime), job.endTime() + SETTLING_SECONDS + lifetime);
    } else {
      kinds.forEach(kind -> events.addAll(drawEvents(seed, kind, trouble, customers)));
      seconds = lengthFor(events, lifetime);
    }
    events.sort(Comparator.comparingInt(Event::time));
    return new Day(setup, clientsPerLink, pool, lifetime, hasAffinity, seconds, events);
  }

  static <T> T pick(SplittableRandom random, List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  private static Setup drawSetup(SplittableRandom random) {
    int percent = random.nextInt(100);
    if (percent < 75) {
      return percent < 55 ? Setup.KEA_CSV : Setup.KEA_HA;
    }
    return percent < 93 ? Setup.KEA_HA_PAIR : Setup.KEA_CSV_PAIR;
  }

  private static List<Event> drawEvents(long seed, EventKind kind, double trouble, int customers) {
    SplittableRandom random =
        new SplittableRandom(seed * 1_000_003 + kind.name().hashCode()).split();
    List<Event> events = new ArrayList<>();
    for (int count = kind.frequency().drawCount(random, trouble); count > 0; count--) {
      events.add(drawEvent(random, kind, customers));
    }
    return events;
  }

  private static Event drawEvent(SplittableRandom random, EventKind kind, int customers) {
    List<String> values =
        kind.choices().stream().map(choice -> choice.draw(random, customers)).toList();
    return new Event(kind.frequency().drawTime(random), kind, values);
  }

  /** Lets every client renew after the last event, unless leases last for hours. */
  private static int lengthFor(List<Event> events, int lifetime) {
    int lastStep = events.stream().mapToInt(Event::endTime).max().orElse(0);
    return Math.max(HOUR, lastStep + SETTLING_SECONDS + (lifetime <= HOUR ? lifetime / 2 : 0));
  }

  /** Returns the number of clients that have a lease at the start of the day. */
  int customers() {
    return 2 * clientsPerLink;
  }

  /** Returns whether nothing justifies a warning. A pair with only one feeder is never calm. */
  public boolean isCalm() {
    return setup != Setup.KEA_CSV_PAIR && events.stream().allMatch(event -> event.kind().isCalm());
  }

  /** Returns whether the cluster is compared with Kea, as on an {@link HaDay}. */
  boolean isHaDay() {
    return has(EventKind.COMPARE);
  }

  boolean has(EventKind kind) {
    return events.stream().anyMatch(event -> event.kind() == kind);
  }

  /** Returns whether the day has one planned job, and otherwise only ordinary life. */
  public boolean isMaintenance() {
    List<EventKind> others =
        events.stream().map(Event::kind).filter(kind -> !kind.frequency().isOrdinary()).toList();
    return others.size() == 1 && others.get(0).isJob();
  }

  /**
   * Returns the second from which no warning of a maintenance day may claim a loss: a valid
   * lifetime after its job. Empty for other days, and for a setup that is never calm.
   */
  public OptionalInt maintenanceEnd() {
    return isMaintenance() && setup != Setup.KEA_CSV_PAIR
        ? events.stream()
            .filter(event -> event.kind().isJob())
            .mapToInt(job -> job.endTime() + lifetime)
            .max()
        : OptionalInt.empty();
  }

  public Day withEvents(List<Event> others) {
    return new Day(setup, clientsPerLink, pool, lifetime, hasAffinity, seconds, others);
  }

  /** Returns this day with Kea's default, which is lease affinity. */
  public Day withAffinity() {
    return new Day(setup, clientsPerLink, pool, lifetime, true, seconds, events);
  }

  /** Returns the first sentences of the story. */
  String describe() {
    return "The site has %s. Each of two links has %s customers and %s prefixes. Leases last %s s, %s lease affinity"
        .formatted(
            setup.description(), clientsPerLink, pool, lifetime, hasAffinity ? "with" : "without");
  }

  /**
   * Parses a seed or the result of {@link #toString}, or throws {@link IllegalArgumentException}.
   */
  public static Day parse(String text) {
    if (text.strip().matches("\\d{1,12}")) {
      return of(Long.parseLong(text.strip()));
    }
    List<String> parts = Stream.of(text.split(";", -1)).map(String::strip).toList();
    Matcher settings = SETTINGS.matcher(parts.get(0).replaceAll("\\s+", " "));
    check(
        settings.matches(),
        "day \"" + parts.get(0) + "\"",
        "a seed, or settings such as \"setup=kea-csv clients=14 pool=64 lifetime=600 affinity=true seconds=3600\"");
    return new Day(
        Setup.parse(settings.group(1)),
        Integer.parseInt(settings.group(2)),
        Integer.parseInt(settings.group(3)),
        Integer.parseInt(settings.group(4)),
        Boolean.parseBoolean(settings.group(5)),
        Integer.parseInt(settings.group(6)),
        parts.stream().skip(1).filter(part -> !part.isEmpty()).map(Event::parse).toList());
  }

  @Override
  public String toString() {
    return "setup=%s clients=%s pool=%s lifetime=%s affinity=%s seconds=%s"
            .formatted(setup.label(), clientsPerLink, pool, lifetime, hasAffinity, seconds)
        + events.stream().map(event -> "; " + event).collect(Collectors.joining());
  }
}
