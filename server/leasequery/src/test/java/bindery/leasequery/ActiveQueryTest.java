package bindery.leasequery;

import static bindery.leasequery.RawRequestor.DATA;
import static bindery.leasequery.RawRequestor.DONE;
import static bindery.leasequery.RawRequestor.REPLY;
import static bindery.leasequery.RawRequestor.frame;
import static bindery.leasequery.RawRequestor.lqQuery;
import static bindery.leasequery.RawRequestor.option;
import static bindery.leasequery.RawRequestor.query;
import static bindery.query.QueryStoreFixture.NOW;
import static bindery.query.QueryStoreFixture.address;
import static bindery.query.QueryStoreFixture.client;
import static bindery.query.QueryStoreFixture.delegated;
import static bindery.query.QueryStoreFixture.exchange;
import static bindery.query.QueryStoreFixture.hex;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.leasequery.RawRequestor.Message;
import bindery.leasequery.active.ActiveQueryOptions;
import bindery.leasequery.admission.LeasequeryLimits;
import bindery.leasequery.admission.RequestorRule;
import bindery.leasequery.admission.WaitLimits;
import bindery.log.v1.Exchange;
import bindery.log.v1.Lease;
import bindery.model.DhcpTime;
import bindery.query.QueryScope;
import bindery.query.QueryStoreFixture;
import bindery.store.ChangeListener;
import bindery.store.ChangeSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests active leasequery (RFC 7653) over a socket against a real store. */
final class ActiveQueryTest {
  private static final int ACTIVE = 22;
  private static final String ANY = "00000000000000000000000000000000";
  private static final String LINK = "20010db8000a00000000000000000000";
  private static final String RELAY = "0003000102005e1000aa";
  private static final String OTHER_RELAY = "0003000102005e1000bb";
  private static final String REMOTE = "000000096d6f64656d2d3137";
  private static final String BASE_TIME = option(6, "0064");
  private static final int DATA_MISSING = 12;
  private static final int CATCH_UP_COMPLETE = 13;

  private QueryStoreFixture store;
  private LeasequeryFixture fixture;

  @BeforeEach
  void start(@TempDir Path directory) {
    store =
        QueryStoreFixture.open(directory)
            .link("a", List.of("2001:db8:a::/64"), List.of("3fff::/32"))
            .link("b", List.of("2001:db8:b::/64"), List.of())
            .feed(relayedExchange(1, RELAY).addLeases(address("2001:db8:a::1", 3_600, 7_200)));
    fixture = new LeasequeryFixture(store);
    fixture.active = ActiveQueryOptions.of(ActiveQueryOptions.Offer.ANY, 100, false);
  }

  @AfterEach
  void close() {
    fixture.close();
    assertThat(fixture.stats().connectionsOpen.get()).isZero();
    assertThat(fixture.stats().activeQueries.get()).isZero();
    store.close();
  }

  private static Exchange.Builder relayedExchange(int client, String relay) {
    return exchange(client, "a").setRelayed(true).addRelayIds(hex(relay)).addRemoteIds(hex(REMOTE));
  }

  private static Lease ended(Lease lease) {
    return lease.toBuilder()
        .setOperation(Lease.Operation.END)
        .setEndReason(Lease.EndReason.RELEASED)
        .build();
  }

  private static String active(int transactionId, String options) {
    return frame(ACTIVE, transactionId, option(1, RawRequestor.REQUESTOR) + options);
  }

  private static String time(int code, long unixSeconds) {
    return option(code, String.format("%08x", DhcpTime.ofUnixSeconds(unixSeconds)));
  }

  private static long baseTime(Message message) {
    return DhcpTime.toUnixSeconds(Long.parseLong(message.data(100), 16));
  }

  private RawRequestor subscribe(String options) throws IOException {
    RawRequestor requestor = fixture.connect().send(active(7, options));
    Message reply = requestor.read();
    assertThat(reply.type()).isEqualTo(REPLY);
    assertThat(reply.transactionId()).isEqualTo(7);
    assertThat(reply.has(45)).isFalse();
    assertThat(reply.status()).isZero();
    return requestor;
  }

  /** Reads messages up to and including the first with that status. */
  private static List<Message> readUntil(RawRequestor requestor, int status) throws IOException {
    List<Message> all = new ArrayList<>();
    do {
      all.add(requestor.read());
    } while (all.get(all.size() - 1).status() != status);
    return all;
  }

