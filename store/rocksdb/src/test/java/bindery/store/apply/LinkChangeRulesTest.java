package bindery.store.apply;

import static bindery.store.apply.ApplyFixture.storeTime;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.ChangeLinks;
import bindery.log.v1.Command;
import bindery.log.v1.DeleteLink;
import bindery.log.v1.Link;
import bindery.log.v1.PutLink;
import bindery.log.v1.Refusal;
import bindery.log.v1.RemoveSource;
import bindery.log.v1.Result;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.model.Topology;
import bindery.store.row.BindingRecord;
import bindery.store.scan.BindingSelector;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests creating, replacing and deleting links, and how bindings move as a result. */
class LinkChangeRulesTest {
  private static final Duid ALICE = StoreSamples.client(1);
  private static final Duid BOB = StoreSamples.client(2);
  private static final LeaseKey LEASE = StoreSamples.address("2001:db8:1::1");
  private static final LeaseKey OTHER = StoreSamples.address("2001:db8:1::2");
  private static final LeaseKey FAR = StoreSamples.address("2001:db8:2::1");
  private static final int NO_LINK = 0;

  private static final LeaseKey PD = StoreSamples.prefix("2001:db8:f000::/56");

  private final ApplyFixture store;
  private final ApplyFixture.Feed feed;

  LinkChangeRulesTest(@TempDir Path temp) {
    store = new ApplyFixture(temp);
    feed = store.feed("kea", "a");
  }

  @AfterEach
  void verify() {
    assertThat(store.verify().errors()).isEmpty();
    store.close();
  }

  private static ExchangeBuilder alice(long clt) {
    return ExchangeBuilder.of(ALICE, clt);
  }

  private Result put(Link.Builder link, long expectedVersion) {
    return store.apply(
        Command.newBuilder()
            .setPutLink(PutLink.newBuilder().setLink(link).setExpectedVersion(expectedVersion)));
  }

  private void assertOn(int link, LeaseKey... leases) {
    assertThat(store.binding(link, ALICE).orElseThrow().leases()).containsOnlyKeys(leases);
  }

  private Result changeLinks(String deleted, Link.Builder... links) {
    ChangeLinks.Builder batch = ChangeLinks.newBuilder();
    for (Link.Builder link : links) {
      batch.addChangesBuilder().getPutBuilder().setLink(link);
    }
    batch.addChangesBuilder().getDeleteBuilder().setName(deleted);
    return store.apply(Command.newBuilder().setChangeLinks(batch));
  }

  @Test
  void batch_appliesAllChangesOrNone() {
    int old = store.addLink("old", "2001:db8::/32");
    feed.send(alice(10).put(LEASE));
    feed.send(alice(11).put(FAR));
    Link.Builder near = ApplyFixture.link("near", "2001:db8:1::/64");
    Link.Builder far = ApplyFixture.link("far", "2001:db8:2::/64");
    assertThat(changeLinks("missing", near, far).getRefusal().getCode())
        .isEqualTo(Refusal.Code.NOT_FOUND);
    assertOn(old, LEASE, FAR);

    assertThat(changeLinks("old", near, far, near).hasRefusal()).isFalse();

    store.restart();
    assertOn(old + 1, LEASE);
    assertOn(old + 2, FAR);
    try (StoreView view = store.view()) {
      assertThat(view.topology().links())
          .extracting(link -> link.getName() + " " + link.getVersion())
          .containsExactly("far 1", "near 2");
    }
    assertThat(store.addLink("next", "2001:db8:3::/64")).isEqualTo(old + 3);
  }

  @Test
  void put_newLink_getsIdAndVersion() {
    Link created =
        store.putLink(ApplyFixture.link("edge-1", "2001:db8:1::/64")).getLink().getLink();
    assertThat(created.getId()).isPositive();
    assertThat(created.getVersion()).isEqualTo(1);
    assertThat(created.getName()).isEqualTo("edge-1");
    try (StoreView view = store.view()) {
      assertThat(view.topology().links()).containsExactly(created);
      assertThat(view.topology().byName("edge-1")).contains(created);
      assertThat(view.topology().byId(created.getId())).contains(created);
    }
  }

  @Test
  void put_again_keepsIdAndIncrementsVersion() {
    int id = store.addLink("edge-1", "2001:db8:1::/64");
    Link.Builder wanted = ApplyFixture.link("edge-1", "2001:db8:7::/64").setId(99).setVersion(77);
    Link created = store.putLink(wanted).getLink().getLink();
    assertThat(created.getId()).isEqualTo(id);
    assertThat(created.getVersion()).isEqualTo(2);
    assertThat(created.getPrefixesList()).containsExactly(ApplyFixture.prefix("2001:db8:7::/64"));
  }

