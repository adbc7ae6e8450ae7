package bindery.routes.kernel;

import static bindery.routes.FakeKernelRoutes.route;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.routes.AddressRouting;
import bindery.routes.RoutePlan;
import bindery.routes.RouteSamples;
import bindery.routes.kernel.KernelRoutes.Refusal;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the input and output formats of iproute2 6.1, with shell scripts in place of {@code ip}.
 */
final class IpRoutesTest {
  private static final String ONE = "3fff:0:100::/56 via fe80::1 dev eth1";
  private static final String TWO = "3fff:0:200::/56 via fe80::2 dev eth1";

  private static final String LISTING =
      """
      [{"dst":"2001:db8:a::/64","dev":"eth1","protocol":"2","metric":256,"flags":[],"pref":"medium"},\
      {"type":"7","dst":"3fff:1::/56","dev":"lo","protocol":"4","metric":1024,"flags":[],"pref":"medium"},\
      {"dst":"3fff:0:100::/56","gateway":"fe80::1","dev":"eth1","protocol":"154","metric":2048,"flags":["linkdown"],"expires":7265,"pref":"medium"},\
      {"dst":"3fff:0:700::/56","metric":1024,"flags":[],"expires":-1,"pref":"medium","nexthops":[{"gateway":"fe80::1","dev":"eth1","weight":1,"flags":[]},{"gateway":"fe80::2","dev":"eth1","weight":1,"flags":[]}]},\
      {"dst":"3fff::7","gateway":"2001:db8:a::7","dev":"eth1","metric":1024,"flags":[],"pref":"medium"},\
      {"dst":"default","gateway":"fe80::1","dev":"p1","protocol":"9","metric":1024,"flags":[],"pref":"medium"}]
      """;

  private final List<String> skipped = new ArrayList<>();

  private List<KernelRoute> read(String listing) throws IOException {
    List<KernelRoute> routes = new ArrayList<>();
    IpRouteParser.read(
        new ByteArrayInputStream(listing.getBytes(StandardCharsets.UTF_8)),
        routes::add,
        skipped::add);
    return routes;
  }

  @Test
  void listing_ofEveryKindOfRoute_isRead() throws IOException {
    List<KernelRoute> routes = read(LISTING);

    assertThat(routes).hasSize(6);
    assertThat(routes.get(1).hasSingleNextHop()).isFalse();
    assertThat(routes.get(2)).isEqualTo(new KernelRoute(route(ONE), 154, 2_048, 7_265));
    assertThat(routes.get(3).route()).hasToString("3fff:0:700::/56 via :: dev ");
    assertThat(routes.get(3).expires()).isEqualTo(-1);
    assertThat(routes.get(4).route()).hasToString("3fff::7/128 via 2001:db8:a::7 dev eth1");
    assertThat(routes.get(4).protocol()).isEqualTo(3);
    assertThat(routes.get(4).expires()).isEqualTo(KernelRoute.NEVER);
    assertThat(routes.get(5).route().prefix()).hasToString("::/0");
    assertThat(read("[]")).isEmpty();
  }

  @Test
  void route_thatCannotBeRead_isReportedAndSkipped() throws IOException {
    assertThat(read("[{\"dst\":\"elsewhere\"},{\"dst\":\"3fff::/56\"}]")).hasSize(1);
    assertThat(skipped).singleElement().asString().contains("elsewhere");
  }

  @Test
  void encapsulation_doesNotReplaceThePrefixOrTheTable() throws IOException {
    List<KernelRoute> routes =
        read(
            """
            [{"dst":"3fff:1::/48","encap":"mpls","dst":"100/200","gateway":"fe80::1","dev":"e0"},
             {"dst":"3fff:2::/48","encap":"ip6","src":"::","dst":"2001:db8::5","dev":"e0","table":"7"},
             {"dst":"3fff:3::/48","encap":"seg6local","action":"End.DT6","table":"9","dev":"e0"},
             {"dst":"3fff:4::/48","encap":{"encap_type":"ip","dst":"192.0.2.9"},"dev":"e0"}]
            """);

    assertThat(routes)
        .extracting(one -> one.route().toString())
        .containsExactly(
            "3fff:1::/48 via fe80::1 dev e0",
            "3fff:2::/48 via :: dev e0 table 7",
            "3fff:3::/48 via :: dev e0",
            "3fff:4::/48 via :: dev e0");
  }

  @Test
  void listing_malformed_throws() {
    assertThatThrownBy(() -> read("")).hasMessageContaining("expected iproute2");
    assertThatThrownBy(() -> read("[7]")).hasMessageContaining("an entry that is not a route");
    assertThatThrownBy(() -> read(LISTING.substring(0, 300))).isInstanceOf(IOException.class);
  }

  @Test
  void batchErrors_areMappedToLineNumbers() throws IOException {
    IpBatchErrors errors = new IpBatchErrors();
    errors.read(
        new BufferedReader(
            new StringReader(
                """
                RTNETLINK answers: File exists
                Command failed -:2
                Cannot find device "nope"
                Command failed -:3
                Command "bogus" is unknown, try "ip route help".
                Error: Nexthop device is not up.
                Command failed -:50000
                Cannot open netlink socket
                """)));

    assertThat(errors.reasons())
        .isEqualTo(
            Map.of(
                2, "File exists",
                3, "Cannot find device \"nope\"",
                50_000, "Nexthop device is not up."));
    assertThat(errors.trailingMessage()).isEqualTo("Cannot open netlink socket");
  }

  /** Runs this script in place of {@code ip}. */
  private static IpRoutes shell(String script) {
    return new IpRoutes(new IpCommand(List.of("sh", "-c", script, "ip")), 154, RouteSamples::host);
  }

