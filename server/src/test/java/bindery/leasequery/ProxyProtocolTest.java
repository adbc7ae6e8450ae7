package bindery.leasequery;

import static bindery.leasequery.ProxyHeaders.OF_RELAY;
import static bindery.leasequery.ProxyHeaders.RELAY;
import static bindery.leasequery.ProxyHeaders.v1;
import static bindery.leasequery.ProxyHeaders.v2;
import static bindery.query.QueryStoreFixture.address;
import static bindery.query.QueryStoreFixture.exchange;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import bindery.leasequery.active.ActiveQueryOptions;
import bindery.leasequery.admission.RequestorRule;
import bindery.leasequery.admission.WaitLimits;
import bindery.query.QueryStoreFixture;
import bindery.tls.CapturedLog;
import java.io.IOException;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the PROXY protocol at the TCP listener. {@link StartTlsTest} covers it with TLS. */
@Tag("slow")
final class ProxyProtocolTest {
  private static final String PROXY = "127.0.0.2";
  private static final String QUERY =
      RawRequestor.query(1, 4, "20010db8000a00000000000000000000", "");
  private static final String ACTIVE =
      RawRequestor.frame(22, 5, RawRequestor.option(1, RawRequestor.REQUESTOR));

  private final CapturedLog log = CapturedLog.of("bindery.leasequery");
  private final CapturedLog audit = CapturedLog.of("bindery.audit");
  private QueryStoreFixture store;
  private LeasequeryFixture fixture;

  @BeforeEach
  void setUp(@TempDir Path directory) {
    store =
        QueryStoreFixture.open(directory)
            .link("a", List.of("2001:db8:a::/64"), List.of())
            .feed(exchange(1, "a").addLeases(address("2001:db8:a::1", 3_600, 7_200)));
    fixture = new LeasequeryFixture(store);
    fixture.active = ActiveQueryOptions.of(ActiveQueryOptions.Offer.ANY, 10, false);
    fixture.proxies = List.of(PROXY);
    fixture.requestors =
        Stream.of("2001:db8:ff::/48", "192.0.2.7", "fe80::/10", "127.0.0.1", "::1", PROXY)
            .map(RequestorRule::of)
            .toList();
  }

  @AfterEach
  void close() {
    fixture.close();
    log.close();
    audit.close();
    store.close();
    assertThat(fixture.stats().connectionsOpen.get()).isZero();
    assertThat(log.lines()).noneMatch(line -> line.startsWith("ERROR"));
  }

  private RawRequestor proxy() throws IOException {
    return fixture.connectFrom(PROXY);
  }

  private static void assertAnswered(RawRequestor requestor) throws IOException {
    assertThat(requestor.readAnswer().get(0).has(45)).isTrue();
  }

  private static void assertClosedWithoutReply(RawRequestor requestor) throws IOException {
    try {
      assertThat(requestor.readAll()).isEmpty();
    } catch (SocketException e) {
      assertThat(e).hasMessageContaining("reset"); // the server left input unread
    }
  }

  private List<String> warnings() {
    return log.lines().stream().filter(line -> line.startsWith("WARN")).toList();
  }

  private void awaitWarning(String... parts) {
    await().untilAsserted(() -> assertThat(warnings()).singleElement().asString().contains(parts));
  }

  @Test
  void listedProxy_ofAnyLocalUser_isAnswered() throws IOException {
    ScriptedLocalUsers users = new ScriptedLocalUsers();
    users.refuse(ScriptedLocalUsers.NOBODY);
    fixture.localUsers = users;
    fixture.start();
    try (RawRequestor requestor = proxy()) {
      assertAnswered(requestor.send(OF_RELAY + QUERY));
    }
  }

