package bindery.query;

import static bindery.query.QueryStoreFixture.NOW;
import static bindery.query.QueryStoreFixture.address;
import static bindery.query.QueryStoreFixture.delegated;
import static bindery.query.QueryStoreFixture.exchange;
import static bindery.query.QueryStoreFixture.hex;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Exchange;
import bindery.model.Bytes;
import bindery.store.ReadPoint;
import bindery.wire.Incoming;
import bindery.wire.QueryDecoder;
import bindery.wire.WireVectors;
import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a populated store answers the query test vectors with exactly the reply test vectors.
 */
final class VectorAnswerTest {
  private static final ByteString FIRST = hex("0003000102005e20000b");
  private static final ByteString SECOND = hex("00010001180c2f4002005e20000c");
  private static final ByteString RELAY = ByteString.copyFrom(WireVectors.RELAY.octets().toArray());
  private static final String RELAY_DATA =
      "20010db800ff00000000000000000001"
          + "0c00"
          + "20010db8000a00000000000000001000"
          + "fe8000000000000000005efffe20000b"
          + "0012000867652d302f302f31"
          + "0025000c000000096d6f64656d2d3137"
          + "0035000a0003000102005e1000aa";
  private static final long SECOND_CLTT = NOW + 10;
  private static final long QUERY_TIME = SECOND_CLTT + 4_000;
  private static final long FIRST_CLTT = QUERY_TIME - 120;

  private QueryStoreFixture store;

  @BeforeEach
  void open(@TempDir Path directory) {
    store =
        QueryStoreFixture.open(directory)
            .link("one", List.of("2001:db8:1::/64"), List.of())
            .link("two", List.of("2001:db8:2::/64"), List.of())
            .link("empty", List.of("2001:db8:a::/64"), List.of());
  }

  @AfterEach
  void close() {
    store.close();
  }

  private static Exchange.Builder exchangeOf(ByteString client, String link, long cltt) {
    return exchange(1, link).setClient(client).setCltt(cltt);
  }

  private Bytes answer(String query) {
    AnswerFactory answers =
        new AnswerFactory(
            new ReadGate(
                store::barrier,
                ReadMode.LINEARIZABLE,
                store::view,
                Runnable::run,
                () -> 0,
                () -> 0),
            store::view,
            Runnable::run,
            () -> 0,
            Duration.ofSeconds(5),
            Set.of(),
            failure -> {
              throw new AssertionError(failure);
            });
    assertThat(answers.loadServerId()).contains(WireVectors.SERVER);
    Incoming incoming = QueryDecoder.decode(WireVectors.message(query), WireVectors.SERVER);
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    byte[] page = new byte[Answer.PAGE_BYTES_MIN];
    try (Answer answer =
        answers.start(
            ((Incoming.Query) incoming).query(),
            QueryScope.ALL,
            new ReadPoint(0, QUERY_TIME * 1_000, 0))) {
      while (!answer.hasEnded()) {
        all.write(page, 0, answer.fill(page));
      }
    }
    return Bytes.of(all.toByteArray());
  }

  // Q1 gets R1, R2 and R3: two clients of a relay, of which the second has since renewed directly.
  @Test
  void byRelayId_twoClients_isReplyDataDone() {
    store
        .feed(
            exchangeOf(SECOND, "two", NOW)
                .setRelayed(true)
                .addRelayIds(RELAY)
                .addLeases(delegated("2001:db8:100:100::/56", 3_600, 7_200)))
        .at(SECOND_CLTT)
        .feed(
            exchangeOf(SECOND, "two", SECOND_CLTT)
                .addLeases(
                    delegated("2001:db8:100:100::/56", 3_600, 7_200).toBuilder()
                        .setGranted(SECOND_CLTT)))
        .at(FIRST_CLTT)
        .feed(
            exchangeOf(FIRST, "one", FIRST_CLTT)
                .setRelayed(true)
                .addRelayIds(RELAY)
                .setRelayData(hex(RELAY_DATA))
                .addLeases(
                    address("2001:db8:a::10", 1_800, 3_600).toBuilder().setGranted(FIRST_CLTT))
                .addLeases(
                    delegated("2001:db8:100::/56", 1_800, 3_600).toBuilder()
                        .setGranted(FIRST_CLTT)));

    assertThat(answer("Q1"))
        .isEqualTo(
            Bytes.parseHex(
                "" + WireVectors.frame("R1") + WireVectors.frame("R2") + WireVectors.frame("R3")));
  }

  // Q2 gets only R4: the link is known but has no clients.
  @Test
  void byLink_noClients_getsEmptyReply() {
    store.feed(exchangeOf(FIRST, "one", NOW).addLeases(address("2001:db8:1::10", 1_800, 3_600)));

    assertThat(answer("Q2")).isEqualTo(WireVectors.frame("R4"));
  }
}
