package bindery.leasequery.stats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import bindery.model.Ipv6Address;
import bindery.query.LastQueryRule;
import bindery.query.QueryStoreFixture;
import bindery.v1.RequestorQuery;
import bindery.wire.ActiveQuery;
import bindery.wire.Incoming;
import bindery.wire.LeaseQuery;
import bindery.wire.Status;
import bindery.wire.StatusCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the table of each requestor's last query. */
final class LastQueriesTest {
  private final LastQueries table = new LastQueries();

  private static RequestorQuery query(int requestor) {
    return RequestorQuery.newBuilder().setRequestor("r" + requestor).build();
  }

  private void record(int requestor) throws IOException {
    table.record(
        InetAddress.getByAddress(ByteBuffer.allocate(4).putInt(requestor).array()),
        () -> query(requestor),
        0);
  }

  @Test
  void record_beyondTheLimit_forgetsTheRequestorThatWasIdleLongest() throws IOException {
    for (int i = 0; i < LastQueries.REQUESTORS_MAX; i++) {
      record(i);
    }
    record(0);
    record(-1);

    assertThat(table.list())
        .hasSize(LastQueries.REQUESTORS_MAX)
        .startsWith(query(2))
        .endsWith(query(0), query(-1));
  }

  @Test
  void audit_queriesFromTwoPortsOfOneAddress_keepsTheLast() throws IOException {
    InetAddress relay = InetAddress.getByName("2001:db8::9");
    Incoming query =
        new Incoming.Query(
            LeaseQuery.byLink(1, QueryStoreFixture.client(1), Ipv6Address.parse("2001:db8:a::1")));

    QueryAudit.of(Transport.UDP, new InetSocketAddress(relay, 547), query)
        .logUnanswered(table, QueryOutcome.UNANSWERED);
    assertThat(table.list()).extracting(RequestorQuery::getTransport).containsExactly("udp");
    QueryAudit.of(Transport.TCP, new InetSocketAddress(relay, 4_000), query)
        .log(table, 1, 107, 9_000, 5_000_000, QueryOutcome.CUT_OFF, Status.SUCCESS);

    assertThat(table.list())
        .map(last -> last.toBuilder().clearEndMillis().build())
        .containsExactly(
            RequestorQuery.newBuilder()
                .setRequestor("2001:db8::9")
                .setTransport("tcp")
                .setQuery("link 2001:db8:a::1")
                .setBindings(107)
                .setDurationMillis(5)
                .setOutcome("cut_off")
                .build());
  }

  private static QueryAudit byLink(String link) {
    return QueryAudit.of(
        Transport.TCP,
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 4_000),
        new Incoming.Query(
            LeaseQuery.byLink(1, QueryStoreFixture.client(1), Ipv6Address.parse(link))));
  }

  private void refuse(String link, StatusCode code) {
    byLink(link).log(table, 1, 0, 0, 0, QueryOutcome.REFUSED, new Status(code, "text"));
  }

  private void assertRow(String outcome, String query, String... refusedLinks) {
    assertThat(table.list())
        .extracting(
            RequestorQuery::getOutcome,
            RequestorQuery::getQuery,
            RequestorQuery::getRefusedLinksList)
        .containsExactly(tuple(outcome, query, List.of(refusedLinks)));
  }

  @Test
  void notConfigured_doesNotHideARecentAnswer_butOtherRefusalsDo() {
    byLink("2001:db8:a::1").log(table, 1, 5, 0, 0, QueryOutcome.ANSWERED, Status.SUCCESS);
    refuse("2001:db8:ff::7", StatusCode.NOT_CONFIGURED);
    assertRow("answered", "link 2001:db8:a::1", "2001:db8:ff::7");

    refuse("2001:db8:b::1", StatusCode.NOT_ALLOWED);
    assertRow("refused", "link 2001:db8:b::1", "2001:db8:ff::7");
  }

  @Test
  void notConfigured_isShownUntilASubscriptionRuns() {
    refuse("2001:db8:ff::7", StatusCode.NOT_CONFIGURED);
    assertRow("refused", "link 2001:db8:ff::7", "2001:db8:ff::7");

    byLink("2001:db8:a::1").recordProgress(table);
    refuse("2001:db8:ff::7", StatusCode.NOT_CONFIGURED);
    assertRow("answered", "link 2001:db8:a::1", "2001:db8:ff::7");
  }

  private static QueryAudit subscription() {
    return QueryAudit.of(
        Transport.TCP,
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 4_001),
        new Incoming.Active(ActiveQuery.ofAll(1, QueryStoreFixture.client(1))));
  }

  @Test
  void subscription_whoseConnectionIsFoundClosedAfterAReboot_doesNotHideTheNewAnswer() {
    QueryAudit old = subscription();
    old.recordProgress(table);
    byLink("2001:db8:a::1").log(table, 1, 5, 0, 0, QueryOutcome.ANSWERED, Status.SUCCESS);
    old.log(table, 1, 0, 0, 0, QueryOutcome.CUT_OFF, Status.SUCCESS);

    assertRow("answered", "link 2001:db8:a::1");
  }

  @Test
  void subscription_thatIsNeverServedOrIsTerminated_isShown() {
    subscription().logUnanswered(table, QueryOutcome.CUT_OFF);
    assertRow("cut_off", "active all");

    QueryAudit served = subscription();
    served.recordProgress(table);
    served.log(table, 1, 0, 0, 0, QueryOutcome.TERMINATED, Status.SUCCESS);
    assertRow("terminated", "active all");
  }

  @Test
  void notConfigured_longAfterTheLastAnswer_isShown() {
    table.record(InetAddress.getLoopbackAddress(), () -> query(1), 100);
    refuse("2001:db8:a::1", StatusCode.NOT_CONFIGURED);

    assertRow("refused", "link 2001:db8:a::1", "2001:db8:a::1");
  }

  @Test
  void refusedLinks_areTheNewest() {
    for (int i = 1; i <= 20; i++) {
      refuse("2001:db8::" + i, StatusCode.NOT_CONFIGURED);
    }

    assertThat(table.list().get(0).getRefusedLinksList())
        .hasSize(LastQueryRule.REFUSED_LINKS_MAX)
        .startsWith("2001:db8::20");
  }

  @Test
  void failedQuery_keepsTheTimeOfTheLastAnswerOrActiveMessage() {
    InetAddress relay = InetAddress.getLoopbackAddress();
    table.record(relay, () -> query(1), 100);
    table.record(relay, () -> query(2), 0);
    assertThat(table.list()).containsExactly(query(2).toBuilder().setAnsweredMillis(100).build());

    table.recordProgress(relay, () -> query(3), 200);
    assertThat(table.list()).containsExactly(query(2).toBuilder().setAnsweredMillis(200).build());
  }
}
