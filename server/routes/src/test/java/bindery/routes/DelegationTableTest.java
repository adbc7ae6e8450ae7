package bindery.routes;

import static bindery.routes.RouteSamples.direct;
import static bindery.routes.RouteSamples.hop;
import static bindery.routes.RouteSamples.lease;
import static bindery.routes.RouteSamples.port;
import static bindery.routes.RouteSamples.relayed;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.DhcpTime;
import bindery.model.Ipv6Prefix;
import bindery.routes.kernel.HostInterface;
import bindery.routes.kernel.RouteChange;
import bindery.wire.ClientData;
import bindery.wire.LeaseOption;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests by example how answers and changes of several subjects become routes. */
final class DelegationTableTest {
  private static final QuerySubject A = RouteSamples.link("2001:db8:a::1");
  private static final QuerySubject B = RouteSamples.link("2001:db8:b::1");
  private static final String P = "3fff:0:100::/56";
  private static final String Q = "3fff:0:200::/56";
  private static final String ON_A = P + " via fe80::1 dev eth1";
  private static final String ON_B = P + " via fe80::1 dev eth2";

  private final RoutePipelineFixture relay =
      new RoutePipelineFixture(
          2, port("eth1", 1, "2001:db8:a::1/64"), port("eth2", 2, "2001:db8:b::1/64"));
  private final DelegationTable table = relay.table;

  private static ClientData on(QuerySubject subject, int client, String prefix) {
    return relayed(
        client,
        "2001:db8:ff::2",
        hop(subject.link().toString(), "fe80::" + client),
        lease(prefix, 7_200));
  }

  private static ClientData ended(int client) {
    return direct(client, lease(P, 0));
  }

  private void round(QuerySubject subject, ClientData... bindings) {
    table.beginRound();
    for (ClientData data : bindings) {
      table.onAnswer(subject, data, false);
    }
    endRound(subject);
  }

  private void endRound(QuerySubject subject) {
    assertThat(table.endRound(Set.of(subject), Set.of(), Set.of())).isTrue();
    assertThat(relay.plan.removeMissing(device -> true)).isZero();
  }

  @Test
  void move_whoseEndArrivesLast_keepsTheNewRoute() {
    table.onChange(A, on(A, 1, P));
    table.onChange(B, on(B, 1, P));
    table.onChange(A, on(A, 1, P)); // a renewal from before the move
    table.onChange(A, ended(1));

    assertThat(relay.routes()).containsExactly(ON_B);
  }

  @Test
  void change_duringARound_winsOverTheAnswer() {
    table.beginRound();
    table.onChange(A, ended(1));
    table.onChange(A, on(A, 2, Q));
    table.onAnswer(A, on(A, 1, P), false);
    endRound(A);

    assertThat(relay.routes()).containsExactly(Q + " via fe80::2 dev eth1");
  }

  @Test
  void round_withTooManyChanges_isInconsistent() {
    table.beginRound();
    for (int i = 0; i <= DelegationTable.CHANGES_MAX; i++) {
      table.onSharedChange(Optional.empty(), direct(1, lease("3fff:%x::/48".formatted(i), 0)));
    }
    assertThat(table.endRound(Set.of(A), Set.of(), Set.of())).isFalse();
  }

  @Test
  void prefix_reassigned_isNotEndedByPreviousClient() {
    round(A, on(A, 1, P));
    table.onChange(A, on(A, 9, P));
    table.onChange(A, ended(1));

    assertThat(relay.routes()).containsExactly(P + " via fe80::9 dev eth1");
    assertThat(table.takeInconsistent()).containsExactly(A);
    table.onChange(A, ended(9));
    assertThat(relay.routes()).isEmpty();
  }

  @Test
  void prefix_renewedWithoutRelayData_keepsItsRoute() {
    round(A, on(A, 1, P));
    assertThat(relay.routes()).containsExactly(ON_A);
    relay.now = 3_600;

    round(A, direct(1, lease(P, 7_200), lease(Q, 7_200)));

    assertThat(relay.routes()).containsExactly(ON_A);
    assertThat(relay.kernel.lines)
        .endsWith("route replace " + ON_A + " proto 154 metric 2048 expires 7200 onlink");
    assertThat(table.takeUnreported()).singleElement().asString().startsWith(Q + " (no next hop");
    table.onChange(A, on(A, 1, Q));
    assertThat(table.skippedCount()).isZero();
  }

