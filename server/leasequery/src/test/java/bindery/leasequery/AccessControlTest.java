package bindery.leasequery;

import static bindery.leasequery.RawRequestor.option;
import static bindery.leasequery.RawRequestor.query;
import static bindery.query.QueryStoreFixture.address;
import static bindery.query.QueryStoreFixture.exchange;
import static bindery.query.QueryStoreFixture.hex;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.leasequery.RawRequestor.Message;
import bindery.leasequery.admission.RequestorRule;
import bindery.leasequery.stats.QueryOutcome;
import bindery.leasequery.stats.Transport;
import bindery.leasequery.udp.UdpOptions;
import bindery.model.Duid;
import bindery.query.QueryScope;
import bindery.query.QueryStoreFixture;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Tests that a requestor's access rule restricts its queries, links and options (S-04, S-53, S-59,
 * V-22).
 */
final class AccessControlTest {
  private static final String ANY = "00000000000000000000000000000000";
  private static final String LINK_A = "20010db8000a00000000000000000000";
  private static final String LINK_B = "20010db8000b00000000000000000000";
  private static final String OWN = "0003000102005e1000aa";
  private static final String OTHER = "0003000102005e1000bb";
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
        exchange(1, "a")
            .setRelayed(true)
            .addRelayIds(hex(OWN))
            .setOptions(hex("0027000200aa" + "00170001ff"))
            .addLeases(address("2001:db8:a::1", 3_600, 7_200)),
        exchange(1, "b")
            .setRelayed(true)
            .addRelayIds(hex(OWN))
            .addLeases(address("2001:db8:b::1", 3_600, 7_200)),
        exchange(2, "b")
            .setRelayed(true)
            .addRelayIds(hex(OTHER))
            .addLeases(address("2001:db8:b::2", 3_600, 7_200)));
    fixture = new LeasequeryFixture(store);
  }

  @AfterEach
  void close() {
    fixture.close();
    store.close();
  }

  private void allow(QueryScope scope) throws IOException {
    fixture.requestors =
        List.of(
            new RequestorRule(
                "127.0.0.1", scope, OptionalInt.empty(), OptionalInt.empty(), Optional.empty()));
    fixture.start();
  }

  private List<Message> sendQuery(int type, String link, String options) throws IOException {
    try (RawRequestor requestor = fixture.connect()) {
      return requestor.send(query(1, type, link, options)).halfClose().readAll();
    }
  }

  private static String relay(String duid) {
    return option(53, duid);
  }

  private static void assertNotAllowed(List<Message> answer) {
    assertThat(answer).hasSize(1);
    assertThat(answer.get(0).status()).isEqualTo(NOT_ALLOWED);
    assertThat(answer.get(0).has(45)).isFalse();
  }

  private static List<String> addresses(List<Message> answer) {
    return answer.stream()
        .filter(m -> m.has(45))
        .flatMap(m -> m.clientOptions(5).stream())
        .map(lease -> lease.substring(0, 32))
        .toList();
  }

  @Test
  void listensBeyondLoopback_anyPortOnAnotherAddress_isTrue() throws IOException {
    fixture.start();
    InetSocketAddress loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 547);
    InetSocketAddress network = new InetSocketAddress("2001:db8::547", 547);

    assertThat(fixture.options(loopback).listensBeyondLoopback()).isFalse();
    assertThat(fixture.options(network).listensBeyondLoopback()).isTrue();
    assertThat(fixture.options(new InetSocketAddress("::", 547)).listensBeyondLoopback()).isTrue();
    fixture.udp = Optional.of(new UdpOptions(network, false, 1, 1, 1));
    assertThat(fixture.options(loopback).listensBeyondLoopback()).isTrue();
  }

  @Test
  void queryType_outsideScope_isNotAllowedAndConnectionStaysOpen() throws IOException {
    allow(new QueryScope(Set.of(3), List.of(), Set.of(), Set.of()));

    try (RawRequestor requestor = fixture.connect()) {
      assertNotAllowed(List.of(requestor.send(query(1, 4, LINK_A, "")).read()));
      assertThat(addresses(requestor.send(query(2, 3, ANY, relay(OWN))).readAnswer())).hasSize(2);
    }
    assertThat(fixture.stats().queries(Transport.TCP, 4, QueryOutcome.REFUSED).get()).isEqualTo(1);
  }

  @Test
  void relayIdScope_allowsOnlyThatRelayId() throws IOException {
    allow(new QueryScope(Set.of(), List.of(), Set.of(Duid.parse(OWN)), Set.of()));

    assertThat(addresses(sendQuery(3, ANY, relay(OWN)))).hasSize(2);
    assertNotAllowed(sendQuery(3, ANY, relay(OTHER)));
    assertNotAllowed(sendQuery(4, LINK_A, ""));
    assertNotAllowed(sendQuery(2, ANY, option(1, QueryStoreFixture.client(1).toString())));
  }

  @Test
  void linkScope_restrictsEveryAnswer() throws IOException {
    allow(new QueryScope(Set.of(), List.of("a"), Set.of(), Set.of()));

    assertThat(addresses(sendQuery(4, LINK_A, ""))).hasSize(1);
    assertNotAllowed(sendQuery(4, LINK_B, ""));
    assertThat(addresses(sendQuery(3, ANY, relay(OWN))))
        .containsExactly("20010db8000a00000000000000000001");
    assertThat(addresses(sendQuery(2, ANY, option(1, QueryStoreFixture.client(1).toString()))))
        .hasSize(1);
    assertThat(
            addresses(
                sendQuery(1, ANY, option(5, "20010db8000b00000000000000000001" + "0".repeat(16)))))
        .isEmpty();
  }

  @Test
  void linkScope_unknownLink_allowsNothing() throws IOException {
    allow(new QueryScope(Set.of(), List.of("gone"), Set.of(), Set.of()));

    assertNotAllowed(sendQuery(3, ANY, relay(OWN)));
  }

  @Test
  void hiddenOption_isOmittedAndOthersAreSent() throws IOException {
    allow(new QueryScope(Set.of(), List.of(), Set.of(), Set.of(39)));

    List<Message> answer = sendQuery(4, LINK_A, option(6, "00270017"));
    assertThat(answer.get(0).clientOptions(39)).isEmpty();
    assertThat(answer.get(0).clientOptions(23)).hasSize(1);
  }

  @Test
  void option_alwaysSentOrRequestedAtTheTopLevel_isSent() throws IOException {
    allow(new QueryScope(Set.of(), List.of(), Set.of(), Set.of(), Set.of(23), Set.of()));
    Message unrequested = sendQuery(4, LINK_A, "").get(0);
    assertThat(unrequested.clientOptions(23)).hasSize(1);
    assertThat(unrequested.clientOptions(39)).isEmpty();

    assertThat(sendWithTopLevel(option(6, "0027")).get(0).clientOptions(39)).hasSize(1);
  }

  @Test
  void queryForAnotherServer_isAnsweredOnlyIfThatIsListed() throws IOException {
    allow(
        new QueryScope(
            Set.of(), List.of(), Set.of(), Set.of(), Set.of(), Set.of(Duid.parse(OTHER))));

    assertThat(addresses(sendWithTopLevel(option(2, OTHER)))).hasSize(1);
    assertThat(sendWithTopLevel(option(2, OWN))).isEmpty();
  }

  private List<Message> sendWithTopLevel(String options) throws IOException {
    try (RawRequestor requestor = fixture.connect()) {
      return requestor
          .send(
              RawRequestor.frame(
                  14,
                  1,
                  option(1, RawRequestor.REQUESTOR)
                      + options
                      + RawRequestor.lqQuery(4, LINK_A, "")))
          .halfClose()
          .readAll();
    }
  }

  // S-53, S-56: this hides all options that relays added, even if they are always sent.
  @Test
  void hiddenRelayData_isOmittedAndOptionsAreSent() throws IOException {
    store.feed(
        exchange(7, "b")
            .setRelayed(true)
            .setRelayData(hex("00".repeat(50)))
            .setOptions(hex("0027000200aa"))
            .addLeases(address("2001:db8:b::7", 3_600, 7_200)));
    fixture.requestors =
        List.of(
            RequestorRule.of("127.0.0.2"),
            new RequestorRule(
                "127.0.0.1",
                new QueryScope(Set.of(), List.of(), Set.of(), Set.of(47), Set.of(47), Set.of()),
                OptionalInt.empty(),
                OptionalInt.empty(),
                Optional.empty()));
    fixture.start();
    String query =
        query(
            1,
            2,
            ANY,
            option(1, QueryStoreFixture.client(7).octets().hex()) + option(6, "002f0027"));
    try (RawRequestor restricted = fixture.connect();
        RawRequestor other = fixture.connectFrom("127.0.0.2")) {
      Message filtered = restricted.send(query).readAnswer().get(0);
      assertThat(filtered.clientOptions(47)).isEmpty();
      assertThat(filtered.clientOptions(39)).hasSize(1);
      assertThat(other.send(query).readAnswer().get(0).clientOptions(47)).hasSize(1);
    }
  }

  @Test
  void setRequestors_appliesImmediatelyAndClosesUnlistedConnections() throws IOException {
    allow(QueryScope.ALL);
    try (RawRequestor before = fixture.connect()) {
      assertThat(addresses(before.send(query(1, 4, LINK_A, "")).readAnswer())).hasSize(1);
      fixture.server().setRequestors(List.of(RequestorRule.of("127.0.0.2")));

      assertThat(before.readAll()).isEmpty(); // FIN
    }
    await().until(() -> fixture.stats().connectionsOpen.get() == 0);
    try (RawRequestor unlisted = fixture.connect();
        RawRequestor listed = fixture.connectFrom("127.0.0.2")) {
      assertThat(unlisted.readAll()).isEmpty();
      assertThat(addresses(listed.send(query(1, 4, LINK_A, "")).readAnswer())).hasSize(1);
    }
  }

  @Test
  void everyQuery_logsRequestorQueryAndOutcome() throws IOException {
    Logger audit = (Logger) LoggerFactory.getLogger("bindery.audit");
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    audit.setLevel(Level.INFO);
    audit.addAppender(lines);
    try {
      allow(QueryScope.ALL);
      assertThat(addresses(sendQuery(3, LINK_B, relay(OWN)))).hasSize(1);
      assertThat(addresses(sendQuery(3, LINK_B, relay("0003000102005e1000cc")))).isEmpty();
      var unused = sendQuery(9, LINK_B, "");
      await().until(() -> lines.list.size() == 3);
    } finally {
      audit.detachAppender(lines);
    }
    assertThat(lines.list.get(0).getFormattedMessage())
        .startsWith("event=query by=tcp from=127.0.0.1:")
        .contains(" xid=000001 type=3 relay=" + Duid.parse(OWN) + " link=2001:db8:b::")
        .containsPattern(
            " options=none revision=[1-9][0-9]* bindings=1 octets=[1-9][0-9]* ms=[0-9]+ ")
        .endsWith("outcome=answered");
    assertThat(lines.list.get(1).getFormattedMessage()).endsWith("outcome=empty");
    assertThat(lines.list.get(2).getFormattedMessage())
        .contains(" type=9 ", " outcome=refused status=\"UnknownQueryType(7)");
  }
}
