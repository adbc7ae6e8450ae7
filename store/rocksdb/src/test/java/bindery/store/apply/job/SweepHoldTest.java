package bindery.store.apply.job;

import static bindery.store.apply.ApplyFixture.BEGIN_SYNC;
import static bindery.store.apply.ApplyFixture.END_SYNC;
import static bindery.store.apply.ApplyFixture.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.AcceptSweep;
import bindery.log.v1.Command;
import bindery.log.v1.Item;
import bindery.log.v1.Job;
import bindery.log.v1.Refusal;
import bindery.log.v1.RemoveSource;
import bindery.model.LeaseKey;
import bindery.store.ChangeListener;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ApplyFixture.Feed;
import bindery.store.apply.ExchangeBuilder;
import bindery.store.apply.LogEntryApplier;
import bindery.store.model.EntryLimits;
import bindery.store.row.BindingChange;
import bindery.store.source.SweepHolds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how long a sweep stays on hold, and which of its leases end meanwhile. */
final class SweepHoldTest {
  // A scan takes several steps, and a sweep of more than half and more than 2 leases is held.
  private static final JobLimits LIMITS = new JobLimits(4, 1_000, 1_000, 2);
  private static final int LEASES = 10;
  private static final int VALID = 200;
  private static final long GRANTED = NOW - 100;
  private static final LeaseKey AROUND_0_AND_1 = StoreSamples.prefix("3fff:1::/56");
  private static final LeaseKey AROUND_ALL = StoreSamples.prefix("3fff:1::/48");

  private final ApplyFixture store;
  private final Feed kea;

  SweepHoldTest(@TempDir Path directory) {
    store = new ApplyFixture(directory, new LogEntryApplier(LIMITS, EntryLimits.STANDARD));
    kea = store.feed("kea", "a");
    resync(kea, 0, LEASES);
  }

  @AfterEach
  void verifyAndClose() {
    try (store) {
      assertThat(store.verify().errors()).isEmpty();
    }
  }

  private static LeaseKey lease(int number) {
    return StoreSamples.prefix("3fff:1:0:%x::/60".formatted(number * 0x80 + 0x10));
  }

  private static ExchangeBuilder put(int number, long cltt) {
    return ExchangeBuilder.of(StoreSamples.client(number), cltt).put(lease(number), VALID, VALID);
  }

  private static ExchangeBuilder grant(LeaseKey prefix, long cltt) {
    return ExchangeBuilder.of(StoreSamples.client(99), cltt).put(prefix, VALID, VALID);
  }

  private void resync(Feed feed, int from, int to, ExchangeBuilder... more) {
    feed.send(BEGIN_SYNC);
    IntStream.range(from, to).forEach(number -> feed.send(put(number, GRANTED).copy()));
    List.of(more).forEach(feed::send);
    feed.send(END_SYNC);
    store.stepAll();
  }

  private void loseAllExcept(ExchangeBuilder... kept) {
    resync(kea, 0, 0, kept);
    check();
  }

  /** Runs one complete check of each hold. */
  private void check() {
    for (Job hold : store.jobs()) {
      Job job = hold;
      for (int steps = 0; steps == 0 || !job.getCursor().isEmpty(); steps++) {
        assertThat(steps).isLessThan(LEASES);
        assertThat(store.step(job.getId(), job.getCursor()).getStep().getTaken()).isTrue();
        job =
            store.jobs().stream()
                .filter(each -> each.getId() == hold.getId())
                .findAny()
                .orElse(Job.getDefaultInstance());
      }
    }
  }

  private List<Integer> stored() {
    return IntStream.range(0, LEASES)
        .filter(number -> store.bindingOf(lease(number)).isPresent())
        .boxed()
        .toList();
  }

  private List<Long> onHold() {
    return store.jobs().stream()
        .filter(SweepHolds::isHold)
        .map(job -> job.getSweep().getGoing())
        .toList();
  }

  private void accept() {
    AcceptSweep.Builder request = AcceptSweep.newBuilder().setSource("kea");
    assertThat(store.apply(Command.newBuilder().setAcceptSweep(request)).hasRefusal()).isFalse();
    store.stepAll();
  }

  @Test
  void laterResync_withMostLeases_sparesTheRest() {
    loseAllExcept();
    store.restart();
    resync(kea, 0, 6);
    resync(kea, 0, 9);

    assertThat(stored()).hasSize(LEASES);
    assertThat(onHold()).containsExactly(1L);
  }

