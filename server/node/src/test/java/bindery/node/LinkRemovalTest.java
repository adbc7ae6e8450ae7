package bindery.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.apiclient.LinkClient;
import bindery.apiclient.ServerList;
import bindery.base.TestSchedulers;
import bindery.feeder.FeedOptions;
import bindery.feeder.FeedStream;
import bindery.feeder.FeederId;
import bindery.kea.config.KeaConfigMonitor;
import bindery.kea.config.KeaConfigReader;
import bindery.kea.link.KeaLinkSync;
import bindery.kea.link.LinkImporter;
import bindery.model.HostPort;
import bindery.model.Ipv6Address;
import bindery.v1.EndReason;
import bindery.v1.Exchange;
import bindery.v1.Item;
import bindery.v1.LeaseKind;
import bindery.v1.LeaseUpdate;
import bindery.v1.Link;
import com.google.protobuf.ByteString;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks against a real node that a feeder removes nothing from a link while a lease uses it. */
@Tag("slow")
final class LinkRemovalTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String FIRST = "{'id':1, 'subnet':'2001:db8:1::/64'}";
  private static final String SECOND = "{'id':2, 'subnet':'2001:db8:2::/64'}";

  private final Path file;
  private final SingleNodeCluster node;
  private final ServerList servers;
  private final LinkClient client;
  private final FeedStream stream;
  private final KeaLinkSync sync;
  private long nanos;

  LinkRemovalTest(@TempDir Path directory) throws Exception {
    file = directory.resolve("kea-dhcp6.conf");
    node = SingleNodeCluster.start(directory);
    servers = new ServerList(List.of(HostPort.parse(node.apiAddress())));
    client = new LinkClient(servers, TIMEOUT);
    stream =
        FeedStream.open(servers, new FeederId("kea", "test", 1), FeedOptions.DEFAULT, acked -> {});
    sync =
        new KeaLinkSync(
            new KeaConfigMonitor(
                Optional.empty(),
                Optional.of(file),
                List.of(),
                Map.of(),
                TestSchedulers.withNanoTime(() -> nanos)),
            "kea",
            new LinkImporter(client, line -> {}),
            line -> {},
            () -> nanos);
  }

  @AfterEach
  void close() {
    stream.close();
    servers.close();
    node.close();
  }

  /** The subnets of a shared network before and after a change, and the subnet id of the lease. */
  record Removal(String before, String after, int subnetId) {}

  // The lease is 3fff:2::/56, behind port "p" of relay 2001:db8:f::1.
  static List<Removal> removals() {
    String pool = "'pd-pools':[{'prefix':'3fff:2::', 'prefix-len':32, 'delegated-len':56}]";
    return List.of(
        new Removal(FIRST + "," + SECOND, FIRST, 2),
        new Removal(FIRST + "," + with(SECOND, pool), FIRST, 1),
        new Removal("{'id':1, 'subnet':'2001:db8:f::/64'}", FIRST, 1),
        new Removal(with(FIRST, "'relay':{'ip-addresses':['2001:db8:f::1']}"), FIRST, 1),
        new Removal(with(FIRST, "'interface-id':'p'"), FIRST, 1));
  }

  private static String with(String subnet, String member) {
    return subnet.replace("}", "," + member + "}");
  }

  @ParameterizedTest
  @MethodSource("removals")
  void removal_waitsUntilTheLeaseEnds(Removal removal) throws Exception {
    configure(removal.before(), "");
    feed(
        removal.subnetId(),
        LeaseUpdate.newBuilder().setOperation(LeaseUpdate.Operation.PUT).setValid(3_600));
    Link before = town();

    configure(removal.after(), "");

    Link kept = town();
    assertThat(sync.keptLinks()).containsExactly("town");
    assertThat(kept.getPrefixesList()).containsAll(before.getPrefixesList());
    assertThat(kept.toBuilder().clearPrefixes().clearVersion().build())
        .isEqualTo(before.toBuilder().clearPrefixes().clearVersion().build());

    feed(
        removal.subnetId(),
        LeaseUpdate.newBuilder()
            .setOperation(LeaseUpdate.Operation.END)
            .setEndReason(EndReason.RELEASED));
    awaitNoKeptLink();
    assertThat(town().getSerializedSize()).isLessThan(kept.getSerializedSize());
  }

  @Test
  void subnet_withLiveLease_movesToAnotherLink() throws Exception {
    configure(FIRST + "," + SECOND + ",{'id':3, 'subnet':'2001:db8:3::/64'}", "");
    feed(2, LeaseUpdate.newBuilder().setOperation(LeaseUpdate.Operation.PUT).setValid(3_600));

    configure(FIRST, SECOND);

    awaitNoKeptLink();
    assertThat(client.list().getLinksList())
        .extracting(Link::getPrefixesCount)
        .containsExactly(1, 1);
  }

  @Test
  void operatorsImport_removesSubnetWithLiveLease() throws Exception {
    configure(FIRST + "," + SECOND, "");
    feed(2, LeaseUpdate.newBuilder().setOperation(LeaseUpdate.Operation.PUT).setValid(3_600));
    configure(FIRST, "");

    var unused =
        LinkImporter.atomic(client, line -> {}).apply(KeaConfigReader.read(file, "kea"), "kea");

    assertThat(town().getPrefixesList()).hasSize(1);
    awaitNoKeptLink();
  }

  private void configure(String shared, String standalone) throws Exception {
    Files.writeString(
        file,
        "{'Dhcp6':{'shared-networks':[{'name':'town', 'subnet6':[%s]}], 'subnet6':[%s]}}"
            .formatted(shared, standalone)
            .replace('\'', '"'));
    sync.requestReimport();
    assertThat(sync.poll()).isTrue();
  }

  private void awaitNoKeptLink() {
    await()
        .atMost(TIMEOUT)
        .pollInSameThread()
        .until(
            () -> {
              nanos += Duration.ofMinutes(1).toNanos();
              return sync.poll() && sync.keptLinks().isEmpty();
            });
  }

  private Link town() throws Exception {
    return client.list().getLinks(0);
  }

  private void feed(int subnetId, LeaseUpdate.Builder lease) throws Exception {
    Exchange.Builder exchange =
        Exchange.newBuilder()
            .setClient(ByteString.fromHex("0003000102005e000001"))
            .setCltt(Instant.now().getEpochSecond())
            .setSubnetId(subnetId)
            .addLeases(
                lease
                    .setKind(LeaseKind.PREFIX)
                    .setAddress(address("3fff:2::"))
                    .setPrefixLength(56));
    exchange
        .addRelaysBuilder()
        .setLinkAddress(address("2001:db8:f::1"))
        .setPeerAddress(address("fe80::1"))
        .setOptions(ByteString.fromHex("0012000170"));
    var unused = stream.put(Item.newBuilder().setExchange(exchange).build());
    stream.flush();
  }

  private static ByteString address(String text) {
    return ByteString.copyFrom(Ipv6Address.parse(text).toArray());
  }
}
