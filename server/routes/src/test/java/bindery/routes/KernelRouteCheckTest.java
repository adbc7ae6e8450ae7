package bindery.routes;

import static bindery.routes.FakeKernelRoutes.BOOT;
import static bindery.routes.FakeKernelRoutes.PROTOCOL;
import static bindery.routes.FakeKernelRoutes.route;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.Ipv6Address;
import bindery.routes.kernel.KernelRoute;
import bindery.routes.kernel.RouteChange;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests how the kernel's routes for one customer are judged. */
final class KernelRouteCheckTest {
  private static final String WANTED = "3fff::/56 via fe80::1 dev eth1";

  private static KernelRoute own(String text, long expires) {
    return new KernelRoute(route(text), PROTOCOL, RouteChange.METRIC, expires);
  }

  private static KernelRoute foreign(String text, int metric) {
    return new KernelRoute(route(text), BOOT, metric, KernelRoute.NEVER);
  }

  private static Finding judge(String wanted, KernelRoute... routes) {
    KernelRouteCheck check =
        new KernelRouteCheck(
            List.of(route(wanted).prefix()),
            Optional.of(Ipv6Address.parse("3fff::7")),
            route -> route.protocol() == PROTOCOL,
            2);
    List.of(routes).forEach(check);
    return check.judge(route(wanted), RouteSamples.port("eth1", 1, "2001:db8:a::1/64"));
  }

  @Test
  void route_thatTheTrafficTakes_passesWhoeverAddedIt() {
    assertThat(judge(WANTED, foreign(WANTED, 1_024)).hasPassed()).isTrue();
    assertThat(
            judge(
                    WANTED,
                    own(WANTED, 60),
                    foreign("3fff::/56 via fe80::9 dev eth0", 4_096),
                    foreign("3fff::/48 via fe80::9 dev eth0", 1),
                    foreign("3fff:0:0:1::/64 via fe80::9 dev eth0", 1),
                    foreign("3fff::/56 via fe80::9 dev eth0 table 7", 1))
                .hasPassed())
        .isTrue();
  }

  @Test
  void route_inAnotherTableThanItsPort_mentionsTheRule() {
    String route = WANTED + " table 100";

    assertThat(judge(route, own(route, 60)).text()).contains("ip -6 rule");
  }

  @Test
  void foreignRoute_withALowerMetricOrALongerPrefix_fails() {
    assertThat(
            judge(WANTED, own(WANTED, 60), foreign("3fff::/56 via fe80::9 dev eth0", 1_024)).text())
        .endsWith("takes the traffic: 3fff::/56 via fe80::9 dev eth0");
    assertThat(
            judge(WANTED, own(WANTED, 60), foreign("3fff::/64 via fe80::9 dev eth0", 4_096)).text())
        .endsWith("takes the traffic: 3fff::/64 via fe80::9 dev eth0");
  }

  @Test
  void ownRoute_thatIsExpiredOrPointsElsewhere_fails() {
    assertThat(judge(WANTED, own(WANTED, -1)).text()).contains("lacks the route");
    assertThat(judge(WANTED, own("3fff::/56 via fe80::1 dev eth2", 60)).text())
        .contains("outdated");
  }

  @Test
  void absentRoute_namesTheLimitOrAnUnreachableNextHop() {
    assertThat(
            judge(
                    WANTED,
                    own("3fff:1::/56 via fe80::2 dev eth1", 60),
                    own("3fff:2::/56 via fe80::3 dev eth1", 60))
                .remedy())
        .contains("BINDERY_ROUTES_MAX");
    assertThat(judge("3fff::/56 via 2001:db8:b::5 dev eth1").text())
        .endsWith("its next hop is on no network of eth1");
  }
}
