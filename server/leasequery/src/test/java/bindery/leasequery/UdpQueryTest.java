package bindery.leasequery;

import static bindery.leasequery.RawRequestor.option;
import static bindery.leasequery.RawUdpRequestor.byAddress;
import static bindery.leasequery.RawUdpRequestor.byClient;
import static bindery.leasequery.RawUdpRequestor.options;
import static bindery.leasequery.RawUdpRequestor.query;
import static bindery.query.QueryStoreFixture.address;
import static bindery.query.QueryStoreFixture.client;
import static bindery.query.QueryStoreFixture.exchange;
import static bindery.query.QueryStoreFixture.hex;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.leasequery.RawRequestor.Message;
import bindery.leasequery.RawRequestor.Option;
import bindery.leasequery.stats.QueryOutcome;
import bindery.leasequery.stats.Transport;
import bindery.leasequery.udp.UdpQuery;
import bindery.log.v1.Exchange;
import bindery.model.Bytes;
import bindery.query.QueryStoreFixture;
import bindery.wire.RelayPath;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests leasequery over UDP (RFC 5007) through a plain socket. */
final class UdpQueryTest {
  private static final String ANY = "00000000000000000000000000000000";
  private static final String LINK_A = "20010db8000a00000000000000000000";
  private static final String LINK_B = "20010db8000b00000000000000000000";
  private static final String ON_A = "20010db8000a00000000000000000001";
  private static final int REPLY = 15;
  private static final int UNSPEC_FAIL = 1;
  private static final int NOT_CONFIGURED = 9;
  private static final int NOT_ALLOWED = 10;

  private QueryStoreFixture store;
  private LeasequeryFixture fixture;

  @BeforeEach
  void setUp(@TempDir Path directory) {
    store =
        QueryStoreFixture.open(directory)
            .link("a", List.of("2001:db8:a::/64"), List.of())
            .link("b", List.of("2001:db8:b::/64"), List.of());
    store.feed(
        exchange(1, "a").addLeases(address("2001:db8:a::1", 3_600, 7_200)),
        exchange(2, "a").addLeases(address("2001:db8:a::2", 3_600, 7_200)),
        exchange(2, "b").addLeases(address("2001:db8:b::2", 3_600, 7_200)));
    fixture = new LeasequeryFixture(store);
    fixture.udp = options(false, 256, 64, 500);
  }

  @AfterEach
  void close() {
    if (fixture.isStarted()) {
      fixture.close();
    }
    store.close();
  }

  @Test
  @DisplayName("U-01, U-03, U-10: the reply is one unframed message, sent to the source port")
  void byAddress_leased_getsOneReply() throws IOException {
    fixture.start();
    try (RawUdpRequestor requestor = RawUdpRequestor.connect(fixture)) {
      Message reply = requestor.send(byAddress(7, ANY, ON_A)).read();

      assertThat(reply.type()).isEqualTo(REPLY);
      assertThat(reply.transactionId()).isEqualTo(7);
      assertThat(reply.options()).extracting(Option::code).containsExactly(2, 1, 45);
      assertThat(reply.data(1)).isEqualTo(RawRequestor.REQUESTOR);
      assertThat(reply.clientOptions(1)).containsExactly(client(1).octets().hex());
      assertThat(reply.clientOptions(5)).hasSize(1);
      assertThat(requestor.isSilent()).isTrue();
      await()
          .until(() -> fixture.stats().queries(Transport.UDP, 1, QueryOutcome.ANSWERED).get() == 1);
    }
  }

  @Test
  @DisplayName("U-03: an empty result is a reply without data or status")
  void byClient_unknown_isAnEmptyReply() throws IOException {
    fixture.start();
    try (RawUdpRequestor requestor = RawUdpRequestor.connect(fixture)) {
      Message reply = requestor.send(byClient(8, ANY, 99)).read();

      assertThat(reply.options()).extracting(Option::code).containsExactly(2, 1);
    }
  }