  private static RoutePlan plan(String... routes) {
    RoutePlan plan =
        new RoutePlan(154, 100_000, AddressRouting.SEPARATE, 100_000, 100, route -> true, () -> 0);
    for (String route : routes) {
      plan.put(route(route), 7_200);
    }
    return plan;
  }

  @Test
  void change_partlyFailing_returnsRefusals() throws IOException {
    // The second line fails, whichever that is.
    IpRoutes ip =
        shell(
            "cat >/dev/null; echo 'RTNETLINK answers: File exists' >&2; echo 'Command failed -:2'"
                + " >&2; exit 1");

    List<Refusal> refusals = ip.change(plan(ONE, TWO)::takeChanges);

    assertThat(refusals).hasSize(1);
    assertThat(refusals.get(0).reason()).isEqualTo("File exists");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "RTNETLINK answers: No such process",
        "RTNETLINK answers: No such file or directory",
        "Error: FIB table does not exist."
      })
  void change_removingAbsentRoute_isNotRefused(String error) throws IOException {
    RoutePlan plan = plan();
    plan.recordOwnRoute(new KernelRoute(route(ONE), 154, RouteChange.METRIC, 0));
    IpRoutes ip =
        shell("cat >/dev/null; printf '" + error + "\\nCommand failed -:1\\n' >&2; exit 1");

    assertThat(ip.change(plan::takeChanges)).isEmpty();
    assertThat(plan.changeCount()).isEqualTo(1);
  }

  @Test
  void change_withoutPermission_throwsForbidden() {
    IpRoutes ip =
        shell(
            "cat >/dev/null; printf 'RTNETLINK answers: Operation not permitted\\nCommand failed"
                + " -:1\\n' >&2; exit 1");

    assertThatThrownBy(() -> ip.change(plan(ONE)::takeChanges))
        .isInstanceOf(RoutesForbiddenException.class);
  }

  @Test
  void change_whenIpFails_throws() {
    assertThatThrownBy(
            () ->
                shell("cat >/dev/null; echo 'Cannot open netlink socket' >&2; exit 1")
                    .change(plan(ONE)::takeChanges))
        .hasMessageContaining("Cannot open netlink socket");
    assertThatThrownBy(
            () ->
                new IpRoutes(new IpCommand(List.of("/no/such/ip")), 154, RouteSamples::host)
                    .change(plan(ONE)::takeChanges))
        .hasMessageContaining("apt-get install iproute2");
  }

  @Test
  void start_whenAnInstalledProgramCannotRun_doesNotAdviseInstallingIt() {
    assertThatThrownBy(() -> new IpCommand(List.of("/dev/null")).start())
        .hasMessageContaining("permission to run it")
        .hasMessageNotContaining("iproute2");
  }

  @Test
  void batchLine_forANameThatABatchCannotHold_usesTheIndex() {
    InterfaceSnapshot host = RouteSamples.host(RouteSamples.port("a#b", 7));
    RouteChange change =
        new RouteChange(RouteChange.Kind.ADD, route("3fff::/56 via fe80::1 dev a#b"), 60, false);

    assertThat(change.toBatchLine(154, host)).contains(" dev if000007 proto 154 ");
    assertThat(change.toBatchLine(154, RouteSamples.host())).contains(" dev if000000 proto 154 ");
    assertThat(new Neighbor(change.route().nextHop(), host.devices().get(0)))
        .hasToString("fe80::1 dev if000007");
  }

  @Test
  void change_empty_startsNoProcess() throws IOException {
    assertThat(
            new IpRoutes(new IpCommand(List.of("/no/such/ip")), 154, RouteSamples::host)
                .change(plan()::takeChanges))
        .isEmpty();
  }

  @Test
  void change_largeBatchWithManyErrors_doesNotDeadlock() throws IOException {
    RoutePlan plan = plan();
    for (int i = 0; i < 20_000; i++) {
      plan.put(route("3fff:%x:%x00::/56 via fe80::1 dev eth1".formatted(i >> 8, i & 255)), 7_200);
    }
    // More than a pipe holds in both directions.
    IpRoutes ip =
        shell(
            "awk '{ print \"RTNETLINK answers: File exists\" > \"/dev/stderr\"; print \"Command"
                + " failed -:\" NR > \"/dev/stderr\" }'; exit 1");

    assertThat(ip.change(plan::takeChanges)).hasSize(20_000);
  }

  @Test
  void read_whenIpFails_reportsItsError() {
    assertThatThrownBy(
            () -> shell("echo 'Option \"-N\" is unknown' >&2; exit 255").read(route -> {}))
        .hasMessageContaining("Option \"-N\" is unknown (expected iproute2 5.3");
    assertThatThrownBy(() -> shell("echo '[]'; exit 2").read(route -> {}))
        .isInstanceOf(IOException.class);
  }

  @Test
  void readOwn_filtersByProtocol_andRestoresThatField() throws IOException {
    List<KernelRoute> routes = new ArrayList<>();
    shell("case $* in *'table all proto 1'[56]4) echo '[{\"dst\":\"3fff::/56\"}]'; esac")
        .readOwn(routes::add);

    assertThat(routes).extracting(KernelRoute::protocol).containsExactly(154, 164);
  }

  @Test
  void change_beyondTheLineLimit_leavesTheRestForTheNextProcess() throws IOException {
    RoutePlan plan = plan();
    for (int i = 0; i < IpRoutes.LINES_MAX + 3; i++) {
      plan.put(route("3fff:" + Integer.toHexString(i) + "::/56 via fe80::1 dev eth1"), 7_200);
    }

    assertThat(shell("cat > /dev/null").change(plan::takeChanges)).isEmpty();

    assertThat(plan.takeChanges(10)).hasSize(3);
  }
}
