package bindery.routes;

import static bindery.routes.ModelKernel.route;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.Ipv6Prefix;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What is added, changed, removed and held back, beside a kernel that is a map. */
final class RoutePlanTest {
  private static final String ONE = "3fff:0:100::/56 via fe80::1 dev eth1";
  private static final String TWO = "3fff:0:200::/56 via fe80::2 dev eth1";
  private static final String OTHER = "3fff:0:300::/56 via fe80::3 dev eth2";
  private static final long FOREVER = 0xffff_ffffL;

  private final ModelKernel kernel = new ModelKernel();
  private final List<Ipv6Prefix> reported = new ArrayList<>();
  private int now;
  private RoutePlan plan = plan(100, 100);

  private RoutePlan plan(int most, int removeLimitPermille) {
    return new RoutePlan(
        ModelKernel.PROTOCOL, most, removeLimitPermille, route -> route.table() != 77, () -> now);
  }

  /** Starts an answer: every prefix so far is missing from it until it is reported again. */
  private void begin() {
    reported.forEach(plan::missing);
  }

  private void read() throws IOException {
    plan.beginReading();
    kernel.read(plan::held);
    plan.endReading();
  }

  /** What the kernel was told to do since the last time. */
  private List<String> changes() throws IOException {
    kernel.lines.clear();
    kernel.change(plan::take).forEach(refusal -> plan.refuse(refusal.prefix()));
    return List.copyOf(kernel.lines);
  }

  private void tell(long lifetime, String... routes) {
    for (String route : routes) {
      reported.add(route(route).prefix());
      assertThat(plan.route(route(route), lifetime)).isTrue();
    }
  }

  private void tellAll(long lifetime, String... routes) {
    begin();
    tell(lifetime, routes);
    assertThat(plan.complete(device -> true)).isZero();
  }

  @Test
  void route_ofANewDelegation_isAddedWithItsEnd() throws IOException {
    tell(7_200, ONE);
    tell(FOREVER, TWO);

    assertThat(changes())
        .containsExactlyInAnyOrder(
            "route add " + ONE + " proto 154 metric 2048 expires 7200",
            "route add " + TWO + " proto 154 metric 2048");
    assertThat(changes()).isEmpty();
  }

  @Test
  void route_toldAgain_isLeftAloneUnlessItsEndMoved() throws IOException {
    tell(7_200, ONE);
    changes();

    now = 1_000;
    tell(6_201, ONE); // a second more, as clocks and rounding have it
    assertThat(changes()).isEmpty();
    tell(7_200, ONE);
    assertThat(changes())
        .containsExactly("route replace " + ONE + " proto 154 metric 2048 expires 7200");
  }

  @Test
  void route_withAnotherNextHopOrInterface_isReplaced() throws IOException {
    tell(7_200, ONE, TWO);
    changes();

    tell(7_200, "3fff:0:100::/56 via fe80::9 dev eth1", "3fff:0:200::/56 via fe80::2 dev eth2");

    assertThat(changes()).hasSize(2).allMatch(line -> line.startsWith("route replace "));
    assertThat(kernel.of(ModelKernel.PROTOCOL))
        .containsExactly(
            "3fff:0:100::/56 via fe80::9 dev eth1", "3fff:0:200::/56 via fe80::2 dev eth2");
  }

  @Test
  void route_whoseLeaseRanOutOrWasEnded_isRemoved() throws IOException {
    tell(100, ONE);
    tell(200, TWO);
    changes();

    now = 100;
    assertThat(changes()).containsExactly("route del 3fff:0:100::/56 proto 154 metric 2048");
    plan.ended(route(TWO).prefix());
    assertThat(changes()).containsExactly("route del 3fff:0:200::/56 proto 154 metric 2048");
    assertThat(plan.figures().wanted()).isZero();
  }

  @Test
  void answer_withoutALease_endsItsRoute() throws IOException {
    tellAll(7_200, ONE, TWO);
    changes();

    tellAll(7_200, TWO);

    assertThat(changes()).containsExactly("route del 3fff:0:100::/56 proto 154 metric 2048");
  }

  @Test
  void answer_aboutOneInterface_endsNothingBehindAnother() throws IOException {
    kernel.put(ONE, ModelKernel.PROTOCOL, RouteChange.METRIC, 500);
    kernel.put(OTHER, ModelKernel.PROTOCOL, RouteChange.METRIC, 500);
    read();

    plan.complete("eth1"::equals);

    assertThat(changes()).containsExactly("route del 3fff:0:100::/56 proto 154 metric 2048");
  }

