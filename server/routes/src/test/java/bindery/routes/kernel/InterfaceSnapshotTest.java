package bindery.routes.kernel;

import static bindery.routes.RouteSamples.port;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.Ipv6Address;
import bindery.routes.RouteSamples;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how interfaces are listed, refreshed and found. */
final class InterfaceSnapshotTest {
  private static final InterfaceSnapshot HOST =
      RouteSamples.host(
          port("eth0", 2, "2001:db8:ff::9/64"),
          port("eth1", 3, "2001:db8:a::1/64", "2001:db8:a::2/64", "fd00:a::1/64"),
          port("wide", 4, "2001:db8::1/32"));

  private long nanos;
  private int fingerprint;
  private int listings;

  private static List<String> onLink(String address) {
    return HOST.onLink(Ipv6Address.parse(address)).stream().map(HostInterface::name).toList();
  }

  @Test
  void onLink_ownAddress_findsItsInterface() {
    assertThat(onLink("2001:db8:a::2")).containsExactly("eth1");
    assertThat(HOST.hasAddress(Ipv6Address.parse("2001:db8:a::2"))).isTrue();
  }

  @Test
  void onLink_otherAddress_findsSmallestContainingNetwork() {
    assertThat(onLink("2001:db8:a::7")).containsExactly("eth1");
    assertThat(onLink("2001:db8:b::7")).containsExactly("wide");
    assertThat(onLink("3fff::1")).isEmpty();
    assertThat(HOST.hasAddress(Ipv6Address.parse("2001:db8:a::7"))).isFalse();
  }

  @Test
  void links_areOneAddressForEachNetwork() {
    assertThat(HOST.links(Optional.empty()))
        .extracting(Ipv6Address::toString)
        .containsExactly("2001:db8:ff::9", "2001:db8:a::1", "fd00:a::1", "2001:db8::1");
    assertThat(HOST.links(Optional.of("eth1"))).hasSize(2);
  }

  @Test
  void links_ofThousandsOfInterfaces_areAllListed() {
    List<HostInterface> devices =
        IntStream.range(0, 5_000)
            .mapToObj(i -> port("v" + i, i, "2001:db8:%x::1/64".formatted(i)))
            .toList();
    assertThat(new InterfaceSnapshot(devices).links(Optional.empty())).hasSize(5_000);
  }

  @Test
  void interfaces_areListedWhenAddressesChangeAndEveryTenSeconds() throws IOException {
    InterfaceMonitor monitor =
        new InterfaceMonitor(
            () -> new InterfaceListing(listings++ == 0 ? List.of() : HOST.devices(), Set.of()),
            () -> fingerprint,
            () -> nanos);
    assertThat(monitor.refresh()).isFalse();
    nanos = TimeUnit.SECONDS.toNanos(5);
    assertThat(monitor.refresh()).isFalse();
    assertThat(listings).isEqualTo(1);

    fingerprint++;
    nanos = TimeUnit.SECONDS.toNanos(6);
    assertThat(monitor.refresh()).isTrue();
    assertThat(monitor.get().links(Optional.empty())).hasSize(4);
    assertThat(monitor.get().createdAfter(HOST.devices().get(0))).isEqualTo(5);

    nanos = TimeUnit.SECONDS.toNanos(16);
    assertThat(monitor.refresh()).isFalse();
    assertThat(listings).isEqualTo(3);
  }

