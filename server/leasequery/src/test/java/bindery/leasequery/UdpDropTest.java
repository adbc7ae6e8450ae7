package bindery.leasequery;

import static bindery.leasequery.RawRequestor.option;
import static bindery.leasequery.RawUdpRequestor.byAddress;
import static bindery.leasequery.RawUdpRequestor.byClient;
import static bindery.leasequery.RawUdpRequestor.options;
import static bindery.query.QueryStoreFixture.address;
import static bindery.query.QueryStoreFixture.exchange;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.leasequery.admission.RequestorRule;
import bindery.leasequery.stats.QueryOutcome;
import bindery.leasequery.stats.Transport;
import bindery.leasequery.stats.UdpDropReason;
import bindery.query.QueryScope;
import bindery.query.QueryStoreFixture;
import bindery.store.ReadPoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which UDP datagrams are dropped, and the limits on UDP queries (RFC 5007 5). */
final class UdpDropTest {
  private static final String ANY = "00000000000000000000000000000000";
  private static final String LINK_A = "20010db8000a00000000000000000000";
  private static final String ON_A = "20010db8000a00000000000000000001";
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

  private void awaitDrop(UdpDropReason reason) {
    await().until(() -> fixture.stats().udpDropped(reason).get() == 1);
  }

  @Test
  @DisplayName("U-01, U-04: a malformed datagram, or one that is not a query, is dropped")
  void invalidDatagram_isDropped() throws IOException {
    fixture.start();
    String withoutClientId = "0e000001" + RawRequestor.lqQuery(4, LINK_A, "");
    List<String> bad =
        List.of(
            "",
            "0e",
            "0f000001" + option(1, RawRequestor.REQUESTOR), // a LEASEQUERY-REPLY
            "16000001" + option(1, RawRequestor.REQUESTOR), // ACTIVELEASEQUERY: TCP only
            "17000001", // STARTTLS
            "01000001" + option(1, RawRequestor.REQUESTOR), // a SOLICIT
            withoutClientId,
            RawRequestor.query(1, 4, LINK_A, ""), // with a size prefix
            "0c00" + ANY + ANY, // an empty relay message
            "0c00" + ANY + ANY + "0009ffff00");
    try (RawUdpRequestor requestor = RawUdpRequestor.connect(fixture)) {
      for (String datagram : bad) {
        requestor.send(datagram);
      }
      await().until(() -> fixture.stats().udpDropped(UdpDropReason.DISCARDED).get() == bad.size());

      assertThat(requestor.isSilent()).isTrue();
      assertThat(requestor.send(byAddress(7, ANY, ON_A)).read().has(45)).isTrue();
    }
  }

  @Test
  @DisplayName("U-08: a relayed query is dropped unless relayed queries are enabled")
  void relayedQuery_notEnabled_isDropped() throws IOException {
    fixture.start();
    try (RawUdpRequestor requestor = RawUdpRequestor.connect(fixture)) {
      requestor.send("0c00" + LINK_A + ON_A + option(9, byAddress(7, ANY, ON_A)));
      awaitDrop(UdpDropReason.RELAYED);
      assertThat(requestor.isSilent()).isTrue();
    }
  }

  @Test
  void relayedClientMessages_countAgainstNoLimit() throws IOException {
    fixture.udp = options(false, 256, 64, 2);
    fixture.start();

    try (RawUdpRequestor requestor = RawUdpRequestor.connect(fixture)) {
      for (int i = 0; i < 20; i++) {
        requestor.send(
            "0c00" + LINK_A + ON_A + option(9, "01000001" + option(1, RawRequestor.REQUESTOR)));
      }

      assertThat(requestor.send(byAddress(7, ANY, ON_A)).read().has(45)).isTrue();
      assertThat(fixture.stats().udpDropped(UdpDropReason.CLIENT_MESSAGE).get()).isEqualTo(20);
    }
  }

  @Test
  @DisplayName("U-12: a repeated query is answered again, but only once while in progress")
  void retransmission_whileInFlight_isAnsweredOnce() throws IOException {
    CompletableFuture<ReadPoint> barrier = new CompletableFuture<>();
    fixture.barrier = () -> barrier;
    fixture.start();
    try (RawUdpRequestor requestor = RawUdpRequestor.connect(fixture)) {
      requestor.send(byAddress(7, ANY, ON_A)).send(byAddress(7, ANY, ON_A));
      awaitDrop(UdpDropReason.REPEATED);
      assertThat(fixture.stats().udpQueries.get()).isEqualTo(1);
      store.barrier().thenAccept(barrier::complete);

      assertThat(requestor.read().has(45)).isTrue();
      assertThat(requestor.isSilent()).isTrue();
      assertThat(requestor.send(byAddress(7, ANY, ON_A)).read().has(45)).isTrue();
    }
  }

