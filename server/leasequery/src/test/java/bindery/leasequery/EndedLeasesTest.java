package bindery.leasequery;

import static bindery.leasequery.RawRequestor.option;
import static bindery.leasequery.RawRequestor.query;
import static bindery.query.QueryStoreFixture.NOW;
import static bindery.query.QueryStoreFixture.address;
import static bindery.query.QueryStoreFixture.exchange;
import static bindery.query.QueryStoreFixture.hex;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.leasequery.RawRequestor.Message;
import bindery.leasequery.admission.LeasequeryLimits;
import bindery.log.v1.Exchange;
import bindery.log.v1.Lease;
import bindery.query.QueryStoreFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that released and expired leases are omitted from every page of an answer (S-41, S-42). */
final class EndedLeasesTest {
  private static final int CLIENTS = 1_500;
  private static final String ANY = "00000000000000000000000000000000";
  private static final String LINK = "20010db8000a00000000000000000000";
  private static final String RELAY = "0003000102005e1000aa";
  private static final String REMOTE = "000000096d6f64656d2d3137";

  private static Lease lease(int client, int valid) {
    return address("2001:db8:a::" + Integer.toHexString(client), valid, valid);
  }

  private static Exchange.Builder relayedExchange(int client) {
    return exchange(client, "a")
        .setRelayed(true)
        .addRelayIds(hex(RELAY))
        .addRemoteIds(hex(REMOTE))
        .setOptions(hex("002700c8" + "aa".repeat(200)));
  }

  private static Exchange.Builder released(int client) {
    return relayedExchange(client)
        .setCltt(NOW + 1)
        .addLeases(
            lease(client, 7_200).toBuilder()
                .setOperation(Lease.Operation.END)
                .setEndReason(Lease.EndReason.RELEASED));
  }

  private static QueryStoreFixture feed(Path directory, int endedInterval, boolean isReleased) {
    QueryStoreFixture store =
        QueryStoreFixture.open(directory).link("a", List.of("2001:db8:a::/64"), List.of());
    List<Exchange.Builder> exchanges = new ArrayList<>();
    for (int i = 1; i <= CLIENTS; i++) {
      boolean isEnding = i % endedInterval == 0;
      exchanges.add(relayedExchange(i).addLeases(lease(i, isEnding && !isReleased ? 10 : 7_200)));
      if (isEnding && isReleased) {
        exchanges.add(released(i));
      }
    }
    store.feed(exchanges.toArray(new Exchange.Builder[0]));
    return store.at(NOW + 100).tick();
  }

  private static List<String> clients(List<Message> answer) {
    return answer.stream()
        .filter(m -> m.has(45))
        .map(m -> m.clientOptions(1).get(0))
        .sorted()
        .toList();
  }

  private static List<String> expected(int endedInterval) {
    return IntStream.rangeClosed(1, CLIENTS)
        .filter(i -> i % endedInterval != 0)
        .mapToObj(i -> QueryStoreFixture.client(i).toString())
        .sorted()
        .toList();
  }

  @ParameterizedTest(name = "type {0}, every {3}th ended, released {4}")
  @CsvSource({
    "3, " + ANY + ", 0035000a" + RELAY + ", 4, true",
    "3, " + ANY + ", 0035000a" + RELAY + ", 4, false",
    "4, " + LINK + ", '', 4, true",
    "4, " + LINK + ", '', 4, false",
    "5, " + ANY + ", 0025000c" + REMOTE + ", 4, false",
    "3, " + ANY + ", 0035000a" + RELAY + ", 2, false",
    "3, " + ANY + ", 0035000a" + RELAY + ", 1499, false"
  })
  void query_manyPagesWithEndedLeases_returnsOnlyLiveLeases(
      int type,
      String link,
      String key,
      int endedInterval,
      boolean isReleased,
      @TempDir Path directory)
      throws IOException {
    try (QueryStoreFixture store = feed(directory, endedInterval, isReleased);
        LeasequeryFixture fixture = new LeasequeryFixture(store)) {
      fixture.pageBytes = LeasequeryLimits.PAGE_BYTES_MIN; // forces several pages
      fixture.start();
      try (RawRequestor requestor = fixture.connect()) {
        List<Message> answer =
            requestor.send(query(1, type, link, key + option(6, "0027"))).readAnswer();

        assertThat(clients(answer)).isEqualTo(expected(endedInterval));
        assertThat(fixture.stats().bytesSent.get())
            .isGreaterThan(2L * LeasequeryLimits.PAGE_BYTES_MIN);
        assertThat(answer)
            .allSatisfy(
                m -> assertThat(m.has(45) ? m.clientOptions(5) : List.of("none")).hasSize(1));
      }
    }
  }

  // If all leases have ended, the answer is a REPLY without a status (S-43).
  @Test
  void query_allEnded_getsEmptyReply(@TempDir Path directory) throws IOException {
    try (QueryStoreFixture store = feed(directory, 1, false);
        LeasequeryFixture fixture = new LeasequeryFixture(store).start();
        RawRequestor requestor = fixture.connect()) {
      List<Message> answer = requestor.send(query(1, 4, LINK, "")).halfClose().readAll();

      assertThat(answer).singleElement().satisfies(m -> assertThat(m.has(13)).isFalse());
      assertThat(answer.get(0).has(45)).isFalse();
    }
  }
}
