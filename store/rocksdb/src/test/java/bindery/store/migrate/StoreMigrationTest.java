package bindery.store.migrate;

import static bindery.store.apply.HistoryProperties.holders;
import static bindery.store.apply.HistoryProperties.isKnown;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.GeneratedCases;
import bindery.log.v1.Command;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.RecordedRows;
import bindery.store.apply.RecordedUpgrade;
import bindery.store.history.LeaseTimeline;
import bindery.store.model.AppliedIndex;
import bindery.store.row.BindingCodec;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.ColumnFamily;
import bindery.store.row.Keys;
import bindery.store.tool.StoreVerifier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Converts the stores of hostile random logs, and compares them with what version 1.0.0 made of the
 * same logs by the rules of their own levels.
 */
@Tag("slow")
class StoreMigrationTest {
  private static final int RECORDED = 240;
  private static final int AT_LEAST = 40;

  /**
   * The logs in whose tail today's rules keep a lease that the old level removed: by the end of an
   * older grant, and by the purge of a silent source.
   */
  private static final Set<Integer> KEEP_MORE = Set.of(118, 385);

  /**
   * The logs in which a server's clock is wrong at level 6. That level ignored it, and so refused
   * the updates of a slow server.
   */
  private static final Set<Integer> WRONG_CLOCK_AT_LEVEL_6 = Set.of(318, 567, 621);

  /** The log in which 1.0.0 moved a lease to its link on the way, before it recorded history. */
  private static final int MOVED_AT_LEVEL_2 = 335;

  static List<RecordedUpgrade> upgrades() throws IOException {
    return RecordedUpgrade.read(Math.max(AT_LEAST, GeneratedCases.count(RECORDED)));
  }

  @ParameterizedTest
  @MethodSource("upgrades")
  void convert_equalsTheFinalizedStore(RecordedUpgrade upgrade, @TempDir Path directory) {
    Path converted = directory.resolve("converted");
    Path finalized = directory.resolve("finalized");
    upgrade.flushed().createStore(converted);
    upgrade.finalized().createStore(finalized);

    convert(converted, upgrade);

    try (BindingStore actual = RecordedUpgrade.open(converted);
        BindingStore expected = RecordedUpgrade.open(finalized)) {
      assertThat(actual.applied().index())
          .isEqualTo(upgrade.firstIndex() + upgrade.tail().size() - 1);
      RecordedUpgrade.finishJobs(actual);
      compare(upgrade, actual, expected);
    }
    assertThat(StoreVerifier.verifyClosed(converted, ApplyFixture.SMALL).errors()).isEmpty();
  }

  private static void convert(Path store, RecordedUpgrade upgrade) {
    var unused =
        StoreMigration.convert(
            store,
            ApplyFixture.SMALL,
            RecordedUpgrade.JOB_LIMITS,
            migration -> {
              long index = upgrade.firstIndex();
              for (Command command : upgrade.tail()) {
                migration.apply(new AppliedIndex(1, index++), command);
              }
              return index;
            });
  }

  private static void compare(
      RecordedUpgrade upgrade, BindingStore converted, BindingStore finalized) {
    RecordedRows rows = RecordedRows.of(converted);
    try (StoreView actual = converted.view();
        StoreView expected = finalized.view()) {
      assertThat(actual.level()).isEqualTo(expected.level());
      assertThat(actual.settings()).isEqualTo(expected.settings());
      assertThat(actual.topology().links()).isEqualTo(expected.topology().links());
      assertThat(positions(actual)).isEqualTo(positions(expected));
      if (upgrade.tail().isEmpty()) {
        assertThat(actual.incarnation()).isEqualTo(expected.incarnation());
        assertThat(actual.hasCarriedRelayIds()).isEqualTo(expected.hasCarriedRelayIds());
        assertThat(actual.hasCarriedRemoteIds()).isEqualTo(expected.hasCarriedRemoteIds());
        assertThat(contents(rows)).isEqualTo(contents(upgrade.finalized()));
      } else {
        assertThat(actual.incarnation())
            .as("makes feeders resync")
            .isNotEqualTo(expected.incarnation());
      }
      if (!WRONG_CLOCK_AT_LEVEL_6.contains(upgrade.seed())) {
        assertThat(holds(actual)).isEqualTo(holds(expected));
        compareLeases(upgrade, liveLeases(rows, actual), liveLeases(upgrade.finalized(), expected));
      }
      leaseKeys(upgrade.finalized())
          .forEach(lease -> compareHistory(upgrade, lease, actual, expected));
    }
  }

