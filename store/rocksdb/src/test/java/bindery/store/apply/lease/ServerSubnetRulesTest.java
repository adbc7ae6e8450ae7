package bindery.store.apply.lease;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Link;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import bindery.store.row.BindingKey;
import bindery.store.scan.BindingSelector;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a lease is on the link that its server chose, and that its relay still finds it. */
final class ServerSubnetRulesTest {
  private static final Duid ALICE = StoreSamples.client(1);
  private static final LeaseKey MODEM = StoreSamples.address("2001:db8:1::100");
  private static final LeaseKey ELSEWHERE = StoreSamples.address("2001:db8:3::100");
  private static final String RELAY = "2001:db8:1::1";

  private final ApplyFixture store;
  private final ApplyFixture.Feed feed;

  // Link N has the id N, the prefix 2001:db8:N::/64 and the subnet id N.
  ServerSubnetRulesTest(@TempDir Path temp) {
    store = new ApplyFixture(temp);
    store.putLink(link(1));
    store.putLink(link(2).addAliases(ApplyFixture.toByteString(RELAY)));
    store.putLink(link(3));
    feed = store.feed("kea", "a");
  }

  private static Link.Builder link(int number) {
    return ApplyFixture.link("kea/" + number, "2001:db8:" + number + "::/64")
        .addSubnets(ApplyFixture.subnet("kea", number));
  }

  @AfterEach
  void verify() {
    assertThat(store.verify().errors()).isEmpty();
    store.close();
  }

  private static ExchangeBuilder alice(long clt, int subnet) {
    return ExchangeBuilder.of(ALICE, clt).subnet(subnet).linkAddress(RELAY);
  }

  private List<Integer> linksOfAlice() {
    return store.find(new BindingSelector.ByClient(ALICE, List.of())).stream()
        .map(BindingKey::link)
        .toList();
  }

  private List<Integer> linksOfRelay() {
    try (StoreView view = store.view()) {
      return view.linksOf(Ipv6Address.parse(RELAY));
    }
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a class chose, 1, 2001:db8:1::100, 1",
    "a hook chose, 3, 2001:db8:3::100, 3",
    "renumbered, 2, 2001:db8:1::100, 1",
    "reserved outside the pools, 1, 3fff::1, 1",
    "reserved in another pool, 1, 2001:db8:3::100, 1",
    "nothing confirms the id, 3, 3fff::1, 2"
  })
  void put_isOnTheLinkThatTwoFactsSelect(String reason, int subnet, String address, int link) {
    feed.send(alice(10, subnet).put(StoreSamples.address(address)));

    assertThat(linksOfAlice()).containsExactly(link);
    assertThat(linksOfRelay()).contains(link);
  }

  @Test
  void leasesOfOneClient_followTheirOwnSubnets() {
    feed.send(alice(10, 1).put(MODEM));
    feed.send(alice(11, 3).put(ELSEWHERE));

    assertThat(linksOfAlice()).containsExactly(1, 3);
    assertThat(linksOfRelay()).containsExactly(1, 2, 3);
  }

  @Test
  void removedAlias_findsItsLinkUntilTheLastLeaseExpires() {
    feed.send(alice(ApplyFixture.NOW, 2).put(StoreSamples.address("2001:db8:2::100"), 10, 20));

    store.putLink(link(2));
    assertThat(linksOfRelay()).containsExactly(1, 2);

    store.setNow(ApplyFixture.NOW + 21);
    feed.send(alice(ApplyFixture.NOW + 21, 1).put(MODEM));
    assertThat(linksOfRelay()).containsExactly(1);
  }

  @Test
  void linkChange_forgetsALinkThatTheRelaysClientsHaveLeft() {
    feed.send(alice(10, 3).put(ELSEWHERE));

    store.putLink(link(4).setName("kea/3"));

    assertThat(linksOfRelay()).containsExactly(1, 2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void moveWithoutGrant_isFoundByTheNewRelay_alsoAfterRehoming(boolean namesLease) {
    feed.send(alice(10, 3).linkAddress("2001:db8:3::1").relayed("old").put(ELSEWHERE));
    assertThat(linksOfRelay()).containsExactly(1, 2);

    ExchangeBuilder move = alice(20, 3).line("port", "fe80::1");
    feed.send(namesLease ? move.seen(ELSEWHERE) : move);
    assertThat(linksOfRelay()).containsExactly(1, 2, 3);

    store.putLink(link(4));
    assertThat(linksOfRelay()).containsExactly(1, 2, 3);
  }

  @Test
  void directRenewalAfterAMove_staysWithTheNewRelay() {
    long now = ApplyFixture.NOW;
    feed.send(alice(now - 2, 3).linkAddress("2001:db8:3::1").put(ELSEWHERE, 10, 20));
    feed.send(alice(now - 1, 3).line("port", "fe80::1").seen(ELSEWHERE));

    store.setNow(now + 30);
    feed.send(ExchangeBuilder.of(ALICE, now + 10).put(ELSEWHERE));
    assertThat(linksOfRelay()).containsExactly(1, 2, 3);
  }

  @Test
  void firstLine_countsForTheClientsEarlierLeases() {
    feed.send(ExchangeBuilder.of(ALICE, 10).subnet(3).put(ELSEWHERE));
    LeaseKey expired = StoreSamples.address("2001:db8:3::101");
    feed.send(alice(20, 3).line("port", "fe80::1").put(expired, 10, 20));

    assertThat(linksOfRelay()).containsExactly(1, 2, 3);
  }

  @Test
  void exchangeWithoutLeases_updatesTheBindingOnTheSubnetsLink() {
    feed.send(alice(10, 3).put(ELSEWHERE));

    feed.send(alice(20, 3));

    assertThat(store.binding(3, ALICE).orElseThrow().cltt()).isEqualTo(ApplyFixture.storeTime(20));
  }
}