  @Test
  void laterResync_withinTheLimit_removesLeaseThatIsNotOnHold() {
    loseAllExcept();
    resync(kea, 0, 8);
    resync(kea, 1, 8);

    assertThat(stored()).hasSize(9).doesNotContain(0);
    assertThat(onHold()).containsExactly(2L);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 8})
  void secondLoss_joinsTheHold(int returned) {
    loseAllExcept();
    resync(kea, 0, returned);
    resync(kea, 0, 0);
    check();

    assertThat(stored()).hasSize(LEASES);
    assertThat(onHold()).containsExactly(10L);
  }

  @Test
  void resyncThatBeganBeforeTheLoss_doesNotEndTheHold() {
    Feed partner = store.feed("kea", "b");
    partner.send(BEGIN_SYNC);
    IntStream.range(0, LEASES).forEach(number -> partner.send(put(number, GRANTED).copy()));
    loseAllExcept();
    partner.send(END_SYNC);
    store.stepAll();
    resync(kea, 0, 6);

    assertThat(stored()).hasSize(LEASES);
  }

  @Test
  void hold_endsWhenTheLastLeaseIsRenewed() {
    loseAllExcept();
    IntStream.range(1, LEASES).forEach(number -> kea.send(put(number, NOW)));
    check();
    assertThat(onHold()).containsExactly(1L);
    assertThat(store.jobs().get(0).getSweep().getLive()).isEqualTo(LEASES);

    kea.send(put(0, NOW));
    check();
    assertThat(store.jobs()).isEmpty();
    assertThat(stored()).hasSize(LEASES);
  }

  @Test
  void hold_endsWithResyncOfAllLeases() {
    loseAllExcept();
    resync(kea, 0, LEASES);

    assertThat(store.jobs()).isEmpty();
  }

  @Test
  void hold_endsAtExpiry_andLeavesTheRowsToThePurge() {
    loseAllExcept();
    store.setNow(GRANTED + VALID - 1);
    check();
    assertThat(onHold()).containsExactly(10L);

    store.setNow(GRANTED + VALID);
    check();
    assertThat(store.jobs()).isEmpty();
    assertThat(stored()).hasSize(LEASES);
  }

  @Test
  void hold_outlastsUnconfirmedJumpOfClusterTime() {
    loseAllExcept();
    store.setNow(NOW + 1_000_000);
    check();

    assertThat(onHold()).containsExactly(10L);
  }

  @Test
  void hold_endsWhenAnotherSourceHasRenewedItsLeases() {
    Feed other = store.feed("other", "a");
    resync(other, 0, LEASES);
    loseAllExcept();
    assertThat(onHold()).containsExactly(10L);

    store.setNow(NOW + 1);
    IntStream.range(0, LEASES).forEach(number -> other.send(put(number, NOW + 1)));
    check();
    resync(kea, 0, 0);
    assertThat(store.jobs()).isEmpty();
    assertThat(stored()).hasSize(LEASES);
  }

  @Test
  void approval_duringCheck_removesAllThatHasNotReturned() {
    loseAllExcept();
    kea.send(put(7, NOW));
    store.stepOnce();
    accept();

    assertThat(stored()).containsExactly(7);
    assertThat(store.jobs()).isEmpty();
  }

  @Test
  void approval_whileLaterSweepCounts_endsTheHold() {
    loseAllExcept();
    kea.send(BEGIN_SYNC);
    kea.send(END_SYNC);
    accept();

    assertThat(stored()).isEmpty();
    assertThat(store.jobs()).isEmpty();
  }

  @Test
  void sourceRemoval_endsTheHold() {
    loseAllExcept();
    store.apply(Command.newBuilder().setRemoveSource(RemoveSource.newBuilder().setSource("kea")));
    store.stepAll();

    assertThat(stored()).isEmpty();
    assertThat(store.jobs()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"kea", "other"})
  void grantDuringHold_endsCoveredPrefixesAtOnce_forSubscribersAndHistory(String source) {
    loseAllExcept();
    List<BindingChange> changes = new ArrayList<>();
    store
        .store()
        .addListener(
            new ChangeListener() {
              @Override
              public void onApplied(long revision, long millis, List<BindingChange> applied) {
                changes.addAll(applied);
              }

              @Override
              public void onReplaced(long revision) {}
            });

    store.feed(source, "b").send(grant(AROUND_0_AND_1, NOW));

    assertThat(stored()).hasSize(8).doesNotContain(0, 1);
    assertThat(changes)
        .extracting(change -> change.after().storedLeases().size())
        .containsExactlyInAnyOrder(1, 0, 0);
    try (StoreView view = store.view()) {
      long then = ApplyFixture.storeTime(GRANTED);
      assertThat(view.timeline(lease(0).prefix(), then, then + 1).periods())
          .extracting(period -> period.binding().client())
          .containsExactly(StoreSamples.client(0));
    }
  }

  @Test
  void grantBeforeHold_endsCoveredPrefixesOnlyOnceTheyAreOnHold() {
    kea.send(grant(AROUND_0_AND_1, NOW - 10));
    assertThat(stored()).hasSize(LEASES);

    loseAllExcept(grant(AROUND_0_AND_1, NOW - 10).copy());
    assertThat(stored()).hasSize(8).doesNotContain(0, 1);
    assertThat(onHold()).containsExactly(8L);
  }

  @Test
  void grantThatCoversMoreThanTheLimit_requestsCheckForTheRest() {
    loseAllExcept();
    kea.send(grant(AROUND_ALL, NOW));
    assertThat(stored()).hasSize(LEASES - LIMITS.reads());
    assertThat(store.jobs().get(0).getSweep().getHold().getIsCheckDue()).isTrue();

    store.restart();
    check();
    assertThat(stored()).isEmpty();
    assertThat(store.jobs()).isEmpty();
  }

  @Test
  void coveredPrefix_withCltFromClockThatWasAhead_ends() {
    kea.send(put(0, NOW + 5_000));
    loseAllExcept();
    store.setNow(NOW + 1);
    kea.send(grant(AROUND_0_AND_1, NOW + 1));

    assertThat(stored()).doesNotContain(0);
  }

  @Test
  void coveredPrefix_thatAnySourceReports_stays() {
    resync(store.feed("other", "a"), 0, 1);
    loseAllExcept();
    kea.send(put(1, GRANTED).copy());
    kea.send(grant(AROUND_0_AND_1, NOW));
    check();

    assertThat(stored()).hasSize(LEASES);
  }

  @Test
  void coveredPrefix_onHoldAtBothSources_ends() {
    Feed other = store.feed("other", "a");
    resync(other, 0, LEASES);
    resync(other, 0, 0);
    loseAllExcept();
    kea.send(grant(AROUND_0_AND_1, NOW));

    assertThat(stored()).hasSize(8);
  }

  @Test
  void coveredPrefix_returnsWhenItsServerReportsIt() {
    loseAllExcept();
    kea.send(grant(AROUND_0_AND_1, NOW));
    kea.send(put(0, GRANTED).copy());
    check();

    assertThat(stored()).contains(0).doesNotContain(1);
  }

  @Test
  void nestedPrefixes_stayWhenTheOuterOneIsRenewedFirst() {
    kea.send(grant(AROUND_ALL, GRANTED));
    loseAllExcept();
    kea.send(grant(AROUND_ALL, NOW));
    check();

    assertThat(stored()).hasSize(LEASES);
  }

  @Test
  void outerPrefix_thatIsOnHoldOrExpired_endsNothing() {
    kea.send(grant(AROUND_ALL, NOW - 10));
    loseAllExcept();
    kea.send(ExchangeBuilder.of(StoreSamples.client(98), NOW - 10).put(AROUND_0_AND_1, 5, 5));
    check();

    assertThat(stored()).hasSize(LEASES);
  }

  @Test
  void prefixAroundNewGrant_andAddressInsideOne_stay() {
    LeaseKey address = StoreSamples.address("3fff:1:0:11::1");
    kea.send(grant(address, GRANTED));
    loseAllExcept();
    kea.send(grant(StoreSamples.prefix("3fff:1:0:11::/64"), NOW).fromKea());
    check();

    assertThat(stored()).hasSize(LEASES);
    assertThat(store.bindingOf(address)).isPresent();
  }

  // Kea's allocator starts again at the first address of the pool.
  @Test
  void prefixAroundNewGrant_withTheSameAddress_staysOnlyIfItIsOnHold() {
    loseAllExcept(put(1, GRANTED).copy());
    kea.send(grant(StoreSamples.prefix("3fff:1:0:10::/64"), NOW).fromKea());
    kea.send(grant(StoreSamples.prefix("3fff:1:0:90::/64"), NOW).fromKea());

    assertThat(stored()).contains(0).doesNotContain(1);
  }

  /** Returns a copy of a lease as a node would propose it. The first item is always a sample. */
  private Item compared(int number) {
    Item copy = put(number, GRANTED).copy().item();
    try (StoreView view = store.view()) {
      return view.unchangedDetector("kea", "a", kea.session())
          .orElseThrow()
          .replaceUnchanged(List.of(copy, copy))
          .get(1);
    }
  }

  @Test
  void copyThatWasComparedBeforeTheGrant_isNotLost() {
    Item beforeHold = compared(0);
    loseAllExcept(put(5, GRANTED).copy());
    Item duringHold = compared(0);
    kea.send(grant(AROUND_0_AND_1, NOW));

    assertThat(kea.sendWithClock(beforeHold, NOW).getRefusal().getCode())
        .isEqualTo(Refusal.Code.GAP);
    kea.send(duringHold);
    assertThat(stored()).contains(0);
    assertThat(compared(5).hasUnchanged()).as("a lease that is not on hold").isTrue();
  }
}