  @Test
  @DisplayName("U-02: bulk types get NotAllowed, even if malformed; others UnknownQueryType")
  void bulkType_isNotAllowed() throws IOException {
    fixture.start();
    try (RawUdpRequestor requestor = RawUdpRequestor.connect(fixture)) {
      assertThat(requestor.send(query(1, 4, LINK_A, "")).read().status()).isEqualTo(NOT_ALLOWED);
      assertThat(requestor.send(query(2, 3, ANY, "")).read().status()).isEqualTo(NOT_ALLOWED);
      assertThat(requestor.send(query(3, 5, ANY, "")).read().status()).isEqualTo(NOT_ALLOWED);
      assertThat(requestor.send(query(4, 6, ANY, "")).read().status()).isEqualTo(7);
      assertThat(requestor.send(query(5, 1, ANY, "")).read().status()).isEqualTo(8);
      // Counted under the type that was sent, or under 0 if that is unknown.
      await()
          .until(() -> fixture.stats().queries(Transport.UDP, 1, QueryOutcome.REFUSED).get() == 1);
      assertThat(List.of(0, 3, 4, 5))
          .allMatch(
              type ->
                  fixture.stats().queries(Transport.UDP, type, QueryOutcome.REFUSED).get() == 1);
    }
  }

  @Test
  @DisplayName("U-05, U-06: a client on two links gets a list of links that can each be queried")
  void byClient_onTwoLinks_listsLinks() throws IOException {
    fixture.start();
    try (RawUdpRequestor requestor = RawUdpRequestor.connect(fixture)) {
      Message reply = requestor.send(byClient(9, ANY, 2)).read();

      assertThat(reply.options()).extracting(Option::code).containsExactly(2, 1, 48);
      assertThat(reply.data(48)).isEqualTo(LINK_A + LINK_B);
      Message onB = requestor.send(byClient(10, reply.data(48).substring(32), 2)).read();
      assertThat(onB.clientOptions(5)).hasSize(1);
      assertThat(onB.clientOptions(5).get(0)).startsWith("20010db8000b00000000000000000002");
      assertThat(requestor.send(byClient(11, ANY, 1)).read().has(45)).isTrue();
    }
  }

  @Test
  void byClient_onTwoLinesOfALink_hasAllLeasesInOneMessage() throws IOException {
    for (int line = 1; line <= 2; line++) {
      store.feed(
          exchange(77, "a")
              .setRelayed(true)
              .setRelayData(
                  QueryStoreFixture.hex("00".repeat(16) + "0c00" + "00".repeat(31) + "0" + line))
              .addLeases(address("2001:db8:a::77:" + line, 3_600, 7_200)));
    }
    fixture.start();
    try (RawUdpRequestor requestor = RawUdpRequestor.connect(fixture)) {
      Message reply = requestor.send(byClient(9, ANY, 77)).read();

      assertThat(reply.options()).extracting(Option::code).containsExactly(2, 1, 45);
      assertThat(reply.clientOptions(5)).hasSize(2);
      assertThat(reply.clientOptions(46)).hasSize(1);
    }
  }

  @Test
  @DisplayName("U-05: if the prefixes of links overlap, the longest match selects the link")
  void byClient_overlappingLinks_usesLongestPrefix() throws IOException {
    store.link("wide", List.of("2001:db8::/32"), List.of());
    store.feed(exchange(2, "wide").addLeases(address("2001:db8:ffff::2", 3_600, 7_200)));
    fixture.start();
    try (RawUdpRequestor requestor = RawUdpRequestor.connect(fixture)) {
      Message links = requestor.send(byClient(1, ANY, 2)).read();
      assertThat(links.data(48)).contains(LINK_A, LINK_B, "20010db8000000000000000000000000");

      assertThat(requestor.send(byClient(2, LINK_A, 2)).read().clientOptions(5).get(0))
          .startsWith("20010db8000a");
      assertThat(
              requestor
                  .send(byClient(3, "20010db8000000000000000000000000", 2))
                  .read()
                  .clientOptions(5)
                  .get(0))
          .startsWith("20010db8ffff");
    }
  }