  @Test
  void answer_thatNeverEnds_removesNothing() throws IOException {
    tellAll(7_200, ONE, TWO);
    changes();

    begin();
    tell(7_200, TWO);

    assertThat(changes()).isEmpty();
  }

  private static String many(int number) {
    return "3fff:1:%x00::/56 via fe80::1 dev eth1".formatted(number);
  }

  private void tellMany(int from, int to) {
    begin();
    for (int i = from; i < to; i++) {
      tell(7_200, many(i));
    }
  }

  @Test
  void answer_withoutMoreThanMayGo_isHeldBackUntilLeasesEnd() throws IOException {
    plan = plan(1_000, 100);
    tellMany(0, 250);
    assertThat(plan.complete(device -> true)).isZero();
    changes();

    tellMany(26, 250); // 26 of 250 are more than a tenth
    assertThat(plan.complete(device -> true)).isEqualTo(26);
    assertThat(plan.figures().heldBack()).isEqualTo(26);
    assertThat(changes()).isEmpty();

    tellMany(25, 250);
    assertThat(plan.complete(device -> true)).isZero();
    assertThat(plan.figures().heldBack()).isZero();
    assertThat(changes()).hasSize(25);

    now = 7_200;
    assertThat(changes()).hasSize(225);
  }

  @Test
  void answer_withoutAFewRoutes_isNotHeldBackHoweverFewThereAre() throws IOException {
    tellMany(0, 20);
    plan.complete(device -> true);
    changes();

    begin();
    assertThat(plan.complete(device -> true)).isZero();
    assertThat(changes()).hasSize(20);
  }

  @Test
  void answer_withNothingAndALimitOfAll_removesAll() throws IOException {
    plan = plan(1_000, 1_000);
    tellMany(0, 50);
    plan.complete(device -> true);
    changes();

    begin();
    assertThat(plan.complete(device -> true)).isZero();
    assertThat(changes()).hasSize(50);
  }

  @Test
  void routes_ofTheRunBefore_areTakenUpAndChangeOnlyWhereTheyDiffer() throws IOException {
    kernel.put(ONE, ModelKernel.PROTOCOL, RouteChange.METRIC, 500);
    kernel.put(TWO, ModelKernel.PROTOCOL, RouteChange.METRIC, 500);
    kernel.put(OTHER, ModelKernel.PROTOCOL, RouteChange.METRIC, HeldRoute.NEVER);
    read();
    assertThat(changes()).isEmpty();

    tellAll(500, ONE, "3fff:0:200::/56 via fe80::9 dev eth1");

    assertThat(changes())
        .containsExactlyInAnyOrder(
            "route replace 3fff:0:200::/56 via fe80::9 dev eth1 proto 154 metric 2048 expires 500",
            "route del 3fff:0:300::/56 proto 154 metric 2048");
  }

  @Test
  void routes_ofTheRunBefore_endByThemselvesWhileNobodyTells() throws IOException {
    kernel.put(ONE, ModelKernel.PROTOCOL, RouteChange.METRIC, 500);
    kernel.put(TWO, ModelKernel.PROTOCOL, RouteChange.METRIC, -1); // ended, and not yet swept
    read();

    assertThat(changes()).containsExactly("route del 3fff:0:200::/56 proto 154 metric 2048");
    now = 500;
    assertThat(changes()).containsExactly("route del 3fff:0:100::/56 proto 154 metric 2048");
  }

  @Test
  void routes_thatTheKernelLost_areSetAgain() throws IOException {
    tellAll(7_200, ONE, TWO);
    changes();
    kernel.clear();
    now = 200;

    read();

    assertThat(changes())
        .containsExactlyInAnyOrder(
            "route add " + ONE + " proto 154 metric 2048 expires 7000",
            "route add " + TWO + " proto 154 metric 2048 expires 7000");
  }

