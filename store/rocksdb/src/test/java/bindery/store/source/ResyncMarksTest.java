package bindery.store.source;

import static bindery.store.apply.ApplyFixture.BEGIN_SYNC;
import static bindery.store.apply.ApplyFixture.END_SYNC;
import static bindery.store.apply.ApplyFixture.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.GeneratedCases;
import bindery.log.v1.AcceptSweep;
import bindery.log.v1.Command;
import bindery.log.v1.EndSync;
import bindery.log.v1.Item;
import bindery.log.v1.ItemResult;
import bindery.log.v1.RemoveSource;
import bindery.log.v1.Sweep;
import bindery.log.v1.Unchanged;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import bindery.store.apply.job.JobLimits;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RocksDbHandle;
import bindery.store.rocks.RowIterator;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.ColumnFamily;
import bindery.store.row.CompactLeaseList;
import bindery.store.row.Keys;
import bindery.store.row.LeaseRecord;
import bindery.store.row.LeaseRow;
import bindery.store.row.LeaseSource;
import bindery.store.row.MarkPage;
import bindery.store.row.RowEncoder;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that resyncs keep their guarantees when marks are stored apart from the bindings. */
final class ResyncMarksTest {
  private static final JobLimits LIMITS = new JobLimits(3, 1_000, 2, 2);
  private static final int LEASES = 10;
  private static final Item END_INCOMPLETE =
      Item.newBuilder().setEndSync(EndSync.newBuilder().setIncomplete(true)).build();

  private final Path directory;
  private final ApplyFixture store;

  ResyncMarksTest(@TempDir Path directory) {
    this.directory = directory;
    store = new ApplyFixture(directory.resolve("store"), LIMITS);
  }

  @AfterEach
  void close() {
    store.close();
  }

  // Spread over several pages.
  private static LeaseKey lease(int number) {
    return number % 2 == 0
        ? StoreSamples.address("2001:db8:1::" + Integer.toHexString(number * 413))
        : StoreSamples.prefix("3fff:0:" + Integer.toHexString(number * 2) + ":100::/56");
  }

  private static Item put(int number) {
    return ExchangeBuilder.of(StoreSamples.client(number), 10).put(lease(number)).item();
  }

  private static void send(ApplyFixture.Feed feed, Item item) {
    assertThat(feed.send(item).getMessage()).isEmpty();
  }

  private static void begin(ApplyFixture.Feed feed, int count) {
    send(feed, BEGIN_SYNC);
    IntStream.range(0, count).forEach(number -> send(feed, put(number)));
  }

  private ApplyFixture.Feed imported() {
    ApplyFixture.Feed kea = store.feed("kea", "a");
    begin(kea, LEASES);
    send(kea, END_SYNC);
    var unused1 = store.stepAll();
    return kea;
  }

  // A source that an early version 0.x created has no count of its leases.
  private static void forgetLeaseCounts(ApplyFixture fixture) {
    fixture.writeRows(
        (rows, batch) ->
            SourceTable.readStored(rows)
                .forEach(source -> LeaseCounts.delete(batch, source.getId())));
  }

  private List<Integer> stored() {
    return IntStream.range(0, LEASES)
        .filter(number -> store.binding(0, StoreSamples.client(number)).isPresent())
        .boxed()
        .toList();
  }