  @Test
  void prefix_reassignedWithoutRelayData_losesItsRoute() {
    round(A, on(A, 0x120, P));
    assertThat(relay.routes()).hasSize(1);

    table.onChange(A, direct(0x201, lease(P, 7_200))); // Its DUID has the same hashCode.

    assertThat(relay.routes()).isEmpty();
    assertThat(table.skippedCount()).isEqualTo(1);
    table.onChange(A, ended(0x201));
    assertThat(table.skippedCount()).isZero();
  }

  @Test
  void adoptedRoute_withoutANextHopFromTheServer_staysOnlyIfLinkLocal() throws IOException {
    relay.kernel.put(ON_A, FakeKernelRoutes.PROTOCOL, RouteChange.METRIC, 500);
    relay.kernel.put(
        Q + " via 2001:db8:a::7 dev eth1", FakeKernelRoutes.PROTOCOL, RouteChange.METRIC, 500);
    relay.read();

    round(A, direct(1, lease(P, 7_200)), direct(2, lease(Q, 7_200)));
    assertThat(relay.routes()).containsExactly(ON_A);

    table.onChange(A, direct(3, lease(P, 7_200)));
    assertThat(relay.routes()).isEmpty();
  }

  @Test
  void prefix_rejectedByRules_losesItsAdoptedRoute() throws IOException {
    relay.kernel.put(
        "3fff::/24 via fe80::1 dev eth1", FakeKernelRoutes.PROTOCOL, RouteChange.METRIC, 500);
    relay.read();

    table.onChange(A, on(A, 1, "3fff::/24"));

    assertThat(relay.routes()).isEmpty();
    assertThat(table.takeUnreported())
        .containsExactly("3fff::/24 (shorter than /32, see --shortest)");
  }

  @Test
  void prefixes_skippedForOneReason_areReportedWithThatReasonOnce() {
    round(A, on(A, 1, "3fff::/24"), on(A, 2, "3fff:100::/24"));

    assertThat(table.takeUnreported())
        .containsExactly("3fff::/24, 3fff:100::/24 (shorter than /32, see --shortest)");
  }

  @Test
  void route_viaALeasedAddress_endsWithThatAddress() {
    table.onChange(A, direct(1, lease("2001:db8:a::10", 60), lease(P, 7_200)));
    assertThat(relay.routes()).containsExactly(P + " via 2001:db8:a::10 dev eth1");
    assertThat(relay.kernel.lines).singleElement().asString().endsWith(" expires 60");

    table.onChange(A, direct(1, lease(P, 7_200), lease("2001:db8:a::10", 0)));

    assertThat(relay.routes()).isEmpty();
    assertThat(table.skippedCount()).isEqualTo(1);
  }

  @Test
  void routes_beyondLimit_areSkippedAndReported() {
    round(A, on(A, 1, P), on(A, 2, Q), on(A, 3, "3fff:0:300::/56"));

    assertThat(relay.routes()).hasSize(2);
    assertThat(table.takeUnreported())
        .singleElement()
        .asString()
        .startsWith("3fff:0:300::/56 (")
        .contains("--routes-max");
  }

  @Test
  void prefix_beyondTheLimitOfSkippedOnes_isStillReported() {
    for (int i = 0; i < relay.plan.capacity(false) + DelegationTable.SKIPPED_MAX; i++) {
      table.onChange(A, on(A, 1, "3fff:1:%x::/56".formatted(i)));
    }
    assertThat(table.takeUnreported()).isNotEmpty();

    table.onChange(A, on(A, 1, P));

    assertThat(table.skippedCount()).isEqualTo(DelegationTable.SKIPPED_MAX);
    assertThat(table.takeUnreported()).singleElement().asString().contains(P, "--routes-max");
  }

  @Test
  void nextHop_beyondTheLimitOfAddresses_isReportedAsMissing() {
    List<LeaseOption> leases = new ArrayList<>(List.of(lease(P, 60), lease("2001:db8:a::9", 60)));
    for (int offLink = 1; offLink <= 8; offLink++) {
      leases.add(lease("2001:db8:1::" + offLink, 60));
      round(A, direct(1, leases.toArray(LeaseOption[]::new)));
      assertThat(relay.routes()).hasSize(offLink < 8 ? 1 : 0);
    }

    assertThat(table.takeUnreported()).singleElement().asString().startsWith(P);
  }

