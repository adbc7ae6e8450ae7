package bindery.store.history;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Item;
import bindery.log.v1.Lease;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the history of a prefix that client X got on link a at time 10, for 100 seconds. */
final class LinkMoveTest extends TimelineTestBase {
  private static final LeaseKey OTHER = StoreSamples.prefix("3fff:0:200::/56");

  private final ApplyFixture.Feed kea;

  LinkMoveTest(@TempDir Path directory) {
    super(directory);
    kea = start();
    var unused = cluster.addLink("a", "2001:db8:a::/64");
    unused = cluster.addLink("b", "2001:db8:b::/64");
    send(kea, 10, fromInterface(1, at(10, X).link("a").put(P, 100, 100)));
  }

  private static Item fromInterface(int number, ExchangeBuilder exchange) {
    Item.Builder item = exchange.item().toBuilder();
    item.getExchangeBuilder()
        .setHardwareAddress(ByteString.copyFrom(new byte[] {0, 1, 2, 0, 0, 0, 0, (byte) number}));
    return item.build();
  }

  private void appearOnB(long time, String port) {
    send(kea, time, fromInterface(1, at(time, X).link("b").line(port, "fe80::1").put(OTHER)));
  }

  private List<String> doubts() {
    confirm(kea, 0, 300);
    return timeline(IN_P, 5, 200).allDoubts().stream()
        .map(time -> time.reason() + " " + range(time.since(), time.until()))
        .toList();
  }

  @Test
  void move_leavesTheRestOfTheOldLeaseInDoubt_andTheNewOneCertain() {
    appearOnB(40, "port 1");

    assertThat(doubts()).containsExactly("OTHER_LINK 40..110");
    assertThat(timeline(IN_P, 5, 39).allDoubts()).isEmpty();
    assertThat(timeline("3fff:0:200::/56", 5, 200).allDoubts()).isEmpty();
  }

  @Test
  void move_isStillFoundAfterBothPeriodsHaveEnded_andDoesNotAffectTheNextHolder() {
    appearOnB(40, "port 1");
    send(kea, 90, at(90, Y).link("a").put(P).item());
    appearOnB(150, "port 2");

    assertThat(doubts()).containsExactly("OTHER_LINK 40..90");
    LeaseTimeline timeline = timeline(IN_P, 5, 200);
    assertThat(timeline.mayStartEarlier(timeline.periods().get(1))).isFalse();
  }

  @Test
  void lookupOfAPool_doubtsOnlyTheOldLease() {
    appearOnB(40, "port 1");
    confirm(kea, 0, 300);

    LeaseTimeline pool = timeline("3fff::/32", 50, 60);
    assertThat(pool.periods())
        .extracting(period -> pool.doubtsAbout(period).size())
        .containsExactly(1, 0);
  }

  @Test
  void laterRenewal_showsThatTheDuidIsOnBothLinks() {
    appearOnB(40, "port 1");
    send(kea, 60, fromInterface(1, at(60, X).link("a").put(P, 100, 100)));
    appearOnB(70, "port 1");

    assertThat(doubts()).isEmpty();
    assertThat(timeline("3fff:0:200::/56", 5, 200).allDoubts()).isEmpty();
  }

  @Test
  void laterRelease_showsThatTheClientStillHadTheLease() {
    appearOnB(40, "port 1");
    send(kea, 60, endedAt(60, at(60, X).link("a").end(P, Lease.EndReason.RELEASED)));

    assertThat(doubts()).isEmpty();
  }

  @Test
  void sameDuidWithAnotherHardwareAddress_isNoMove() {
    send(kea, 40, fromInterface(2, at(40, X).link("b").put(OTHER)));

    assertThat(doubts()).isEmpty();
  }

  @Test
  void duidOnManyLinks_isNoMove() {
    for (int i = 1; i <= 8; i++) {
      var unused = cluster.addLink("c" + i, "2001:db8:c" + i + "::/64");
      send(kea, 40, at(40, X).link("c" + i).put(StoreSamples.prefix("3fff:" + i + "::/56")).item());
    }

    assertThat(doubts()).isEmpty();
  }

  @Test
  void secondLeaseOnTheSameLink_orOneAfterTheExpiry_isNoMove() {
    send(kea, 40, at(40, X).link("a").put(StoreSamples.address("2001:db8:a::5")).item());
    appearOnB(120, "port 1");

    assertThat(doubts()).isEmpty();
  }
}
