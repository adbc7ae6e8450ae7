package bindery.store.history;

import bindery.log.v1.Feeder;
import bindery.log.v1.FeederCoverage;
import bindery.log.v1.Link;
import bindery.log.v1.Source;
import bindery.log.v1.SourceGap;
import bindery.log.v1.SourceSubnet;
import bindery.model.DhcpTime;
import bindery.model.Ipv6Prefix;
import bindery.store.history.LeaseTimeline.Period;
import bindery.store.history.LeaseTimeline.Unknown;
import bindery.store.history.LeaseTimeline.Unknown.Reason;
import bindery.store.model.ServerClock;
import bindery.store.model.SourceMode;
import bindery.store.model.Topology;
import bindery.store.rocks.RowReader;
import bindery.store.row.LeaseRecord;
import bindery.store.source.SourceActivity;
import bindery.store.source.SourceGapRows;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the times for which the sources do not prove the history of an address.
 *
 * <p>Only the sources that can serve the address count: those with a subnet or a lease on its
 * links. An address outside all links, or a subscriber, has a link only while it has a lease; at
 * other times all sources count. A time is known if none of them has a gap then, and one of them
 * existed. While there is a holder, only its own sources count ({@link ConfirmedHolders}). Times
 * are seconds since 2000. Serves one lookup.
 */
final class SourceCoverage {
  // A feeder counts as silent when its last confirmation is older than this. The first limit is for
  // explicit confirmations, and is several times their longest interval. The second is for feeders
  // that confirm through heartbeats, and is a little more than their longest interval.
  private static final long CONFIRMATION_SECONDS_MAX = 25;
  private static final long HEARTBEAT_SECONDS_MAX = 75;

  private final RowReader reader;
  private final List<Source> sources;
  private final long now;
  private final SourceGapRows gaps;
  private final Map<Integer, String> names = new HashMap<>();
  private final Map<String, List<Unknown>> gapsBySource = new HashMap<>();

  SourceCoverage(RowReader reader, List<Source> sources, long now) {
    this.reader = reader;
    this.sources = sources;
    this.now = now;
    gaps = new SourceGapRows(reader);
    gaps.shared().stream()
        .filter(gap -> gap.getReason() == SourceGap.Reason.REMOVED)
        .forEach(gap -> names.put(gap.getSourceId(), gap.getSource()));
    sources.forEach(source -> names.put(source.getId(), source.getName()));
  }

  /**
   * Returns the unknown times up to now, which can overlap.
   *
   * @param target null for a subscriber
   * @param periods sorted by their start
   * @param isConclusive whether a period needs no confirmation by other sources
   */
  List<Unknown> unknownTimes(
      @Nullable Ipv6Prefix target, List<Period> periods, Predicate<Period> isConclusive) {
    ConfirmedHolders holders =
        new ConfirmedHolders(periods, isConclusive, this::absences, this::activity);
    List<Link> links = reader.topology().links();
    if (target != null && isOnLink(target)) {
      return unknownTimes(servingSources(links, target, periods), holders);
    }
    List<Unknown> anywhere = Unknown.merge(unknownTimes(new TreeSet<>(names.values()), holders));
    List<Period> onLink =
        periods.stream()
            .filter(period -> period.binding().link() != 0)
            .filter(period -> target == null || period.lease().prefix().contains(target))
            .toList();
    if (onLink.isEmpty()) {
      return anywhere;
    }
    List<Unknown> unknown = unknownTimes(servingSources(links, target, onLink), holders);
    long next = Long.MIN_VALUE;
    for (Period period : onLink) {
      unknown.addAll(within(anywhere, next, period.since() - 1));
      next = Math.max(next, Math.min(period.until(), now) + 1);
    }
    unknown.addAll(within(anywhere, next, now));
    return unknown;
  }

  /** Returns true if the clock of the stored lease's server may have stepped since the grant. */
  boolean predatesClockStep(LeaseRecord stored) {
    return sources.stream()
        .filter(source -> stored.hasSource(source.getId()))
        .flatMap(source -> source.getFeedersList().stream())
        .anyMatch(
            feeder -> stored.cltt() <= DhcpTime.ofUnixMillis(feeder.getClock().getSteppedMillis()));
  }

