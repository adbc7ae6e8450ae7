package bindery.routes;

import static bindery.routes.FakeKernelRoutes.route;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.Ipv6Prefix;
import bindery.routes.kernel.KernelRoute;
import bindery.routes.kernel.Route;
import bindery.routes.kernel.RouteChange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which routes the plan adds, replaces, removes and holds back, against a fake kernel. */
final class RoutePlanTest {
  private static final String ONE = "3fff:0:100::/56 via fe80::1 dev eth1";
  private static final String TWO = "3fff:0:200::/56 via fe80::2 dev eth1";
  private static final String OTHER = "3fff:0:300::/56 via fe80::3 dev eth2";
  private static final long FOREVER = 0xffff_ffffL;

  private final FakeKernelRoutes kernel = new FakeKernelRoutes();
  private final List<Ipv6Prefix> reported = new ArrayList<>();
  private int now;
  private RoutePlan plan = plan(100, 100);

  private RoutePlan plan(int routesMax, int removeLimitPermille) {
    return new RoutePlan(
        FakeKernelRoutes.PROTOCOL,
        routesMax,
        AddressRouting.SEPARATE,
        routesMax,
        removeLimitPermille,
        route -> route.table() != 77,
        () -> now);
  }

  /** Starts an answer: every prefix so far is missing from it until it is reported again. */
  private void beginAnswer() {
    reported.forEach(plan::markMissing);
  }

  private void read() throws IOException {
    new KernelRouteReader(plan, kernel).readAll();
  }

  /** Applies the pending changes and returns them. */
  private List<String> changes() throws IOException {
    kernel.lines.clear();
    kernel
        .change(plan::takeChanges)
        .forEach(refusal -> plan.markRefused(refusal.kind(), refusal.prefix()));
    plan.endChanges();
    return List.copyOf(kernel.lines);
  }

  private void report(long lifetime, String... routes) {
    for (String route : routes) {
      reported.add(route(route).prefix());
      assertThat(plan.put(route(route), lifetime)).isTrue();
    }
  }

  private void reportFullAnswer(long lifetime, String... routes) {
    beginAnswer();
    report(lifetime, routes);
    assertThat(plan.removeMissing(device -> true)).isZero();
  }

  @Test
  void newDelegation_isAddedWithExpiry() throws IOException {
    report(7_200, ONE);
    report(FOREVER, TWO);

    assertThat(changes())
        .containsExactlyInAnyOrder(
            "route add " + ONE + " proto 154 metric 2048 expires 7200 onlink",
            "route add " + TWO + " proto 154 metric 2048 onlink");
    assertThat(changes()).isEmpty();
  }

  @Test
  void route_reportedAgain_isReplacedOnlyIfExpiryChanged() throws IOException {
    report(7_200, ONE);
    changes();

    now = 1_000;
    report(6_201, ONE); // a second more, from clock skew and rounding
    assertThat(changes()).isEmpty();
    report(7_200, ONE);
    assertThat(changes())
        .containsExactly("route replace " + ONE + " proto 154 metric 2048 expires 7200 onlink");
  }

  @Test
  void route_withAnotherNextHopOrInterface_isReplaced() throws IOException {
    report(7_200, ONE, TWO);
    changes();

    report(7_200, "3fff:0:100::/56 via fe80::9 dev eth1", "3fff:0:200::/56 via fe80::2 dev eth2");

    assertThat(changes()).hasSize(2).allMatch(line -> line.startsWith("route replace "));
    assertThat(kernel.routesOf(FakeKernelRoutes.PROTOCOL))
        .containsExactly(
            "3fff:0:100::/56 via fe80::9 dev eth1", "3fff:0:200::/56 via fe80::2 dev eth2");
  }

  @Test
  void route_withExpiredOrEndedLease_isRemoved() throws IOException {
    report(100, ONE);
    report(200, TWO);
    changes();

    now = 100;
    assertThat(changes()).containsExactly("route del 3fff:0:100::/56 proto 154 metric 2048");
    plan.remove(route(TWO).prefix());
    assertThat(changes()).containsExactly("route del 3fff:0:200::/56 proto 154 metric 2048");
    assertThat(plan.stats().wanted()).isZero();
  }

  @Test
  void answer_lackingLease_removesItsRoute() throws IOException {
    reportFullAnswer(7_200, ONE, TWO);
    changes();

    reportFullAnswer(7_200, TWO);

    assertThat(changes()).containsExactly("route del 3fff:0:100::/56 proto 154 metric 2048");
  }

  @Test
  void answer_coveringOneInterface_keepsRoutesOfOthers() throws IOException {
    kernel.put(ONE, FakeKernelRoutes.PROTOCOL, RouteChange.METRIC, 500);
    kernel.put(OTHER, FakeKernelRoutes.PROTOCOL, RouteChange.METRIC, 500);
    read();

    plan.removeMissing("eth1"::equals);

    assertThat(changes()).containsExactly("route del 3fff:0:100::/56 proto 154 metric 2048");
  }

