package bindery.leasequery;

import static bindery.leasequery.RawRequestor.query;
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
import bindery.query.QueryStoreFixture;
import bindery.store.ReadPoint;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests that every query is written to the audit log, whatever its outcome. */
final class QueryAuditTest {
  private static final String ANY = "00000000000000000000000000000000";
  private static final String LINK = "20010db8000a00000000000000000000";
  private static final String ON_A = "20010db8000a00000000000000000001";

  private final Queue<String> lines = new ConcurrentLinkedQueue<>();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          lines.add(event.getFormattedMessage());
        }
      };
  private final Logger audit = (Logger) LoggerFactory.getLogger("bindery.audit");
  private final CompletableFuture<ReadPoint> point = new CompletableFuture<>();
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
    fixture.udp = options(false, 2, 1, 500);
    audit.setLevel(Level.INFO);
    appender.start();
    audit.addAppender(appender);
  }

  @AfterEach
  void close() {
    audit.detachAppender(appender);
    fixture.close();
    store.close();
  }

  private static String byLink(int transactionId) {
    return query(transactionId, 4, LINK, "");
  }

  private void startWithBlockedBarriers() throws IOException {
    fixture.barrier = () -> point;
    fixture.start();
  }

  private void releaseBarriers() {
    store.barrier().thenAccept(point::complete);
  }

  private void awaitLine(String id, String outcome) {
    await()
        .untilAsserted(
            () ->
                assertThat(lines)
                    .filteredOn(line -> line.contains(" xid=" + id + " "))
                    .singleElement()
                    .asString()
                    .contains(" type=")
                    .endsWith(" outcome=" + outcome));
  }

  // The server notices the reset when it writes the first answer.
  @Test
  void deferredQuery_connectionReset_isCutOff() throws IOException {
    fixture.maxQueriesPerRequestor = 1;
    startWithBlockedBarriers();
    RawRequestor requestor = fixture.connect().send(byLink(1) + byLink(2));
    await().until(() -> fixture.stats().deferredQueries.get() == 1);
    requestor.reset();
    releaseBarriers();

    awaitLine("000001", "cut_off");
    awaitLine("000002", "cut_off");
    assertThat(fixture.stats().queries(Transport.TCP, 4, QueryOutcome.CUT_OFF).get()).isEqualTo(2);
  }

  // V-23
  @Test
  void transactionId_stillOutstanding_isLoggedAsDiscarded() throws IOException {
    startWithBlockedBarriers();
    try (RawRequestor requestor = fixture.connect()) {
      requestor.send(byLink(1) + byLink(1));
      awaitLine("000001", "discarded");
      releaseBarriers();
      assertThat(requestor.readAll()).hasSize(3);
      assertThat(fixture.stats().queries(Transport.TCP, 4, QueryOutcome.DISCARDED).get())
          .isEqualTo(1);
    }
    await().until(() -> lines.size() == 2);
  }

  @Test
  void datagram_overALimit_isUnanswered() throws IOException {
    fixture.requestors = List.of(RequestorRule.of("127.0.0.0/8"));
    startWithBlockedBarriers();
    var server = fixture.server().udpAddress().orElseThrow();
    try (RawUdpRequestor one = RawUdpRequestor.connect(fixture);
        RawUdpRequestor two = RawUdpRequestor.from("127.0.0.2", server);
        RawUdpRequestor three = RawUdpRequestor.from("127.0.0.3", server)) {
      one.send(byAddress(1, ANY, ON_A)).send(byAddress(2, ANY, ON_A));
      awaitLine("000002", "unanswered"); // over the per-requestor limit
      two.send(byAddress(3, ANY, ON_A));
      await().until(() -> fixture.stats().udpQueries.get() == 2);
      three.send(byAddress(4, ANY, ON_A));
      awaitLine("000004", "unanswered"); // over the total limit
      assertThat(fixture.stats().queries(Transport.UDP, 1, QueryOutcome.UNANSWERED).get())
          .isEqualTo(2);
      releaseBarriers();

      assertThat(one.read().has(45)).isTrue();
      assertThat(two.read().has(45)).isTrue();
      awaitLine("000001", "answered");
      awaitLine("000003", "answered");
    }
  }

  @Test
  void datagram_clientLinksReply_logsZeroBindings() throws IOException {
    fixture.start();
    try (RawUdpRequestor requestor = RawUdpRequestor.connect(fixture)) {
      assertThat(requestor.send(byClient(1, ANY, 2)).read().has(48)).isTrue();
      awaitLine("000001", "answered");
      assertThat(lines).singleElement().asString().contains(" bindings=0 ");
      assertThat(requestor.send(byClient(2, ANY, 1)).read().has(45)).isTrue();
      awaitLine("000002", "answered");
      assertThat(lines).last().asString().contains(" bindings=1 ");
    }
  }
}