  /** Returns true if the cluster has links, and none of their prefixes and pools has the target. */
  boolean isOutsideAllLinks(Ipv6Prefix target) {
    return !reader.topology().links().isEmpty() && !isOnLink(target);
  }

  private boolean isOnLink(Ipv6Prefix target) {
    return reader.topology().links().stream()
        .flatMap(SourceCoverage::ranges)
        .anyMatch(range -> range.contains(target));
  }

  /**
   * Returns true if the source has a gap at that time. A pending confirmation is no gap, unless a
   * feeder was interrupted.
   */
  boolean hasGapAt(String source, long time) {
    return gapsBySource.computeIfAbsent(source, name -> gapsOf(Set.of(name))).stream()
        .filter(gap -> gap.since() <= time && time <= gap.until())
        .anyMatch(
            gap ->
                gap.reason() != Reason.NOT_CONFIRMED
                    || feedersOf(source).anyMatch(feeder -> feeder.getCoverage().getInterrupted()));
  }

  /** Returns true if a running feeder of the source is replaying its server's journal. */
  boolean isReplaying(String source) {
    return feedersOf(source)
        .anyMatch(
            feeder ->
                SourceMode.followsServer(feeder)
                    && feeder.getSyncOpen()
                    && feeder.getReplayBegan() != 0);
  }

  private Stream<Feeder> feedersOf(String name) {
    return sources.stream()
        .filter(source -> source.getName().equals(name))
        .flatMap(source -> source.getFeedersList().stream());
  }

  private List<Unknown> unknownTimes(Set<String> serving, ConfirmedHolders holders) {
    return gapsOf(serving).stream()
        .flatMap(gap -> holders.relevantParts(gap).stream())
        .collect(Collectors.toCollection(ArrayList::new));
  }

  private List<Unknown> gapsOf(Set<String> serving) {
    List<Unknown> unknown = new ArrayList<>();
    Set<String> namesAndAll = new TreeSet<>(serving);
    namesAndAll.add("");
    for (SourceGap gap : gaps.of(namesAndAll)) {
      switch (gap.getReason()) {
        case NOT_FED -> unknown.add(of(gap, Reason.SOURCE_NOT_FED));
        case SILENT -> unknown.add(of(gap, Reason.SOURCE_SILENT));
        case MISSED, REASON_UNSPECIFIED, UNRECOGNIZED -> unknown.add(of(gap, Reason.SOURCE_GAP));
        case REMOVED, ABSENT -> {}
      }
    }
    sources.stream()
        .filter(source -> serving.contains(source.getName()))
        .forEach(source -> addOpenGaps(source, unknown));
    List<Unknown> withoutSource = List.of(new Unknown(Reason.NO_SOURCE, "", Long.MIN_VALUE, now));
    for (String name : serving) {
      withoutSource = intersect(withoutSource, absences(name));
    }
    unknown.addAll(withoutSource);
    return unknown;
  }

  private static List<Unknown> within(List<Unknown> times, long from, long to) {
    return times.stream().flatMap(each -> each.within(from, to).stream()).toList();
  }

  private static Stream<Ipv6Prefix> ranges(Link link) {
    return Stream.concat(link.getPrefixesList().stream(), link.getPoolsList().stream())
        .map(Topology::of);
  }

  private Set<String> servingSources(
      List<Link> all, @Nullable Ipv6Prefix target, List<Period> periods) {
    Set<Integer> links = new HashSet<>();
    periods.forEach(period -> links.add(period.binding().link()));
    Set<String> serving = new TreeSet<>();
    Set<String> withoutSubnets = new TreeSet<>(names.values());
    for (Link link : all) {
      boolean overlaps =
          target != null
              && ranges(link).anyMatch(range -> range.contains(target) || target.contains(range));
      List<String> named = link.getSubnetsList().stream().map(SourceSubnet::getSource).toList();
      named.forEach(withoutSubnets::remove);
      if (overlaps || links.contains(link.getId())) {
        links.add(link.getId());
        serving.addAll(named);
      }
    }

    for (int link : links) {
      SourceLinks.sourcesOn(reader, link).forEach(id -> serving.add(names.getOrDefault(id, "")));
    }
    serving.retainAll(new HashSet<>(names.values()));
    // If no source is known to serve these links, any source that reports no subnets might.
    return serving.isEmpty() ? withoutSubnets : serving;
  }