  @Test
  void interfaces_thatChange_changeRoutesWithoutAQuery() {
    relay.host = RouteSamples.host();
    round(A, on(A, 1, P));
    assertThat(relay.routes()).isEmpty();

    relay.host = RouteSamples.host(port("eth1", 1, "2001:db8:a::1/64"));
    table.recompute();
    assertThat(relay.routes()).containsExactly(ON_A);

    relay.host =
        RouteSamples.host(
            RouteSamples.device("eth1", 1, HostInterface.Kind.PORT, 10, "2001:db8:a::1/64"));
    table.recompute();
    assertThat(relay.routes()).containsExactly(ON_A + " table 10");
  }

  @Test
  void claim_ofASubjectThatNoLongerAnswers_doesNotBringARouteBack() {
    round(A, on(A, 1, P));
    table.beginRound();
    assertThat(table.endRound(Set.of(), Set.of(), Set.of(A))).isTrue();
    assertThat(relay.routes()).containsExactly(ON_A);

    table.onChange(B, on(B, 1, P));
    table.onChange(B, ended(1));

    assertThat(relay.routes()).isEmpty();
  }

  @Test
  void prefix_thatExpiresWithoutARoute_isNoLongerCounted() {
    round(A, direct(1, lease(P, 60)));
    assertThat(table.skippedCount()).isEqualTo(1);

    relay.now = 60;
    table.recompute();

    assertThat(table.skippedCount()).isZero();
  }

  @Test
  void route_ofAClientWithTwoServers_usesTheAddressThatCameWithThePrefix() {
    round(
        A,
        direct(
            1,
            lease("2001:db8:a::10", 600),
            lease(P, 600),
            lease("2001:db8:a::20", 7_199),
            lease(Q, 7_200)));

    assertThat(relay.routes())
        .containsExactlyInAnyOrder(
            P + " via 2001:db8:a::10 dev eth1", Q + " via 2001:db8:a::20 dev eth1");
    assertThat(table.takeUncertain()).isEmpty();
  }

  @Test
  void route_withoutAMatchingLifetime_usesTheNewestAddressAndWarnsOnce() {
    ClientData data =
        direct(1, lease("2001:db8:a::10", 600), lease("2001:db8:a::20", 900), lease(P, 700));
    round(A, data);

    assertThat(relay.routes()).containsExactly(P + " via 2001:db8:a::20 dev eth1");
    assertThat(table.takeUncertain()).containsExactly(P + " (via 2001:db8:a::20)");
    round(A, data);
    assertThat(table.takeUncertain()).isEmpty();
  }

  @Test
  void route_withOneAddressOnTheLinkOrSeveralOfOneGrant_doesNotWarn() {
    round(
        A,
        direct(1, lease("2001:db8:a::10", 600), lease("2001:db8:9::10", 900), lease(P, 700)),
        direct(2, lease("2001:db8:a::22", 600), lease("2001:db8:a::21", 600), lease(Q, 600)));

    assertThat(relay.routes())
        .containsExactlyInAnyOrder(
            P + " via 2001:db8:a::10 dev eth1", Q + " via 2001:db8:a::21 dev eth1");
    assertThat(table.takeUncertain()).isEmpty();
  }

  @Test
  void route_withSeveralInfiniteAddresses_warns() {
    long infinite = DhcpTime.INFINITY;
    round(
        A,
        direct(
            1,
            lease("2001:db8:a::10", infinite),
            lease("2001:db8:a::20", infinite),
            lease(P, infinite)));

    assertThat(table.takeUncertain()).containsExactly(P + " (via 2001:db8:a::10)");
  }

  private void fallbackRound(QuerySubject subject, ClientData... bindings) {
    table.beginRound();
    for (ClientData data : bindings) {
      table.onAnswer(subject, data, true);
    }
    assertThat(table.endRound(Set.of(subject), Set.of(subject), Set.of())).isTrue();
    assertThat(relay.plan.removeMissing(device -> true)).isZero();
  }

