package bindery.store.apply.job;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.Allocations;
import bindery.GeneratedCases;
import bindery.log.v1.Job;
import bindery.log.v1.Link;
import bindery.log.v1.Outliers;
import bindery.log.v1.Prefix;
import bindery.log.v1.Rehome;
import bindery.log.v1.SourceInterfaceId;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.store.StoreSamples;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import bindery.store.apply.lease.LinkResolver;
import bindery.store.apply.lease.OutlierSummary;
import bindery.store.apply.lease.Overlay;
import bindery.store.model.ClusterTime;
import bindery.store.model.EntryLimits;
import bindery.store.model.Topology;
import bindery.store.rocks.RowReader;
import bindery.store.source.SweepHolds;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the planner skips the links that a change cannot affect, and only those. */
final class RehomingPlannerTest {
  private static final int LINKS = 10;

  private final ApplyFixture store;

  // Every fourth link has no bindings, and the others have a relay that is outside them.
  RehomingPlannerTest(@TempDir Path temp) {
    store = new ApplyFixture(temp);
    ApplyFixture.Feed feed = store.feed("kea", "a");
    for (int id = 1; id <= LINKS; id++) {
      store.putLink(plainLink(id).clearId());
    }
    for (int id = 1; id <= LINKS + 1; id++) {
      if (id % 4 != 0) {
        feed.send(
            ExchangeBuilder.of(StoreSamples.client(id), 10)
                .subnet(id)
                .linkAddress("2001:db8:%x::ffff".formatted(id % 5 == 0 ? 99 : id))
                .put(StoreSamples.address("2001:db8:%x::1".formatted(id))));
      }
    }
  }

  @AfterEach
  void close() {
    store.close();
  }

  private static Link.Builder plainLink(int id) {
    return ApplyFixture.link("kea/" + id, "2001:db8:%x::/64".formatted(id))
        .setId(id)
        .addPools(ApplyFixture.prefix("3fff:%x::/32".formatted(id)))
        .addSubnets(ApplyFixture.subnet("kea", id));
  }

  private static Overlay overlay(RowReader reader, Topology links) {
    return new Overlay(
        reader,
        EntryLimits.STANDARD,
        ClusterTime.ofSecond(ApplyFixture.NOW),
        new SweepHolds(reader),
        new LinkResolver(links, List::of));
  }

  @Test
  void randomChanges_givePlansOfTheExhaustivePlanner() {
    store.writeRows(
        (reader, batch) -> {
          for (int seed = 0; seed < GeneratedCases.count(2_000); seed++) {
            assertThat(plan(reader, seed, false))
                .as("seed %s", seed)
                .isEqualTo(plan(reader, seed, true));
          }
        });
  }

  private record Plan(Optional<Rehome> job, Map<Integer, Outliers> outliers) {}

  private static Plan plan(RowReader reader, int seed, boolean isExhaustive) {
    Generator random = new Generator(seed);
    Map<Integer, Link> links = new TreeMap<>();
    for (int id = 1; id <= LINKS; id++) {
      random.putOrDelete(links, id);
    }
    Topology before = Topology.of(List.copyOf(links.values()));
    Set<Integer> changed = new TreeSet<>();
    random.repeat(2, () -> changed.add(random.link()));
    changed.add(random.link());
    changed.forEach(id -> random.putOrDelete(links, id));
    Topology after = Topology.of(List.copyOf(links.values()));
    Overlay overlay = overlay(reader, after);
    random.repeat(6, () -> random.addOutlier(overlay.outliers().edit(random.link() - 1)));
    List<Job> pending = random.pendingJobs();
    Optional<Rehome> job =
        isExhaustive
            ? new ExhaustivePlanner(reader, overlay, before, after, changed).plan(pending)
            : new RehomingPlanner(reader, overlay, before, after, changed).plan(pending);
    return new Plan(job, overlay.outliers().readAll());
  }

  /** Draws from few values, so that parts are often equal or nested. */
  private static final class Generator {
    private static final int[] LENGTHS = {44, 47, 48, 48, 64, 64, 64, 128};
    private static final int SUBNETS = 30;

    private final Random random;
    private final int networks;

    Generator(int seed) {
      random = new Random(seed * 0x9e3779b97f4a7c15L);
      networks = 4 << random.nextInt(7);
    }

    void repeat(int timesMax, Runnable action) {
      for (int i = random.nextInt(timesMax + 1); i > 0; i--) {
        action.run();
      }
    }

    int link() {
      return 1 + random.nextInt(LINKS + 1);
    }

    private Ipv6Address address() {
      return Ipv6Address.parse("2001:db8:%x::ffff".formatted(random.nextInt(networks)));
    }

    private Ipv6Prefix range() {
      int length = LENGTHS[random.nextInt(LENGTHS.length)];
      return new Ipv6Prefix(address().masked(length), length);
    }

    private Prefix prefix() {
      return ApplyFixture.prefix(range().toString());
    }

    void putOrDelete(Map<Integer, Link> links, int id) {
      Link former = links.remove(id);
      if (random.nextInt(6) == 0) {
        return;
      }
      Link.Builder link =
          former != null && random.nextBoolean()
              ? former.toBuilder()
              : Link.newBuilder().setId(id).setName("kea/" + id);
      repeat(1, () -> link.addPrefixes(prefix()));
      repeat(2, () -> link.addPools(prefix()));
      repeat(1, () -> link.addAliases(ApplyFixture.toByteString(address())));
      repeat(1, () -> link.addSubnets(ApplyFixture.subnet("kea", random.nextInt(SUBNETS))));
      if (random.nextInt(4) == 0) {
        link.addInterfaceIds(
            SourceInterfaceId.newBuilder()
                .setSource("kea")
                .setInterfaceId(ByteString.copyFromUtf8("port" + random.nextInt(3))));
      }
      links.put(id, link.build());
    }

    void addOutlier(OutlierSummary outliers) {
      int kind = random.nextInt(25);
      if (kind == 0) { // overflows
        IntStream.range(0, 65).forEach(i -> outliers.addName("other" + i));
      } else if (kind < 5) {
        outliers.addName("kea/" + link());
      } else if (kind < 10) {
        outliers.addLeases(range());
      } else if (kind < 15) {
        outliers.addRelays(range());
      } else {
        outliers.addSubnet(ApplyFixture.subnet("kea", random.nextInt(SUBNETS)));
      }
    }

    List<Job> pendingJobs() {
      Rehome.Builder job =
          Rehome.newBuilder().addChanged(link()).setRecordsOutliers(random.nextInt(10) == 0);
      return random.nextInt(3) == 0 ? List.of(Job.newBuilder().setRehome(job).build()) : List.of();
    }
  }

  @Test
  void deletion_amongManyLinks_doesNotIndexThem() {
    List<Link> links = new ArrayList<>();
    IntStream.rangeClosed(1, 2_000).forEach(id -> links.add(plainLink(id).build()));
    Topology before = Topology.of(links);
    Topology after = Topology.of(links.subList(1, links.size()));
    store.writeRows(
        (reader, batch) -> {
          long planner =
              Allocations.ofSecondRun(
                  () ->
                      new RehomingPlanner(reader, overlay(reader, after), before, after, Set.of(1))
                          .plan(List.of()));
          long exhaustive =
              Allocations.ofSecondRun(
                  () ->
                      new ExhaustivePlanner(
                              reader, overlay(reader, after), before, after, Set.of(1))
                          .plan(List.of()));
          assertThat(planner).isLessThan(exhaustive / 4);
        });
  }
}