  @Test
  @DisplayName("U-15: queries above the rate limit are dropped")
  void query_overRateLimit_isDropped() throws IOException {
    fixture.udp = options(false, 256, 64, 1);
    fixture.start();
    try (RawUdpRequestor requestor = RawUdpRequestor.connect(fixture)) {
      await()
          .until(
              () -> {
                requestor.send(byAddress(7, ANY, ON_A)).send(byAddress(8, ANY, ON_A));
                return fixture.stats().udpDropped(UdpDropReason.TOO_MANY).get() > 0;
              });
      // The drop is counted at once, but the admitted query is answered on another thread.
      await()
          .until(() -> fixture.stats().queries(Transport.UDP, 1, QueryOutcome.ANSWERED).get() > 0);
    }
  }

  @Test
  @DisplayName("U-15: queries above the concurrency limit are dropped")
  void query_overInFlightLimit_isDropped() throws IOException {
    CompletableFuture<ReadPoint> barrier = new CompletableFuture<>();
    fixture.barrier = () -> barrier;
    fixture.udp = options(false, 1, 64, 500);
    assertSecondIsDropped(barrier, UdpDropReason.BUSY);
  }

  @Test
  @DisplayName("U-15: one requestor's concurrency limit does not affect other requestors")
  void query_overRequestorLimit_isDropped() throws IOException {
    CompletableFuture<ReadPoint> barrier = new CompletableFuture<>();
    fixture.barrier = () -> barrier;
    fixture.udp = options(false, 256, 1, 500);
    fixture.requestors = List.of(RequestorRule.of("127.0.0.0/8"));
    assertSecondIsDropped(barrier, UdpDropReason.TOO_MANY);
  }

  @Test
  @DisplayName("U-15: a requestor's max-queries also applies over UDP")
  void query_overRuleMaxQueries_isDropped() throws IOException {
    CompletableFuture<ReadPoint> barrier = new CompletableFuture<>();
    fixture.barrier = () -> barrier;
    fixture.requestors =
        List.of(
            new RequestorRule(
                "127.0.0.1",
                QueryScope.ALL,
                OptionalInt.empty(),
                OptionalInt.of(1),
                Optional.empty()));
    assertSecondIsDropped(barrier, UdpDropReason.TOO_MANY);
  }

  private void assertSecondIsDropped(CompletableFuture<ReadPoint> barrier, UdpDropReason reason)
      throws IOException {
    fixture.start();
    try (RawUdpRequestor requestor = RawUdpRequestor.connect(fixture)) {
      requestor.send(byAddress(7, ANY, ON_A)).send(byAddress(8, ANY, ON_A));
      awaitDrop(reason);
      store.barrier().thenAccept(barrier::complete);

      assertThat(requestor.read().transactionId()).isEqualTo(7);
      assertThat(fixture.stats().udpQueries.get()).isZero();
      assertThat(requestor.send(byAddress(8, ANY, ON_A)).read().transactionId()).isEqualTo(8);
    }
  }

  @Test
  @DisplayName("U-16: an unlisted requestor gets no reply; a forbidden query gets NotAllowed")
  void restrictedRequestor_isNotAllowed() throws IOException {
    QueryScope byAddressOnly = new QueryScope(Set.of(1), List.of(), Set.of(), Set.of());
    fixture.requestors =
        List.of(
            new RequestorRule(
                "127.0.0.1",
                byAddressOnly,
                OptionalInt.empty(),
                OptionalInt.empty(),
                Optional.empty()));
    fixture.start();
    InetSocketAddress server = fixture.server().udpAddress().orElseThrow();
    try (RawUdpRequestor listed = RawUdpRequestor.connect(fixture);
        RawUdpRequestor other =
            new RawUdpRequestor(new InetSocketAddress("127.0.0.2", 0), server)) {
      assertThat(listed.send(byClient(1, ANY, 1)).read().status()).isEqualTo(NOT_ALLOWED);
      assertThat(listed.send(byAddress(2, ANY, ON_A)).read().has(45)).isTrue();
      other.send(byAddress(3, ANY, ON_A));
      awaitDrop(UdpDropReason.NOT_LISTED);
      assertThat(other.isSilent()).isTrue();
    }
  }
}
