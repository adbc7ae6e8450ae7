package bindery.store.apply.lease;

import static bindery.store.apply.ApplyFixture.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a prefix replaces one of another length, together with the other rules. */
final class OtherLengthRulesTest {
  private static final Duid X = StoreSamples.client(1);
  private static final Duid Y = StoreSamples.client(2);
  private static final LeaseKey OLD = StoreSamples.prefix("3fff:1::/56");
  private static final LeaseKey NEW = StoreSamples.prefix("3fff:1::/60");

  private final ApplyFixture store;
  private final ApplyFixture.Feed kea;

  OtherLengthRulesTest(@TempDir Path directory) {
    store = new ApplyFixture(directory);
    kea = store.feed("kea", "a");
    kea.send(at(-10, X).put(OLD));
  }

  @AfterEach
  void close() {
    try (store) {
      assertThat(store.verify().errors()).isEmpty();
    }
  }

  @Test
  void firstRelayedExchange_endsTheOldPrefix() {
    kea.send(at(0, X).line("port", "fe80::a").put(NEW));
    assertThat(store.bindingOf(OLD)).isEmpty();
  }

  @Test
  void exchangeThatGrantsBoth_keepsBoth() {
    kea.send(at(-10, X).put(OLD).put(NEW));
    assertThat(store.binding(0, X).orElseThrow().leases()).containsOnlyKeys(OLD, NEW);
  }

  @Test
  void firstLineFromAnotherSource_keepsTheOldPrefix_withANewPeriod() {
    store.feed("other", "a").send(at(0, X).line("port", "fe80::a").put(NEW).seen(OLD));
    assertThat(store.lease(0, X, OLD).since()).isEqualTo(ApplyFixture.storeTime(NOW));
  }

  @Test
  void emptiedBinding_losesItsLine_withinTheEntry() {
    LeaseKey next = StoreSamples.prefix("3fff:2::/56");
    kea.send(at(-5, X).line("port", "fe80::a").put(OLD));
    store.group(kea.group(3, at(0, Y).put(NEW).item(), at(0, X).put(next).item()));
    assertThat(store.bindingOf(next).orElseThrow().relayData()).isEqualTo(Bytes.EMPTY);
  }

  @Test
  void backdatedCurrentPrefix_isNotUndoneByAReplay() {
    kea.send(ApplyFixture.BEGIN_SYNC);
    kea.send(at(-20, Y).put(NEW).current());
    kea.send(at(-10, X).put(OLD));
    assertThat(store.bindingOf(OLD)).isEmpty();
    assertThat(store.holder("3fff:1::1")).hasValue(Y);
  }

  @Test
  void correctionOfATombstone_endsTheOtherLength() {
    kea.send(at(-15, Y).end(NEW));
    long version = kea.send(at(-20, Y).put(NEW).reportConflicts()).getConflicts(0).getVersion();
    kea.send(at(-20, Y).put(NEW).expectVersion(version));
    assertThat(store.bindingOf(OLD)).isEmpty();
    assertThat(store.holder("3fff:1::1")).hasValue(Y);
  }

  private static ExchangeBuilder at(long time, Duid client) {
    return ExchangeBuilder.of(client, NOW + time).fromKea();
  }
}
