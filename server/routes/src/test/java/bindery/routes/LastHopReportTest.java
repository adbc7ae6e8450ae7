package bindery.routes;

import static bindery.routes.FakeKernelRoutes.BOOT;
import static bindery.routes.FakeKernelRoutes.PROTOCOL;
import static bindery.routes.FakeKernelRoutes.route;
import static bindery.routes.RouteSamples.port;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.Ipv6Address;
import bindery.routes.kernel.Forwarding;
import bindery.routes.kernel.HostInterface;
import bindery.routes.kernel.InterfaceSnapshot;
import bindery.routes.kernel.KernelRoute;
import bindery.routes.kernel.Neighbor;
import bindery.routes.kernel.Route;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Test;

/** Tests what the report asks the kernel. ExplainRouteIT plants the faults in a real kernel. */
final class LastHopReportTest {
  private static final String WANTED = "3fff::/56 via fe80::1 dev eth1";

  private InterfaceSnapshot host =
      RouteSamples.host(
          port("eth1", 1, "2001:db8:a::1/64"),
          port("eth2", 2, "2001:db8:b::1/64"),
          port("core", 3, "2001:db8:c::1/64"),
          port("transit", 4),
          port("a'b", 5),
          RouteSamples.session("ppp0", 6, "fe80::1"),
          RouteSamples.device("red1", 7, HostInterface.Kind.PORT, 10, "2001:db8:d::1/64"));
  private boolean isIpBroken;
  private boolean isDropped;
  private BiPredicate<String, String> drops = (destination, source) -> false;
  private Set<String> answeringPorts = Set.of("eth1");
  private Set<String> portsViaNextHop = Set.of("eth1");
  private final List<String> probedPorts = new ArrayList<>();

  /** A kernel that delivers every packet by the wanted route. */
  private final class WorkingKernel implements Forwarding {
    private final Route wanted;

    WorkingKernel(Route wanted) {
      this.wanted = wanted;
    }

    @Override
    public boolean isEnabled(Optional<String> input) {
      return true;
    }

    @Override
    public Lookup lookUp(Ipv6Address destination, Ipv6Address source, Optional<String> input)
        throws IOException {
      if (isIpBroken) {
        throw new IOException("broken");
      }
      return isDropped || drops.test(destination.toString(), source.toString())
          ? new Dropped("Network is unreachable")
          : new Match(wanted);
    }

    @Override
    public boolean hasCarrier(String device) {
      return true;
    }

    @Override
    public int mtu(String device) throws IOException {
      if (isIpBroken) {
        throw new IOException("broken");
      }
      return 1_492;
    }

    @Override
    public boolean isStatic(Neighbor neighbor) {
      return false;
    }

    @Override
    public boolean answers(Neighbor neighbor) {
      return answeringPorts.contains(neighbor.port().name());
    }

    @Override
    public List<Neighbor> findAnswering(List<Neighbor> candidates) {
      candidates.forEach(candidate -> probedPorts.add(candidate.port().name()));
      return candidates.stream().filter(this::answers).toList();
    }

    @Override
    public Set<String> devicesVia(Ipv6Address nextHop) {
      return portsViaNextHop;
    }
  }

  private String report(String wantedText, String... foreignRoutes) throws InterruptedException {
    Route wanted = route(wantedText);
    KernelRouteCheck routes =
        new KernelRouteCheck(
            List.of(wanted.prefix()), Optional.empty(), each -> each.protocol() == PROTOCOL, 9);
    routes.accept(new KernelRoute(wanted, PROTOCOL, 1, 60));
    routes.accept(new KernelRoute(route("3fff:2::/56 via fe80::2 dev eth2"), PROTOCOL, 1, 60));
    for (String foreign : foreignRoutes) {
      routes.accept(new KernelRoute(route(foreign), BOOT, 1, KernelRoute.NEVER));
    }
    StringWriter text = new StringWriter();
    new LastHopReport(new WorkingKernel(wanted), routes, host, new PrintWriter(text))
        .print(wanted, host.findByName(wanted.device()).orElseThrow(), Optional.empty());
    return text.toString();
  }

  @Test
  void uplink_isThatOfTheDefaultRoute_orElseAPortWithoutClients() throws InterruptedException {
    assertThat(report(WANTED, "::/0 via fe80::9 dev transit"))
        .contains("ok: a packet from transit to 3fff::1 ");
    assertThat(report(WANTED, "::/0 via :: dev lo", "::/0 via fe80::9 dev transit table 7"))
        .contains("ok: a packet from core to ");

    host = RouteSamples.host(port("eth1", 1, "2001:db8:a::1/64"));
    assertThat(report(WANTED)).contains("ok: a packet from this host to ");
  }

  @Test
  void longerRoutes_thatReachTheCustomerOrAreInAnotherTable_areNoWarning()
      throws InterruptedException {
    assertThat(
            report(
                WANTED,
                "3fff::/64 via :: dev eth1",
                "3fff:0:0:1::/64 via fe80::1 dev eth1",
                "3fff:0:0:2::/64 via fe80::9 dev core table 7"))
        .doesNotContain("WARNING")
        .contains(" to 3fff::ff:ffff:ffff:ffff:ffff takes this route");
  }

