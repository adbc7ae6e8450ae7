package bindery.routes;

import static bindery.routes.Samples.direct;
import static bindery.routes.Samples.hop;
import static bindery.routes.Samples.lease;
import static bindery.routes.Samples.port;
import static bindery.routes.Samples.relayed;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.wire.ClientData;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests by example how answers and changes of several subjects become routes. */
final class DelegationTableTest {
  private static final Subject A = Samples.link("2001:db8:a::1");
  private static final Subject B = Samples.link("2001:db8:b::1");
  private static final String P = "3fff:0:100::/56";
  private static final String Q = "3fff:0:200::/56";
  private static final String ON_A = P + " via fe80::1 dev eth1";
  private static final String ON_B = P + " via fe80::1 dev eth2";

  private final ModelRelay relay =
      new ModelRelay(2, port("eth1", 1, "2001:db8:a::1/64"), port("eth2", 2, "2001:db8:b::1/64"));
  private final DelegationTable table = relay.table;

  private static ClientData on(Subject subject, int client, String prefix) {
    return relayed(
        client,
        "2001:db8:ff::2",
        hop(subject.link().toString(), "fe80::" + client),
        lease(prefix, 7_200));
  }

  private static ClientData ended(int client) {
    return direct(client, lease(P, 0));
  }

  private void round(Subject subject, ClientData... bindings) {
    table.beginRound();
    for (ClientData data : bindings) {
      table.answered(subject, data);
    }
    endRound(subject);
  }

  private void endRound(Subject subject) {
    assertThat(table.endRound(Set.of(subject), Set.of())).isTrue();
    assertThat(relay.plan.complete(device -> true)).isZero();
  }

  @Test
  void move_whoseEndArrivesLast_keepsTheNewRoute() {
    table.changed(A, on(A, 1, P));
    table.changed(B, on(B, 1, P));
    table.changed(A, on(A, 1, P)); // a renewal from before the move
    table.changed(A, ended(1));

    assertThat(relay.routes()).containsExactly(ON_B);
  }

  @Test
  void change_duringARound_winsOverTheAnswer() {
    table.beginRound();
    table.changed(A, ended(1));
    table.changed(A, on(A, 2, Q));
    table.answered(A, on(A, 1, P));
    endRound(A);

    assertThat(relay.routes()).containsExactly(Q + " via fe80::2 dev eth1");
  }

  @Test
  void round_withTooManyChanges_reportsThat() {
    table.beginRound();
    for (int i = 0; i <= DelegationTable.CHANGES_MAX; i++) {
      table.changedAnywhere(Optional.empty(), direct(1, lease("3fff:%x::/48".formatted(i), 0)));
    }
    assertThat(table.endRound(Set.of(A), Set.of())).isFalse();
  }

  @Test
  void prefix_thatWentToAnotherClient_isNotEndedByTheOneBefore() {
    round(A, on(A, 1, P));
    table.changed(A, on(A, 9, P));
    table.changed(A, ended(1));

    assertThat(relay.routes()).containsExactly(P + " via fe80::9 dev eth1");
    assertThat(table.takeDoubtful()).containsExactly(A);
    table.changed(A, ended(9));
    assertThat(relay.routes()).isEmpty();
  }

  @Test
  void prefix_whoseClientWasLastHeardWithoutTheRelay_keepsItsRoute() {
    round(A, on(A, 1, P));
    assertThat(relay.routes()).containsExactly(ON_A);
    relay.now = 3_600;

    round(A, direct(1, lease(P, 7_200), lease(Q, 7_200)));

    assertThat(relay.routes()).containsExactly(ON_A);
    assertThat(relay.kernel.lines)
        .endsWith("route replace " + ON_A + " proto 154 metric 2048 expires 7200");
    assertThat(table.takeUnreported()).singleElement().asString().startsWith(Q + " (no next hop");
    table.changed(A, on(A, 1, Q));
    assertThat(table.leftOut()).isZero();
  }

