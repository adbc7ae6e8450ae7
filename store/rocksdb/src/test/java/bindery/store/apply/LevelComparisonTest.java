package bindery.store.apply;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.GeneratedCases;
import bindery.log.v1.Alive;
import bindery.log.v1.Exchange;
import bindery.log.v1.Item;
import bindery.log.v1.OpenSession;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.row.BindingRecord;
import bindery.store.row.LeaseRecord;
import bindery.store.row.Schema;
import bindery.store.scan.BindingCursor;
import bindery.store.scan.BindingSelector;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Applies the same random feeds at each level and the one before it, and compares the results and
 * the answers after every item. The feeds avoid only the {@link Difference}s of that level.
 */
final class LevelComparisonTest {
  private static final int ROUNDS = 40;
  private static final int STEPS = 40;
  private static final int RELAYS = 3;

  /** The intended differences in answers. Each is in the changelog. */
  enum Difference {
    /** A put or end moves only the leases that it names to its line. */
    PUT_MOVES_ONE_LEASE(6, 0),
    /**
     * Only at level 6, an expired lease on another line keeps an exchange from moving a binding.
     */
    MOVE_WITH_SEVERAL_LINES(6, 7),
    /** A grant in the future keeps its expiry time. */
    FUTURE_GRANT(7, 0),
    /** An exchange that is marked as current wins with an older CLT. */
    CURRENT_STATE(7, 0),
    /** Leases expire by the clock that their source reports. */
    SERVER_CLOCK(7, 0),
    /** The subnet id and the address together outrank the relay. */
    SERVER_SUBNET(7, 0);

    private final int since;
    private final int revertedAt;

    Difference(int since, int revertedAt) {
      this.since = since;
      this.revertedAt = revertedAt;
    }

    boolean separates(int older, int newer) {
      return appliesAt(older) != appliesAt(newer);
    }

    private boolean appliesAt(int level) {
      return level >= since && (revertedAt == 0 || level < revertedAt);
    }
  }

  /**
   * The intended differences between levels 9 and 10. The random feeds have no resync, no current
   * end and no second feeder, so each has its own feed.
   */
  enum Level10Difference {
    END_OF_OLDER_GRANT,
    OLDER_VERSION_OF_LEASE_ON_HOLD,
    REASSIGNMENT_BY_GUEST,
    OLDER_VERSION_OF_GUESTS_LEASE,
    OMISSION_OF_GUESTS_LEASE,
    OMISSION_AFTER_TAKEOVER,
    OMISSION_BY_IMPORT_BESIDE_FEEDER,
    OLD_ROW_OF_SERVER_THAT_IS_BEHIND
  }

  @ParameterizedTest
  @EnumSource(Level10Difference.class)
  void level10Difference_keepsAGrantThatLevel9Loses(
      Level10Difference difference, @TempDir Path directory) {
    for (int level : new int[] {9, 10}) {
      try (TwoHosts hosts = new TwoHosts(directory.resolve("level-" + level), level)) {
        play(difference, hosts);

        assertThat(hosts.served().contains(0) && hosts.granted(0) == ApplyFixture.NOW)
            .as("whether level %d keeps the renewal", level)
            .isEqualTo(level == 10);
      }
    }
  }

