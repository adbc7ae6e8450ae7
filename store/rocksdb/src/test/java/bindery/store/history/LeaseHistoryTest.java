package bindery.store.history;

import static bindery.store.apply.ApplyFixture.NOW;
import static bindery.store.apply.ApplyFixture.START;
import static bindery.store.apply.ApplyFixture.storeTime;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Barrier;
import bindery.log.v1.BeginSync;
import bindery.log.v1.Command;
import bindery.log.v1.EndSync;
import bindery.log.v1.EndedPeriods;
import bindery.log.v1.HistoryRecord;
import bindery.log.v1.Identity;
import bindery.log.v1.Item;
import bindery.log.v1.LeasePeriod;
import bindery.log.v1.LeasePeriod.Reason;
import bindery.log.v1.RemoveSource;
import bindery.log.v1.SetCluster;
import bindery.log.v1.Settings;
import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.BindingStore;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import bindery.store.model.Topology;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RocksDbHandle;
import bindery.store.rocks.RowIterator;
import bindery.store.row.ColumnFamily;
import bindery.store.row.SearchIndexKeys;
import bindery.store.tool.IncarnationReset;
import bindery.store.tool.StoreDigest;
import bindery.store.tool.StoreVerifier;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which history records each change writes, and for which times the history is complete. */
final class LeaseHistoryTest {
  private static final LeaseKey P = StoreSamples.prefix("3fff:0:100::/56");
  private static final LeaseKey Q = StoreSamples.prefix("3fff:0:200::/56");
  private static final Duid X = StoreSamples.client(1);
  private static final Duid Y = StoreSamples.client(2);
  private static final Duid EAST = Duid.parse("0003000102005e1000aa");
  private static final Duid WEST = Duid.parse("0003000102005e1000bb");
  private static final long DAY = 86_400;

  /** A period with its location; times count from {@link ApplyFixture#NOW}. */
  private record Period(
      LeaseKey lease, Duid client, int link, Duid relay, long since, long until, Reason reason) {}

  private final Path directory;
  private final ApplyFixture cluster;

