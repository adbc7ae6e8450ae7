package bindery.store.source;

import static bindery.store.apply.ApplyFixture.BEGIN_SYNC;
import static bindery.store.apply.ApplyFixture.NOW;
import static bindery.store.apply.ApplyFixture.START;
import static bindery.store.apply.TwoHosts.GRANTED;
import static bindery.store.apply.TwoHosts.at;
import static bindery.store.apply.TwoHosts.lease;
import static bindery.store.apply.TwoHosts.put;
import static bindery.store.apply.TwoHosts.session;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Alive;
import bindery.log.v1.BeginSync;
import bindery.log.v1.Command;
import bindery.log.v1.EndSync;
import bindery.log.v1.Feeder;
import bindery.log.v1.Identity;
import bindery.log.v1.Item;
import bindery.log.v1.Item.KindCase;
import bindery.log.v1.Lease.EndReason;
import bindery.log.v1.SetCluster;
import bindery.log.v1.Source;
import bindery.model.Bytes;
import bindery.model.DhcpTime;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ApplyFixture.Feed;
import bindery.store.apply.ExchangeBuilder;
import bindery.store.apply.TwoHosts;
import bindery.store.tool.IncarnationReset;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the rules for a source's row that the recorded logs of {@code ReleasedRulesTest} never run:
 * a restore, the dry run of a resync, and a clock outside the range of lease times. These results
 * are released, and must not change.
 */
final class SourceRowTest {
  private static final Item ALIVE = Item.newBuilder().setAlive(Alive.getDefaultInstance()).build();
  private static final Item END_INCOMPLETE =
      Item.newBuilder().setEndSync(EndSync.newBuilder().setIncomplete(true)).build();

  private final Path directory;

  SourceRowTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @Test
  void restore_changesOnlyTheCompletenessOfEachSource() {
    List<Source> before;
    try (ApplyFixture store = new ApplyFixture(directory)) {
      store.apply(
          Command.newBuilder()
              .setSetCluster(
                  SetCluster.newBuilder().setIdentity(Identity.newBuilder().setCluster("old"))));
      Feed fed = store.feed("1-fed", "a");
      fed.send(put(0, GRANTED));
      fed.send(BEGIN_SYNC);
      Feed partlyFed = store.feed("2-partly-fed", "a");
      partlyFed.send(BEGIN_SYNC);
      partlyFed.send(END_INCOMPLETE);
      store.feed("3-never-fed", "a").send(BEGIN_SYNC);
      before = sources(store.store());
    }

    var unused =
        IncarnationReset.reset(directory, ApplyFixture.SMALL, "new", Bytes.wrap(new byte[16]));

    try (BindingStore restored = BindingStore.open(directory, ApplyFixture.SMALL)) {
      assertThat(before.stream().map(Source::getFed)).containsExactly(true, false, false);
      assertThat(before.stream().map(Source::getPartlyFed)).containsExactly(false, true, false);
      assertThat(sources(restored))
          .containsExactly(
              before.get(0).toBuilder()
                  .setFed(false)
                  .setPartlyFed(true)
                  .setRestoredUntil(START + NOW)
                  .build(),
              before.get(1),
              before.get(2));
    }
  }

  private static List<Source> sources(BindingStore store) {
    try (StoreView view = store.view()) {
      return view.sources();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void clockOutsideTheRangeOfLeaseTimes_removesTheStoredClock(boolean isTooLate) {
    try (TwoHosts hosts = new TwoHosts(directory)) {
      long lastUsable = DhcpTime.toUnixSeconds(isTooLate ? DhcpTime.INFINITY - 1 : 0) - START;
      hosts.owner.sendWithClock(ALIVE, lastUsable);
      assertThat(hosts.source().getFeeders(0).hasClock()).isTrue();

      long unusable = lastUsable + (isTooLate ? 1 : -1);
      hosts.owner.sendWithClock(put(4, NOW + 60).item(), unusable);

      Feeder feeder = hosts.source().getFeeders(0);
      assertThat(feeder.hasClock()).isFalse();
      assertThat(feeder.hasCoverage()).isTrue();
      assertThat(hosts.source().getSkewMillis()).isEqualTo((unusable - NOW - 10) * 1_000);
      assertThat(hosts.served()).contains(4);
    }
  }

  @Test
  void dryRun_replacesARepeatedLease_andChangesNoRow() {
    try (TwoHosts hosts = new TwoHosts(directory)) {
      Source before = hosts.source();

      assertThat(dryRun(hosts, "a", hosts.owner, put(1, GRANTED).copy()))
          .isEqualTo(KindCase.UNCHANGED);
      assertThat(hosts.source()).isEqualTo(before);
    }
  }

  // The resync that the batch begins would replace the stored lease.
  @Test
  void dryRun_keepsAnOlderCurrentLease_althoughNoResyncIsOpen() {
    try (TwoHosts hosts = new TwoHosts(directory)) {
      assertThat(dryRun(hosts, "a", hosts.owner, put(1, GRANTED - 50).copy()))
          .isEqualTo(KindCase.EXCHANGE);
    }
  }

  // With a partner, the older lease loses, but the resync must count it as a difference.
  @Test
  void dryRun_keepsALeaseThatTheResyncWouldCount_evenIfItIsRecent() {
    try (TwoHosts hosts = new TwoHosts(directory)) {
      hosts.store.feed(session("partner")).send(put(1, NOW + 9));

      assertThat(dryRun(hosts, "a", hosts.owner, put(1, GRANTED).copy()))
          .isEqualTo(KindCase.EXCHANGE);
    }
  }

  // The replay may have ended when the batch is applied, and the end then disputes the lease.
  @Test
  void dryRun_ofAReplayingGuest_keepsAnEndThatWouldCountAfterTheReplay() {
    try (TwoHosts hosts = new TwoHosts(directory)) {
      Feed guest = hosts.guest();
      guest.send(
          Item.newBuilder().setBeginSync(BeginSync.newBuilder().setReplaysJournal(true)).build());
      ExchangeBuilder release = at(1, GRANTED - 50).end(lease(1), EndReason.RELEASED);

      assertThat(dryRun(hosts, "guest", guest, release)).isEqualTo(KindCase.EXCHANGE);
      assertThat(hosts.source().getFeeders(1).getGuest().getIsReplaying()).isTrue();
    }
  }

  /** Returns what becomes of the exchange. A batch's first exchange is never replaced. */
  private static KindCase dryRun(TwoHosts hosts, String name, Feed feed, ExchangeBuilder exchange) {
    try (StoreView view = hosts.store.view()) {
      return view.unchangedDetector("kea", name, feed.session())
          .orElseThrow()
          .replaceUnchanged(List.of(put(0, GRANTED).copy().item(), exchange.item()))
          .get(1)
          .getKindCase();
    }
  }
}