  @Test
  @DisplayName("U-06: a link is listed only with an address that maps back to it")
  void byClient_nestedLinks_listsOnlyAddressesThatResolveToTheirLink() throws IOException {
    store.link("wide", List.of("2001:db8:40::/47"), List.of());
    store.feed(exchange(5, "wide").addLeases(address("2001:db8:41:1::5", 3_600, 7_200)));
    store.feed(exchange(6, "wide").addLeases(address("2001:db8:41:1::6", 3_600, 7_200)));
    store.link("first", List.of("2001:db8:40::/48"), List.of());
    store.link("second", List.of("2001:db8:41::/64"), List.of());
    store.feed(exchange(5, "first").addLeases(address("2001:db8:40::5", 3_600, 7_200)));
    fixture.start();
    try (RawUdpRequestor requestor = RawUdpRequestor.connect(fixture)) {
      String inWide = "20010db8004100010000000000000000";
      Message links = requestor.send(byClient(1, ANY, 5)).read();
      assertThat(links.data(48))
          .contains(inWide, "20010db8004000000000000000000000")
          .hasSize(2 * 32);
      assertThat(requestor.send(byClient(2, inWide, 5)).read().clientOptions(5).get(0))
          .startsWith("20010db80041000100000000000000");
      assertThat(fixture.stats().udpLinksOmitted.get()).isZero();

      // Cover the rest of the prefix too, so that no address resolves to the link.
      store.link("rest", List.of("2001:db8:41::/48"), List.of());
      Message partial = requestor.send(byClient(3, ANY, 5)).read();
      assertThat(partial.data(48)).isEqualTo("20010db8004000000000000000000000");
      await().until(() -> fixture.stats().udpLinksOmitted.get() == 1);
    }
  }

  @Test
  @DisplayName("U-07: an unknown link, or an address outside all links, is NotConfigured")
  void unknownLink_isNotConfigured() throws IOException {
    fixture.start();
    String elsewhere = "20010db9000000000000000000000001";
    try (RawUdpRequestor requestor = RawUdpRequestor.connect(fixture)) {
      assertThat(requestor.send(byClient(1, elsewhere, 1)).read().status())
          .isEqualTo(NOT_CONFIGURED);
      assertThat(requestor.send(byAddress(2, ANY, elsewhere)).read().status())
          .isEqualTo(NOT_CONFIGURED);
    }
  }

  @Test
  @DisplayName("U-09: the reply goes back over the relays that the query came through")
  void relayed_twice_isWrappedTwice() throws IOException {
    fixture.udp = options(true, 256, 64, 500);
    fixture.start();
    String inner =
        "0c00" + LINK_A + ON_A + option(18, "657468") + option(9, byAddress(7, ANY, ON_A));
    String outer = option(37, "0000000901") + option(135, "0000") + option(9, inner);
    try (RawUdpRequestor relay = RawUdpRequestor.connect(fixture)) {
      byte[] reply = relay.send("0c01" + ANY + LINK_B + outer).receive();

      RawUdpRequestor.Relayed first = RawUdpRequestor.relayed(reply);
      assertThat(first.type()).isEqualTo(13);
      assertThat(first.header()).isEqualTo("01" + ANY + LINK_B);
      assertThat(first.options()).containsExactly(new Option(135, "0000"));
      RawUdpRequestor.Relayed second =
          RawUdpRequestor.relayed(HexFormat.of().parseHex(first.inner()));
      assertThat(second.type()).isEqualTo(13);
      assertThat(second.header()).isEqualTo("00" + LINK_A + ON_A);
      assertThat(second.options()).containsExactly(new Option(18, "657468"));
      assertThat(RawUdpRequestor.message(HexFormat.of().parseHex(second.inner())).clientOptions(1))
          .containsExactly(client(1).octets().hex());
    }
  }

  @Test
  @DisplayName("U-13: an oversized reply omits relay data; if still too large, it requires TCP")
  void oversizedReply_omitsRelayDataThenRequiresTcp() throws IOException {
    Exchange.Builder many = exchange(4, "a").setRelayed(true);
    for (int i = 0; i < 2_400; i++) {
      many.addLeases(address(String.format("2001:db8:a::4:%x", i), 3_600, 7_200));
    }
    store.feed(
        exchange(3, "a")
            .setRelayed(true)
            .setRelayData(hex("00".repeat(65_435)))
            .addLeases(address("2001:db8:a::3", 3_600, 7_200)),
        many);
    fixture.start();
    try (RawUdpRequestor requestor = RawUdpRequestor.connect(fixture)) {
      String withRelayData =
          query(1, 2, ANY, option(1, client(3).octets().hex()) + option(6, "002f"));
      Message reply = requestor.send(withRelayData).read();
      assertThat(reply.clientOptions(5)).hasSize(1);
      assertThat(reply.clientData()).extracting(Option::code).doesNotContain(47);

      Message refused = requestor.send(byClient(2, ANY, 4)).read();
      assertThat(refused.status()).isEqualTo(UNSPEC_FAIL);
      assertThat(refused.statusText()).contains("use TCP");
      assertThat(refused.has(45)).isFalse();
    }
  }