  LeaseHistoryTest(@TempDir Path directory) {
    this.directory = directory;
    cluster = new ApplyFixture(directory);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  /** Bootstraps a cluster in which X gets P on link 1 behind EAST. */
  private ApplyFixture.Feed start() {
    assertThat(cluster.addLink("one", "2001:db8:1::/64")).isEqualTo(1);
    assertThat(cluster.addLink("two", "2001:db8:2::/64")).isEqualTo(2);
    ApplyFixture.Feed kea = cluster.feed("kea", "one");
    var unused1 = kea.send(at(0, X, 1, EAST).put(P));
    return kea;
  }

  /** Moves cluster time, and returns an exchange at that time. */
  private ExchangeBuilder at(long time, Duid client, int link, Duid relay) {
    cluster.setNow(NOW + time);
    return ExchangeBuilder.of(client, NOW + time)
        .linkAddress("2001:db8:" + link + "::1")
        .relayed("port of " + relay)
        .relay(relay);
  }

  private void tick(long time) {
    cluster.setNow(NOW + time);
    var unused = cluster.apply(Command.newBuilder().setBarrier(Barrier.getDefaultInstance()));
  }

  private static Optional<List<HistoryRecord>> records(BindingStore store, long since) {
    try (StoreView view = store.view();
        HistoryCursor cursor = view.historySince(storeTime(NOW + since)).orElse(null)) {
      if (cursor == null) {
        return Optional.empty();
      }
      List<HistoryRecord> records = new ArrayList<>();
      for (HistoryEntry entry = cursor.next(); entry != null; entry = cursor.next()) {
        records.add(entry.record());
      }
      return Optional.of(records);
    }
  }

  private List<Period> periods(long since) {
    assertThat(cluster.verify().errors()).isEmpty();
    List<Period> periods = new ArrayList<>();
    for (HistoryRecord record : records(cluster.store(), since).orElseThrow()) {
      EndedPeriods ended = record.getPeriods();
      for (LeasePeriod period : ended.getPeriodsList()) {
        periods.add(
            new Period(
                LeaseKey.ofPrefix(Topology.of(period.getPrefix())),
                duid(ended.getClient()),
                ended.getLink(),
                duid(ended.getRelayIds(0)),
                period.getSince() - START - NOW,
                period.getUntil() - START - NOW,
                period.getReason()));
      }
    }
    return periods;
  }

  private static Duid duid(ByteString bytes) {
    return new Duid(Bytes.wrap(bytes.toByteArray()));
  }

  @Test
  void renewalInPlace_writesNoRecord_andKeepsTheStartOfThePeriod() {
    ApplyFixture.Feed kea = start();

    var unused = kea.send(at(10, X, 1, EAST).put(P));
    assertThat(periods(0)).isEmpty();

    var unused1 = kea.send(at(20, X, 1, EAST).end(P));
    assertThat(periods(0)).containsExactly(new Period(P, X, 1, EAST, 0, 20, Reason.RELEASED));
    assertThat(periods(21)).isEmpty();
  }

  @Test
  void move_toAnotherLink_endsThePeriodOnTheFirst() {
    var unused = start().send(at(10, X, 2, EAST).put(P));

    assertThat(periods(0)).containsExactly(new Period(P, X, 1, EAST, 0, 10, Reason.MOVED));
  }

  @Test
  void put_behindAnotherRelay_endsOnlyThePeriodOfItsOwnLease() {
    ApplyFixture.Feed kea = start();
    var unused = kea.send(at(10, X, 1, WEST).put(Q));
    var unused1 = kea.send(at(20, X, 1, WEST).put(P));

    assertThat(periods(0)).containsExactly(new Period(P, X, 1, EAST, 0, 20, Reason.MOVED));
  }

  @Test
  void reassignments_withinOneEntry_recordEveryHolder() {
    ApplyFixture.Feed kea = start();

    var unused =
        cluster.group(
            kea.group(2, at(10, Y, 1, EAST).put(P).item(), at(20, Y, 1, EAST).end(P).item()));

    assertThat(periods(0))
        .containsExactly(
            new Period(P, X, 1, EAST, 0, 10, Reason.REASSIGNED),
            new Period(P, Y, 1, EAST, 10, 20, Reason.RELEASED));
  }

  @Test
  void expiredLease_thatIsGrantedAgain_endedAtItsExpiry() {
    ApplyFixture.Feed kea = start();

    var unused = kea.send(at(10, X, 1, EAST).put(P, 5, 5));
    var unused1 = kea.send(at(100, X, 1, EAST).put(P, 5, 5));
    var unused2 = kea.send(at(200, Y, 1, EAST).put(P));

    assertThat(periods(0))
        .containsExactly(
            new Period(P, X, 1, EAST, 0, 15, Reason.EXPIRED),
            new Period(P, X, 1, EAST, 100, 105, Reason.EXPIRED));
  }

  @Test
  void lateUpdate_thatHasAlreadyExpired_endsThePeriodOnce() {
    ApplyFixture.Feed kea = start();
    ExchangeBuilder late = at(10, X, 1, EAST).put(P, 5, 5);

    cluster.setNow(NOW + 100);
    var unused = kea.send(late);
    assertThat(periods(100)).containsExactly(new Period(P, X, 1, EAST, 0, 15, Reason.EXPIRED));

    var unused1 = kea.send(at(200, Y, 1, EAST).put(P));
    assertThat(periods(101)).isEmpty();
  }

  @Test
  void linkChange_recordsTheFormerLinkAndTheRehomedLease() {
    var unused = start();

    cluster.setNow(NOW + 10);
    var unused1 = cluster.putLink(ApplyFixture.link("one", "2001:db8:1:0:8000::/65"));

    assertThat(periods(10)).containsExactly(new Period(P, X, 1, EAST, 0, 10, Reason.REHOMED));
    assertThat(records(cluster.store(), 10).orElseThrow().get(0).getFormerLink())
        .isEqualTo(ApplyFixture.link("one", "2001:db8:1::/64").setId(1).build());
  }

  @Test
  void sweep_recordsWhatTheResyncOmitted() {
    ApplyFixture.Feed kea = start();

    cluster.setNow(NOW + 10);
    var unused = kea.send(Item.newBuilder().setBeginSync(BeginSync.getDefaultInstance()).build());
    var unused1 = kea.send(Item.newBuilder().setEndSync(EndSync.getDefaultInstance()).build());
    var unused2 = cluster.stepAll();

    assertThat(periods(0)).containsExactly(new Period(P, X, 1, EAST, 0, 10, Reason.SWEPT));
  }

  private void removeSource(String name) {
    var unused =
        cluster.apply(
            Command.newBuilder().setRemoveSource(RemoveSource.newBuilder().setSource(name)));
    var unused1 = cluster.stepAll();
  }

  private boolean hasCarriedRelayIds() {
    try (StoreView view = cluster.view()) {
      return view.hasCarriedRelayIds();
    }
  }

  @Test
  void sourceRemoval_recordsItsLeases_andResetsRelayIdsOnlyWithTheLastOne() {
    var unused = start();
    var unused1 = cluster.feed("trial", "one").send(at(5, Y, 2, WEST).put(Q));

    cluster.setNow(NOW + 10);
    removeSource("kea");
    assertThat(periods(0)).containsExactly(new Period(P, X, 1, EAST, 0, 10, Reason.SOURCE_REMOVED));
    assertThat(hasCarriedRelayIds()).isTrue();

    removeSource("trial");
    assertThat(hasCarriedRelayIds()).isFalse();
  }

  @Test
  void release_isInTheHistory_whichSurvivesARestart() {
    var unused = start().send(at(10, X, 1, EAST).end(P));

    assertThat(periods(0)).containsExactly(new Period(P, X, 1, EAST, 0, 10, Reason.RELEASED));

    cluster.close();
    try (BindingStore reopened = BindingStore.open(directory, ApplyFixture.SMALL)) {
      assertThat(records(reopened, 0)).isPresent();
    }
  }

  @Test
  void purge_removesOldRecords_andALongerRetentionDoesNotCoverThemAgain() {
    ApplyFixture.Feed kea = start();
    var unused = kea.send(at(10, X, 2, EAST).put(P));
    var unused1 = kea.send(at(1_000, X, 1, EAST).put(P));

    tick(DAY + 500);
    assertThat(isPurgeDue()).isTrue();
    assertThat(cluster.purge().getDone()).isTrue();
    cluster.settings(Settings.newBuilder().setRetainEndedSeconds(10 * DAY));

    assertThat(isPurgeDue()).isFalse();
    assertThat(records(cluster.store(), 499)).isEmpty();
    assertThat(periods(500)).containsExactly(new Period(P, X, 2, EAST, 10, 1_000, Reason.MOVED));
    try (StoreView view = cluster.view()) {
      assertThat(view.stats().families()).extracting("name").contains("history");
      assertThat(historyKeys(view)).hasSize(2);
    }
  }

  private boolean isPurgeDue() {
    try (StoreView view = cluster.view()) {
      return view.isPurgeDue();
    }
  }

  /** Returns the keys of the records and of their index by lease. */
  private static List<byte[]> historyKeys(StoreView view) {
    List<byte[]> keys = new ArrayList<>();
    PinnedSnapshot pinned = view.pin();
    try (RowIterator range =
        pinned
            .reader()
            .range(ColumnFamily.HISTORY, new byte[0], SearchIndexKeys.BINDING_ROWS.from())) {
      while (range.next()) {
        keys.add(range.key());
      }
    } finally {
      pinned.release();
    }
    return keys;
  }

  /** Deletes the record (0) or its index row (1). */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void verify_findsAMissingRecordOrIndexRow(int row) {
    var unused = start().send(at(10, X, 2, EAST).put(P));
    Bytes hash = cluster.verify().contentHash();
    try (StoreView view = cluster.view()) {
      assertThat(StoreDigest.read(view, () -> false).hash()).isEqualTo(hash);
      PinnedSnapshot pinned = view.pin();
      RocksDbHandle store = pinned.reader().database();
      store.write(store.newBatch().delete(ColumnFamily.HISTORY, historyKeys(view).get(row)));
      pinned.release();
    }

    StoreVerifier.Report report = cluster.verify();

    // A missing record also leaves the row of its DUID in the search index.
    assertThat(report.errors())
        .hasSize(row == 0 ? 2 : 1)
        .first()
        .asString()
        .contains(
            row == 0
                ? "the history index has 1 row without a history record"
                : "missing from the history index");
    assertThat(report.contentHash().equals(hash)).isEqualTo(row == 1);
  }

  // The old cluster may have granted and ended leases after the snapshot.
  @Test
  void restore_leavesAGapUntilTheFirstEntryOfTheNewCluster() {
    var unused = start();
    var unused1 =
        cluster.apply(
            Command.newBuilder()
                .setSetCluster(
                    SetCluster.newBuilder().setIdentity(Identity.newBuilder().setCluster("old"))));
    cluster.close();
    var unused2 =
        IncarnationReset.reset(directory, ApplyFixture.SMALL, "new", Bytes.wrap(new byte[16]));

    try (BindingStore restored = BindingStore.open(directory, ApplyFixture.SMALL)) {
      assertThat(records(restored, 1_000)).isEmpty();
      Command first =
          Command.newBuilder()
              .setBarrier(Barrier.getDefaultInstance())
              .setProposedAtMillis((START + NOW + 500) * 1_000)
              .build();
      var unused3 = restored.apply(2, cluster.index() + 1, first);

      assertThat(records(restored, 500)).isEmpty();
      assertThat(records(restored, 501)).isPresent();
    }
  }
}