  private void addOpenGaps(Source source, List<Unknown> unknown) {
    String name = source.getName();
    if (!SourceMode.hasFollowingFeeder(source)) {
      unknown.add(untilNow(Reason.NO_LIVE_FEEDER, name, source.getUncoveredSince()));
    }
    for (Feeder feeder : source.getFeedersList()) {
      if (SourceMode.followsServer(feeder)) {
        FeederCoverage coverage = feeder.getCoverage();
        unknown.add(
            untilNow(openReason(source, coverage), name, coverage.getAccountedUntil())
                .ofFeeder(feeder.getName()));
      }
      if (feeder.getMissingSince() != 0) {
        unknown.add(untilNow(Reason.SOURCE_GAP, name, feeder.getMissingSince()));
      }
    }
  }

  private Reason openReason(Source source, FeederCoverage coverage) {
    long age = now - DhcpTime.ofUnixSeconds(coverage.getAccountedUntil());
    long ageMax = coverage.getExplicit() ? CONFIRMATION_SECONDS_MAX : HEARTBEAT_SECONDS_MAX;
    if (coverage.getConfirmed() && age <= ageMax) {
      return Reason.NOT_CONFIRMED;
    }
    return source.getFed() ? Reason.SOURCE_SILENT : Reason.SOURCE_NOT_FED;
  }

  /** Returns the times in which a source did not exist, and has no gap that says so. */
  private List<Unknown> absences(String name) {
    List<Unknown> absences = new ArrayList<>();
    long removed = 0;
    for (SourceGap gap : gaps.of(name)) {
      if (gap.getReason() == SourceGap.Reason.ABSENT) {
        absences.add(of(gap, Reason.NO_SOURCE));
      } else if (gap.getReason() == SourceGap.Reason.REMOVED) {
        removed = gap.getSince();
      }
    }
    if (sources.stream().noneMatch(source -> source.getName().equals(name))) {
      absences.add(untilNow(Reason.NO_SOURCE, name, removed));
    }
    return absences;
  }

  private SourceActivity activity(String name) {
    return SourceActivity.of(
        sources.stream().filter(source -> source.getName().equals(name)).findAny().orElse(null),
        gaps.of(name));
  }

  private static List<Unknown> intersect(List<Unknown> one, List<Unknown> other) {
    List<Unknown> both = new ArrayList<>();
    for (Unknown first : one) {
      for (Unknown second : other) {
        first.within(second.since(), second.until()).ifPresent(both::add);
      }
    }
    return Unknown.merge(both);
  }

  private static Unknown of(SourceGap gap, Reason reason) {
    return new Unknown(
        reason,
        gap.getSource(),
        DhcpTime.ofUnixSeconds(gap.getSince()),
        DhcpTime.ofUnixSeconds(gap.getUntil()));
  }

  private Unknown untilNow(Reason reason, String source, long unixSince) {
    return new Unknown(reason, source, DhcpTime.ofUnixSeconds(unixSince), now);
  }

  /** Returns the highest {@link #secondsBehind(String)} of all sources. */
  long secondsBehind() {
    return secondsBehind(sources.stream());
  }

  /** Returns how many seconds the slowest clock of a source's servers is behind; at least 0. */
  long secondsBehind(String name) {
    return secondsBehind(sources.stream().filter(source -> source.getName().equals(name)));
  }

  private static long secondsBehind(Stream<Source> sources) {
    return sources
        .flatMap(source -> source.getFeedersList().stream())
        .filter(SourceMode::followsServer)
        .mapToLong(feeder -> -ServerClock.secondsAhead(feeder.getClock()))
        .reduce(0, Math::max);
  }

  /** Returns the name of a source, even a removed one; empty if it is not recorded. */
  String name(int id) {
    return names.getOrDefault(id, "");
  }

  /** Returns those names of these sources that are recorded. */
  List<String> names(List<Integer> ids) {
    return ids.stream().filter(names::containsKey).map(this::name).toList();
  }
}