  @ParameterizedTest(name = "type {0}")
  @CsvSource({
    "0, '', ''",
    "1, " + ANY + ", 0005001820010db8000a000000000000000000020000000000000000",
    "2, " + ANY + ", 0001000a0003000102005e000002",
    "3, " + ANY + ", 0035000a" + RELAY,
    "4, " + LINK + ", ''",
    "5, " + ANY + ", 0025000c" + REMOTE,
    "3, " + LINK + ", 0035000a" + RELAY
  })
  void activeQuery_eachType_receivesMatchingChange(int type, String link, String key)
      throws IOException {
    fixture.start();
    try (RawRequestor requestor = subscribe(type == 0 ? "" : lqQuery(type, link, key))) {
      store.feed(
          exchange(3, "b").addLeases(address("2001:db8:b::3", 3_600, 7_200)),
          relayedExchange(2, RELAY).addLeases(address("2001:db8:a::2", 3_600, 7_200)));

      Message first = requestor.read();
      Message received = type == 0 ? requestor.read() : first;

      assertThat(received.type()).isEqualTo(DATA);
      assertThat(received.transactionId()).isEqualTo(7);
      assertThat(received.clientOptions(1)).containsExactly(client(2).octets().hex());
      assertThat(received.clientOptions(5))
          .containsExactly("20010db8000a0000000000000000000200000e1000001c20");
      assertThat(received.has(1)).isFalse();
      assertThat(received.has(100)).isFalse();
    }
  }

  @Test
  void release_oneOfTwoLeases_sendsZeroLifetimesWithTheOtherLease() throws IOException {
    fixture.start();
    Lease prefix = delegated("3fff:0:100::/56", 3_600, 7_200);
    store.feed(relayedExchange(1, RELAY).setCltt(NOW + 1).addLeases(prefix));
    try (RawRequestor requestor = subscribe("")) {
      store.at(NOW + 10).feed(relayedExchange(1, RELAY).setCltt(NOW + 5).addLeases(ended(prefix)));

      Message received = requestor.read();

      assertThat(received.clientOptions(5)).hasSize(1);
      assertThat(received.clientOptions(26))
          .containsExactly("0000000000000000383fff0000010000000000000000000000");
    }
  }

  @Test
  void release_lastLease_sendsClientIdAndCltTime() throws IOException {
    fixture.start();
    try (RawRequestor requestor = subscribe(lqQuery(3, ANY, option(53, RELAY)))) {
      store
          .at(NOW + 10)
          .feed(
              relayedExchange(1, RELAY)
                  .setCltt(NOW + 4)
                  .addLeases(ended(address("2001:db8:a::1", 3_600, 7_200))));

      Message received = requestor.read();

      assertThat(received.clientOptions(1)).containsExactly(client(1).octets().hex());
      assertThat(received.clientOptions(46)).containsExactly("00000006");
      assertThat(received.clientOptions(5))
          .containsExactly("20010db8000a000000000000000000010000000000000000");
    }
  }

  @Test
  void expiry_isSentWhenClusterTimeReachesIt() throws IOException {
    fixture.start();
    try (RawRequestor requestor = subscribe(lqQuery(3, ANY, option(53, RELAY)))) {
      store.runUntil(NOW + 7_199).heartbeat();
      store.at(NOW + 7_201).heartbeat();

      Message received = requestor.read();

      assertThat(received.clientOptions(5))
          .containsExactly("20010db8000a000000000000000000010000000000000000");
    }
  }

  @Test
  void expiry_sourceSilent_isNotSent() throws IOException {
    store.heartbeat(); // from now on the source sends heartbeats, so it can go silent
    fixture.active =
        new ActiveQueryOptions(
            ActiveQueryOptions.Offer.ANY,
            100,
            false,
            Duration.ofMillis(2_500),
            Duration.ofMinutes(2));
    fixture.start();
    try (RawRequestor requestor = subscribe("")) {
      store.runUntil(NOW + 7_201).tick();

      Message received = requestor.read(); // after two expiry checks

      assertThat(received.has(45)).isFalse();
    }
  }

  @Test
  void lease_movesToAnotherClient_isNotSentAsEnded() throws IOException {
    fixture.start();
    store.feed(
        relayedExchange(1, RELAY)
            .setCltt(NOW + 1)
            .addLeases(address("2001:db8:a::2", 3_600, 7_200)));
    try (RawRequestor requestor = subscribe("")) {
      store
          .at(NOW + 10)
          .feed(
              relayedExchange(2, RELAY)
                  .setCltt(NOW + 9)
                  .addLeases(address("2001:db8:a::2", 3_600, 7_200)));

      List<Message> received = List.of(requestor.read(), requestor.read());

      assertThat(received.stream().flatMap(message -> message.clientOptions(5).stream()))
          .hasSize(2)
          .noneMatch(lease -> lease.endsWith("0000000000000000"));
    }
  }

