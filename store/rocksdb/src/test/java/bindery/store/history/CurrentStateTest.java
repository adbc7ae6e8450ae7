package bindery.store.history;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Item;
import bindery.log.v1.ResyncDifferences;
import bindery.model.Duid;
import bindery.store.DifferingLeases;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a server's current state replaces newer stored leases, and when it must not. */
final class CurrentStateTest extends TimelineTestBase {
  private final ApplyFixture.Feed kea;

  CurrentStateTest(@TempDir Path directory) {
    super(directory);
    kea = start();
    send(kea, 100, granted().item());
    confirm(kea, 0, 200);
  }

  private static ExchangeBuilder granted() {
    return at(100, X).put(P, 7_200, 7_200);
  }

  private static ExchangeBuilder handedOver() {
    return at(-6_000, Y).put(P, 7_200, 7_200).current();
  }

  private Optional<Duid> holder() {
    assertThat(cluster.verify().errors()).isEmpty();
    return cluster.holder("3fff:0:100::1");
  }

  private ResyncDifferences differences() {
    try (StoreView view = cluster.view()) {
      return view.sources().get(0).getFeeders(0).getDifferences();
    }
  }

  @Test
  void backdatedPut_changesTheHolderNow_andSurvivesAReplay() {
    send(kea, 200, handedOver().item());
    send(kea, 300, ApplyFixture.BEGIN_SYNC);
    send(kea, 300, granted().item());
    assertThat(holder()).hasValue(Y);
    send(kea, 300, handedOver().item());
    send(kea, 300, ApplyFixture.END_SYNC);
    assertThat(cluster.stepAll()).isPositive();

    assertThat(holder()).hasValue(Y);
    assertThat(periods(0, 300))
        .containsExactly("X 100..200 REASSIGNED", "Y 200..1200 REASON_UNSPECIFIED");
    send(kea, 400, at(-6_000, Y).end(P).current().item());
    assertThat(holder()).isEmpty();
  }

  @Test
  void expiryMovedIntoThePast_endsTheLeaseNow() {
    send(kea, 200, at(-8_000, X).put(P, 7_200, 7_200).current().item());

    assertThat(holder()).isEmpty();
    assertThat(periods(0, 200)).containsExactly("X 100..200 EXPIRED");
  }

  @Test
  void backdatedCopy_replacesTheLease_atAnUnknownTime() {
    resync(kea, 300, handedOver().copy());
    confirm(kea, 0, 310);

    assertThat(holder()).hasValue(Y);
    assertThat(unknown(150, 150)).isNotEmpty();
    assertThat(unknown(305, 305)).isEmpty();
  }

  @Test
  void backdatedCopy_restoresADeletedLease_atAnUnknownTime() {
    send(kea, 200, endedAt(200, at(100, X).end(P)));
    resync(kea, 300, handedOver().copy());
    confirm(kea, 0, 310);

    assertThat(holder()).hasValue(Y);
    assertThat(unknown(250, 250)).isNotEmpty();
  }

  @Test
  void backdatedPrefixOfAnotherLength_replacesTheStoredOne() {
    send(kea, 200, at(0, Y).put(StoreSamples.prefix("3fff:0:100::/48")).fromKea().current().item());

    assertThat(holder()).hasValue(Y);
  }

  @Test
  void copyThatAnUpdateHasOvertaken_isStale() {
    resync(kea, 300, at(300, Y).put(P), granted().copy().current());
    assertThat(holder()).hasValue(Y);

    resync(kea, 400, at(300, Y).end(P), at(300, Y).put(P).copy().current());
    assertThat(holder()).isEmpty();
    assertThat(differences().getCount()).isZero();
  }

  @Test
  void sourceWithTwoLiveFeeders_keepsTheNewerLease_andCountsItUntilTheyAgree() {
    send(cluster.feed("kea", "partner"), 200, alive(0));

    resync(kea, 300, granted(), handedOver());

    assertThat(holder()).hasValue(X);
    assertThat(differences().getCount()).isEqualTo(1);
    assertThat(differences().getExample()).isEqualTo("3fff:0:100::/56");
    try (StoreView view = cluster.view()) {
      assertThat(DifferingLeases.findAll(view, view.sources().get(0)))
          .containsExactly(new DifferingLeases("one", 1, "3fff:0:100::/56"));
    }
    resync(kea, 400, granted().current());
    assertThat(differences().getCount()).isZero();
  }

  @Test
  void endFromAnotherSource_isNotOverruled() {
    send(cluster.feed("partner", "one"), 200, at(100, X).end(P).item());

    send(kea, 200, granted().current().item());

    assertThat(holder()).isEmpty();
  }

  @Test
  void importWithoutResync_overrulesNothing() {
    ApplyFixture.Feed once = cluster.feed("other", "import");
    send(once, 200, at(200, Y).put(P).item());

    send(once, 200, granted().current().item());

    assertThat(holder()).hasValue(Y);
  }

  @Test
  void differingCopy_isNotFilteredAsUnchanged() {
    send(cluster.feed("kea", "partner"), 200, alive(0));
    Item equal = granted().copy().current().item();
    try (StoreView view = cluster.view()) {
      assertThat(
              view.unchangedDetector("kea", "one", kea.session())
                  .orElseThrow()
                  .replaceUnchanged(List.of(equal, equal, handedOver().copy().item())))
          .extracting(Item::hasUnchanged)
          .containsExactly(false, true, false);
    }
  }

  @Test
  void outdatedCopy_filteredAsUnchanged_stillReportsTheStoredClt() {
    Item older = at(50, X).put(P, 7_200, 7_200).copy().item();
    Item filtered;
    try (StoreView view = cluster.view()) {
      filtered =
          view.unchangedDetector("kea", "one", kea.session())
              .orElseThrow()
              .replaceUnchanged(List.of(older, older))
              .get(1);
    }
    assertThat(filtered.hasUnchanged()).isTrue();
    assertThat(kea.send(filtered).getNewerCltt())
        .isEqualTo(granted().item().getExchange().getCltt());
  }
}