  static Stream<Arguments> validHeaders() {
    String relay = "[2001:db8:ff::7]:49152";
    String checksumAndName = "030004" + "01020304" + "020002" + "6c71";
    String tlsWithVersion = "20000b" + "0100000000" + "210003" + "312e33";
    return Stream.of(
        arguments(OF_RELAY, relay),
        arguments(v2(RELAY, checksumAndName + tlsWithVersion + "ea0001ff"), relay),
        arguments(v2(RELAY, "0407c9" + "00".repeat(1_993)), relay), // 2,048 bytes in total
        arguments(v2("192.0.2.7", ""), "192.0.2.7:49152"),
        arguments(v2("::ffff:192.0.2.7", ""), "192.0.2.7:49152"),
        arguments(v2("fe80::7", ""), "[fe80::7]:49152"),
        arguments(v2("::1", ""), PROXY + ":49152"),
        arguments(v1("TCP6 2001:db8:ff::7 2001:db8:ff::1 49152 547"), relay),
        arguments(v1("TCP4 192.0.2.7 192.0.2.1 49152 547"), "192.0.2.7:49152"));
  }

  @ParameterizedTest(name = "{index}: {1}")
  @MethodSource("validHeaders")
  void header_wholeOrSplit_namesTheRequestor(String header, String from) throws IOException {
    fixture.start();
    try (RawRequestor whole = proxy().send(header + QUERY).halfClose();
        RawRequestor split = proxy().sendOctetByOctet(header + QUERY)) {
      assertAnswered(whole);
      assertAnswered(split);
    }

    await().until(() -> audit.lines().size() == 2);
    assertThat(audit.lines())
        .allMatch(line -> line.contains(" from=" + from + " proxy=" + PROXY + ":"));
    assertThat(warnings()).isEmpty();
  }

  @Test
  void unlistedHost_behindAProxyThatIsARequestor_isRefused() throws IOException {
    fixture.start();
    try (RawRequestor stranger = proxy().send(v2("2001:db8:bad::1", "") + QUERY)) {
      assertClosedWithoutReply(stranger);
    }

    awaitWarning("event=requestor_not_listed from=[2001:db8:bad::1]:49152 proxy=" + PROXY + ":");
    assertThat(fixture.stats().requestorsRejected.get()).isOne();
  }

  @Test
  void loopbackOfTheProxy_doesNotGetTheRightsOfThisHost() throws IOException {
    fixture.requestors = List.of(RequestorRule.of("::1"), RequestorRule.of("127.0.0.1"));
    fixture.start();
    for (String loopback : List.of("::1", "127.0.0.1", "::ffff:127.0.0.1")) {
      try (RawRequestor local = proxy().send(v2(loopback, "") + QUERY)) {
        assertClosedWithoutReply(local);
      }
    }

    assertThat(fixture.stats().requestorsRejected.get()).isEqualTo(3);
  }

  @Test
  void limits_applyToEachRelayAndNotToTheProxy() throws IOException {
    fixture.maxConnectionsPerRequestor = 1;
    fixture.waiting = WaitLimits.NONE;
    fixture.start();
    try (RawRequestor first = proxy().send(OF_RELAY + QUERY);
        RawRequestor other = proxy().send(v2("2001:db8:ff::8", "") + QUERY)) {
      assertAnswered(first);
      assertAnswered(other);
      try (RawRequestor second = proxy().send(OF_RELAY + QUERY)) {
        assertClosedWithoutReply(second);
      }
    }

    awaitWarning("event=requestor_exhausted", "from=[2001:db8:ff::7]:49152 proxy=");
  }

  static Stream<Arguments> refusedHeaders() {
    String missing = "event=proxy_header_missing";
    String invalid = "event=proxy_header_invalid";
    return Stream.of(
        arguments(QUERY, missing, "send-proxy-v2"),
        arguments("16", missing, "starts with other data"),
        arguments(ProxyHeaders.SIGNATURE + "2121" + "07f1", invalid, "2049 bytes"),
        arguments(v2("31", "21", "00".repeat(36)), invalid, "version"),
        arguments(v2("01", "21", "00".repeat(36)), invalid, "version"),
        arguments(v2("22", "21", "00".repeat(36)), invalid, "command"),
        arguments(v2("21", "21", "00".repeat(12)), invalid, "incomplete IPv6 address"),
        arguments(v2("21", "22", "00".repeat(36)), invalid, "UDP6"),
        arguments(v2("21", "31", "00".repeat(216)), invalid, "UNIX_STREAM"),
        arguments(v2(RELAY, "0200ff00"), invalid, "reason="),
        arguments("0d0a0d0a00" + "ff".repeat(9) + "0000", invalid, "invalid header"),
        arguments(v1("TCP6 relay.example ::1 1 2"), invalid, "relay.example"),
        arguments(v1("x".repeat(200)), invalid, "no line end"));
  }