  @Test
  void client_movesToAnotherRelay_isSentAsEndedToOldRelay() throws IOException {
    fixture.start();
    try (RawRequestor first = subscribe(lqQuery(3, ANY, option(53, RELAY)));
        RawRequestor second = subscribe(lqQuery(3, ANY, option(53, OTHER_RELAY)))) {
      store
          .at(NOW + 10)
          .feed(
              relayedExchange(1, OTHER_RELAY)
                  .setCltt(NOW + 9)
                  .addLeases(address("2001:db8:a::1", 3_600, 7_200)));

      assertThat(first.read().clientOptions(5))
          .singleElement()
          .asString()
          .endsWith("0000000000000000");
      assertThat(second.read().clientOptions(5))
          .singleElement()
          .asString()
          .endsWith("00000e0600001c16");
    }
  }

  @Test
  void startTime_sendsMissedChangesThenCatchUpComplete() throws IOException {
    fixture.start();
    store
        .at(NOW + 100)
        .feed(
            relayedExchange(2, RELAY)
                .setCltt(NOW + 90)
                .addLeases(address("2001:db8:a::2", 3_600, 7_200)),
            relayedExchange(3, RELAY)
                .setCltt(NOW + 90)
                .addLeases(address("2001:db8:a::3", 3_600, 7_200)))
        .at(NOW + 200)
        .feed(
            relayedExchange(3, RELAY)
                .setCltt(NOW + 190)
                .addLeases(ended(address("2001:db8:a::3", 3_600, 7_200))));
    String options = lqQuery(3, ANY, option(53, RELAY)) + BASE_TIME + time(101, NOW + 50);
    try (RawRequestor requestor = subscribe(options)) {
      List<Message> received = readUntil(requestor, CATCH_UP_COMPLETE);

      assertThat(received.subList(0, received.size() - 1))
          .flatMap(message -> message.clientOptions(1))
          .containsExactlyInAnyOrder(client(2).octets().hex(), client(3).octets().hex());
      assertThat(received.get(received.size() - 1).has(45)).isFalse();
      assertThat(baseTime(received.get(received.size() - 1))).isEqualTo(NOW + 200);

      store
          .at(NOW + 300)
          .feed(relayedExchange(4, RELAY).addLeases(address("2001:db8:a::4", 3_600, 7_200)));
      Message later = requestor.read();
      assertThat(later.clientOptions(1)).containsExactly(client(4).octets().hex());
      assertThat(baseTime(later)).isBetween(NOW + 200, NOW + 300);
    }
  }

  @Test
  void startTime_beforeRetention_sendsDataMissingAndContinues() throws IOException {
    fixture.start();
    store.runUntil(NOW + 2 * 86_400).heartbeat();
    String options = time(101, NOW + 50);
    try (RawRequestor requestor = fixture.connect().send(active(7, options))) {
      Message reply = requestor.read();
      assertThat(reply.status()).isEqualTo(DATA_MISSING);
      assertThat(baseTime(reply)).isEqualTo(NOW + 2 * 86_400);

      store.feed(
          relayedExchange(4, RELAY)
              .setCltt(NOW + 2 * 86_400)
              .addLeases(
                  address("2001:db8:a::4", 3_600, 7_200).toBuilder().setGranted(NOW + 2 * 86_400)));
      assertThat(requestor.read().clientOptions(1)).containsExactly(client(4).octets().hex());
    }
  }

  @Test
  void startTime_beforeARestart_isServed(@TempDir Path directory) throws IOException {
    fixture.start();
    try (QueryStoreFixture old =
            QueryStoreFixture.open(directory).link("a", List.of("2001:db8:a::/64"), List.of());
        LeasequeryFixture other = new LeasequeryFixture(old)) {
      Lease lease = address("2001:db8:a::1", 3_600, 7_200);
      old.feed(relayedExchange(1, RELAY).addLeases(lease))
          .at(NOW + 10)
          .feed(relayedExchange(1, RELAY).setCltt(NOW + 5).addLeases(ended(lease)))
          .restart(directory);
      other.active = fixture.active;
      other.start();

      try (RawRequestor requestor = other.connect()) {
        String options = lqQuery(3, ANY, option(53, RELAY)) + BASE_TIME + time(101, NOW + 1);
        Message reply = requestor.send(active(7, options)).read();

        assertThat(reply.status()).isZero();
        assertThat(baseTime(reply)).isEqualTo(NOW + 10);
      }
    }
  }