  @Test
  @DisplayName("3.7.2: containment, and the union of all enclosing links")
  void topology_overlappingPrefixes_allMatch() {
    int wide = store.addLink("wide", "2001:db8::/32");
    int narrow = store.addLink("narrow", "2001:db8:1::/64");
    try (StoreView view = store.view()) {
      Topology topology = view.topology();
      assertThat(topology.containing(Ipv6Address.parse("2001:db8:1::77")))
          .containsExactly(wide, narrow);
      assertThat(topology.containing(Ipv6Address.parse("2001:db8:2::77"))).containsExactly(wide);
      assertThat(topology.containing(Ipv6Address.parse("2001:db9::1"))).isEmpty();
    }
  }

  @Test
  void delete_thenPut_neverUsesTheIdAgain() {
    int first = store.addLink("edge-1", "2001:db8:1::/64");
    store.deleteLink("edge-1");
    int second = store.addLink("edge-1", "2001:db8:1::/64");
    assertThat(second).isGreaterThan(first);
  }

  @Test
  void put_versionMismatch_isRefused() {
    Link.Builder link = ApplyFixture.link("edge-1", "2001:db8:1::/64");
    assertThat(put(link, 1).getRefusal().getCode()).isEqualTo(Refusal.Code.VERSION_MISMATCH);
    assertThat(put(link, 0).hasRefusal()).isFalse();
    assertThat(put(link, 0).getRefusal().getCode()).isEqualTo(Refusal.Code.VERSION_MISMATCH);
    assertThat(put(link, 1).getLink().getLink().getVersion()).isEqualTo(2);
  }

  @Test
  void delete_versionMismatch_isRefused() {
    store.addLink("edge-1", "2001:db8:1::/64");
    Result refused =
        store.apply(
            Command.newBuilder()
                .setDeleteLink(DeleteLink.newBuilder().setName("edge-1").setExpectedVersion(2)));
    assertThat(refused.getRefusal().getCode()).isEqualTo(Refusal.Code.VERSION_MISMATCH);
    try (StoreView view = store.view()) {
      assertThat(view.topology().byName("edge-1")).isPresent();
    }
  }

  @Test
  void delete_unknownName_isNotFound() {
    assertThat(store.deleteLink("edge-9").getRefusal().getCode()).isEqualTo(Refusal.Code.NOT_FOUND);
  }

  @Test
  void put_subnetThatIsOnAnotherLink_isAConflict() {
    store.putLink(
        ApplyFixture.link("edge-1", "2001:db8:1::/64").addSubnets(ApplyFixture.subnet("kea", 17)));
    Link.Builder second =
        ApplyFixture.link("edge-2", "2001:db8:2::/64").addSubnets(ApplyFixture.subnet("kea", 17));
    assertThat(store.putLink(second).getRefusal().getCode()).isEqualTo(Refusal.Code.CONFLICT);
    try (StoreView view = store.view()) {
      assertThat(view.topology().byName("edge-2")).isEmpty();
    }
    Link.Builder otherSource =
        ApplyFixture.link("edge-2", "2001:db8:2::/64").addSubnets(ApplyFixture.subnet("isc", 17));
    assertThat(store.putLink(otherSource).hasRefusal()).isFalse();
  }

  @Test
  void put_linkContainingUnlinkedLease_adoptsIt() {
    feed.send(alice(10).put(LEASE).relayed("x").relay(StoreSamples.RELAY));
    assertOn(NO_LINK, LEASE);
    Result result = store.putLink(ApplyFixture.link("edge-1", "2001:db8:1::/64"));
    assertThat(result.getLink().getBindingsMoved()).isEqualTo(1);
    int id = result.getLink().getLink().getId();
    assertOn(id, LEASE);
    assertThat(store.binding(NO_LINK, ALICE)).isEmpty();
    assertThat(store.find(new BindingSelector.ByRelay(StoreSamples.RELAY, List.of(id)))).hasSize(1);
  }

  @Test
  void put_longerPrefixOnAnotherLink_takesTheLeasesInIt() {
    int wide = store.addLink("wide", "2001:db8::/32");
    feed.send(alice(10).put(LEASE).put(FAR));
    Result result = store.putLink(ApplyFixture.link("edge-1", "2001:db8:1::/64"));
    assertOn(result.getLink().getLink().getId(), LEASE);
    assertOn(wide, FAR);
  }

