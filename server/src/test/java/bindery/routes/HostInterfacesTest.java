package bindery.routes;

import static bindery.routes.Samples.port;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.Ipv6Address;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests how interfaces are listed, refreshed and found. */
final class HostInterfacesTest {
  private static final HostInterfaces HOST =
      Samples.host(
          port("eth0", 2, "2001:db8:ff::9/64"),
          port("eth1", 3, "2001:db8:a::1/64", "2001:db8:a::2/64", "fd00:a::1/64"),
          port("wide", 4, "2001:db8::1/32"));

  private long nanos;
  private int fingerprint;
  private int listings;

  private static List<String> onLink(String address) {
    return HOST.onLink(Ipv6Address.parse(address)).stream().map(Device::name).toList();
  }

  @Test
  void linkAddress_ofAnInterface_leadsToIt() {
    assertThat(onLink("2001:db8:a::2")).containsExactly("eth1");
    assertThat(HOST.have(Ipv6Address.parse("2001:db8:a::2"))).isTrue();
  }

  @Test
  void linkAddress_ofAnotherRelayOnTheLink_leadsToTheSmallestNetworkWithIt() {
    assertThat(onLink("2001:db8:a::7")).containsExactly("eth1");
    assertThat(onLink("2001:db8:b::7")).containsExactly("wide");
    assertThat(onLink("3fff::1")).isEmpty();
    assertThat(HOST.have(Ipv6Address.parse("2001:db8:a::7"))).isFalse();
  }

  @Test
  void links_areOneAddressForEachNetwork() {
    assertThat(HOST.links(Optional.empty()))
        .extracting(Ipv6Address::toString)
        .containsExactly("2001:db8:ff::9", "2001:db8:a::1", "fd00:a::1", "2001:db8::1");
    assertThat(HOST.links(Optional.of("eth1"))).hasSize(2);
  }

  @Test
  void links_ofThousandsOfInterfaces_areAllThere() {
    List<Device> devices =
        IntStream.range(0, 5_000)
            .mapToObj(i -> port("v" + i, i, "2001:db8:%x::1/64".formatted(i)))
            .toList();
    assertThat(new HostInterfaces(devices).links(Optional.empty())).hasSize(5_000);
  }

  @Test
  void interfaces_areListedWhenAddressesChangeAndEveryTenSeconds() throws IOException {
    LiveInterfaces live =
        new LiveInterfaces(
            () -> listings++ == 0 ? List.of() : HOST.devices(), () -> fingerprint, () -> nanos);
    assertThat(live.refresh()).isFalse();
    nanos = TimeUnit.SECONDS.toNanos(5);
    assertThat(live.refresh()).isFalse();
    assertThat(listings).isEqualTo(1);

    fingerprint++;
    nanos = TimeUnit.SECONDS.toNanos(6);
    assertThat(live.refresh()).isTrue();
    assertThat(live.get().links(Optional.empty())).hasSize(4);
    assertThat(live.get().createdAfter(HOST.devices().get(0))).isEqualTo(5);

    nanos = TimeUnit.SECONDS.toNanos(16);
    assertThat(live.refresh()).isFalse();
    assertThat(listings).isEqualTo(3);
  }

  @Test
  void listing_hasVrfTablesAndKinds_andSkipsNamesThatIpCannotBeGiven() throws IOException {
    String script =
        """
        case "$*" in
        *vrf) echo '[{},{"ifindex":2,"ifname":"cust","linkinfo":{"info_kind":"vrf","info_data":{"table":10}}}]' ;;
        *) echo '[{"ifindex":2,"ifname":"cust","flags":["MASTER","UP"],"link_type":"ether","addr_info":[]},
          {"ifindex":3,"ifname":"ppp0","flags":["UP"],"master":"cust","link_type":"ppp","addr_info":[
            {"family":"inet","local":"192.0.2.1","prefixlen":32},
            {"family":"inet6","local":"fe80::1","prefixlen":10},
            {"family":"inet6","local":"2001:db8::1","prefixlen":64}]},
          {"ifindex":4,"ifname":"a#b","flags":["UP"],"addr_info":[]},
          {"ifindex":5,"ifname":"eth0","flags":["UP"],"master":"br0","addr_info":[]}]' ;;
        esac
        """;

    assertThat(InterfaceListing.read(new IpCommand(List.of("sh", "-c", script, "ip"))))
        .containsExactly(
            Samples.device("cust", 2, Device.Kind.LOOPBACK, 10),
            Samples.device("ppp0", 3, Device.Kind.PPP, 10, "2001:db8::1/64"),
            port("eth0", 5));
  }

  @Test
  void interfaces_ofThisHost_canBeRead() throws IOException {
    assertThat(InterfaceListing.read(IpCommand.DEFAULT))
        .anyMatch(device -> device.name().equals("lo") && !device.canRoute());
  }
}