  @Test
  void fallback_removesOnlyItsOwnRoutes() {
    round(A, on(A, 1, P));
    fallbackRound(A, on(A, 2, Q));
    assertThat(relay.routes()).hasSize(2);

    fallbackRound(A);
    fallbackRound(A, ended(1));
    assertThat(relay.routes()).containsExactly(ON_A);

    round(A);
    assertThat(relay.routes()).isEmpty();
  }

  private List<String> routesAfterOmission(ClientData holder) {
    round(A, on(A, 1, P));
    fallbackRound(A, on(A, 1, P));
    assertThat(table.omittedByFallback(Set.of(A))).isEmpty();
    fallbackRound(A);
    assertThat(table.omittedByFallback(Set.of(A))).containsExactly(Ipv6Prefix.parse(P));
    table.onHolder(Ipv6Prefix.parse(P), holder);
    assertThat(relay.plan.removeMissing(device -> true)).isZero();
    return relay.routes();
  }

  @Test
  void fallback_thatOmitsWhatItReported_removesTheRouteOnlyForAnotherClientOrAMove() {
    assertThat(routesAfterOmission(direct(2, lease(P, 60)))).isEmpty();
    assertThat(routesAfterOmission(on(B, 1, P))).isEmpty();

    assertThat(routesAfterOmission(on(A, 1, P))).containsExactly(ON_A);
    assertThat(routesAfterOmission(direct(1, lease(P, 60)))).containsExactly(ON_A);
    assertThat(routesAfterOmission(ended(2))).containsExactly(ON_A);
    assertThat(routesAfterOmission(on(B, 2, Q))).containsExactly(ON_A);
  }

  private List<String> routesAfterFirstOmission(ClientData holder) {
    round(A, on(A, 1, P));
    fallbackRound(A);
    assertThat(table.omittedByFallback(Set.of(A))).containsExactly(Ipv6Prefix.parse(P));
    table.onHolder(Ipv6Prefix.parse(P), holder);
    assertThat(relay.plan.removeMissing(device -> true)).isZero();
    return relay.routes();
  }

  @Test
  void fallback_thatNeverReportedAPrefix_removesItsRouteOnlyForAnotherClient() {
    assertThat(routesAfterFirstOmission(on(B, 2, P))).isEmpty();
    assertThat(routesAfterFirstOmission(on(B, 1, P))).containsExactly(ON_A);
  }

  @Test
  void fallback_withANewDuidOnTheSameLine_keepsTheRoute() {
    ClientData old = on(A, 1, P);
    ClientData renamed =
        new ClientData(on(A, 2, P).client(), 0, old.leases(), old.relayData(), List.of());

    assertThat(routesAfterFirstOmission(renamed)).containsExactly(ON_A);
    assertThat(routesAfterOmission(renamed)).containsExactly(ON_A);
  }

  @Test
  void fallback_withAnOlderLeaseOfAnotherClient_keepsTheRoute() {
    ClientData other = on(B, 2, P);
    ClientData outdated =
        new ClientData(other.client(), 60, other.leases(), other.relayData(), List.of());

    assertThat(routesAfterFirstOmission(outdated)).containsExactly(ON_A);
  }

  @Test
  void heldRoute_withoutNewRelayData_staysOnlyForItsOwnClient() {
    RoutePipelineFixture router =
        new RoutePipelineFixture(
            100, AddressRouting.SEPARATE, 100, port("eth1", 1, "2001:db8:a::1/64"));
    router.table.beginRound();
    for (int i = 1; i <= 30; i++) {
      router.table.onAnswer(A, on(A, i, "3fff:" + i + "::/56"), false);
    }
    assertThat(router.table.endRound(Set.of(A), Set.of(), Set.of())).isTrue();
    for (int poll = 0; poll < 2; poll++) {
      router.table.beginRound();
      assertThat(router.table.endRound(Set.of(A), Set.of(), Set.of())).isTrue();
      assertThat(router.plan.removeMissing(device -> true)).isEqualTo(30);
    }

    router.table.onChange(A, direct(1, lease("3fff:1::/56", 7_200)));
    router.table.onChange(A, direct(99, lease("3fff:2::/56", 7_200)));

    assertThat(router.routes())
        .contains("3fff:1::/56 via fe80::1 dev eth1")
        .noneMatch(route -> route.startsWith("3fff:2::/56"));
  }