  @Test
  void startTime_afterTheLinkAddressMovedToAnotherLink_isMissing() throws IOException {
    fixture.start();
    store.at(NOW + 10).link("b", List.of("2001:db8::/32"), List.of());

    try (RawRequestor requestor = subscribe(lqQuery(4, LINK, "") + time(101, NOW + 5))) {
      Message notice = requestor.read();

      assertThat(notice.type()).isEqualTo(DATA);
      assertThat(notice.status()).isEqualTo(DATA_MISSING);
      assertThat(baseTime(notice)).isEqualTo(NOW + 10);
    }
  }

  @Test
  void startTime_afterTheLinkWasNarrowed_reportsTheLeaseThatLeftIt() throws IOException {
    fixture.start();
    store.feed(exchange(2, "").addLeases(address("2001:db8:a:0:8000::2", 3_600, 7_200)));
    store.at(NOW + 10).link("a", List.of("2001:db8:a::/65"), List.of());

    try (RawRequestor requestor = subscribe(lqQuery(4, LINK, "") + time(101, NOW + 5))) {
      List<Message> received = readUntil(requestor, CATCH_UP_COMPLETE);

      assertThat(received).hasSize(2);
      assertThat(received.get(0).clientOptions(5))
          .containsExactly("20010db8000a00008000000000000002" + "00".repeat(8));
    }
  }

  @Test
  void withoutAQuorum_theReplyCarriesTheError() throws IOException {
    fixture.barrier = () -> CompletableFuture.failedStage(new IllegalStateException("no leader"));
    fixture.start();

    try (RawRequestor requestor = fixture.connect()) {
      List<Message> all = requestor.send(active(7, "")).readAll();

      assertThat(all).hasSize(1);
      assertThat(all.get(0).type()).isEqualTo(REPLY);
      assertThat(all.get(0).status()).isEqualTo(11);
      assertThat(all.get(0).statusText()).contains("cannot reach a quorum");
    }
  }

  // Each client has several leases, so they exceed what may be pending for one requestor.
  @Test
  @Tag("slow")
  void requestor_thatPausesWhileItsClientsLeave_getsEveryLease(@TempDir Path directory)
      throws IOException {
    fixture.start();
    int clients = 10_000;
    try (QueryStoreFixture own =
            QueryStoreFixture.open(directory).link("a", List.of("2001:db8:a::/64"), List.of());
        LeasequeryFixture other = new LeasequeryFixture(own)) {
      other.active = fixture.active;
      other.start();
      feedAll(own, clients, RELAY, NOW);
      own.at(NOW + 15).tick();
      try (RawRequestor requestor = new RawRequestor(other.address(), 4_096)) {
        requestor.send(active(7, lqQuery(3, ANY, option(53, RELAY))));
        assertThat(requestor.read().status()).isZero();

        feedAll(own, clients, OTHER_RELAY, NOW + 20);

        Set<String> ended = new HashSet<>();
        for (int count = 0; ended.size() < 5 * clients; count++) {
          // A node ends its subscriptions if cluster time stalls, as it would on a slow machine.
          if (count % 1_000 == 0) {
            own.at(NOW + 30 + count / 1_000).tick();
          }
          Message received = requestor.read();
          assertThat(received.status()).isZero();
          assertThat(received.clientOptions(5)).allMatch(lease -> lease.endsWith("00".repeat(8)));
          ended.addAll(received.clientOptions(5));
        }
      }
    }
  }

  private static void feedAll(QueryStoreFixture store, int clients, String relay, long time) {
    for (int from = 1; from <= clients; from += 1_000) {
      Exchange.Builder[] batch = new Exchange.Builder[1_000];
      for (int i = 0; i < batch.length; i++) {
        batch[i] = relayedExchange(from + i, relay).setCltt(time);
        for (int lease = 1; lease <= 5; lease++) {
          batch[i].addLeases(address("2001:db8:a::%x:%d".formatted(from + i, lease), 3_600, 7_200));
        }
      }
      store.at(time + from / 1_000).feed(batch);
    }
  }