  @Test
  void longerRoutes_thatLeadElsewhere_areListedUpToALimit() throws InterruptedException {
    assertThat(
            report(
                WANTED,
                "3fff:0:0:1::/64 via :: dev lo",
                "3fff:0:0:2::/64 via fe80::9 dev eth1",
                "3fff:0:0:3::/64 via fe80::1 dev core",
                "3fff:0:0:4::/64 via fe80::1 dev core"))
        .contains(
            "prefix: 3fff:0:0:1::/64 dev lo, 3fff:0:0:2::/64 via fe80::9 dev eth1,"
                + " 3fff:0:0:3::/64 via fe80::1 dev core, and more");
  }

  @Test
  void nextHop_isProbedOnlyIfTheProbeWouldReachItsPort() throws InterruptedException {
    assertThat(report("3fff::/56 via 2001:db8:a::7 dev eth1"))
        .contains("ok: the next hop 2001:db8:a::7 answers", "ping -c 3 2001:db8:a::7\n");
    assertThat(report("3fff::/56 via fe80::1 dev ppp0")).contains("not checked: the next hop");
    assertThat(report("3fff::/56 via 2001:db8:d::7 dev red1 table 10"))
        .contains("not checked: the next hop", "VRF has no uplink");
  }

  @Test
  void check_thatCannotRun_doesNotStopTheOthers() throws InterruptedException {
    isIpBroken = true;

    assertThat(report(WANTED))
        .containsSubsequence("not checked: the route of a packet: broken", "eth1 has a carrier");
  }

  @Test
  void commands_quoteThePortForTheShell() throws InterruptedException {
    assertThat(report("3fff::/56 via fe80::1 dev a'b")).contains("ping -c 3 'fe80::1%a'\\''b'");
  }

  @Test
  void warning_aboutAPacket_saysThatTheUplinkIsAGuess() throws InterruptedException {
    isDropped = true;

    assertThat(report(WANTED))
        .containsSubsequence(
            "WARNING: the kernel drops a packet from core",
            "core is only a guess",
            "ip -6 route get 3fff::1 from REMOTE_ADDRESS iif UPLINK");
  }

  @Test
  void hints_coverTheMtuAndTheCustomersRouter() throws InterruptedException {
    assertThat(report(WANTED))
        .contains("ping -c 3 -M do -s 1444 fe80::1%eth1", "firewall of the customer's router");

    isIpBroken = true;
    assertThat(report(WANTED)).contains("ping -c 3 -M do -s MTU_MINUS_48 fe80::1%eth1");
  }

  @Test
  void replies_thatOnlyThePrefixCannotSend_areAWarning() throws InterruptedException {
    assertThat(report(WANTED)).contains("ok: a reply from 3fff::1 on eth1 to 2000::1 has a route");

    drops = (destination, source) -> source.equals("3fff::1");
    assertThat(report(WANTED))
        .containsOnlyOnce("WARNING")
        .containsSubsequence("WARNING: the kernel drops a reply from 3fff::1", "ip -6 rule");
  }

  @Test
  void replies_withoutADefaultRoute_goToTheLargestRemoteNetwork() throws InterruptedException {
    String[] fullTable = {
      "2001:db8:1::/48 via fe80::9 dev core",
      "2001:db8:f000::/36 via fe80::9 dev core",
      "2001:db8::/32 via :: dev lo",
      "2001:db8::/32 via fe80::9 dev core table 7",
      "fc00::/7 via fe80::9 dev core"
    };
    drops = (destination, source) -> destination.equals("2000::1");
    assertThat(report(WANTED, fullTable))
        .doesNotContain("WARNING")
        .contains(" to 2001:db8:f000::1 has a route");
    assertThat(report(WANTED))
        .doesNotContain("WARNING")
        .contains("not checked: the route of a reply");

    drops = drops.or((destination, source) -> source.equals("3fff::1"));
    assertThat(report(WANTED, fullTable)).contains("WARNING: the kernel drops a reply");
  }

  @Test
  void silentNextHop_thatAnswersOnAnotherPort_namesThatPort() throws InterruptedException {
    answeringPorts = Set.of("eth2");

    assertThat(report(WANTED))
        .contains("WARNING: the next hop fe80::1 does not answer on eth1, but on eth2");
    // Not the uplink, a session or a port of another VRF.
    assertThat(probedPorts).containsExactly("eth2", "transit", "a'b");
  }

  @Test
  void silentNextHop_withAnAddressThatOthersUse_namesNoOtherPort() throws InterruptedException {
    answeringPorts = Set.of("eth2", "transit");
    assertThat(report(WANTED)).contains("does not answer on eth1\n", "The customer is offline");

    answeringPorts = Set.of("eth2");
    portsViaNextHop = Set.of("eth1", "core");
    probedPorts.clear();
    assertThat(report(WANTED)).contains("does not answer on eth1\n");
    assertThat(probedPorts).isEmpty();
  }
}
