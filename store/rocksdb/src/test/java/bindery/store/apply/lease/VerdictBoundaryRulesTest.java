package bindery.store.apply.lease;

import static bindery.store.apply.ApplyFixture.BEGIN_SYNC;
import static bindery.store.apply.ApplyFixture.END_SYNC;
import static bindery.store.apply.ApplyFixture.NOW;
import static bindery.store.apply.ApplyFixture.storeTime;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Alive;
import bindery.log.v1.BeginSync;
import bindery.log.v1.GroupResult;
import bindery.log.v1.Item;
import bindery.log.v1.ItemResult;
import bindery.log.v1.Lease;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests updates whose verdict depends on one second or one sequence number. Times count from {@code
 * NOW}.
 */
final class VerdictBoundaryRulesTest {
  private static final Duid X = StoreSamples.client(1);
  private static final LeaseKey P = StoreSamples.prefix("3fff:1::/56");
  private static final Item BEGIN_REPLAY =
      Item.newBuilder().setBeginSync(BeginSync.newBuilder().setReplaysJournal(true)).build();

  private final ApplyFixture store;
  private final ApplyFixture.Feed kea;

  VerdictBoundaryRulesTest(@TempDir Path directory) {
    store = new ApplyFixture(directory);
    kea = store.feed("kea", "a");
  }

  @AfterEach
  void close() {
    store.close();
  }

  @ParameterizedTest
  @CsvSource({"2, true", "3, false"})
  void replayedGrant_undoesOnlyAnEndThatMayHavePrecededIt(int endedAt, boolean returns) {
    grantAndRelease(endedAt);
    store.setNow(NOW + 10);
    kea.send(BEGIN_REPLAY);
    kea.send(at(0).put(P));
    assertThat(isStored()).isEqualTo(returns);

    kea.send(at(0).end(P));
    kea.send(at(0).put(P));
    assertThat(isStored()).as("after the replay has reached the end").isTrue();
  }

  @Test
  void replayedGrant_withTheSequenceNumberOfTheEnd_staysEnded() {
    grantAndRelease(10);
    sendInNewEpoch(BEGIN_REPLAY, at(0).put(P).item());
    assertThat(isStored()).isFalse();
  }

  @Test
  void currentCopy_undoesAnEndFromBeforeItsResync_butNotOneFromWithin() {
    kea.send(at(0).end(P));
    Item copy = at(-5).put(P).copy().current().item();
    GroupResult results = sendInNewEpoch(BEGIN_SYNC, copy, at(0).end(P).item(), copy);
    assertThat(results.getItemsList())
        .as("the stale items")
        .map(ItemResult::getIndex)
        .containsExactly(3);
  }

  @ParameterizedTest
  @CsvSource({"100, true", "101, false"})
  void currentEnd_overrulesOnlyALeaseThatIsLiveByTheServersClock(int valid, boolean stays) {
    kea.sendWithClock(at(-200).put(P, valid, valid).item(), NOW - 100);
    kea.send(BEGIN_SYNC);
    kea.send(at(-300).end(P).current());
    assertThat(isStored()).isEqualTo(stays);
  }

  @Test
  void assumedExpiry_inTheSecondOfTheGrant_endsNothing() {
    kea.send(Item.newBuilder().setAlive(Alive.getDefaultInstance()).build());
    kea.sendWithClock(at(0).put(P).item(), NOW);
    kea.send(at(0).end(P, Lease.EndReason.EXPIRED).reasonAssumed());
    assertThat(isStored()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"100, false", "101, true"})
  void olderCopy_protectsTheLeaseFromTheSweepUntilItExpires(int valid, boolean stays) {
    kea.send(at(0).put(P));
    kea.send(BEGIN_SYNC);
    kea.send(at(-100).put(P, valid, valid).copy());
    kea.send(END_SYNC);
    store.stepAll();
    assertThat(isStored()).isEqualTo(stays);

    kea.send(BEGIN_SYNC);
    kea.send(at(0).put(P).copy());
    assertThat(isStored()).as("after the next resync has sent it").isTrue();
  }

  @ParameterizedTest
  @CsvSource({"-102, -102", "-103, 1000"})
  void cltInTheFuture_isSetBackOnlyByAnUpdateOfThisMoment(int seenAt, int cltt) {
    kea.send(at(1_000).put(P));
    kea.sendWithClock(at(seenAt).seen(P).item(), NOW - 100);
    assertThat(store.bindingOf(P).orElseThrow().cltt()).isEqualTo(storeTime(NOW + cltt));
  }

  @ParameterizedTest
  @CsvSource({"10, false", "9, true"})
  void directRenewal_makesTheLineUncertainOnlyAfterTheExpiry(int valid, boolean isAssumed) {
    kea.send(at(-10).line("port", "fe80::a").put(P, valid, valid));
    kea.send(at(0).put(P));
    assertThat(store.lease(0, X, P).isLineAssumed()).isEqualTo(isAssumed);
  }

  @Test
  void copyWithTheEarliestClt_givesANewBindingItsOptions() {
    kea.send(at(-storeTime(NOW)).put(P, -1, -1).options("name").copy());
    assertThat(store.bindingOf(P).orElseThrow().options().toArray())
        .isEqualTo(ExchangeBuilder.option("name").toByteArray());
  }

  @Test
  void copyOfTheSameGrant_isAConflictOnlyFromAnotherPath() {
    kea.send(at(0).line("port", "fe80::a").put(P));
    Item.Builder samePath = askingCopy(at(0).line("port", "fe80::a")).toBuilder();
    ByteString emptyUnknownOption = ByteString.fromHex("fff00000");
    samePath
        .getExchangeBuilder()
        .setRelayData(samePath.getExchange().getRelayData().concat(emptyUnknownOption));

    assertThat(kea.send(askingCopy(at(0))).getConflictsList()).as("not relayed").isEmpty();
    assertThat(kea.send(samePath.build()).getConflictsList()).isEmpty();
    assertThat(kea.send(askingCopy(at(0).line("other", "fe80::a"))).getConflictsList()).hasSize(1);
  }

  private static Item askingCopy(ExchangeBuilder exchange) {
    return exchange.put(P).copy().reportConflicts().item();
  }

  private void grantAndRelease(int endedAt) {
    kea.send(at(0).put(P));
    store.setNow(NOW + endedAt);
    kea.send(at(0).end(P));
  }

  @CanIgnoreReturnValue
  private GroupResult sendInNewEpoch(Item... items) {
    GroupResult result =
        store.group(
            kea.group(1, items).setSession(store.open("kea", "a", 2).getOpen().getSession()));
    assertThat(result.getLastSequence()).isEqualTo(items.length);
    return result;
  }

  private static ExchangeBuilder at(long time) {
    return ExchangeBuilder.of(X, NOW + time);
  }

  private boolean isStored() {
    return store.bindingOf(P).isPresent();
  }
}