  @Test
  void answer_incomplete_removesNothing() throws IOException {
    reportFullAnswer(7_200, ONE, TWO);
    changes();

    beginAnswer();
    report(7_200, TWO);

    assertThat(changes()).isEmpty();
  }

  private static String numberedRoute(int number) {
    return "3fff:1:%x00::/56 via fe80::1 dev eth1".formatted(number);
  }

  private void reportRange(int from, int to) {
    beginAnswer();
    for (int i = from; i < to; i++) {
      report(7_200, numberedRoute(i));
    }
  }

  @Test
  void removals_aboveLimit_areHeldBackUntilExpiry() throws IOException {
    plan = plan(1_000, 100);
    reportRange(0, 250);
    assertThat(plan.removeMissing(device -> true)).isZero();
    changes();

    reportRange(26, 250); // 26 of 250 are more than a tenth
    assertThat(plan.removeMissing(device -> true)).isEqualTo(26);
    assertThat(plan.stats().heldBack()).isEqualTo(26);
    assertThat(changes()).isEmpty();

    reportRange(25, 250);
    assertThat(plan.removeMissing(device -> true)).isZero();
    assertThat(plan.stats().heldBack()).isZero();
    assertThat(changes()).hasSize(25);

    now = 7_200;
    assertThat(changes()).hasSize(225);
  }

  @Test
  void removals_upToTwenty_areNeverHeldBack() throws IOException {
    reportRange(0, 20);
    plan.removeMissing(device -> true);
    changes();

    beginAnswer();
    assertThat(plan.removeMissing(device -> true)).isZero();
    assertThat(changes()).hasSize(20);
  }

  @Test
  void emptyAnswer_withFullRemoveLimit_removesAll() throws IOException {
    plan = plan(1_000, 1_000);
    reportRange(0, 50);
    plan.removeMissing(device -> true);
    changes();

    beginAnswer();
    assertThat(plan.removeMissing(device -> true)).isZero();
    assertThat(changes()).hasSize(50);
  }

  @Test
  void adoptedRoutes_changeOnlyIfDifferent() throws IOException {
    kernel.put(ONE, FakeKernelRoutes.PROTOCOL, RouteChange.METRIC, 500);
    kernel.put(TWO, FakeKernelRoutes.PROTOCOL, RouteChange.METRIC, 500);
    kernel.put(OTHER, FakeKernelRoutes.PROTOCOL, RouteChange.METRIC, KernelRoute.NEVER);
    read();
    assertThat(changes()).isEmpty();

    reportFullAnswer(500, ONE, "3fff:0:200::/56 via fe80::9 dev eth1");

    assertThat(changes())
        .containsExactlyInAnyOrder(
            "route replace 3fff:0:200::/56 via fe80::9 dev eth1 proto 154 metric 2048 expires 500 onlink",
            "route del 3fff:0:300::/56 proto 154 metric 2048");
  }

  @Test
  void adoptedRoutes_withoutAnswer_expire() throws IOException {
    kernel.put(ONE, FakeKernelRoutes.PROTOCOL, RouteChange.METRIC, 500);
    // expired, but not yet removed by the kernel
    kernel.put(TWO, FakeKernelRoutes.PROTOCOL, RouteChange.METRIC, -1);
    read();

    assertThat(changes()).containsExactly("route del 3fff:0:200::/56 proto 154 metric 2048");
    now = 500;
    assertThat(changes()).containsExactly("route del 3fff:0:100::/56 proto 154 metric 2048");
  }

  @Test
  void routes_lostByKernel_areReinstalled() throws IOException {
    reportFullAnswer(7_200, ONE, TWO);
    changes();
    kernel.clear();
    now = 200;

    read();

    assertThat(changes())
        .containsExactlyInAnyOrder(
            "route add " + ONE + " proto 154 metric 2048 expires 7000 onlink",
            "route add " + TWO + " proto 154 metric 2048 expires 7000 onlink");
  }

  @Test
  void foreignRoute_staysAndBlocksOwnRoute() throws IOException {
    kernel.put(
        "3fff:0:100::/56 via fe80::7 dev eth9", FakeKernelRoutes.BOOT, 1_024, KernelRoute.NEVER);
    kernel.put(TWO, FakeKernelRoutes.BOOT, 1_024, KernelRoute.NEVER); // same next hop as ours
    report(7_200, ONE, TWO, OTHER);

    read();

    assertThat(changes())
        .containsExactly("route add " + OTHER + " proto 154 metric 2048 expires 7200 onlink");
    assertThat(plan.stats().conflicts()).isEqualTo(1);
    assertThat(plan.conflicts()).containsExactly("3fff:0:100::/56 via fe80::7");
    reportFullAnswer(7_200);
    assertThat(changes()).containsExactly("route del 3fff:0:300::/56 proto 154 metric 2048");
    assertThat(kernel.routesOf(FakeKernelRoutes.BOOT)).hasSize(2);

    kernel.clear();
    report(7_200, ONE);
    read();
    assertThat(changes()).hasSize(1);
    assertThat(plan.stats().conflicts()).isZero();
  }