  @Test
  void route_ofSomebodyElse_staysAndNoneIsSetBesideIt() throws IOException {
    kernel.put("3fff:0:100::/56 via fe80::7 dev eth9", ModelKernel.BOOT, 1_024, HeldRoute.NEVER);
    kernel.put(TWO, ModelKernel.BOOT, 1_024, HeldRoute.NEVER); // leads where ours would
    tell(7_200, ONE, TWO, OTHER);

    read();

    assertThat(changes())
        .containsExactly("route add " + OTHER + " proto 154 metric 2048 expires 7200");
    assertThat(plan.figures().taken()).isEqualTo(1);
    assertThat(plan.taken()).containsExactly("3fff:0:100::/56 via fe80::7");
    tellAll(7_200);
    assertThat(changes()).containsExactly("route del 3fff:0:300::/56 proto 154 metric 2048");
    assertThat(kernel.of(ModelKernel.BOOT)).hasSize(2);

    kernel.clear();
    tell(7_200, ONE);
    read();
    assertThat(changes()).hasSize(1);
    assertThat(plan.figures().taken()).isZero();
  }

  @Test
  void route_ofSomebodyElse_isKnownBeforeItsPrefixIsTold() throws IOException {
    kernel.put("3fff:0:100::/56 via fe80::7 dev eth9", ModelKernel.BOOT, 1_024, HeldRoute.NEVER);
    read();
    assertThat(plan.isDoubtful()).isFalse();

    tell(7_200, ONE, TWO);

    assertThat(changes())
        .containsExactly("route add " + TWO + " proto 154 metric 2048 expires 7200");
    assertThat(plan.isDoubtful()).isTrue();
    read();
    assertThat(plan.taken()).hasSize(1);
  }

  @Test
  void route_ofSomebodyElseWithOurNumber_isNotOurs() throws IOException {
    kernel.put(ONE, ModelKernel.PROTOCOL, 1_024, HeldRoute.NEVER);
    read();
    tellAll(7_200);

    assertThat(changes()).isEmpty();
  }

  @Test
  void change_thatTheKernelRefuses_isTriedAgainOnceItWasRead() throws IOException {
    kernel.refusing.put(route(ONE).prefix(), "Error: Nexthop device is not up.");
    tell(7_200, ONE);
    assertThat(changes()).hasSize(1);
    assertThat(plan.figures().refused()).isEqualTo(1);
    assertThat(plan.figures().routes()).isZero();
    assertThat(changes()).isEmpty();

    kernel.refusing.clear();
    read();
    assertThat(changes()).hasSize(1);
    assertThat(plan.figures().routes()).isEqualTo(1);
  }

  @Test
  void route_inTheWrongTable_isMoved() throws IOException {
    kernel.put(ONE, ModelKernel.PROTOCOL, RouteChange.METRIC, 500);
    read();

    tellAll(500, ONE + " table 10");

    assertThat(changes())
        .containsExactly(
            "route del 3fff:0:100::/56 proto 154 metric 2048",
            "route add " + ONE + " table 10 proto 154 metric 2048 expires 500");
    tellAll(500);
    assertThat(changes())
        .containsExactly("route del 3fff:0:100::/56 table 10 proto 154 metric 2048");
  }

  @Test
  void routes_inOtherTables_areNeitherInTheWayNorAdopted() throws IOException {
    kernel.put(ONE, ModelKernel.BOOT, 1_024, HeldRoute.NEVER);
    kernel.put(TWO + " table 77", ModelKernel.PROTOCOL, RouteChange.METRIC, 500);
    read();

    tellAll(500, ONE + " table 10");

    assertThat(changes()).singleElement().asString().startsWith("route add " + ONE + " table 10 ");
  }

  @Test
  void routes_beyondTheMost_areNeitherSetNorAdopted() throws IOException {
    plan = plan(1, 100);
    kernel.put(OTHER, ModelKernel.PROTOCOL, RouteChange.METRIC, 500);
    tell(7_200, ONE);
    assertThat(plan.route(route(TWO), 7_200)).isFalse();
    read();

    assertThat(changes()).hasSize(1);
  }

  @Test
  void end_furtherOffThanLinuxTells_isNotSetAgainAndAgain() throws IOException {
    tell(50_000_000, ONE);
    changes();
    kernel.put(ONE, ModelKernel.PROTOCOL, RouteChange.METRIC, 21_474_836);

    read();

    assertThat(changes()).isEmpty();
  }

  @Test
  void defaultRoute_ofWhomever_isPassedOver() throws IOException {
    HeldRoute held =
        new HeldRoute(
            new Route(Ipv6Prefix.parse("::/0"), route(ONE).nextHop(), "eth0", Route.MAIN_TABLE),
            ModelKernel.PROTOCOL,
            RouteChange.METRIC,
            HeldRoute.NEVER);
    plan.beginReading();
    plan.held(held);
    tellAll(7_200);

    assertThat(changes()).isEmpty();
  }
}
