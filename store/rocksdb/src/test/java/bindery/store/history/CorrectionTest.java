package bindery.store.history;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Conflict;
import bindery.log.v1.Item;
import bindery.log.v1.ItemResult;
import bindery.model.Duid;
import bindery.store.DifferingLeases;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests conflicts and corrections, and the updates that neither may undo. */
final class CorrectionTest extends TimelineTestBase {
  private final ApplyFixture.Feed kea;

  CorrectionTest(@TempDir Path directory) {
    super(directory);
    kea = start();
    send(kea, 100, granted().item());
    confirm(kea, 0, 200);
  }

  @Test
  void correction_ofTheReportedVersion_winsWithAnOlderClt_atAnUnknownTime() {
    long version = conflictOf(handedOver().copy()).getVersion();
    confirm(kea, 0, 300);
    assertThat(correct(kea, handedOver(), version)).isEqualTo(ItemResult.getDefaultInstance());
    assertThat(holder()).hasValue(Y);
    assertThat(unknown(150, 150)).isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void correction_afterANewerUpdate_reportsTheNewVersion(boolean isEnd) {
    long version = conflictOf(handedOver()).getVersion();
    send(cluster.feed("kea", "partner"), 200, at(200, X).put(P, 7_200, 7_200).item());
    ExchangeBuilder state = isEnd ? at(300, Y).end(P) : handedOver();
    long next = correct(kea, state, version).getConflicts(0).getVersion();
    assertThat(holder()).hasValue(X);
    assertThat(correct(kea, state, next).getConflictsList()).isEmpty();
    assertThat(holder()).isEqualTo(isEnd ? Optional.empty() : Optional.of(Y));
  }

  @Test
  void correction_replacesANewerPrefixOfAnotherLength() {
    ExchangeBuilder shorter =
        at(0, Y).put(StoreSamples.prefix("3fff:0:100::/48"), 7_200, 7_200).fromKea();
    assertThat(correct(kea, shorter, conflictOf(shorter).getVersion()).getConflictsList())
        .isEmpty();
    assertThat(holder()).hasValue(Y);
  }

  @Test
  void copy_isAConflictOnlyIfItDiffers_andTheFeederAsks() {
    assertThat(kea.send(asking(granted().copy()).build()).getConflictsList()).isEmpty();
    assertThat(kea.send(handedOver().copy()).getConflictsList()).isEmpty();
    Item.Builder renamed = asking(granted().copy());
    renamed.getExchangeBuilder().getLeasesBuilder(0).setHostname("changed");
    assertThat(kea.send(renamed.build()).getConflictsList()).hasSize(1);
  }

  @Test
  void sweep_sparesALeaseWithAConflict() {
    send(kea, 300, ApplyFixture.BEGIN_SYNC);
    assertThat(conflictOf(handedOver().copy()).getCltt())
        .isEqualTo(granted().item().getExchange().getCltt());
    send(kea, 300, ApplyFixture.END_SYNC);
    assertThat(cluster.stepAll()).isPositive();
    assertThat(holder()).hasValue(X);
  }

  @Test
  void leaseOfAnotherSource_isCountedButNotCorrected() {
    long version = conflictOf(handedOver()).getVersion();
    send(cluster.feed("other", "one"), 200, granted().item());
    assertThat(correct(kea, handedOver(), version).getConflictsList()).isEmpty();
    send(kea, 300, ApplyFixture.BEGIN_SYNC);
    send(kea, 300, asking(handedOver().copy()).build());
    assertThat(holder()).hasValue(X);
    try (StoreView view = cluster.view()) {
      assertThat(DifferingLeases.findAll(view, view.sources().get(0))).hasSize(1);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void currentRow_doesNotUndoWhatAnotherFeederWroteDuringTheResync(boolean isEnd) {
    send(kea, 300, ApplyFixture.BEGIN_SYNC);
    send(cluster.feed("kea", "hook"), 300, (isEnd ? at(300, X).end(P) : at(300, Y).put(P)).item());
    send(kea, 300, granted().current().item());
    assertThat(holder()).isEqualTo(isEnd ? Optional.empty() : Optional.of(Y));
    resync(kea, 310, granted().current());
    assertThat(holder()).hasValue(X);
  }

  private static ExchangeBuilder granted() {
    return at(100, X).put(P, 7_200, 7_200);
  }

  private static ExchangeBuilder handedOver() {
    return at(-6_000, Y).put(P, 7_200, 7_200);
  }

  private static Item.Builder asking(ExchangeBuilder exchange) {
    Item.Builder item = exchange.item().toBuilder();
    item.getExchangeBuilder().setReportConflicts(true);
    return item;
  }

  private Conflict conflictOf(ExchangeBuilder exchange) {
    return kea.send(asking(exchange).build()).getConflicts(0);
  }

  private static ItemResult correct(ApplyFixture.Feed feed, ExchangeBuilder state, long version) {
    Item.Builder item = asking(state);
    item.getExchangeBuilder().getLeasesBuilder(0).setExpectedVersion(version);
    return feed.send(item.build());
  }

  private Optional<Duid> holder() {
    assertThat(cluster.verify().errors()).isEmpty();
    return cluster.holder("3fff:0:100::1");
  }
}
