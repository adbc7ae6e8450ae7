package bindery.routes;

import bindery.client.ClientOptions;
import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.HostPort;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.routes.kernel.HostInterface;
import bindery.routes.kernel.InterfaceSnapshot;
import bindery.routes.kernel.Route;
import bindery.routes.kernel.RouteRules;
import bindery.wire.ClientData;
import bindery.wire.LeaseOption;
import bindery.wire.MessageBuilder;
import bindery.wire.RelayData;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Builds interfaces, bindings and options for the route tests. */
public final class RouteSamples {
  static final Duid REQUESTOR = Duid.parse("000300010a0b");
  static final RouteRules RULES = new RouteRules(RouteRules.SHORTEST_DEFAULT);

  private RouteSamples() {}

  /** Returns an interface that is up, with addresses such as {@code 2001:db8::1/64}. */
  public static HostInterface port(String name, int index, String... addresses) {
    return device(name, index, HostInterface.Kind.PORT, Route.MAIN_TABLE, addresses);
  }

  public static HostInterface device(
      String name, int index, HostInterface.Kind kind, long table, String... addresses) {
    return new HostInterface(
        name,
        index,
        kind,
        true,
        table,
        Stream.of(addresses)
            .map(text -> text.split("/", -1))
            .map(
                parts ->
                    new HostInterface.Address(
                        Ipv6Address.parse(parts[0]), Integer.parseInt(parts[1])))
            .toList(),
        "",
        Ipv6Address.UNSPECIFIED);
  }

  /** Returns a PPP session without a global address. */
  static HostInterface session(String name, int index, String peer) {
    return new HostInterface(
        name,
        index,
        HostInterface.Kind.PPP,
        true,
        Route.MAIN_TABLE,
        List.of(),
        "",
        Ipv6Address.parse(peer));
  }

  public static InterfaceSnapshot host(HostInterface... devices) {
    return new InterfaceSnapshot(List.of(devices));
  }

  static QuerySubject link(String address) {
    return QuerySubject.ofLink(Ipv6Address.parse(address));
  }

  /** Returns a RELAY-FORW, to which options can be added. */
  static MessageBuilder hop(String link, String peer) {
    return MessageBuilder.options().uint16(0x0c00).address(link).address(peer);
  }

  /** Returns a numeric Interface-ID. */
  static MessageBuilder index(int index) {
    return MessageBuilder.options()
        .octets(ByteBuffer.allocate(4).order(ByteOrder.nativeOrder()).putInt(index).array());
  }

  static MessageBuilder name(String name) {
    return MessageBuilder.options().octets(name.getBytes(StandardCharsets.US_ASCII));
  }

  /** Returns a lease of a prefix, or of an address if the text has no length. */
  static LeaseOption lease(String text, long lifetime) {
    LeaseKey key =
        text.contains("/")
            ? LeaseKey.ofPrefix(Ipv6Prefix.parse(text))
            : LeaseKey.ofAddress(Ipv6Address.parse(text));
    return new LeaseOption(key, lifetime, lifetime, Bytes.of(new byte[0]));
  }

  /** Returns a binding without relay data. */
  static ClientData direct(int client, LeaseOption... leases) {
    return new ClientData(client(client), 0, List.of(leases), Optional.empty(), List.of());
  }

  /** Returns a binding whose relay message reached the server from {@code source}. */
  static ClientData relayed(int client, String source, MessageBuilder hop, LeaseOption... leases) {
    RelayData relay = new RelayData(Ipv6Address.parse(source), Bytes.of(hop.build()));
    return new ClientData(client(client), 0, List.of(leases), Optional.of(relay), List.of());
  }

  private static Duid client(int number) {
    return Duid.parse("00030001%012x".formatted(number));
  }

  static RouteOptions options(List<String> servers, RelayScope scope) {
    return new RouteOptions(
        servers.stream().map(HostPort::parse).toList(),
        ClientOptions.DEFAULTS,
        scope,
        Optional.empty(),
        OptionalLong.empty(),
        RULES,
        AddressRouting.SEPARATE,
        FakeKernelRoutes.PROTOCOL,
        Duration.ofSeconds(1),
        100,
        1_000,
        Optional.empty());
  }
}