  @Test
  void foreignRoute_readBeforeDelegation_blocksOwnRoute() throws IOException {
    kernel.put(
        "3fff:0:100::/56 via fe80::7 dev eth9", FakeKernelRoutes.BOOT, 1_024, KernelRoute.NEVER);
    read();
    assertThat(plan.needsReread()).isFalse();

    report(7_200, ONE, TWO);

    assertThat(changes())
        .containsExactly("route add " + TWO + " proto 154 metric 2048 expires 7200 onlink");
    assertThat(plan.needsReread()).isTrue();
    read();
    assertThat(plan.conflicts()).hasSize(1);
  }

  @Test
  void foreignRoute_withOwnProtocolNumber_isNotAdopted() throws IOException {
    kernel.put(ONE, FakeKernelRoutes.PROTOCOL, 1_024, KernelRoute.NEVER);
    read();
    reportFullAnswer(7_200);

    assertThat(changes()).isEmpty();
  }

  @Test
  void change_refused_isRetriedAfterNextRead() throws IOException {
    kernel.errorsByPrefix.put(route(ONE).prefix(), "Error: Nexthop device is not up.");
    report(7_200, ONE);
    assertThat(changes()).hasSize(1);
    assertThat(plan.stats().refused()).isEqualTo(1);
    assertThat(plan.stats().routes()).isZero();
    assertThat(changes()).isEmpty();

    kernel.errorsByPrefix.clear();
    read();
    assertThat(changes()).hasSize(1);
    assertThat(plan.stats().routes()).isEqualTo(1);
  }

  @Test
  void route_inTheWrongTable_isMoved() throws IOException {
    kernel.put(ONE, FakeKernelRoutes.PROTOCOL, RouteChange.METRIC, 500);
    read();

    reportFullAnswer(500, ONE + " table 10");

    assertThat(changes())
        .containsExactly(
            "route del 3fff:0:100::/56 proto 154 metric 2048",
            "route add " + ONE + " table 10 proto 154 metric 2048 expires 500 onlink");
    reportFullAnswer(500);
    assertThat(changes())
        .containsExactly("route del 3fff:0:100::/56 table 10 proto 154 metric 2048");
  }

  @Test
  void routes_inOtherTables_areIgnored() throws IOException {
    kernel.put(ONE, FakeKernelRoutes.BOOT, 1_024, KernelRoute.NEVER);
    kernel.put(TWO + " table 77", FakeKernelRoutes.PROTOCOL, RouteChange.METRIC, 500);
    read();

    reportFullAnswer(500, ONE + " table 10");

    assertThat(changes()).singleElement().asString().startsWith("route add " + ONE + " table 10 ");
  }

  @Test
  void routes_beyondLimit_areNeitherInstalledNorAdopted() throws IOException {
    plan = plan(1, 100);
    kernel.put(OTHER, FakeKernelRoutes.PROTOCOL, RouteChange.METRIC, 500);
    report(7_200, ONE);
    assertThat(plan.put(route(TWO), 7_200)).isFalse();
    read();

    assertThat(changes()).hasSize(1);
  }

  @Test
  void expiry_beyondKernelMaximum_causesNoReplacement() throws IOException {
    report(50_000_000, ONE);
    changes();
    kernel.put(ONE, FakeKernelRoutes.PROTOCOL, RouteChange.METRIC, 21_474_836);

    read();

    assertThat(changes()).isEmpty();
  }

  @Test
  void defaultRoute_isIgnored() throws IOException {
    KernelRoute kernelRoute =
        new KernelRoute(
            new Route(Ipv6Prefix.parse("::/0"), route(ONE).nextHop(), "eth0", Route.MAIN_TABLE),
            FakeKernelRoutes.PROTOCOL,
            RouteChange.METRIC,
            KernelRoute.NEVER);
    plan.beginListing();
    plan.recordOwnRoute(kernelRoute);
    reportFullAnswer(7_200);

    assertThat(changes()).isEmpty();
  }

  @Test
  void heldRoute_endsOnlyInsideAReportedPrefix() throws IOException {
    String via = " via fe80::1 dev eth1";
    for (int i = 1; i <= 30; i++) {
      report(7_200, "3fff:0:" + i + ":10::/60" + via);
    }
    report(7_200, "3fff:1::/48" + via, "3fff:1:0:100::/56" + via);
    assertThat(changes()).hasSize(32);

    beginAnswer();
    report(7_200, "3fff:0:1::/56" + via, "3fff:1::/56" + via);
    report(
        7_200, "3fff:0:2::/56" + via, "3fff:0:2:10::/60" + via, "3fff:0:3::/56" + via + " table 9");
    assertThat(plan.removeMissing(device -> true)).isEqualTo(30);
    assertThat(changes())
        .filteredOn(line -> line.contains(" del "))
        .containsExactly("route del 3fff:0:1:10::/60 proto 154 metric 2048");

    report(7_200, "3fff:0:4::/56" + via); // by subscription, without a full answer
    assertThat(changes()).hasSize(2).contains("route del 3fff:0:4:10::/60 proto 154 metric 2048");
    assertThat(plan.stats().heldBack()).isEqualTo(29);
  }
}
