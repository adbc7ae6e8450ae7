package bindery.store.source;

import static bindery.store.source.ResyncRulesTest.BEGIN;
import static bindery.store.source.ResyncRulesTest.END;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.EndSync;
import bindery.log.v1.Item;
import bindery.log.v1.Lease.EndReason;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.SyncState;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests what happens to leases that a resync omitted, and to the sync state after an incomplete
 * resync.
 */
class ResyncOmissionRulesTest {
  private static final Item END_INCOMPLETE =
      Item.newBuilder().setEndSync(EndSync.newBuilder().setIncomplete(true)).build();
  private static final Duid ALICE = StoreSamples.client(1);
  private static final Duid BOB = StoreSamples.client(2);
  private static final LeaseKey ONE = StoreSamples.address("2001:db8:1::1");
  private static final LeaseKey TWO = StoreSamples.address("2001:db8:1::2");

  private final ApplyFixture store;
  private final ApplyFixture.Feed kea;

  ResyncOmissionRulesTest(@TempDir Path temp) {
    store = new ApplyFixture(temp);
    kea = store.feed("kea", "a");
  }

  @AfterEach
  void verify() {
    assertThat(store.verify().errors()).isEmpty();
    store.close();
  }

  private static Item copy(Duid client, long clt, LeaseKey lease) {
    return ExchangeBuilder.of(client, clt).put(lease).copy().item();
  }

  private boolean isHeld(LeaseKey lease) {
    return store.holder(lease.prefix().address().toString()).isPresent();
  }

  private SyncState syncState() {
    try (StoreView view = store.view()) {
      return view.syncState();
    }
  }

  private void resync(ApplyFixture.Feed feed, Item... items) {
    feed.send(BEGIN);
    for (Item item : items) {
      feed.send(item);
    }
    feed.send(END);
    store.stepAll();
  }

  @Test
  void resync_thatOmitsNothing_skipsTheScan() {
    ApplyFixture.Feed counted = store.feed("counted", "a");
    resync(counted, copy(ALICE, 10, ONE), copy(ALICE, 10, TWO));

    List.of(BEGIN, copy(ALICE, 10, ONE), copy(ALICE, 10, TWO), END).forEach(counted::send);
    assertThat(store.stepOnce().getVisited()).isZero();
    assertThat(store.stepAll()).isZero();

    List.of(BEGIN, copy(ALICE, 10, ONE), END).forEach(counted::send);
    assertThat(store.stepOnce().getVisited()).isPositive();
    store.stepAll();
    assertThat(isHeld(TWO)).isFalse();
  }

  // A server comes back with an empty lease file; then the file is restored and read again.
  @Test
  void sweptByMistake_isRestoredByNextResync() {
    resync(kea, copy(ALICE, 10, ONE));
    resync(kea);
    assertThat(isHeld(ONE)).isFalse();

    resync(kea, copy(ALICE, 10, ONE));

    assertThat(isHeld(ONE)).isTrue();
    assertThat(store.tombstone(ONE)).isEmpty();
  }

  // A lease file moves to another server, and the old server's resync comes first.
  @Test
  void swept_reportedByAnotherSource_isRestored() {
    ApplyFixture.Feed isc = store.feed("isc", "a");
    resync(kea, copy(ALICE, 10, ONE));
    resync(kea);

    resync(isc, copy(ALICE, 10, ONE));

    assertThat(isHeld(ONE)).isTrue();
  }

  @Test
  void swept_lateCopyFromSameSync_isNotRestored() {
    ApplyFixture.Feed partner = store.feed("kea", "b");
    resync(kea, copy(ALICE, 10, ONE));
    resync(kea);

    partner.send(copy(ALICE, 10, ONE));

    assertThat(isHeld(ONE)).isFalse();
  }

  @Test
  void released_copyFromLaterResync_isNotRestored() {
    kea.send(ExchangeBuilder.of(ALICE, 10).put(ONE).item());
    kea.send(ExchangeBuilder.of(ALICE, 10).end(ONE, EndReason.RELEASED).item());

    resync(kea, copy(ALICE, 10, ONE));

    assertThat(isHeld(ONE)).isFalse();
  }

  // The input was cut off after its first line, so the remaining leases are unknown.
  @Test
  void incompleteFirstSync_staysPartlyFedUntilCompleteSync() {
    kea.send(BEGIN);
    kea.send(copy(ALICE, 10, ONE));
    assertThat(syncState()).isEqualTo(SyncState.FIRST_SYNC);
    kea.send(END_INCOMPLETE);
    assertThat(syncState()).isEqualTo(SyncState.PARTLY_FED);
    kea.send(ExchangeBuilder.of(BOB, 20).put(TWO).item());
    assertThat(syncState()).isEqualTo(SyncState.PARTLY_FED);
    kea.send(BEGIN);
    assertThat(syncState()).isEqualTo(SyncState.PARTLY_FED);
    kea.send(END);
    assertThat(syncState()).isEqualTo(SyncState.FED);
  }

  @Test
  void incompleteLaterSync_staysFed() {
    resync(kea, copy(ALICE, 10, ONE));
    kea.send(BEGIN);
    kea.send(END_INCOMPLETE);

    assertThat(syncState()).isEqualTo(SyncState.FED);
    assertThat(isHeld(ONE)).isTrue();
  }

  // The HA partner's feeder is up while the first feeder's sync is still running.
  @Test
  void partnerExchangeDuringFirstSync_doesNotCompleteSource() {
    ApplyFixture.Feed partner = store.feed("kea", "b");
    kea.send(BEGIN);
    partner.send(ExchangeBuilder.of(BOB, 20).put(TWO).item());

    assertThat(syncState()).isEqualTo(SyncState.FIRST_SYNC);
    kea.send(END);
    assertThat(syncState()).isEqualTo(SyncState.FED);
  }

  // An abandoned source must not block empty answers forever.
  @Test
  void partlyFedSourceBesideFedOne_countsUntilIdle() {
    ApplyFixture.Feed isc = store.feed("isc", "a");
    resync(kea, copy(ALICE, 10, ONE));
    isc.send(BEGIN);
    isc.send(END_INCOMPLETE);
    assertThat(syncState()).isEqualTo(SyncState.PARTLY_FED);

    store.setNow(ApplyFixture.NOW + 86_400);
    kea.send(copy(ALICE, 10, ONE));

    assertThat(syncState()).isEqualTo(SyncState.FED);
  }
}