  private static void compareLeases(
      RecordedUpgrade upgrade, Map<LeaseKey, Duid> actual, Map<LeaseKey, Duid> expected) {
    if (KEEP_MORE.contains(upgrade.seed())) {
      assertThat(actual).containsAllEntriesOf(expected).hasSizeGreaterThan(expected.size());
    } else {
      assertThat(actual).isEqualTo(expected);
    }
  }

  private static void compareHistory(
      RecordedUpgrade upgrade, LeaseKey lease, StoreView converted, StoreView finalized) {
    long now = finalized.clusterTime().second();
    LeaseTimeline actual = converted.timeline(lease.prefix(), 0, now);
    LeaseTimeline expected = finalized.timeline(lease.prefix(), 0, now);
    if (upgrade.tail().isEmpty() && upgrade.seed() != MOVED_AT_LEVEL_2) {
      assertThat(actual).isEqualTo(expected);
    }
    Stream.of(actual, expected)
        .flatMapToLong(StoreMigrationTest::boundaries)
        .flatMap(second -> LongStream.rangeClosed(second - 1, second + 1))
        .filter(second -> second >= 0 && second <= now && isKnown(actual, second))
        .forEach(
            second -> {
              String subject = "%s at %d in %s and %s".formatted(lease, second, actual, expected);
              assertThat(isKnown(expected, second)).as(subject).isTrue();
              assertThat(holders(actual, second)).as(subject).isEqualTo(holders(expected, second));
            });
  }

  private static LongStream boundaries(LeaseTimeline timeline) {
    return LongStream.concat(
        timeline.periods().stream()
            .flatMapToLong(each -> LongStream.of(each.since(), each.until())),
        timeline.unknown().stream()
            .flatMapToLong(each -> LongStream.of(each.since(), each.until())));
  }

  private static List<String> positions(StoreView view) {
    return view.sources().stream()
        .flatMap(
            source ->
                source.getFeedersList().stream()
                    .map(
                        feeder ->
                            "%s (fed: %s), %s at %d:%d"
                                .formatted(
                                    source.getName(),
                                    source.getFed(),
                                    feeder.getName(),
                                    feeder.getEpoch(),
                                    feeder.getLastSequence())))
        .toList();
  }

  private static List<String> holds(StoreView view) {
    return view.jobs().stream().map(job -> job.getSweep().getSource()).sorted().toList();
  }

  private static Stream<BindingRecord> bindings(RecordedRows store) {
    return store.rows().stream()
        .filter(row -> row.family() == ColumnFamily.BINDING)
        .map(
            row ->
                BindingCodec.decode(
                    BindingKey.parse(row.key().toByteArray(), 0), row.value().toByteArray()));
  }

  // The bytes can differ in flags, because 1.0.0 began to re-home at the levels in between. The
  // comparison of the history covers the start of each period.
  private static List<List<Object>> contents(RecordedRows store) {
    return bindings(store)
        .map(
            binding ->
                List.<Object>of(
                    binding.key(),
                    binding.cltt(),
                    binding.relayData(),
                    binding.relayIds(),
                    binding.remoteIds(),
                    binding.leases().values().stream().map(lease -> lease.withSince(0)).toList()))
        .toList();
  }

  private static Stream<LeaseKey> leaseKeys(RecordedRows store) {
    return store.rows().stream()
        .filter(row -> row.family() == ColumnFamily.LEASE)
        .map(row -> Keys.parseLease(row.key().toByteArray()));
  }

  private static Map<LeaseKey, Duid> liveLeases(RecordedRows store, StoreView view) {
    Map<LeaseKey, Duid> leases = new HashMap<>();
    for (BindingRecord binding : bindings(store).map(view.clocks()::toClusterTime).toList()) {
      binding.leases().values().stream()
          .filter(lease -> lease.isLive(view.clusterTime().second()))
          .forEach(lease -> leases.put(lease.key(), binding.client()));
    }
    return leases;
  }
}