  @Test
  void put_prefixRemoved_unlinksItsLeases() {
    int id = store.addLink("edge-1", "2001:db8:1::/64", "2001:db8:2::/64");
    feed.send(alice(10).put(LEASE));
    feed.send(alice(11).put(FAR));
    assertThat(
            store
                .putLink(ApplyFixture.link("edge-1", "2001:db8:1::/64"))
                .getLink()
                .getBindingsMoved())
        .isEqualTo(1);
    assertOn(id, LEASE);
    assertOn(NO_LINK, FAR);
  }

  @Test
  void put_prefixRemoved_keepsLeaseWithAddressOfSameExchange() {
    int id = store.addLink("edge-1", "2001:db8:1::/64", "2001:db8:2::/64");
    feed.send(alice(10).put(LEASE).put(FAR));
    Result result = store.putLink(ApplyFixture.link("edge-1", "2001:db8:1::/64"));
    assertThat(result.getLink().getBindingsMoved()).isZero();
    assertOn(id, LEASE, FAR);
  }

  @Test
  void put_nothingToMove_movesNone() {
    store.addLink("edge-1", "2001:db8:1::/64");
    feed.send(alice(10).put(LEASE));
    Result result = store.putLink(ApplyFixture.link("edge-9", "2001:db8:9::/64"));
    assertThat(result.getLink().getBindingsMoved()).isZero();
  }

  @Test
  void delete_linkWithBindings_leavesThemOnNoLinkAndFound() {
    int id = store.addLink("edge-1", "2001:db8:1::/64");
    feed.send(alice(10).put(LEASE));
    Result result = store.deleteLink("edge-1");
    assertThat(result.hasRefusal()).isFalse();
    assertThat(result.getLink().getBindingsMoved()).isEqualTo(1);
    assertThat(store.binding(id, ALICE)).isEmpty();
    assertOn(NO_LINK, LEASE);
    assertThat(store.holder("2001:db8:1::1")).contains(ALICE);
  }

  @Test
  void delete_thenPutWithSameName_adoptsLeasesByHint() {
    store.addLink("edge-1", "2001:db8:1::/64");
    feed.send(alice(10).link("edge-1").put(FAR));
    store.deleteLink("edge-1");
    assertOn(NO_LINK, FAR);
    int again = store.addLink("edge-1", "2001:db8:1::/64");
    assertOn(again, FAR);
  }

  @Test
  void put_subnetMovesToAnotherLink_movesOnlyLeasesOutsideAllPrefixes() {
    int one = store.addLink("edge-1", "2001:db8:1::/64");
    store.putLink(
        ApplyFixture.link("edge-1", "2001:db8:1::/64").addSubnets(ApplyFixture.subnet("kea", 17)));
    feed.send(alice(10).subnet(17).put(LEASE));
    feed.send(ExchangeBuilder.of(StoreSamples.client(2), 10).subnet(17).put(FAR));
    assertThat(store.bindingOf(FAR).orElseThrow().link()).isEqualTo(one);

    store.putLink(ApplyFixture.link("edge-1", "2001:db8:1::/64"));
    Result moved =
        store.putLink(
            ApplyFixture.link("edge-3", "2001:db8:3::/64")
                .addSubnets(ApplyFixture.subnet("kea", 17)));

    assertOn(one, LEASE);
    assertThat(store.bindingOf(FAR).orElseThrow().link())
        .isEqualTo(moved.getLink().getLink().getId());
  }

  @Test
  void put_linkChangesAfterARenewalWithoutHint_leavesTheLeaseWhereItIs() {
    store.addLink("edge-1", "2001:db8:1::/64");
    int two = store.addLink("edge-2", "2001:db8:2::/64");
    feed.send(alice(10).link("edge-2").put(LEASE));
    feed.send(alice(20).put(LEASE));
    store.addLink("edge-2", "2001:db8:2::/64", "2001:db8:3::/64");
    assertOn(two, LEASE);
  }

  // For example, the relay sent its loopback as link-address, which matches no link.
  @Test
  void put_otherLinkAfterRenewalWithUnmatchedHint_doesNotMoveLease() {
    int one = store.addLink("edge-1", "2001:db8:1::/64");
    feed.send(alice(10).linkAddress("2001:db8:1::ff").put(PD));
    feed.send(alice(20).linkAddress("2001:db8:ff::1").put(PD));
    assertOn(one, PD);

    store.addLink("edge-9", "2001:db8:9::/64");

    assertOn(one, PD);
  }

