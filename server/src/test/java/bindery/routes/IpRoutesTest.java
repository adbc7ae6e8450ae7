package bindery.routes;

import static bindery.routes.ModelKernel.route;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.routes.KernelRoutes.Refusal;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What iproute2 says and is told, as version 6.1 does; a shell stands in for it where it runs. */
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

  private List<HeldRoute> read(String listing) throws IOException {
    List<HeldRoute> held = new ArrayList<>();
    RouteListing.read(
        new ByteArrayInputStream(listing.getBytes(StandardCharsets.UTF_8)),
        held::add,
        skipped::add);
    return held;
  }

  @Test
  void listing_ofEveryKindOfRoute_isRead() throws IOException {
    List<HeldRoute> held = read(LISTING);

    assertThat(held).hasSize(6);
    assertThat(held.get(1).isPlain()).isFalse();
    assertThat(held.get(2)).isEqualTo(new HeldRoute(route(ONE), 154, 2_048, 7_265));
    assertThat(held.get(3).route()).hasToString("3fff:0:700::/56 via :: dev ");
    assertThat(held.get(3).expires()).isEqualTo(-1);
    assertThat(held.get(4).route()).hasToString("3fff::7/128 via 2001:db8:a::7 dev eth1");
    assertThat(held.get(4).protocol()).isEqualTo(3);
    assertThat(held.get(4).expires()).isEqualTo(HeldRoute.NEVER);
    assertThat(held.get(5).route().prefix()).hasToString("::/0");
    assertThat(read("[]")).isEmpty();
  }

  @Test
  void route_thatCannotBeRead_isReportedAndSkipped() throws IOException {
    assertThat(read("[{\"dst\":\"elsewhere\"},{\"dst\":\"3fff::/56\"}]")).hasSize(1);
    assertThat(skipped).singleElement().asString().contains("elsewhere");
  }

  @Test
  void encapsulation_doesNotReplaceThePrefixOrTheTable() throws IOException {
    List<HeldRoute> held =
        read(
            """
            [{"dst":"3fff:1::/48","encap":"mpls","dst":"100/200","gateway":"fe80::1","dev":"e0"},
             {"dst":"3fff:2::/48","encap":"ip6","src":"::","dst":"2001:db8::5","dev":"e0","table":"7"},
             {"dst":"3fff:3::/48","encap":"seg6local","action":"End.DT6","table":"9","dev":"e0"},
             {"dst":"3fff:4::/48","encap":{"encap_type":"ip","dst":"192.0.2.9"},"dev":"e0"}]
            """);

    assertThat(held)
        .extracting(one -> one.route().toString())
        .containsExactly(
            "3fff:1::/48 via fe80::1 dev e0",
            "3fff:2::/48 via :: dev e0 table 7",
            "3fff:3::/48 via :: dev e0",
            "3fff:4::/48 via :: dev e0");
  }

  @Test
  void listing_thatIsNone_isAnError() {
    assertThatThrownBy(() -> read("")).hasMessageContaining("expected iproute2");
    assertThatThrownBy(() -> read("[7]")).hasMessageContaining("no route");
    assertThatThrownBy(() -> read(LISTING.substring(0, 300))).isInstanceOf(IOException.class);
  }

  @Test
  void errors_ofABatch_areThoseOfTheirLines() throws IOException {
    BatchErrors errors = new BatchErrors();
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
    assertThat(errors.rest()).isEqualTo("Cannot open netlink socket");
  }

  /** In place of ip, with {@code $lines} the file of what it was given. */
  private static IpRoutes shell(String script) {
    return new IpRoutes(new IpCommand(List.of("sh", "-c", script, "ip")), 154);
  }

  private static RoutePlan plan(String... routes) {
    RoutePlan plan = new RoutePlan(154, 100_000, 100, route -> true, () -> 0);
    for (String route : routes) {
      plan.route(route(route), 7_200);
    }
    return plan;
  }

  @Test
  void change_whoseLinesFailInPart_tellsWhichWereRefused() throws IOException {
    // The second line fails, whichever that is.
    IpRoutes ip =
        shell(
            "cat >/dev/null; echo 'RTNETLINK answers: File exists' >&2; echo 'Command failed -:2'"
                + " >&2; exit 1");

    List<Refusal> refusals = ip.change(plan(ONE, TWO)::take);

    assertThat(refusals).hasSize(1);
    assertThat(refusals.get(0).reason()).isEqualTo("File exists");
  }

  @Test
  void change_thatRemovesWhatIsGone_isNotRefused() throws IOException {
    RoutePlan plan = plan();
    plan.held(new HeldRoute(route(ONE), 154, RouteChange.METRIC, 0));
    IpRoutes ip =
        shell(
            "cat >/dev/null; printf 'RTNETLINK answers: No such process\\nCommand failed -:1\\n'"
                + " >&2; exit 1");

    assertThat(ip.change(plan::take)).isEmpty();
    assertThat(plan.changes()).isEqualTo(1);
  }

  @Test
  void change_withoutTheRight_saysWhatIsMissing() {
    IpRoutes ip =
        shell(
            "cat >/dev/null; printf 'RTNETLINK answers: Operation not permitted\\nCommand failed"
                + " -:1\\n' >&2; exit 1");

    assertThatThrownBy(() -> ip.change(plan(ONE)::take))
        .isInstanceOf(RoutesForbiddenException.class);
  }

  @Test
  void change_thatBreaksOff_isAnError() {
    assertThatThrownBy(
            () ->
                shell("cat >/dev/null; echo 'Cannot open netlink socket' >&2; exit 1")
                    .change(plan(ONE)::take))
        .hasMessageContaining("Cannot open netlink socket");
    assertThatThrownBy(
            () -> new IpRoutes(new IpCommand(List.of("/no/such/ip")), 154).change(plan(ONE)::take))
        .hasMessageContaining("apt-get install iproute2");
  }

  @Test
  void change_ofNothing_startsNoProcess() throws IOException {
    assertThat(new IpRoutes(new IpCommand(List.of("/no/such/ip")), 154).change(plan()::take))
        .isEmpty();
  }

  @Test
  void change_ofMany_isOneProcessThatComplainsMeanwhile() throws IOException {
    RoutePlan plan = plan();
    for (int i = 0; i < 20_000; i++) {
      plan.route(route("3fff:%x:%x00::/56 via fe80::1 dev eth1".formatted(i >> 8, i & 255)), 7_200);
    }
    // More than a pipe holds in both directions.
    IpRoutes ip =
        shell(
            "awk '{ print \"RTNETLINK answers: File exists\" > \"/dev/stderr\"; print \"Command"
                + " failed -:\" NR > \"/dev/stderr\" }'; exit 1");

    assertThat(ip.change(plan::take)).hasSize(20_000);
  }

  @Test
  void read_thatFails_saysWhatIpSaid() {
    assertThatThrownBy(
            () -> shell("echo 'Option \"-N\" is unknown' >&2; exit 255").read(route -> {}))
        .hasMessageContaining("Option \"-N\" is unknown (expected iproute2 5.3");
    assertThatThrownBy(() -> shell("echo '[]'; exit 2").read(route -> {}))
        .isInstanceOf(IOException.class);
  }

  @Test
  void count_ofThisHost_isThere() throws IOException {
    assertThat(new IpRoutes(IpCommand.DEFAULT, 154).count()).isNotNegative();
  }
}
