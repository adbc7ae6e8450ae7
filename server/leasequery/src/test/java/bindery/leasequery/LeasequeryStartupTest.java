package bindery.leasequery;

import static bindery.leasequery.RawRequestor.REPLY;
import static bindery.leasequery.RawRequestor.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.leasequery.RawRequestor.Message;
import bindery.leasequery.udp.UdpOptions;
import bindery.query.QueryStoreFixture;
import java.io.IOException;
import java.net.ConnectException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the leasequery server before it can answer: an unfed store, no cluster DUID, no quorum, or
 * an unavailable port.
 */
final class LeasequeryStartupTest {
  private static final String LINK = "20010db8000a00000000000000001234";

  // V-26, S-12: a store that was never fed returns no data, and the status gives the reason.
  @ParameterizedTest
  @CsvSource({
    "1, 00050018" + LINK + "0000000000000000",
    "2, 0001000a0003000102005e000001",
    "3, 0035000a0003000102005e1000aa",
    "4, ''",
    "5, 0025000c000000096d6f64656d2d3137"
  })
  void query_neverFed_isTerminatedAndTheConnectionClosed(
      int type, String options, @TempDir Path directory) throws IOException {
    try (QueryStoreFixture store = QueryStoreFixture.neverFed(directory);
        LeasequeryFixture fixture = new LeasequeryFixture(store).start();
        RawRequestor requestor = fixture.connect()) {
      requestor.send(query(1, type, LINK, options));

      List<Message> all = requestor.readAll();
      assertThat(all).hasSize(1);
      assertThat(all.get(0).type()).isEqualTo(REPLY);
      assertThat(all.get(0).status()).isEqualTo(11);
      assertThat(all.get(0).statusText()).contains("no bindings have been received");
      assertThat(all.get(0).data(2)).isEqualTo(QueryStoreFixture.SERVER.toString());
    }
  }

  @Test
  void start_duringLogReplay_listensOnlyAfterIt(@TempDir Path directory) throws IOException {
    try (QueryStoreFixture store = QueryStoreFixture.neverFed(directory);
        LeasequeryFixture fixture = new LeasequeryFixture(store)) {
      CompletableFuture<Boolean> replayed = new CompletableFuture<>();
      fixture.replayed = replayed;
      fixture.startAsync();
      await().during(Duration.ofMillis(500)).until(() -> !fixture.server().isListening());

      replayed.complete(true);
      fixture.awaitListening();
    }
  }

  // S-31: a reply needs the cluster's DUID, so no connection is accepted without it.
  @Test
  void start_withoutClusterDuid_refusesConnectionsUntilBootstrap(@TempDir Path directory)
      throws IOException {
    try (QueryStoreFixture store = QueryStoreFixture.withoutIdentity(directory);
        LeasequeryFixture fixture = new LeasequeryFixture(store).startAsync()) {
      await().until(() -> fixture.barrierCount() > 1);
      assertThatThrownBy(fixture::connect).isInstanceOf(ConnectException.class);

      store.bootstrap();
      fixture.awaitListening();
      try (RawRequestor requestor = fixture.connect()) {
        assertThat(requestor.send(query(1, 4, LINK, "")).readAll()).hasSize(1);
      }
    }
  }

  @Test
  void start_withoutQuorum_listensOnlyAfterFirstBarrier(@TempDir Path directory)
      throws IOException {
    AtomicBoolean hasQuorum = new AtomicBoolean();
    try (QueryStoreFixture store = QueryStoreFixture.neverFed(directory)) {
      LeasequeryFixture fixture = new LeasequeryFixture(store);
      fixture.firstBarrier =
          () ->
              hasQuorum.get()
                  ? store.barrier()
                  : CompletableFuture.failedStage(new IllegalStateException("no leader"));
      fixture.barrier = () -> CompletableFuture.failedStage(new IllegalStateException("no leader"));
      try (LeasequeryFixture started = fixture.startAsync()) {
        await().until(() -> started.barrierCount() > 1);
        assertThatThrownBy(started::connect).isInstanceOf(ConnectException.class);

        hasQuorum.set(true);
        started.awaitListening();
        // The quorum is lost again, so a query gets QueryTerminated.
        try (RawRequestor requestor = started.connect()) {
          List<Message> all = requestor.send(query(1, 4, LINK, "")).readAll();
          assertThat(all).extracting(Message::status).containsExactly(11);
        }
      }
    }
  }

  // S-01
  @Test
  void reserve_addressInUse_namesPortAndOption(@TempDir Path directory) throws IOException {
    try (QueryStoreFixture store = QueryStoreFixture.neverFed(directory);
        LeasequeryFixture fixture = new LeasequeryFixture(store).start()) {
      LeasequeryOptions same = fixture.options(fixture.address());

      assertThatThrownBy(() -> LeasequeryPorts.reserve(same))
          .isInstanceOf(IOException.class)
          .hasMessageContaining(String.valueOf(fixture.address().getPort()))
          .hasMessageContaining("leasequery.listen");
    }
  }

  @Test
  void listen_portTakenSinceStartup_namesPortAndOption(@TempDir Path directory) throws IOException {
    try (QueryStoreFixture store = QueryStoreFixture.withoutIdentity(directory)) {
      LeasequeryFixture fixture = new LeasequeryFixture(store);
      fixture.udp =
          Optional.of(
              new UdpOptions(
                  new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), false, 1, 1, 1));
      try (LeasequeryFixture started = fixture.startAsync();
          DatagramSocket other = new DatagramSocket(started.server().udpAddress().orElseThrow())) {
        store.bootstrap();

        assertThatThrownBy(started::awaitListening)
            .hasMessageContaining("cannot listen for leasequery on")
            .hasMessageContaining(String.valueOf(other.getLocalPort()))
            .hasMessageContaining("leasequery.udp-listen");
        assertThat(started.server().isListening()).isFalse();
      }
    }
  }

  // T-21
  @Test
  void bindFailure_permissionDenied_namesTheCapability() {
    assertThat(
            LeasequeryPorts.bindFailure(
                InetSocketAddress.createUnresolved("::1", 547),
                LeasequeryPorts.Kind.PLAIN,
                new SocketException("Permission denied")))
        .contains("547")
        .contains("CAP_NET_BIND_SERVICE")
        .contains("leasequery.listen");
  }
}