  // The subnet id belonged to the removed source, and no other source sent a hint.
  @Test
  void put_otherLinkAfterTheHintsSourceWasRemoved_leavesTheLeaseWhereItIs() {
    ApplyFixture.Feed partner = store.feed("kea2", "a");
    int one =
        store
            .putLink(
                ApplyFixture.link("edge-1", "2001:db8:1::/64")
                    .addSubnets(ApplyFixture.subnet("kea", 17)))
            .getLink()
            .getLink()
            .getId();
    feed.send(alice(10).subnet(17).put(PD));
    partner.send(alice(10).put(PD).copy());
    store.apply(Command.newBuilder().setRemoveSource(RemoveSource.newBuilder().setSource("kea")));
    store.stepAll();

    store.addLink("edge-9", "2001:db8:9::/64");

    assertOn(one, PD);
    store.deleteLink("edge-1");
    assertThat(store.binding(one, ALICE)).isEmpty();
    assertOn(0, PD);
  }

  @ParameterizedTest
  @CsvSource({"10, 20, near", "30, 30, far"})
  void put_targetBindingOnTheSameLine_hasTheNewerAttributes(
      long clt, long expectedClt, String expectedOptions) {
    int one = store.addLink("edge-1", "2001:db8:1::/64");
    feed.send(alice(20).put(LEASE).line("a", "fe80::1").options("near"));
    feed.send(alice(clt).put(FAR).line("a", "fe80::1").options("far"));
    assertOn(NO_LINK, FAR);
    store.putLink(ApplyFixture.link("edge-1", "2001:db8:1::/64", "2001:db8:2::/64"));

    assertOn(one, LEASE, FAR);
    BindingRecord merged = store.binding(one, ALICE).orElseThrow();
    assertThat(merged.cltt()).isEqualTo(storeTime(expectedClt));
    assertThat(merged.options().toArray())
        .isEqualTo(ExchangeBuilder.option(expectedOptions).toByteArray());
  }

  @Test
  void put_targetBindingOnAnotherLine_keepsBothLines() {
    int one = store.addLink("edge-1", "2001:db8:1::/64");
    feed.send(alice(10).put(LEASE).relayed("old").relay(StoreSamples.RELAY));
    feed.send(alice(20).put(FAR).relayed("new").remote(StoreSamples.REMOTE));
    store.putLink(ApplyFixture.link("edge-1", "2001:db8:1::/64", "2001:db8:2::/64"));

    assertThat(store.bindingOf(LEASE).orElseThrow().relayIds()).containsExactly(StoreSamples.RELAY);
    BindingRecord moved = store.bindingOf(FAR).orElseThrow();
    assertThat(moved.link()).isEqualTo(one);
    assertThat(moved.remoteIds()).containsExactly(StoreSamples.REMOTE);
  }

  @Test
  void put_severalBindings_areCounted() {
    feed.send(alice(10).put(LEASE));
    feed.send(ExchangeBuilder.of(BOB, 10).put(OTHER));
    feed.send(ExchangeBuilder.of(StoreSamples.client(3), 10).put(FAR));
    Result result = store.putLink(ApplyFixture.link("edge-1", "2001:db8:1::/64"));
    assertThat(result.getLink().getBindingsMoved()).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({"10, 20, far", "20, 10, near"})
  void put_thatMergesTwoBindings_keepsTheNewerAttributes(long nearClt, long farClt, String newer) {
    int one = store.addLink("edge-1", "2001:db8:1::/64");
    feed.send(alice(nearClt).put(LEASE).options("near"));
    feed.send(alice(farClt).put(FAR).options("far"));
    assertOn(NO_LINK, FAR);

    store.putLink(ApplyFixture.link("edge-1", "2001:db8:1::/64", "2001:db8:2::/64"));

    BindingRecord merged = store.binding(one, ALICE).orElseThrow();
    assertThat(merged.leases()).containsOnlyKeys(LEASE, FAR);
    assertThat(merged.cltt()).isEqualTo(ApplyFixture.storeTime(20));
    assertThat(merged.options().toArray()).isEqualTo(ExchangeBuilder.option(newer).toByteArray());
    assertThat(store.binding(NO_LINK, ALICE)).isEmpty();
  }
}