  @Test
  void fallback_thatGrantsAReleasedPrefixAgainWithoutRelayData_keepsItsNextHop() {
    round(A, on(A, 1, P));
    fallbackRound(A, on(A, 1, P));
    fallbackRound(A);
    fallbackRound(A, direct(1, lease(P, 7_200)));

    assertThat(relay.routes()).containsExactly(ON_A);
  }

  @Test
  void fallback_thatReportedARouteBeforeTheLastAnswerOfANode_keepsIt() {
    fallbackRound(A, on(A, 1, P));
    round(A, on(A, 1, P));
    fallbackRound(A);

    assertThat(relay.routes()).containsExactly(ON_A);
  }

  /** A node reports 100 prefixes, then Kea these numbers of them, and then the node the last. */
  private static int routesAfterFallback(int... counts) {
    RoutePipelineFixture router =
        new RoutePipelineFixture(
            100, AddressRouting.SEPARATE, 100, port("eth1", 1, "2001:db8:a::1/64"));
    for (int poll = -1; poll <= counts.length; poll++) {
      boolean isKea = poll >= 0 && poll < counts.length;
      int count = poll < 0 ? 100 : counts[Math.min(poll, counts.length - 1)];
      router.table.beginRound();
      for (int i = 0; i < count; i++) {
        router.table.onAnswer(A, on(A, i + 1, "3fff:" + i + "::/56"), isKea);
      }
      assertThat(router.table.endRound(Set.of(A), isKea ? Set.of(A) : Set.of(), Set.of())).isTrue();
      var unused = router.plan.removeMissing(device -> true);
    }
    return router.routes().size();
  }

  @Test
  void removeLimit_appliesToTheFallbackAnswerThatFirstOmitsAPrefix() {
    assertThat(routesAfterFallback(100, 90, 80, 70)).as("releases").isEqualTo(70);
    assertThat(routesAfterFallback(100, 70, 70)).as("Kea has lost leases").isEqualTo(100);
    assertThat(routesAfterFallback(70, 70)).as("Kea has never had them").isEqualTo(100);
  }

  @Test
  void fallback_thatReassignsAPrefix_endsTheClustersClaim() {
    round(A, on(A, 1, P));
    fallbackRound(B, on(B, 2, P));
    fallbackRound(A);
    assertThat(relay.routes()).containsExactly(P + " via fe80::2 dev eth2");

    fallbackRound(B);
    assertThat(relay.routes()).isEmpty();
  }

  @Test
  void fallback_withANewPrefixAroundAMissingOne_removesIt() {
    round(A, on(A, 1, P));
    fallbackRound(A, on(A, 2, "3fff:0:100::/48"));

    assertThat(relay.routes()).containsExactly("3fff:0:100::/48 via fe80::2 dev eth1");
  }

  @Test
  void address_hasAHostRouteOnlyWhileNoConnectedRouteLeadsToItsClient() {
    HostInterface own = port("eth1", 1, "2001:db8:a::1/64");
    RoutePipelineFixture router = new RoutePipelineFixture(9, AddressRouting.AS_PREFIXES, own);
    ClientData data =
        relayed(
            1,
            "::",
            hop("2001:db8:a::1", "fe80::1").option(18, RouteSamples.name("eth1")),
            lease("2001:db8:a::1", 60),
            lease("2001:db8:a::5", 60),
            lease("2001:db8:c::5", 60));
    String offLink = "2001:db8:c::5/128 via fe80::1 dev eth1";
    table.onChange(A, data);
    assertThat(relay.routes()).as("without --addresses").isEmpty();

    router.table.onChange(A, data);
    router.table.onChange(A, direct(2, lease("2001:db8:a::6", 60)));
    assertThat(router.routes()).containsExactly(offLink);
    assertThat(router.table.skippedCount()).isZero();

    router.host = RouteSamples.host(own, port("eth2", 2, "2001:db8:a::1/64"));
    router.table.recompute();
    assertThat(router.routes()).containsExactly("2001:db8:a::5/128 via fe80::1 dev eth1", offLink);

    router.host = RouteSamples.host(own);
    router.table.recompute();
    router.table.onChange(A, direct(1, lease("2001:db8:c::5", 0)));
    assertThat(router.routes()).isEmpty();
  }
}
