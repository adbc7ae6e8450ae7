package bindery.leasequery;

import static bindery.leasequery.RawRequestor.DATA;
import static bindery.leasequery.RawRequestor.DONE;
import static bindery.leasequery.RawRequestor.REPLY;
import static bindery.leasequery.RawRequestor.frame;
import static bindery.leasequery.RawRequestor.lqQuery;
import static bindery.leasequery.RawRequestor.option;
import static bindery.leasequery.RawRequestor.query;
import static bindery.query.FedStore.NOW;
import static bindery.query.FedStore.address;
import static bindery.query.FedStore.client;
import static bindery.query.FedStore.delegated;
import static bindery.query.FedStore.exchange;
import static bindery.query.FedStore.hex;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.leasequery.RawRequestor.Message;
import bindery.log.v1.Exchange;
import bindery.log.v1.Lease;
import bindery.model.DhcpTime;
import bindery.query.FedStore;
import bindery.query.QueryScope;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Active leasequery as a requestor sees it: RFC 7653, on a socket and a real store. */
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

  private FedStore store;
  private Front front;

  @BeforeEach
  void start(@TempDir Path folder) {
    store =
        FedStore.open(folder, 4)
            .link("a", List.of("2001:db8:a::/64"), List.of("3fff::/32"))
            .link("b", List.of("2001:db8:b::/64"), List.of())
            .feed(told(1, RELAY).addLeases(address("2001:db8:a::1", 3_600, 7_200)));
    front = new Front(store);
    front.active = ActiveOptions.of(ActiveOptions.Offer.ANY, 100, false);
  }

  @AfterEach
  void close() {
    front.close();
    assertThat(front.stats().connections()).isZero();
    assertThat(front.stats().activeQueries()).isZero();
    store.close();
  }

  private static Exchange.Builder told(int client, String relay) {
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

  private RawRequestor follow(String options) throws IOException {
    RawRequestor requestor = front.connect().send(active(7, options));
    Message reply = requestor.read();
    assertThat(reply.type()).isEqualTo(REPLY);
    assertThat(reply.transactionId()).isEqualTo(7);
    assertThat(reply.has(45)).isFalse();
    assertThat(reply.status()).isZero();
    return requestor;
  }

  /** Messages up to one that answers the question. */
  private static List<Message> until(RawRequestor requestor, int status) throws IOException {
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
  void active_ofEachType_tellsAChangeThatItIsAbout(int type, String link, String key)
      throws IOException {
    front.start();
    try (RawRequestor requestor = follow(type == 0 ? "" : lqQuery(type, link, key))) {
      store.feed(
          exchange(3, "b").addLeases(address("2001:db8:b::3", 3_600, 7_200)),
          told(2, RELAY).addLeases(address("2001:db8:a::2", 3_600, 7_200)));

      Message first = requestor.read();
      Message told = type == 0 ? requestor.read() : first;

      assertThat(told.type()).isEqualTo(DATA);
      assertThat(told.transactionId()).isEqualTo(7);
      assertThat(told.client(1)).containsExactly(client(2).octets().hex());
      assertThat(told.client(5))
          .containsExactly("20010db8000a0000000000000000000200000e1000001c20");
      assertThat(told.has(1)).isFalse();
      assertThat(told.has(100)).isFalse();
    }
  }

  @Test
  void release_ofOneLeaseOfTwo_isToldWithLifetimesOfZeroBesideTheOther() throws IOException {
    front.start();
    Lease prefix = delegated("3fff:0:100::/56", 3_600, 7_200);
    store.feed(told(1, RELAY).setCltt(NOW + 1).addLeases(prefix));
    try (RawRequestor requestor = follow("")) {
      store.at(NOW + 10).feed(told(1, RELAY).setCltt(NOW + 5).addLeases(ended(prefix)));

      Message told = requestor.read();

      assertThat(told.client(5)).hasSize(1);
      assertThat(told.client(26))
          .containsExactly("0000000000000000383fff0000010000000000000000000000");
    }
  }

  @Test
  void release_ofTheLastLease_isToldWithTheClientAndItsLastExchange() throws IOException {
    front.start();
    try (RawRequestor requestor = follow(lqQuery(3, ANY, option(53, RELAY)))) {
      store
          .at(NOW + 10)
          .feed(
              told(1, RELAY)
                  .setCltt(NOW + 4)
                  .addLeases(ended(address("2001:db8:a::1", 3_600, 7_200))));

      Message told = requestor.read();

      assertThat(told.client(1)).containsExactly(client(1).octets().hex());
      assertThat(told.client(46)).containsExactly("00000006");
      assertThat(told.client(5))
          .containsExactly("20010db8000a000000000000000000010000000000000000");
    }
  }

  @Test
  void runOut_isToldOnceTimeHasReachedIt() throws IOException {
    front.start();
    try (RawRequestor requestor = follow(lqQuery(3, ANY, option(53, RELAY)))) {
      store.at(NOW + 7_199).alive();
      store.at(NOW + 7_201).alive();

      Message told = requestor.read();

      assertThat(told.client(5))
          .containsExactly("20010db8000a000000000000000000010000000000000000");
    }
  }

  @Test
  void runOut_whileItsSourceIsSilent_isNotTold() throws IOException {
    store.alive(); // it follows its server from now on
    front.active =
        new ActiveOptions(
            ActiveOptions.Offer.ANY, 100, false, Duration.ofMillis(2_500), Duration.ofMinutes(2));
    front.start();
    try (RawRequestor requestor = follow("")) {
      store.at(NOW + 7_201).tick();

      Message told = requestor.read(); // two looks later

      assertThat(told.has(45)).isFalse();
    }
  }

  @Test
  void lease_thatGoesToAnotherClient_isToldWithThatOneAlone() throws IOException {
    front.start();
    store.feed(told(1, RELAY).setCltt(NOW + 1).addLeases(address("2001:db8:a::2", 3_600, 7_200)));
    try (RawRequestor requestor = follow("")) {
      store
          .at(NOW + 10)
          .feed(told(2, RELAY).setCltt(NOW + 9).addLeases(address("2001:db8:a::2", 3_600, 7_200)));

      List<Message> told = List.of(requestor.read(), requestor.read());

      assertThat(told.stream().flatMap(message -> message.client(5).stream()))
          .hasSize(2)
          .noneMatch(lease -> lease.endsWith("0000000000000000"));
    }
  }

  @Test
  void client_thatGoesToAnotherRelay_isToldAsEndedToTheFirst() throws IOException {
    front.start();
    try (RawRequestor first = follow(lqQuery(3, ANY, option(53, RELAY)));
        RawRequestor second = follow(lqQuery(3, ANY, option(53, OTHER_RELAY)))) {
      store
          .at(NOW + 10)
          .feed(
              told(1, OTHER_RELAY)
                  .setCltt(NOW + 9)
                  .addLeases(address("2001:db8:a::1", 3_600, 7_200)));

      assertThat(first.read().client(5)).singleElement().asString().endsWith("0000000000000000");
      assertThat(second.read().client(5)).singleElement().asString().endsWith("00000e0600001c16");
    }
  }

  @Test
  void startTime_tellsWhatChangedSinceAndThatThisWasAll() throws IOException {
    front.start();
    store
        .at(NOW + 100)
        .feed(
            told(2, RELAY).setCltt(NOW + 90).addLeases(address("2001:db8:a::2", 3_600, 7_200)),
            told(3, RELAY).setCltt(NOW + 90).addLeases(address("2001:db8:a::3", 3_600, 7_200)))
        .at(NOW + 200)
        .feed(
            told(3, RELAY)
                .setCltt(NOW + 190)
                .addLeases(ended(address("2001:db8:a::3", 3_600, 7_200))));
    String options = lqQuery(3, ANY, option(53, RELAY)) + BASE_TIME + time(101, NOW + 50);
    try (RawRequestor requestor = follow(options)) {
      List<Message> told = until(requestor, CATCH_UP_COMPLETE);

      assertThat(told.subList(0, told.size() - 1))
          .flatMap(message -> message.client(1))
          .containsExactlyInAnyOrder(client(2).octets().hex(), client(3).octets().hex());
      assertThat(told.get(told.size() - 1).has(45)).isFalse();
      assertThat(baseTime(told.get(told.size() - 1))).isEqualTo(NOW + 200);

      store.at(NOW + 300).feed(told(4, RELAY).addLeases(address("2001:db8:a::4", 3_600, 7_200)));
      Message later = requestor.read();
      assertThat(later.client(1)).containsExactly(client(4).octets().hex());
      assertThat(baseTime(later)).isBetween(NOW + 200, NOW + 300);
    }
  }

  @Test
  void startTime_beforeWhatIsKept_isToldAsMissingAndTheStreamGoesOn() throws IOException {
    front.start();
    store.at(NOW + 2 * 86_400).alive();
    String options = time(101, NOW + 50);
    try (RawRequestor requestor = front.connect().send(active(7, options))) {
      Message reply = requestor.read();
      assertThat(reply.status()).isEqualTo(DATA_MISSING);
      assertThat(baseTime(reply)).isEqualTo(NOW + 2 * 86_400);

      store.feed(
          told(4, RELAY)
              .setCltt(NOW + 2 * 86_400)
              .addLeases(
                  address("2001:db8:a::4", 3_600, 7_200).toBuilder().setGranted(NOW + 2 * 86_400)));
      assertThat(requestor.read().client(1)).containsExactly(client(4).octets().hex());
    }
  }

  // Before level 4 a node knows only what it applied since its start.
  @ParameterizedTest(name = "level {0}")
  @CsvSource({"1, 12", "3, 12", "4, 0"})
  void startTime_beforeARestart_isMissingBelowLevelFour(int level, int status, @TempDir Path folder)
      throws IOException {
    front.start();
    try (FedStore old =
            FedStore.open(folder, level).link("a", List.of("2001:db8:a::/64"), List.of());
        Front other = new Front(old)) {
      Lease lease = address("2001:db8:a::1", 3_600, 7_200);
      old.feed(told(1, RELAY).addLeases(lease))
          .at(NOW + 10)
          .feed(told(1, RELAY).setCltt(NOW + 5).addLeases(ended(lease)))
          .restart(folder);
      other.active = front.active;
      other.start();

      try (RawRequestor requestor = other.connect()) {
        String options = lqQuery(3, ANY, option(53, RELAY)) + BASE_TIME + time(101, NOW + 1);
        Message reply = requestor.send(active(7, options)).read();

        assertThat(reply.status()).isEqualTo(status);
        assertThat(baseTime(reply)).isEqualTo(NOW + 10);
      }
    }
  }

  @Test
  void startTime_afterTheLinkAddressMovedToAnotherLink_isMissing() throws IOException {
    front.start();
    store.at(NOW + 10).link("b", List.of("2001:db8::/32"), List.of());

    try (RawRequestor requestor = follow(lqQuery(4, LINK, "") + time(101, NOW + 5))) {
      Message notice = requestor.read();

      assertThat(notice.type()).isEqualTo(DATA);
      assertThat(notice.status()).isEqualTo(DATA_MISSING);
      assertThat(baseTime(notice)).isEqualTo(NOW + 10);
    }
  }

  @Test
  void startTime_afterTheLinkWasNarrowed_reportsTheLeaseThatLeftIt() throws IOException {
    front.start();
    store.feed(exchange(2, "").addLeases(address("2001:db8:a:0:8000::2", 3_600, 7_200)));
    store.at(NOW + 10).link("a", List.of("2001:db8:a::/65"), List.of());

    try (RawRequestor requestor = follow(lqQuery(4, LINK, "") + time(101, NOW + 5))) {
      List<Message> told = until(requestor, CATCH_UP_COMPLETE);

      assertThat(told).hasSize(2);
      assertThat(told.get(0).client(5))
          .containsExactly("20010db8000a00008000000000000002" + "00".repeat(8));
    }
  }

  @Test
  void withoutAQuorum_theReplyCarriesTheError() throws IOException {
    front.barrier = () -> CompletableFuture.failedStage(new IllegalStateException("no leader"));
    front.start();

    try (RawRequestor requestor = front.connect()) {
      List<Message> all = requestor.send(active(7, "")).readAll();

      assertThat(all).hasSize(1);
      assertThat(all.get(0).type()).isEqualTo(REPLY);
      assertThat(all.get(0).status()).isEqualTo(11);
      assertThat(all.get(0).statusText()).contains("no majority");
    }
  }

  // Each client has several leases, so they exceed what may be pending for one requestor.
  @ParameterizedTest(name = "level {0}")
  @CsvSource({"3", "4"})
  void requestor_thatPausesWhileItsClientsLeave_getsEveryLease(int level, @TempDir Path folder)
      throws IOException {
    front.start();
    int clients = 10_000;
    try (FedStore own =
            FedStore.open(folder, level).link("a", List.of("2001:db8:a::/64"), List.of());
        Front other = new Front(own)) {
      other.active = front.active;
      other.start();
      feedAll(own, clients, RELAY, NOW);
      own.at(NOW + 5).tick();
      try (RawRequestor requestor = new RawRequestor(other.address(), 4_096)) {
        requestor.send(active(7, lqQuery(3, ANY, option(53, RELAY))));
        assertThat(requestor.read().status()).isZero();

        feedAll(own, clients, OTHER_RELAY, NOW + 10);

        Set<String> ended = new HashSet<>();
        while (ended.size() < 5 * clients) {
          Message told = requestor.read();
          assertThat(told.status()).isZero();
          assertThat(told.client(5)).allMatch(lease -> lease.endsWith("00".repeat(8)));
          ended.addAll(told.client(5));
        }
      }
    }
  }

  private static void feedAll(FedStore store, int clients, String relay, long time) {
    for (int from = 1; from <= clients; from += 1_000) {
      Exchange.Builder[] some = new Exchange.Builder[1_000];
      for (int i = 0; i < some.length; i++) {
        some[i] = told(from + i, relay).setCltt(time);
        for (int lease = 1; lease <= 5; lease++) {
          some[i].addLeases(address("2001:db8:a::%x:%d".formatted(from + i, lease), 3_600, 7_200));
        }
      }
      store.at(time).feed(some);
    }
  }

  @Test
  void halfClose_endsTheAnswer() throws IOException {
    front.start();
    try (RawRequestor requestor = follow("")) {
      assertThat(requestor.halfClose().readAll()).isEmpty();
    }
  }

  @Test
  void endTime_isMalformedAndEndsTheConnection() throws IOException {
    front.start();
    try (RawRequestor requestor = front.connect()) {
      List<Message> all = requestor.send(active(7, time(102, NOW))).readAll();

      assertThat(all).singleElement().satisfies(m -> assertThat(m.status()).isEqualTo(8));
    }
  }

  @Test
  void silence_isFilledWithEmptyMessagesThatTellTheTime() throws IOException {
    front.active =
        new ActiveOptions(
            ActiveOptions.Offer.ANY, 100, false, Duration.ofMillis(50), Duration.ofMinutes(2));
    front.start();
    try (RawRequestor requestor = follow(BASE_TIME)) {
      store.at(NOW + 30).tick();
      await()
          .until(
              () -> {
                Message told = requestor.read();
                assertThat(told.type()).isEqualTo(DATA);
                assertThat(told.has(45)).isFalse();
                return baseTime(told) == NOW + 30;
              });
    }
  }

  @Test
  void stop_isToldWithTheTimeUpToWhichAllWasTold() throws IOException {
    front.start();
    try (RawRequestor requestor = follow("")) {
      store.at(NOW + 40).feed(told(2, RELAY).addLeases(address("2001:db8:a::2", 3_600, 7_200)));
      var unused = requestor.read();

      front.server().close();

      List<Message> last = requestor.readAll();
      assertThat(last).hasSize(1);
      assertThat(last.get(0).type()).isEqualTo(DONE);
      assertThat(last.get(0).status()).isEqualTo(11);
      assertThat(baseTime(last.get(0))).isBetween(NOW, NOW + 40);
    }
  }

  @Test
  void secondQuery_onTheSameConnection_isRefusedAndTheFirstGoesOn() throws IOException {
    front.start();
    try (RawRequestor requestor = follow("")) {
      assertThat(requestor.send(query(8, 4, LINK, "")).read().status()).isEqualTo(10);
      assertThat(requestor.send(active(9, "")).read().status()).isEqualTo(10);

      store.feed(told(2, RELAY).addLeases(address("2001:db8:a::2", 3_600, 7_200)));
      assertThat(requestor.read().transactionId()).isEqualTo(7);
    }
  }

  @Test
  void oneTooMany_isToldToComeAgainLater() throws IOException {
    front.active = ActiveOptions.of(ActiveOptions.Offer.ANY, 1, false);
    front.start();
    try (RawRequestor first = follow("");
        RawRequestor second = front.connect()) {
      assertThat(first.socket().isConnected()).isTrue();
      assertThat(second.send(active(8, "")).readAll())
          .singleElement()
          .satisfies(m -> assertThat(m.status()).isEqualTo(11));
    }
    await().until(() -> front.stats().activeQueries() == 0);
    follow("").close();
  }

  //
  @Test
  void subscriptions_useNoSlotOfBulkQueries_andHaveALimitPerAddress() throws IOException {
    front.requestors = List.of(RequestorRule.of("127.0.0.1"));
    front.maxConnections = 1;
    front.maxConnectionsPerRequestor = 2;
    front.waiting = WaitLimits.NONE;
    front.start();
    try (RawRequestor first = follow("");
        RawRequestor second = follow("");
        RawRequestor third = front.connect()) {
      assertThat(third.send(RawRequestor.query(1, 4, LINK, "")).answer()).hasSize(2);
      await().until(() -> front.stats().answersInProgress() == 0);
      assertThat(third.send(active(8, "")).readAll())
          .singleElement()
          .satisfies(m -> assertThat(m.statusText()).contains("too many active queries"));

      store.feed(told(2, RELAY).addLeases(address("2001:db8:a::2", 3_600, 7_200)));
      assertThat(first.read().has(45)).isTrue();
      assertThat(second.read().has(45)).isTrue();
    }
  }

  @Test
  void requestor_whoseEntryForbidsIt_isRefused() throws IOException {
    front.requestors =
        List.of(
            new RequestorRule(
                "127.0.0.1",
                QueryScope.ALL,
                OptionalInt.empty(),
                OptionalInt.empty(),
                Optional.empty(),
                false));
    front.start();
    try (RawRequestor requestor = front.connect()) {
      assertThat(requestor.send(active(7, "")).readAll())
          .singleElement()
          .satisfies(m -> assertThat(m.status()).isEqualTo(10));
    }
  }

  @Test
  void withoutTls_whereItIsOfferedOverTlsAlone_isNotSupported() throws IOException {
    front.active = ActiveOptions.of(ActiveOptions.Offer.TLS, 1, false);
    front.start();
    try (RawRequestor requestor = front.connect()) {
      assertThat(requestor.send(active(7, "")).readAll())
          .singleElement()
          .satisfies(m -> assertThat(m.status()).isEqualTo(14));
    }
  }

  // 40,000 changes of 2,000 clients: more than is kept for one requestor.
  @Test
  void requestor_thatReadsLate_isToldTheLastStateOfEach() throws IOException {
    front.pageBytes = LeasequeryLimits.PAGE_BYTES_MIN;
    front.start();
    int clients = 20_000;
    try (RawRequestor requestor = new RawRequestor(front.address(), 4_096)) {
      requestor.send(active(7, BASE_TIME));
      for (int round = 1; round <= 2; round++) {
        long now = NOW + round;
        for (int from = 1; from <= clients; from += 1_000) {
          Exchange.Builder[] some = new Exchange.Builder[1_000];
          for (int i = 0; i < some.length; i++) {
            String lease = "2001:db8:a::" + Integer.toHexString(from + i);
            some[i] =
                exchange(from + i, "a")
                    .setCltt(now)
                    .addLeases(address(lease, 3_600, 7_200 + round));
          }
          store.at(now).feed(some);
        }
      }
      int[] last = new int[clients + 1];
      Message reply = requestor.read();
      assertThat(reply.status()).isZero();
      int left = clients;
      while (left > 0) {
        Message told = requestor.read();
        long end = baseTime(told) + Long.parseLong(told.client(5).get(0).substring(40), 16);
        int client = Integer.parseInt(told.client(1).get(0).substring(14), 16);
        left -= last[client] != 2 && end == NOW + 7_202 ? 1 : 0;
        last[client] = end == NOW + 7_202 ? 2 : last[client];
      }
      assertThat(front.stats().activeQueries()).isEqualTo(1);
    }
  }

  @Test
  void requestor_thatReadsNothing_isDropped() throws IOException {
    front.active =
        new ActiveOptions(
            ActiveOptions.Offer.ANY, 100, false, Duration.ofMinutes(1), Duration.ofMillis(300));
    front.start();
    try (RawRequestor requestor = new RawRequestor(front.address(), 2_048)) {
      requestor.send(active(7, ""));
      String options = "002703e8" + "aa".repeat(1_000);
      await().until(() -> front.stats().activeQueries() == 1);
      for (int i = 0; front.stats().activeQueries() == 1 && i < 2_000; i++) {
        Exchange.Builder[] some = new Exchange.Builder[100];
        for (int j = 0; j < some.length; j++) {
          int client = (i * 100 + j) % 5_000 + 1;
          String lease = "2001:db8:a::" + Integer.toHexString(client);
          some[j] =
              exchange(client, "a")
                  .setCltt(NOW + i)
                  .setOptions(hex(options))
                  .addLeases(address(lease, 3_600, 7_200));
        }
        store.at(NOW + i).feed(some);
      }
      await().untilAsserted(() -> assertThat(front.stats().activeQueries()).isZero());
      assertThat(front.stats().sum(FrontCount.STALLED)).isEqualTo(1);
    }
  }
}