  private static void play(Level10Difference difference, TwoHosts hosts) {
    long now = ApplyFixture.NOW;
    OpenSession.Builder second = TwoHosts.session("second").setLongRunning(false);
    ApplyFixture.Feed guest = hosts.store.feed(second.clone().setFeeder("guest").setGuestOf("a"));
    boolean isRenewedAtGuest =
        difference == Level10Difference.OLDER_VERSION_OF_GUESTS_LEASE
            || difference == Level10Difference.OMISSION_OF_GUESTS_LEASE;
    (isRenewedAtGuest ? guest : hosts.owner).send(TwoHosts.put(0, now));
    switch (difference) {
      case END_OF_OLDER_GRANT ->
          hosts.owner.send(TwoHosts.at(0, TwoHosts.GRANTED).end(TwoHosts.lease(0)));
      case OLDER_VERSION_OF_LEASE_ON_HOLD -> {
        IntStream.range(4, 30).forEach(client -> hosts.owner.send(TwoHosts.put(client, now)));
        hosts.resync(hosts.owner);
        hosts.resync(hosts.owner, 0);
      }
      case REASSIGNMENT_BY_GUEST -> guest.send(TwoHosts.at(9, now + 1).put(TwoHosts.lease(0)));
      case OLDER_VERSION_OF_GUESTS_LEASE -> hosts.resync(hosts.owner, 0);
      case OMISSION_OF_GUESTS_LEASE -> hosts.resync(hosts.owner);
      case OMISSION_AFTER_TAKEOVER -> hosts.resync(hosts.takeOver());
      case OMISSION_BY_IMPORT_BESIDE_FEEDER ->
          hosts.resync(hosts.store.feed(second.setAwaitsRepair(true)));
      case OLD_ROW_OF_SERVER_THAT_IS_BEHIND ->
          hosts.otherSource().sendWithClock(TwoHosts.put(0, now - 600).item(), now - 170);
    }
  }

  static Stream<Arguments> levels() {
    return IntStream.rangeClosed(6, Schema.LEVEL_SUPPORTED)
        .boxed()
        .flatMap(newer -> IntStream.range(5, newer).mapToObj(older -> Arguments.of(older, newer)));
  }

  @ParameterizedTest(name = "levels {0} and {1}")
  @MethodSource("levels")
  void feedsWithoutListedDifferences_giveEqualAnswers(
      int older, int newer, @TempDir Path directory) {
    int rounds = GeneratedCases.count(ROUNDS);
    assertThat(
            firstMismatch(older, newer, rounds, each -> !each.separates(older, newer), directory))
        .isEmpty();
  }

  @ParameterizedTest
  @EnumSource(Difference.class)
  void listedDifference_changesAnAnswer(Difference difference, @TempDir Path directory) {
    assertThat(
            firstMismatch(
                difference.since - 1, difference.since, ROUNDS, difference::equals, directory))
        .isPresent();
  }

  private static Optional<String> firstMismatch(
      int older, int newer, int rounds, Predicate<Difference> isFed, Path directory) {
    Random random = new Random(Long.getLong("property.seed", 1));
    try (Cluster one = new Cluster(directory, older);
        Cluster other = new Cluster(directory, newer)) {
      long now = ApplyFixture.NOW;
      for (int round = 0; round < rounds; round++) {
        now += 10_000; // all earlier leases have expired
        Generator generator = new Generator(random, round, isFed, other);
        for (int step = 0; step < STEPS; step++) {
          now += 1 + random.nextInt(40);
          Item item = generator.next(now);
          long clock = isFed.test(Difference.SERVER_CLOCK) ? now - 100 : now;
          List<String> expected = one.send(item, now, clock);
          List<String> actual = other.send(item, now, clock);
          if (!expected.equals(actual)) {
            return Optional.of(
                "round %d, step %d: %s%s%n%s".formatted(round, step, item, expected, actual));
          }
        }
      }
      assertThat(other.store.verify().errors()).isEmpty();
    }
    return Optional.empty();
  }

