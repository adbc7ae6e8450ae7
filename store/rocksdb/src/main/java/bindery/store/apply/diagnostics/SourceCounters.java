package bindery.store.apply.diagnostics;

import bindery.log.v1.Alive;
import bindery.model.LeaseKey;
import bindery.store.apply.lease.LinkResolver;
import bindery.store.model.EntryLimits;
import bindery.store.model.LinkHint;
import bindery.store.model.SourceObservation;
import bindery.store.model.SourceObservation.Misplaced;
import bindery.store.model.SourceObservation.Unlinked;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * Accumulates the diagnostic counters and samples of one source. Times are cluster time in seconds
 * since 2000. Guarded by its {@link SourceObserver}.
 */
final class SourceCounters {
  private static final int SKEW_SAMPLES_MAX = 8;
  private static final int FEEDERS_MAX = EntryLimits.STANDARD.feeders();

  private long puts;
  private long relayedPuts;
  private final RollingRatio relayed = new RollingRatio();
  private final RollingRatio withRelayId = new RollingRatio();
  private final RenewalAges renewalAges = new RenewalAges();
  private long unlinked;
  private long takeovers;
  private final RecentLinkHints unlinkedHints = new RecentLinkHints();
  private final RecentLinkHints misplacedHints = new RecentLinkHints();
  // A ring buffer of the latest skews.
  private final long[] skewsMillis = new long[SKEW_SAMPLES_MAX];
  private long skewSamples;
  private final Map<Integer, Heartbeat> heartbeats = newMapByFeeder();
  private final Map<Integer, Long> refusedUntil = newMapByFeeder();

  private record Heartbeat(Alive alive, long time) {}

  /** Returns a map by feeder id, which forgets the least recently seen feeders. */
  private static <V> Map<Integer, V> newMapByFeeder() {
    return new LinkedHashMap<>(4, 0.75f, true) {
      @Override
      protected boolean removeEldestEntry(Map.Entry<Integer, V> eldest) {
        return size() > FEEDERS_MAX;
      }
    };
  }

  void recordPut(boolean isRelayed, boolean hasRelayId) {
    puts++;
    relayed.add(isRelayed);
    if (isRelayed) {
      relayedPuts++;
      withRelayId.add(hasRelayId);
    }
  }

  void recordRenewal(long lifetime, long age, long now) {
    renewalAges.add(lifetime, age, now);
  }

  void recordRefusedGrant(int feeder, long validEnd) {
    refusedUntil.merge(feeder, validEnd, Math::max);
  }

  void recordUnlinked(LinkHint linkHint, LeaseKey lease, long now) {
    unlinked++;
    unlinkedHints.add(linkHint, lease, now);
  }

  void recordMisplaced(LinkHint linkHint, LeaseKey lease, long now) {
    misplacedHints.add(linkHint, lease, now);
  }

  void recordTakeover() {
    takeovers++;
  }

  void recordClockSkew(long skewMillis) {
    skewsMillis[(int) (skewSamples++ % SKEW_SAMPLES_MAX)] = skewMillis;
  }

  void recordHeartbeat(int feeder, Alive alive, long now) {
    heartbeats.put(feeder, new Heartbeat(alive, now));
  }

  // A delayed batch makes the clock look behind, never ahead, so the maximum is the best estimate.
  private OptionalLong skewMillis() {
    return Arrays.stream(skewsMillis).limit(skewSamples).max();
  }

  /**
   * Builds the result of {@link SourceObserver#observation}, omitting hints that now match a link.
   *
   * @param heartbeatsSince heartbeats before this time are ignored
   */
  SourceObservation observation(LinkResolver links, long now, long heartbeatsSince) {
    List<Alive> feeders =
        heartbeats.values().stream()
            .filter(heartbeat -> heartbeat.time() >= heartbeatsSince)
            .map(Heartbeat::alive)
            .toList();
    List<Unlinked> stillUnlinked =
        unlinkedHints
            .recent(now)
            .filter(sample -> links.resolve(sample.lease(), sample.linkHint()).isEmpty())
            .map(SourceCounters::toUnlinked)
            .toList();
    return new SourceObservation(
        puts,
        relayedPuts,
        relayed.ratio(),
        withRelayId.ratio(),
        unlinked,
        stillUnlinked,
        misplacedHints.recent(now).flatMap(sample -> misplaced(sample, links).stream()).toList(),
        takeovers,
        skewMillis(),
        feeders.stream().mapToLong(Alive::getMissingSince).filter(since -> since != 0).min(),
        feeders.stream().anyMatch(Alive::getUnreported),
        renewalAges.learned(),
        refusedUntil.entrySet().stream()
            .filter(entry -> entry.getValue() > now)
            .map(Map.Entry::getKey)
            .collect(Collectors.toSet()));
  }

  private static Unlinked toUnlinked(RecentLinkHints.Sample sample) {
    LinkHint linkHint = sample.linkHint();
    return new Unlinked(
        linkHint.hasSubnet() ? OptionalLong.of(linkHint.subnet()) : OptionalLong.empty(),
        linkHint.linkAddress(),
        sample.lease());
  }

  // Returns empty if the subnet id and the lease now resolve to the same link.
  private static Optional<Misplaced> misplaced(RecentLinkHints.Sample sample, LinkResolver links) {
    OptionalInt subnet = links.bySubnet(sample.linkHint());
    OptionalInt resolved = links.resolve(sample.lease(), sample.linkHint());
    return subnet.isEmpty() || subnet.equals(resolved)
        ? Optional.empty()
        : Optional.of(
            new Misplaced(
                sample.linkHint().subnet(),
                links.nameOf(subnet.getAsInt()),
                sample.lease(),
                links.nameOf(resolved.orElseThrow())));
  }
}
