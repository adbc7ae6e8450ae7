package bindery.leasequery;

import static bindery.query.QueryStoreFixture.address;
import static bindery.query.QueryStoreFixture.client;
import static bindery.query.QueryStoreFixture.exchange;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.leasequery.RawRequestor.Message;
import bindery.leasequery.stats.LeasequeryStats;
import bindery.query.QueryStoreFixture;
import bindery.store.ReadPoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which queries share a read barrier, and that each gets its own answer. */
final class QueryBatchTest {
  private static final String ANY = "00000000000000000000000000000000";
  private static final int CLIENTS = 9;

  private final QueryStoreFixture store;
  private final LeasequeryFixture fixture;
  private final List<CompletableFuture<ReadPoint>> barriers = new CopyOnWriteArrayList<>();
  // Holds the event loop in the first barrier, so that further queries collect in the socket.
  private final CompletableFuture<Boolean> allSent = new CompletableFuture<>();

  QueryBatchTest(@TempDir Path directory) throws IOException {
    store = QueryStoreFixture.open(directory).link("a", List.of("2001:db8:a::/64"), List.of());
    for (int i = 1; i <= CLIENTS; i++) {
      store.feed(exchange(i, "a").addLeases(address("2001:db8:a::" + i, 3_600, 7_200)));
    }
    fixture = new LeasequeryFixture(store);
    fixture.udp = RawUdpRequestor.options(false, 256, 64, 500);
    fixture.barrier =
        () -> {
          CompletableFuture<ReadPoint> barrier = new CompletableFuture<>();
          barriers.add(barrier);
          allSent.join();
          return barrier;
        };
    fixture.start();
  }

  @AfterEach
  void close() {
    allSent.complete(true);
    fixture.close();
    store.close();
  }

  private CompletableFuture<ReadPoint> awaitBarrier(int index) {
    await().until(() -> barriers.size() > index);
    return barriers.get(index);
  }

  private void passBarrier(int index) {
    awaitBarrier(index).complete(store.barrier().toCompletableFuture().join());
  }

  private static void assertAnswers(Message reply, int client) {
    assertThat(reply.transactionId()).isEqualTo(client);
    assertThat(reply.clientOptions(1)).containsExactly(client(client).octets().hex());
  }

  private static String tcpQueries(int first, int last) {
    return IntStream.rangeClosed(first, last)
        .mapToObj(
            i -> RawRequestor.query(i, 2, ANY, RawRequestor.option(1, client(i).octets().hex())))
        .collect(Collectors.joining());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void udp_queriesThatArriveDuringABarrier_shareTheNext(boolean hasQuorum) throws IOException {
    try (RawUdpRequestor requestor = RawUdpRequestor.connect(fixture)) {
      requestor.send(RawUdpRequestor.byClient(1, ANY, 1));
      await().until(() -> barriers.size() == 1);
      for (int i = 2; i <= CLIENTS; i++) {
        requestor.send(RawUdpRequestor.byClient(i, ANY, i));
      }
      allSent.complete(true);
      passBarrier(0);
      assertAnswers(requestor.read(), 1);
      assertThat(requestor.isSilent()).isTrue();

      if (hasQuorum) {
        passBarrier(1);
      } else {
        awaitBarrier(1).completeExceptionally(new IllegalStateException("no leader"));
      }

      for (int i = 2; i <= CLIENTS; i++) {
        if (hasQuorum) {
          assertAnswers(requestor.read(), i);
        } else {
          assertThat(requestor.read().statusText()).contains("no leader");
        }
      }
      assertThat(barriers).hasSize(2);
      assertThat(fixture.stats().udpQueries).hasValue(0);
    }
  }

  @Test
  void udp_datagramsExceedTheReadBuffer_areAllAnswered() throws IOException {
    String padding = RawRequestor.option(65_000, "00".repeat(45_000));
    try (RawUdpRequestor requestor = RawUdpRequestor.connect(fixture)) {
      requestor.send(RawUdpRequestor.byClient(1, ANY, 1));
      await().until(() -> barriers.size() == 1);
      for (int i = 2; i <= 4; i++) {
        requestor.send(RawUdpRequestor.byClient(i, ANY, i) + padding);
      }
      allSent.complete(true);

      for (int i = 1; i <= 4; i++) {
        passBarrier(i / 2);
        assertAnswers(requestor.read(), i);
      }
    }
  }

  @Test
  void tcp_pipelinedQueries_shareABarrierBeyondTheConnectionsLimit() throws IOException {
    allSent.complete(true);
    try (RawRequestor requestor = fixture.connect()) {
      requestor.send(tcpQueries(1, CLIENTS));

      passBarrier(0);

      for (int i = 1; i <= CLIENTS; i++) {
        assertAnswers(requestor.readAnswer().get(0), i);
      }
      assertThat(barriers).hasSize(1);
    }
  }

  @ParameterizedTest(name = "only its last byte is late: {0}")
  @ValueSource(booleans = {true, false})
  void tcp_queryThatArrivesAfterTheBarrierBegan_needsAnother(boolean isSplit) throws IOException {
    allSent.complete(true);
    String late = tcpQueries(CLIENTS, CLIENTS);
    int split = isSplit ? late.length() - 2 : 0;
    try (RawRequestor requestor = fixture.connect()) {
      requestor.send(tcpQueries(1, CLIENTS - 1) + late.substring(0, split));
      await().until(() -> barriers.size() == 1);
      requestor.send(late.substring(split));
      passBarrier(0);
      for (int i = 1; i < CLIENTS; i++) {
        assertAnswers(requestor.readAnswer().get(0), i);
      }

      awaitBarrier(1).completeExceptionally(new IllegalStateException("no leader"));

      assertThat(requestor.readAnswer().get(0).statusText()).contains("no leader");
    }
  }

  @Test
  void tcp_resetDuringTheBarrier_releasesTheWholeBatch() throws IOException {
    allSent.complete(true);
    try (RawRequestor requestor = fixture.connect()) {
      requestor.send(tcpQueries(1, 4));
      await().until(() -> barriers.size() == 1);
      requestor.reset();
    }
    passBarrier(0);

    LeasequeryStats stats = fixture.stats();
    await().until(() -> stats.connectionsOpen.get() == 0);
    assertThat(stats.answers).isEmpty();
    assertThat(List.of(stats.slotsUsed, stats.snapshotsPinned, stats.outputBytes))
        .allSatisfy(gauge -> assertThat(gauge).hasValue(0));
  }
}
