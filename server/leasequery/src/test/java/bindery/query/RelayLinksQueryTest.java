package bindery.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.log.v1.Apply;
import bindery.log.v1.Command;
import bindery.log.v1.Exchange;
import bindery.log.v1.Group;
import bindery.log.v1.Item;
import bindery.log.v1.OpenSession;
import bindery.model.DhcpTime;
import bindery.model.Ipv6Address;
import bindery.query.active.ActiveAnswer;
import bindery.query.active.ActiveAnswerService;
import bindery.store.StoreView;
import bindery.wire.ActiveQuery;
import bindery.wire.LeaseQuery;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the query of a relay that has a client on a link without its link-address. */
final class RelayLinksQueryTest {
  @Test
  void subscription_firstClientOnAnotherLink_getsThatClient(@TempDir Path directory) {
    Ipv6Address relay = Ipv6Address.parse("2001:db8:1::1");
    LeaseQuery query =
        LeaseQuery.byLink(1, QueryStoreFixture.client(9), relay).requesting(List.of(100));
    RequestorMirror mirror = new RequestorMirror(query, QueryScope.ALL);
    long now = DhcpTime.ofUnixMillis(QueryStoreFixture.NOW * 1_000) + 5;
    try (QueryStoreFixture store = QueryStoreFixture.open(directory)) {
      store
          .subnet(1, "2001:db8:1::/64")
          .subnet(2, "2001:db8:2::/64")
          .at(QueryStoreFixture.NOW + 5)
          .feed(grant(1, relay));
      RequestorMirror.Node node = RequestorMirror.Node.on(store);
      try (ActiveAnswerService active = node.active()) {
        await().until(() -> mirror.read(node, now));
        AtomicBoolean isWoken = new AtomicBoolean();
        try (ActiveAnswer idle =
            active.start(ActiveQuery.of(query), QueryScope.ALL, () -> isWoken.set(true))) {
          assertThat(idle.isRefused()).isFalse();

          store.feed(grant(2, relay));

          await().untilTrue(isWoken);
          await().until(() -> mirror.read(node, now));
          assertThat(mirror.leases(now)).hasSize(2);
          assertThat(mirror.freshAnswer(node, now)).contains(mirror.leases(now));
        } finally {
          mirror.disconnect();
        }
      }
    }
  }

  @Test
  void link_ofAServerWhoseClockIsBehind_lastsAsLongAsItsLease(@TempDir Path directory) {
    Ipv6Address relay = Ipv6Address.parse("2001:db8:1::1");
    try (QueryStoreFixture store = QueryStoreFixture.open(directory)) {
      store.subnet(2, "2001:db8:2::/64");
      OpenSession.Builder open =
          OpenSession.newBuilder().setSource("kea").setFeeder("test").setEpoch(2);
      long session = store.apply(Command.newBuilder().setOpenSession(open)).getOpen().getSession();
      long serverTime = QueryStoreFixture.NOW - 3_600;
      Exchange.Builder grant = grant(2, relay).setCltt(serverTime);
      grant.getLeasesBuilder(0).setGranted(serverTime);
      Group.Builder group =
          Group.newBuilder()
              .setSource("kea")
              .setFeeder("test")
              .setSession(session)
              .setFirstSequence(1)
              .setSourceClockMillis(serverTime * 1_000)
              .addItems(Item.newBuilder().setExchange(grant));

      store.apply(Command.newBuilder().setApply(Apply.newBuilder().addGroups(group)));

      try (StoreView view = store.view()) {
        assertThat(view.linksOf(relay)).hasSize(1);
      }
    }
  }

  private static Exchange.Builder grant(int subnet, Ipv6Address relay) {
    return QueryStoreFixture.exchange(subnet, "")
        .setSubnetId(subnet)
        .setLinkAddress(ByteString.copyFrom(relay.toArray()))
        .addLeases(QueryStoreFixture.address("2001:db8:" + subnet + "::100", 600, 600));
  }
}