  private boolean hasMarks() {
    try (StoreView view = store.view()) {
      PinnedSnapshot pinned = view.pin();
      try (RowIterator pages = pinned.reader().prefix(ColumnFamily.META, MarkPage.keyPrefix())) {
        return pages.next();
      } finally {
        pinned.release();
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"false, 5", "true, 1"})
  void unchangedResync_rewritesNoBinding_scansAtMostOnce_andLeavesNoMark(
      boolean hasCount, int steps) {
    ApplyFixture.Feed kea = imported();
    if (!hasCount) {
      forgetLeaseCounts(store);
    }
    byte[] before = StoreSamples.row(store.binding(0, StoreSamples.client(3)).orElseThrow());

    begin(kea, LEASES);
    assertThat(hasMarks()).isTrue();
    store.restart();
    send(kea, END_SYNC);

    assertThat(store.stepAll())
        .as("four steps that count the leases if necessary, and one that ends the job")
        .isEqualTo(steps);
    assertThat(stored()).hasSize(LEASES);
    assertThat(StoreSamples.row(store.binding(0, StoreSamples.client(3)).orElseThrow()))
        .isEqualTo(before);
    assertThat(hasMarks()).isFalse();
  }

  @Test
  void firstResync_needsNoMarksAndNoScan() {
    ApplyFixture.Feed kea = store.feed("kea", "a");
    begin(kea, LEASES);
    assertThat(hasMarks()).isFalse();
    send(kea, END_SYNC);

    assertThat(store.stepOnce().getVisited()).isZero();
    assertThat(store.jobs()).isEmpty();
    assertThat(stored()).hasSize(LEASES);
  }

  @Test
  void firstResyncThatStartsOver_sweepsWhatOnlyTheFirstAttemptSent() {
    ApplyFixture.Feed kea = store.feed("kea", "a");
    begin(kea, LEASES);
    begin(kea, LEASES - 1);
    send(kea, END_SYNC);
    var unused1 = store.stepAll();

    assertThat(stored()).hasSize(LEASES - 1);
  }

  @Test
  void resyncThatAnOldVersionBegan_keepsLeasesMarkedEitherWay() {
    ApplyFixture.Feed kea = imported();
    forgetLeaseCounts(store);
    begin(kea, 0);
    // That version marked a lease in its binding, with the generation of the resync.
    for (int number = 0; number < 5; number++) {
      LeaseKey key = lease(number);
      store.editBindingOf(
          key,
          binding -> {
            LeaseRecord lease = binding.indexedLease(key);
            LeaseSource before = lease.sources().get(0);
            binding.put(
                lease.withSources(List.of(new LeaseSource(before.id(), before.generation() + 1))));
          });
    }
    assertThat(hasMarks()).isFalse();

    IntStream.range(5, 9).forEach(number -> send(kea, put(number)));
    send(kea, END_SYNC);
    var unused1 = store.stepAll();

    assertThat(stored()).containsExactly(0, 1, 2, 3, 4, 5, 6, 7, 8);
  }

  @Test
  void incompleteResync_removesOnlyItsMarks() {
    ApplyFixture.Feed kea = imported();
    begin(kea, 3);
    send(kea, END_INCOMPLETE);

    assertThat(store.stepAll()).isZero();
    assertThat(stored()).hasSize(LEASES);
    assertThat(hasMarks()).isFalse();
  }

  @Test
  void sweepAboveTheLimit_isHeld_andKeepsItsMarksUntilItIsAccepted() {
    ApplyFixture.Feed kea = imported();
    begin(kea, 3);
    send(kea, END_SYNC);
    var unused = store.stepAll();
    Sweep sweep = store.jobs().get(0).getSweep();
    assertThat(List.of(sweep.getPhase(), sweep.getLive(), sweep.getGoing()))
        .containsExactly(Sweep.Phase.HELD, 10L, 7L);

    send(kea, put(8)); // a live update after the resync
    ApplyFixture.Feed partner = store.feed("kea", "b");
    send(partner, BEGIN_SYNC);
    send(partner, END_INCOMPLETE);
    var unused1 =
        store.apply(Command.newBuilder().setAcceptSweep(AcceptSweep.newBuilder().setSource("kea")));
    var unused2 = store.stepAll();

    assertThat(stored()).containsExactly(0, 1, 2, 8);
  }

  @Test
  void expiredLeases_doNotCountAsLive_andAreSweptIfOmitted() {
    ApplyFixture.Feed kea = imported();
    store.setNow(NOW + 2 * ExchangeBuilder.VALID);
    begin(kea, 4);
    send(kea, END_SYNC);
    while (store.jobs().get(0).getSweep().getPhase() == Sweep.Phase.COUNTING) {
      assertThat(store.stepOnce().getTaken()).isTrue();
    }
    assertThat(store.jobs().get(0).getSweep().getLive()).isZero();
    var unused = store.stepAll();

    assertThat(stored()).containsExactly(0, 1, 2, 3);
  }

  @Test
  void removingASource_deletesOnlyItsMarks() {
    ApplyFixture.Feed kea = imported();
    begin(kea, LEASES);
    begin(store.feed("other", "a"), 2);

    var unused =
        store.apply(
            Command.newBuilder().setRemoveSource(RemoveSource.newBuilder().setSource("other")));
    send(kea, END_SYNC);
    var unused1 = store.stepAll();

    assertThat(stored()).hasSize(LEASES);
    assertThat(hasMarks()).isFalse();
  }

  private static int sourceInRow(ApplyFixture fixture, int number) {
    try (StoreView view = fixture.view()) {
      return ApplyFixture.leaseRow(view, lease(number)).map(LeaseRow::source).orElse(0);
    }
  }

  private void resyncWithoutLeases(ApplyFixture.Feed feed) {
    send(feed, BEGIN_SYNC);
    send(feed, END_SYNC);
    var unused = store.stepAll();
  }

  @Test
  void sweep_readsNoBindingOfAnotherSource_onceAnOldLeaseRowIsUpgraded() {
    var unused = imported();
    ApplyFixture.Feed other = store.feed("other", "a");
    resyncWithoutLeases(other);
    forgetLeaseCounts(store);
    byte[] withoutSource = LeaseRow.boundTo(new BindingKey(0, StoreSamples.client(3)), 0).encode();
    store.writeRows(
        (rows, batch) -> batch.put(ColumnFamily.LEASE, Keys.lease(0, lease(3)), withoutSource));
    assertThat(sourceInRow(store, 3)).isZero();

    resyncWithoutLeases(other);
    assertThat(sourceInRow(store, 3)).isPositive();
    assertThat(stored()).hasSize(LEASES);
    assertThat(store.verify().errors()).isEmpty();
    corruptBinding(3);
    resyncWithoutLeases(other);

    assertThat(store.jobs()).isEmpty();
  }

  private void corruptBinding(int client) {
    try (StoreView view = store.view()) {
      PinnedSnapshot pinned = view.pin();
      try {
        RocksDbHandle database = pinned.reader().database();
        byte[] key = new BindingKey(0, StoreSamples.client(client)).toBytes();
        database.write(database.newBatch().put(ColumnFamily.BINDING, key, new byte[1]));
      } finally {
        pinned.release();
      }
    }
  }

  @Test
  void malformedUnchangedItem_isRejected() {
    ApplyFixture.Feed kea = imported();
    for (String leases : List.of("0020", "ff", "0101", "81" + "00".repeat(17))) {
      Unchanged.Builder item = Unchanged.newBuilder().setLeases(ByteString.fromHex(leases));
      assertThat(kea.send(Item.newBuilder().setUnchanged(item).build()).getOutcome())
          .as(leases)
          .isEqualTo(ItemResult.Outcome.REJECTED);
    }
  }

  @Test
  void everyPrefixLength_hasItsOwnBitAndSurvivesEncoding() {
    for (int length = 1; length <= 128; length++) {
      List<LeaseKey> neighbours = new ArrayList<>();
      for (long number = 0; number < 1L << Math.min(length, 10); number++) {
        int shift = 128 - length;
        long high = shift >= 64 ? number << (shift - 64) : shift == 0 ? 0 : number >>> (64 - shift);
        neighbours.add(
            LeaseKey.ofPrefix(
                new Ipv6Prefix(new Ipv6Address(high, shift >= 64 ? 0 : number << shift), length)));
      }
      MarkPage page = new MarkPage();
      RowEncoder list = new RowEncoder(16);
      for (LeaseKey lease : neighbours) {
        assertThat(MarkPage.Id.of(1, lease)).isEqualTo(MarkPage.Id.of(1, neighbours.get(0)));
        assertThat(page.generation(lease)).as("%s", lease).isZero();
        page.mark(lease, 3);
        CompactLeaseList.append(list, lease);
      }
      page.mark(neighbours.get(1), 4);
      MarkPage read = MarkPage.decode(page.encode());
      assertThat(List.of(read.generation(neighbours.get(0)), read.generation(neighbours.get(1))))
          .containsExactly(3L, 4L);
      assertThat(CompactLeaseList.decode(list.toArray())).isEqualTo(neighbours);
    }
  }

  static IntStream seeds() {
    return IntStream.rangeClosed(1, GeneratedCases.count(6));
  }

  /**
   * Three feeders of two sources resync at random, in a store with lease counts and in one without.
   */
  @ParameterizedTest
  @MethodSource("seeds")
  void anyResyncs_leaveTheSameLeasesWithAndWithoutCounts(int seed) {
    Random random = new Random(seed);
    JobLimits neverHeld = new JobLimits(3, 1_000, LEASES, LEASES);
    try (ApplyFixture scanned = new ApplyFixture(directory.resolve("scanned"), neverHeld);
        ApplyFixture counted = new ApplyFixture(directory.resolve("counted"), neverHeld)) {
      List<ApplyFixture.Feed> feeds = new ArrayList<>();
      for (ApplyFixture each : List.of(scanned, counted)) {

        feeds.addAll(
            List.of(each.feed("kea", "a"), each.feed("kea", "b"), each.feed("other", "a")));
      }
      forgetLeaseCounts(scanned);
      for (int step = 0; step < 600; step++) {
        int feeder = random.nextInt(3);
        Item item = randomItem(random, step);
        assertThat(feeds.get(3 + feeder).send(item)).isEqualTo(feeds.get(feeder).send(item));
        if (random.nextInt(4) == 0) {
          List.of(scanned, counted).forEach(ApplyFixture::stepAll);
          assertThat(sources(counted)).as("step %d", step).isEqualTo(sources(scanned));
          assertThat(sourcesInRows(counted)).isEqualTo(onlySources(scanned));
        }
      }
    }
  }

  private static Item randomItem(Random random, int step) {
    int choice = random.nextInt(40);
    if (choice < 7) {
      return choice < 3 ? BEGIN_SYNC : choice < 6 ? END_SYNC : END_INCOMPLETE;
    }
    int number = random.nextInt(LEASES);
    int client = random.nextInt(10) == 0 ? random.nextInt(LEASES) : number;
    ExchangeBuilder exchange = ExchangeBuilder.of(StoreSamples.client(client), step / 100);
    if (choice < 9) {
      return exchange.end(lease(number)).item();
    }
    return (random.nextBoolean() ? exchange.copy() : exchange).put(lease(number)).item();
  }

  private static List<Integer> sourcesInRows(ApplyFixture fixture) {
    return IntStream.range(0, LEASES).mapToObj(number -> sourceInRow(fixture, number)).toList();
  }

  private static List<Integer> onlySources(ApplyFixture fixture) {
    Map<LeaseKey, Integer> sources = new HashMap<>();
    IntStream.range(0, LEASES)
        .boxed()
        .flatMap(client -> fixture.binding(0, StoreSamples.client(client)).stream())
        .flatMap(binding -> binding.leases().values().stream())
        .forEach(lease -> sources.put(lease.key(), lease.onlySource()));
    return IntStream.range(0, LEASES)
        .mapToObj(number -> sources.getOrDefault(lease(number), 0))
        .toList();
  }

  private static List<String> sources(ApplyFixture fixture) {
    return IntStream.range(0, LEASES)
        .boxed()
        .flatMap(client -> fixture.binding(0, StoreSamples.client(client)).stream())
        .flatMap(ResyncMarksTest::describe)
        .toList();
  }

  private static Stream<String> describe(BindingRecord binding) {
    return binding.leases().values().stream()
        .map(
            lease ->
                binding.client()
                    + " "
                    + lease.key()
                    + " "
                    + lease.sources().stream().map(LeaseSource::id).toList());
  }
}