  @Test
  void halfClose_closesSubscription() throws IOException {
    fixture.start();
    try (RawRequestor requestor = subscribe("")) {
      assertThat(requestor.halfClose().readAll()).isEmpty();
    }
  }

  @Test
  void endTime_isMalformedAndClosesConnection() throws IOException {
    fixture.start();
    try (RawRequestor requestor = fixture.connect()) {
      List<Message> all = requestor.send(active(7, time(102, NOW))).readAll();

      assertThat(all).singleElement().satisfies(m -> assertThat(m.status()).isEqualTo(8));
    }
  }

  @Test
  void idleSubscription_getsHeartbeatsWithBaseTime() throws IOException {
    fixture.active =
        new ActiveQueryOptions(
            ActiveQueryOptions.Offer.ANY, 100, false, Duration.ofMillis(50), Duration.ofMinutes(2));
    fixture.start();
    try (RawRequestor requestor = subscribe(BASE_TIME)) {
      store.at(NOW + 30).tick();
      await()
          .until(
              () -> {
                Message received = requestor.read();
                assertThat(received.type()).isEqualTo(DATA);
                assertThat(received.has(45)).isFalse();
                return baseTime(received) == NOW + 30;
              });
    }
  }

  @Test
  void stop_sendsQueryTerminatedWithBaseTime() throws IOException {
    fixture.start();
    try (RawRequestor requestor = subscribe("")) {
      store
          .at(NOW + 40)
          .feed(relayedExchange(2, RELAY).addLeases(address("2001:db8:a::2", 3_600, 7_200)));
      var unused = requestor.read();

      fixture.server().close();

      List<Message> last = requestor.readAll();
      assertThat(last).hasSize(1);
      assertThat(last.get(0).type()).isEqualTo(DONE);
      assertThat(last.get(0).status()).isEqualTo(11);
      assertThat(baseTime(last.get(0))).isBetween(NOW, NOW + 40);
    }
  }

  @Test
  void secondQuery_sameConnection_isRefusedAndFirstContinues() throws IOException {
    fixture.start();
    try (RawRequestor requestor = subscribe("")) {
      assertThat(requestor.send(query(8, 4, LINK, "")).read().status()).isEqualTo(10);
      assertThat(requestor.send(active(9, "")).read().status()).isEqualTo(10);

      store.feed(relayedExchange(2, RELAY).addLeases(address("2001:db8:a::2", 3_600, 7_200)));
      assertThat(requestor.read().transactionId()).isEqualTo(7);
    }
  }

  @Test
  void activeQuery_overLimit_isTerminated() throws IOException {
    fixture.active = ActiveQueryOptions.of(ActiveQueryOptions.Offer.ANY, 1, false);
    fixture.start();
    try (RawRequestor first = subscribe("");
        RawRequestor second = fixture.connect()) {
      assertThat(first.socket().isConnected()).isTrue();
      assertThat(second.send(active(8, "")).readAll())
          .singleElement()
          .satisfies(m -> assertThat(m.status()).isEqualTo(11));
    }
    await().until(() -> fixture.stats().activeQueries.get() == 0);
    subscribe("").close();
  }

  //
  @Test
  void subscriptions_useNoSlotOfBulkQueries_andHaveALimitPerAddress() throws IOException {
    fixture.requestors = List.of(RequestorRule.of("127.0.0.1"));
    fixture.maxConnections = 1;
    fixture.maxConnectionsPerRequestor = 2;
    fixture.waiting = WaitLimits.NONE;
    fixture.start();
    try (RawRequestor first = subscribe("");
        RawRequestor second = subscribe("");
        RawRequestor third = fixture.connect()) {
      assertThat(third.send(RawRequestor.query(1, 4, LINK, "")).readAnswer()).hasSize(2);
      await().until(() -> fixture.stats().answers.size() == 0);
      assertThat(third.send(active(8, "")).readAll())
          .singleElement()
          .satisfies(m -> assertThat(m.statusText()).contains("too many active queries"));

      store.feed(relayedExchange(2, RELAY).addLeases(address("2001:db8:a::2", 3_600, 7_200)));
      assertThat(first.read().has(45)).isTrue();
      assertThat(second.read().has(45)).isTrue();
    }
  }

  @Test
  void activeQuery_forbiddenByRule_isNotAllowed() throws IOException {
    fixture.requestors =
        List.of(
            new RequestorRule(
                "127.0.0.1",
                QueryScope.ALL,
                OptionalInt.empty(),
                OptionalInt.empty(),
                Optional.empty(),
                false));
    fixture.start();
    try (RawRequestor requestor = fixture.connect()) {
      assertThat(requestor.send(active(7, "")).readAll())
          .singleElement()
          .satisfies(m -> assertThat(m.status()).isEqualTo(10));
    }
  }