  /** Generates the exchanges of two clients about four addresses. */
  private record Generator(Random random, int round, Predicate<Difference> isFed, Cluster cluster) {
    Item next(long now) {
      Duid client = StoreSamples.client(2 * round + random.nextInt(2));
      LeaseKey lease =
          StoreSamples.address("2001:db8:1::%x:%x".formatted(round, random.nextInt(4)));
      List<BindingRecord> bindings = cluster.bindingsOf(client);
      Optional<BindingRecord> live =
          bindings.stream().filter(each -> !liveLeases(each, now).isEmpty()).findFirst();
      int kind = random.nextInt(8);
      boolean isSeen = kind < 3 && live.isPresent();
      boolean mayMove = isSeen || isFed.test(Difference.PUT_MOVES_ONE_LEASE);
      if (isSeen
          && !isFed.test(Difference.MOVE_WITH_SEVERAL_LINES)
          && bindings.stream().anyMatch(each -> !each.key().isPrimary())) {
        return next(now);
      }
      Duid relay =
          live.isPresent() && !mayMove
              ? live.get().relayIds().get(0)
              : relay(random.nextInt(RELAYS));
      // A late exchange can be older than the client's last one, but newer than that of its line.
      boolean mayBeLate = isFed.test(Difference.PUT_MOVES_ONE_LEASE) || live.isPresent();
      long cltt = !isSeen && mayBeLate && random.nextInt(4) == 0 ? now - random.nextInt(60) : now;
      ExchangeBuilder exchange =
          ExchangeBuilder.of(client, cltt)
              .relayed(relay.toString())
              .relay(relay)
              .linkAddress("2001:db8:1::1");
      if (isSeen) {
        return kind == 0
            ? exchange.item()
            : exchange.seen(liveLeases(live.get(), now).get(0).key()).item();
      }
      if (kind == 3) {
        return exchange.end(lease).item();
      }
      Item.Builder put = exchange.put(lease, 20, 20 + random.nextInt(200)).item().toBuilder();
      Exchange.Builder fields = put.getExchangeBuilder();
      fields.setCopy(random.nextInt(8) == 0).setCurrent(sometimes(Difference.CURRENT_STATE));
      if (sometimes(Difference.FUTURE_GRANT)) {
        fields.getLeasesBuilder(0).setGranted(ApplyFixture.START + now + 30);
      }
      if (sometimes(Difference.SERVER_SUBNET) && live.isEmpty()) {
        fields
            .setSubnetId(2)
            .getLeasesBuilder(0)
            .setAddress(ApplyFixture.toByteString("2001:db8:2::%x".formatted(round + 1)));
      }
      return put.build();
    }

    private boolean sometimes(Difference difference) {
      return isFed.test(difference) && random.nextInt(3) == 0;
    }
  }

  private static Duid relay(int number) {
    return StoreSamples.client(10_000 + number);
  }

  private static List<LeaseRecord> liveLeases(BindingRecord binding, long now) {
    return binding.leases().values().stream()
        .filter(lease -> lease.isLive(ApplyFixture.storeTime(now)))
        .toList();
  }

  private static final class Cluster implements AutoCloseable {
    private final ApplyFixture store;
    private final ApplyFixture.Feed feed;

    Cluster(Path directory, int level) {
      store = new ApplyFixture(directory.resolve("level-" + level));
      store.replayAt(level);
      store.addLink("one", "2001:db8:1::/64");
      store.putLink(
          ApplyFixture.link("two", "2001:db8:2::/64").addSubnets(ApplyFixture.subnet("kea", 2)));
      feed = store.feed("kea", "one");
      feed.send(Item.newBuilder().setAlive(Alive.getDefaultInstance()).build());
    }

    List<BindingRecord> bindingsOf(Duid client) {
      try (StoreView view = store.view()) {
        return ApplyFixture.find(view, new BindingSelector.ByClient(client, List.of())).stream()
            .flatMap(key -> ApplyFixture.binding(view, key).stream())
            .toList();
      }
    }

    /** Returns the item's result, and a line for each live lease of each relay. */
    List<String> send(Item item, long now, long clock) {
      store.setNow(now);
      List<String> lines = new ArrayList<>();
      feed.sendWithClock(item, clock)
          .getItemsList()
          .forEach(result -> lines.add(result.getOutcome().name()));
      try (StoreView view = store.view()) {
        for (int i = 0; i < RELAYS; i++) {
          addAnswer(view, i, ApplyFixture.storeTime(now), lines);
        }
      }
      Collections.sort(lines);
      return lines;
    }

    private static void addAnswer(StoreView view, int relay, long now, List<String> lines) {
      try (BindingCursor rows =
          view.scan(new BindingSelector.ByRelay(relay(relay), List.of()), false, now)) {
        while (rows.next()) {
          if (rows.row().isLive(now)) {
            view.binding(rows.key()).orElseThrow().state().storedLeases().stream()
                .filter(lease -> lease.validEnd() > now)
                .forEach(lease -> lines.add("relay " + relay + ": " + rows.key() + " " + lease));
          }
        }
      }
    }

    @Override
    public void close() {
      store.close();
    }
  }
}