  @Test
  void prefix_thatWentToAClientHeardWithoutTheRelay_losesTheRouteToTheOneBefore() {
    round(A, on(A, 0x120, P));
    assertThat(relay.routes()).hasSize(1);

    table.changed(A, direct(0x201, lease(P, 7_200))); // Its DUID has the same hashCode.

    assertThat(relay.routes()).isEmpty();
    assertThat(table.leftOut()).isEqualTo(1);
    table.changed(A, ended(0x201));
    assertThat(table.leftOut()).isZero();
  }

  @Test
  void adoptedRoute_withoutANextHopFromTheServer_staysOnlyIfLinkLocal() throws IOException {
    relay.kernel.put(ON_A, ModelKernel.PROTOCOL, RouteChange.METRIC, 500);
    relay.kernel.put(
        Q + " via 2001:db8:a::7 dev eth1", ModelKernel.PROTOCOL, RouteChange.METRIC, 500);
    relay.read();

    round(A, direct(1, lease(P, 7_200)), direct(2, lease(Q, 7_200)));
    assertThat(relay.routes()).containsExactly(ON_A);

    table.changed(A, direct(3, lease(P, 7_200)));
    assertThat(relay.routes()).isEmpty();
  }

  @Test
  void prefix_thatMayHaveNoRouteByTheRules_losesTheOneOfTheRunBefore() throws IOException {
    relay.kernel.put(
        "3fff::/24 via fe80::1 dev eth1", ModelKernel.PROTOCOL, RouteChange.METRIC, 500);
    relay.read();

    table.changed(A, on(A, 1, "3fff::/24"));

    assertThat(relay.routes()).isEmpty();
    assertThat(table.takeUnreported())
        .containsExactly("3fff::/24 (shorter than /32, see --shortest)");
  }

  @Test
  void route_viaALeasedAddress_endsWithThatAddress() {
    table.changed(A, direct(1, lease("2001:db8:a::10", 60), lease(P, 7_200)));
    assertThat(relay.routes()).containsExactly(P + " via 2001:db8:a::10 dev eth1");
    assertThat(relay.kernel.lines).singleElement().asString().endsWith(" expires 60");

    table.changed(A, direct(1, lease(P, 7_200), lease("2001:db8:a::10", 0)));

    assertThat(relay.routes()).isEmpty();
    assertThat(table.leftOut()).isEqualTo(1);
  }

  @Test
  void routes_beyondTheMost_areLeftOutByName() {
    round(A, on(A, 1, P), on(A, 2, Q), on(A, 3, "3fff:0:300::/56"));

    assertThat(relay.routes()).hasSize(2);
    assertThat(table.takeUnreported())
        .singleElement()
        .asString()
        .startsWith("3fff:0:300::/56 (")
        .contains("--routes-max");
  }

  @Test
  void interfaces_thatChange_changeRoutesWithoutAQuery() {
    relay.host = Samples.host();
    round(A, on(A, 1, P));
    assertThat(relay.routes()).isEmpty();

    relay.host = Samples.host(port("eth1", 1, "2001:db8:a::1/64"));
    table.recompute();
    assertThat(relay.routes()).containsExactly(ON_A);

    relay.host = Samples.host(Samples.device("eth1", 1, Device.Kind.PORT, 10, "2001:db8:a::1/64"));
    table.recompute();
    assertThat(relay.routes()).containsExactly(ON_A + " table 10");
  }

  @Test
  void claim_ofASubjectThatNoLongerAnswers_doesNotBringARouteBack() {
    round(A, on(A, 1, P));
    table.beginRound();
    assertThat(table.endRound(Set.of(), Set.of(A))).isTrue();
    assertThat(relay.routes()).containsExactly(ON_A);

    table.changed(B, on(B, 1, P));
    table.changed(B, ended(1));

    assertThat(relay.routes()).isEmpty();
  }

  @Test
  void prefix_thatExpiresWithoutARoute_isNoLongerCounted() {
    round(A, direct(1, lease(P, 60)));
    assertThat(table.leftOut()).isEqualTo(1);

    relay.now = 60;
    table.recompute();

    assertThat(table.leftOut()).isZero();
  }
}