  @Test
  void plainConnection_tlsOnlyOffer_isNotSupported() throws IOException {
    fixture.active = ActiveQueryOptions.of(ActiveQueryOptions.Offer.TLS, 1, false);
    fixture.start();
    try (RawRequestor requestor = fixture.connect()) {
      assertThat(requestor.send(active(7, "")).readAll())
          .singleElement()
          .satisfies(m -> assertThat(m.status()).isEqualTo(14));
    }
  }

  // 40,000 changes of 20,000 clients exceed the pending limit of one requestor.
  @Test
  @Tag("slow")
  void slowRequestor_getsLatestStateOfEachBinding() throws IOException {
    fixture.pageBytes = LeasequeryLimits.PAGE_BYTES_MIN;
    fixture.start();
    int clients = 20_000;
    try (RawRequestor requestor = new RawRequestor(fixture.address(), 4_096)) {
      requestor.send(active(7, BASE_TIME));
      for (int round = 1; round <= 2; round++) {
        long now = NOW + round;
        for (int from = 1; from <= clients; from += 1_000) {
          Exchange.Builder[] batch = new Exchange.Builder[1_000];
          for (int i = 0; i < batch.length; i++) {
            String lease = "2001:db8:a::" + Integer.toHexString(from + i);
            batch[i] =
                exchange(from + i, "a")
                    .setCltt(now)
                    .addLeases(address(lease, 3_600, 7_200 + round));
          }
          store.at(now).feed(batch);
        }
      }
      int[] last = new int[clients + 1];
      Message reply = requestor.read();
      assertThat(reply.status()).isZero();
      int remaining = clients;
      while (remaining > 0) {
        Message received = requestor.read();
        long end =
            baseTime(received) + Long.parseLong(received.clientOptions(5).get(0).substring(40), 16);
        int client = Integer.parseInt(received.clientOptions(1).get(0).substring(14), 16);
        remaining -= last[client] != 2 && end == NOW + 7_202 ? 1 : 0;
        last[client] = end == NOW + 7_202 ? 2 : last[client];
      }
      assertThat(fixture.stats().activeQueries.get()).isEqualTo(1);
    }
  }

  @Test
  void requestor_thatReadsNothing_isDropped() throws IOException {
    fixture.active =
        new ActiveQueryOptions(
            ActiveQueryOptions.Offer.ANY,
            100,
            false,
            Duration.ofMinutes(1),
            Duration.ofMillis(300));
    fixture.start();
    try (RawRequestor requestor = new RawRequestor(fixture.address(), 2_048)) {
      requestor.send(active(7, ""));
      String options = "002703e8" + "aa".repeat(1_000);
      await().until(() -> fixture.stats().activeQueries.get() == 1);
      for (int i = 0; fixture.stats().activeQueries.get() == 1 && i < 2_000; i++) {
        Exchange.Builder[] batch = new Exchange.Builder[100];
        for (int j = 0; j < batch.length; j++) {
          int client = (i * 100 + j) % 5_000 + 1;
          String lease = "2001:db8:a::" + Integer.toHexString(client);
          batch[j] =
              exchange(client, "a")
                  .setCltt(NOW + i)
                  .setOptions(hex(options))
                  .addLeases(address(lease, 3_600, 7_200));
        }
        store.at(NOW + i).feed(batch);
      }
      await().untilAsserted(() -> assertThat(fixture.stats().activeQueries.get()).isZero());
      assertThat(fixture.stats().stalled.get()).isEqualTo(1);
    }
  }

  @Test
  void subscription_whoseReleaseFails_returnsItsSlot() throws IOException {
    fixture.changes =
        new ChangeSource() {
          @Override
          public void addListener(ChangeListener listener) {
            store.changes().addListener(listener);
          }

          @Override
          public void removeListener(ChangeListener listener) {
            store.changes().removeListener(listener);
            if (fixture.stats().activeQueries.get() > 0) {
              throw new IllegalStateException("cannot remove the listener");
            }
          }
        };
    fixture.start();

    subscribe("").close();

    await()
        .until(
            () ->
                fixture.stats().activeQueries.get() == 0
                    && fixture.stats().connectionsOpen.get() == 0);
  }
}
