package bindery.leasequery.stats;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.Ipv6Address;
import bindery.query.QueryStoreFixture;
import bindery.v1.RequestorQuery;
import bindery.wire.Incoming;
import bindery.wire.LeaseQuery;
import bindery.wire.Status;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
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
