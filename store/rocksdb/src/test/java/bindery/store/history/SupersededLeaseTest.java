package bindery.store.history;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Conflict;
import bindery.log.v1.ItemResult;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what can restore a prefix that a correction has ended because its client got another. */
final class SupersededLeaseTest extends TimelineTestBase {
  private static final LeaseKey RESERVED = StoreSamples.prefix("3fff:0:200::/56");
  private static final int WEEK = 7 * 86_400;

  private final ApplyFixture.Feed kea;

  SupersededLeaseTest(@TempDir Path directory) {
    super(directory);
    kea = start();
    send(kea, 100, oldGrant().item());
    confirm(kea, 0, 200);
  }

  @Test
  void oldCopy_restoresNothing_andRaisesNoConflict_untilItHasExpired() {
    replace();
    purgeAt(3 * DAY);
    send(kea, 3 * DAY, ApplyFixture.BEGIN_SYNC);

    assertThat(ask(oldGrant().copy().current()).getConflictsList()).isEmpty();
    assertThat(holder()).isEmpty();
    purgeAt(9 * DAY);
    assertThat(cluster.tombstone(P)).isEmpty();
  }

  @Test
  void correction_restoresOnlyAnotherGrant() {
    replace();
    Conflict conflict = ask(at(50, Y).put(P).copy()).getConflicts(0);

    assertThat(correct(oldGrant(), conflict).getConflictsList()).isEmpty();
    assertThat(holder()).isEmpty();
    assertThat(correct(at(50, X).put(P), conflict).getStaleLeasesList()).isEmpty();
    assertThat(holder()).hasValue(X);
  }

  @Test
  void copyOfALaterGrant_restoresThePrefix() {
    replace();
    send(kea, 300, at(101, X).put(P).copy().item());
    assertThat(holder()).hasValue(X);
  }

  @Test
  void endWithoutASuccessor_canBeCorrected_andHistoryShowsTheDoubt() {
    assertThat(
            correct(at(100, X).end(P), ask(at(50, Y).put(P).copy()).getConflicts(0))
                .getStaleLeasesList())
        .isEmpty();
    confirm(kea, 0, 300);

    assertThat(correct(oldGrant(), ask(oldGrant().copy()).getConflicts(0)).getStaleLeasesList())
        .isEmpty();
    assertThat(holder()).hasValue(X);
    assertThat(unknown(250, 250)).isNotEmpty();
  }

  private void replace() {
    Conflict older = ask(at(200, X).put(RESERVED)).getConflicts(0);
    assertThat(correct(at(100, X).end(P), older).getStaleLeasesList()).isEmpty();
  }

  private static ExchangeBuilder oldGrant() {
    return at(100, X).put(P, WEEK, WEEK);
  }

  private ItemResult ask(ExchangeBuilder exchange) {
    return kea.send(exchange.reportConflicts());
  }

  private ItemResult correct(ExchangeBuilder state, Conflict conflict) {
    return ask(state.expectVersion(conflict.getVersion()));
  }

  private Optional<Duid> holder() {
    assertThat(cluster.verify().errors()).isEmpty();
    return cluster.holder("3fff:0:100::1");
  }
}