  @Test
  @DisplayName("U-13: a reply that fits in IPv6 but not in IPv4 also omits relay data")
  void replyOversizedForIpv4Only_omitsRelayData() throws IOException {
    // With 93 other bytes the reply has 65,513 bytes; IPv4 carries at most 65,507.
    store.feed(
        exchange(3, "a")
            .setRelayed(true)
            .setRelayData(hex("00".repeat(65_420)))
            .addLeases(address("2001:db8:a::3", 3_600, 7_200)));
    fixture.start();
    try (RawUdpRequestor requestor = RawUdpRequestor.connect(fixture)) {
      String withRelayData =
          query(1, 2, ANY, option(1, client(3).octets().hex()) + option(6, "002f"));
      Message reply = requestor.send(withRelayData).read();

      assertThat(reply.clientOptions(5)).hasSize(1);
      assertThat(reply.clientData()).extracting(Option::code).doesNotContain(47);
    }
    InetSocketAddress ipv6 = new InetSocketAddress(InetAddress.getByAddress(new byte[16]), 547);
    InetSocketAddress ipv4 = new InetSocketAddress(InetAddress.getByAddress(new byte[4]), 547);
    RelayPath direct = new RelayPath(List.of(), Bytes.EMPTY);
    assertThat(UdpQuery.maxReplySize(ipv6, direct)).isEqualTo(65_527);
    assertThat(UdpQuery.maxReplySize(ipv4, direct)).isEqualTo(65_507);
  }

  @Test
  @DisplayName("U-14: a query that cannot be answered now is UnspecFail, with the reason")
  void withoutQuorum_isUnspecFail() throws IOException {
    fixture.barrier = () -> CompletableFuture.failedFuture(new IllegalStateException("no leader"));
    fixture.start();
    try (RawUdpRequestor requestor = RawUdpRequestor.connect(fixture)) {
      Message reply = requestor.send(byAddress(7, ANY, ON_A)).read();

      assertThat(reply.status()).isEqualTo(UNSPEC_FAIL);
      assertThat(reply.statusText()).contains("no leader");
      await()
          .until(
              () -> fixture.stats().queries(Transport.UDP, 1, QueryOutcome.TERMINATED).get() == 1);
    }
  }

  @Test
  @DisplayName("U-17: time options are ignored, even if malformed")
  void timeOptions_areIgnored() throws IOException {
    fixture.start();
    String times =
        option(6, "0064") + option(101, "ffffffff") + option(102, "00") + option(101, "");
    String key = option(5, ON_A + "0000000000000000") + option(6, "0064");
    try (RawUdpRequestor requestor = RawUdpRequestor.connect(fixture)) {
      Message reply = requestor.send(query(1, 1, ANY, key) + times).read();

      assertThat(reply.options()).extracting(Option::code).containsExactly(2, 1, 45);
    }
  }

  @Test
  @DisplayName("U-14: the reply reports that the store was never fed")
  void neverFed_isUnspecFail(@TempDir Path directory) throws IOException {
    try (QueryStoreFixture unfed = QueryStoreFixture.neverFed(directory)) {
      LeasequeryFixture other = new LeasequeryFixture(unfed);
      other.udp = options(false, 256, 64, 500);
      try (LeasequeryFixture started = other.start();
          RawUdpRequestor requestor =
              new RawUdpRequestor(started.server().udpAddress().orElseThrow())) {
        Message reply = requestor.send(byAddress(1, ANY, ON_A)).read();

        assertThat(reply.status()).isEqualTo(UNSPEC_FAIL);
        assertThat(reply.statusText()).isNotEmpty();
      }
    }
  }
}