  @ParameterizedTest(name = "{index}: {2}")
  @MethodSource("refusedHeaders")
  void listedProxy_withoutAValidHeader_isRefusedWithTheReason(
      String input, String event, String reason) throws IOException {
    fixture.start();
    try (RawRequestor requestor = proxy().send(input)) {
      assertClosedWithoutReply(requestor);
    }

    awaitWarning(event + " from=" + PROXY + ":", reason);
    assertThat(fixture.stats().proxyHeaderErrors.get()).isOne();
  }

  @Test
  void incompleteHeader_timesOut() throws IOException {
    fixture.dataTimeout = Duration.ofMillis(100);
    fixture.start();
    try (RawRequestor requestor = proxy().send(OF_RELAY.substring(0, 40))) {
      assertClosedWithoutReply(requestor);
    }

    awaitWarning("event=proxy_header_missing", "no complete header within 100 ms");
  }

  @Test
  void connectionsWithoutAHeader_countTowardsTheLimitUntilTheyClose() throws IOException {
    fixture.maxConnections = 1;
    fixture.waiting = WaitLimits.NONE;
    fixture.start();
    try (RawRequestor first = proxy();
        RawRequestor second = proxy()) {
      awaitWarning("event=connections_exhausted limit=1");
      assertClosedWithoutReply(first.halfClose());
      assertClosedWithoutReply(second.halfClose());
    }

    await()
        .ignoreExceptions()
        .untilAsserted(
            () -> {
              try (RawRequestor next = proxy().send(OF_RELAY + QUERY)) {
                assertAnswered(next);
              }
            });
  }

  @Test
  void healthChecks_areClosedWithoutAWarningOrAnAnswer() throws IOException {
    fixture.start();
    proxy().reset();
    for (String check : List.of("", v2("20", "00", "") + QUERY, v1("UNKNOWN") + QUERY)) {
      try (RawRequestor requestor = proxy().send(check)) {
        assertClosedWithoutReply(check.isEmpty() ? requestor.halfClose() : requestor);
      }
    }

    assertThat(warnings()).isEmpty();
    assertThat(fixture.stats().proxyHeaderErrors.get()).isZero();
  }

  static Stream<String> bothVersions() {
    return Stream.of(OF_RELAY, v1("TCP4 192.0.2.7 192.0.2.1 49152 547"));
  }

  @ParameterizedTest
  @MethodSource("bothVersions")
  void header_fromAnUnlistedProxy_isRefusedWithTheRemedy(String header) throws IOException {
    fixture.proxies = List.of();
    fixture.start();
    try (RawRequestor requestor = fixture.connect().send(header + QUERY)) {
      assertClosedWithoutReply(requestor);
    }

    awaitWarning("event=proxy_not_listed from=127.0.0.1:", "option=leasequery.proxies");
  }

  @Test
  void directRequestor_besideAProxy_isAnswered() throws IOException {
    fixture.start();
    try (RawRequestor direct = fixture.connect().send(QUERY)) {
      assertAnswered(direct);
    }

    await().until(() -> !audit.lines().isEmpty());
    assertThat(audit.lines().get(0)).doesNotContain("proxy=");
  }

  @Test
  void reload_appliesToSubscriptionsBehindTheProxy() throws IOException {
    fixture.start();
    try (RawRequestor removed = proxy().send(v2("192.0.2.7", "") + ACTIVE);
        RawRequestor kept = proxy().send(OF_RELAY + ACTIVE)) {
      assertThat(removed.read().status()).isZero();
      assertThat(kept.read().status()).isZero();

      fixture.server().setRequestors(List.of(RequestorRule.of("2001:db8:ff::/48")));
      assertThat(removed.readAll()).last().matches(message -> message.status() == 11);
      assertThat(fixture.stats().activeQueries.get()).isOne();

      fixture.server().setProxies(List.of());
      assertThat(kept.readAll()).last().matches(message -> message.statusText().contains("proxy"));
    }
  }
}