  @Test
  void listing_readsVrfTablesAndKinds_andSkipsUnsafeNames() throws IOException {
    String script =
        """
        echo '[{"ifindex":2,"ifname":"cust","flags":["MASTER","UP"],"link_type":"ether",
            "linkinfo":{"info_kind":"vrf","info_data":{"table":10}},"addr_info":[]},
          {"ifindex":3,"ifname":"ppp0","flags":["UP"],"master":"cust","link_type":"ppp","addr_info":[
            {"family":"inet","local":"192.0.2.1","prefixlen":32},
            {"family":"inet6","local":"fe80::1","prefixlen":10},
            {"family":"inet6","local":"2001:db8::1","prefixlen":64}]},
          {"ifindex":4,"ifname":"a#b","flags":["UP"],"addr_info":[]},
          {"ifindex":5,"ifname":"eth0","flags":["UP"],"master":"br0","addr_info":[]},
          {"ifindex":6,"ifname":"eth1","flags":["UP"],"master":"br0",
            "linkinfo":{"info_slave_kind":"bridge","info_slave_data":{"state":"forwarding"}}},
          {"ifindex":7,"ifname":"dummy0","flags":["UP"],"linkinfo":{"info_kind":"dummy"}},
          {"ifindex":8,"link":"eth0","ifname":"eth0.7","flags":["UP"],
            "linkinfo":{"info_kind":"vlan","info_data":{"id":7,"flags":["REORDER_HDR"]}}}]'
        """;

    assertThat(IpInterfaceReader.read(new IpCommand(List.of("sh", "-c", script, "ip"))).devices())
        .containsExactly(
            RouteSamples.device("cust", 2, HostInterface.Kind.LOOPBACK, 10),
            RouteSamples.device("ppp0", 3, HostInterface.Kind.PPP, 10, "2001:db8::1/64"),
            port("a#b", 4),
            port("eth0", 5),
            RouteSamples.device("eth1", 6, HostInterface.Kind.MEMBER, Route.MAIN_TABLE),
            RouteSamples.device("dummy0", 7, HostInterface.Kind.DUMMY, Route.MAIN_TABLE),
            port("eth0.7", 8));
  }

  @Test
  @Tag("root") // runs the ip command
  void interfaces_ofThisHost_canBeRead() throws IOException {
    assertThat(IpInterfaceReader.read(IpCommand.DEFAULT).devices())
        .anyMatch(device -> device.name().equals("lo") && !device.canRoute());
  }

  @Test
  void listing_givesPppPeersAndTunnels() throws IOException {
    String listing =
        """
        [{"ifindex":2,"ifname":"ppp0","flags":["NOARP","UP"],"link_type":"ppp",
          "addr_info":[{"family":"inet6","local":"fe80::1","address":"fe80::2","prefixlen":128}]},
         {"ifindex":3,"ifname":"tun0","flags":["NOARP","UP"],"link_type":"none"}]
        """;
    InterfaceSnapshot host =
        new InterfaceSnapshot(
            IpInterfaceReader.read(
                    new IpCommand(List.of("sh", "-c", "echo '" + listing + "'", "ip")))
                .devices());

    assertThat(host.findByPeer(Ipv6Address.parse("fe80::2")).map(HostInterface::name))
        .hasValue("ppp0");
    assertThat(host.devices())
        .extracting(HostInterface::kind)
        .containsExactly(HostInterface.Kind.PPP, HostInterface.Kind.TUNNEL);
  }

  private String flags = "";
  private String addresses = "";

  private boolean refreshWith(InterfaceMonitor monitor, boolean hasCarrier, boolean hasAddress)
      throws IOException {
    flags = hasCarrier ? "LOWER_UP" : "NO-CARRIER";
    addresses =
        hasAddress ? "{\"family\":\"inet6\",\"local\":\"2001:db8::1\",\"prefixlen\":64}" : "";
    nanos += TimeUnit.SECONDS.toNanos(10);
    return monitor.refresh();
  }

  private InterfaceListing listPort() throws IOException {
    String script =
        """
        echo '[{"ifindex":2,"ifname":"eth1","flags":["UP","%s"],"addr_info":[%s]}]'
        """
            .formatted(flags, addresses);
    return IpInterfaceReader.read(new IpCommand(List.of("sh", "-c", script, "ip")));
  }

  @Test
  void carrier_isAChangeOnlyForAPortThatChangedWithoutIt() throws IOException {
    InterfaceMonitor monitor = new InterfaceMonitor(this::listPort, () -> 0, () -> nanos);
    assertThat(refreshWith(monitor, /* hasCarrier= */ true, /* hasAddress= */ true)).isTrue();
    assertThat(refreshWith(monitor, /* hasCarrier= */ false, /* hasAddress= */ true)).isFalse();
    assertThat(refreshWith(monitor, /* hasCarrier= */ true, /* hasAddress= */ true)).isFalse();

    assertThat(refreshWith(monitor, /* hasCarrier= */ false, /* hasAddress= */ false)).isTrue();
    assertThat(refreshWith(monitor, /* hasCarrier= */ false, /* hasAddress= */ false)).isFalse();
    assertThat(refreshWith(monitor, /* hasCarrier= */ true, /* hasAddress= */ false)).isTrue();
    assertThat(refreshWith(monitor, /* hasCarrier= */ false, /* hasAddress= */ false)).isFalse();
  }
}
