package bindery.watch;

import static bindery.query.QueryStoreFixture.NOW;
import static bindery.query.QueryStoreFixture.address;
import static bindery.query.QueryStoreFixture.exchange;
import static bindery.query.QueryStoreFixture.hex;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.log.v1.Lease;
import bindery.query.ClockedServer;
import bindery.query.QueryStoreFixture;
import bindery.v1.LeaseChange;
import bindery.v1.WatchGrpc;
import bindery.v1.WatchRequest;
import bindery.v1.WatchResponse;
import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests bindery.v1.Watch through a real gRPC client. */
final class WatchServiceTest {
  private static final String RELAY = "0003000102005e1000aa";

  private static final ByteString HARDWARE = hex("02005e100001");
  private static final byte[] CLIENT = QueryStoreFixture.client(1).octets().toArray();
  private static final int WINDOW_BYTES = 65_535;
  private static final Duration LONG = Duration.ofMinutes(10);

  private QueryStoreFixture store;
  private WatchService service;
  private Server server;
  private ManagedChannel channel;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    store =
        QueryStoreFixture.open(directory)
            .link("a", List.of("2001:db8:a::/64"), List.of())
            .feed(
                exchange(1, "a")
                    .setRelayed(true)
                    .addRelayIds(hex(RELAY))
                    .setHardwareAddress(HARDWARE)
                    .addLeases(
                        address("2001:db8:a::1", 3_600, 7_200).toBuilder()
                            .setHostname("cpe1")
                            .setPoolId(7)));
    serve(WatchTimeouts.DEFAULTS);
  }

  private void serve(WatchTimeouts timeouts) throws IOException {
    service = new WatchService(store.changes(), store::view, timeouts);
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(service)
            .build()
            .start();
    channel =
        NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
            .usePlaintext()
            .flowControlWindow(WINDOW_BYTES)
            .build();
  }

  private void stop() {
    channel.shutdownNow();
    server.shutdownNow();
    service.close();
  }

  @AfterEach
  void close() {
    stop();
    store.close();
  }

  private Iterator<WatchResponse> watch(WatchRequest.Builder request) {
    return WatchGrpc.newBlockingStub(channel).watch(request.build());
  }

  private static WatchRequest.Builder byRelayId() {
    return WatchRequest.newBuilder().setRelayId(hex(RELAY));
  }

  private static WatchResponse next(Iterator<WatchResponse> responses) {
    WatchResponse response = responses.next();
    while (response.getChangesCount() == 0 && !response.getHeldTold()) {
      response = responses.next();
    }
    return response;
  }

  @Test
  void watch_withHeld_sendsCurrentLeasesThenChanges() {
    Iterator<WatchResponse> responses = watch(byRelayId().setHeld(true));

    WatchResponse snapshot = next(responses);
    assertThat(snapshot.getHeldTold()).isTrue();
    assertThat(snapshot.getChangesList()).hasSize(1);
    LeaseChange first = snapshot.getChanges(0);
    assertThat(first.hasWas()).isFalse();
    assertThat(first.getIs().getLink()).isEqualTo("a");
    assertThat(first.getIs().getValidEnd()).isEqualTo(NOW + 7_200);
    assertThat(first.getIs().getRelayIdsList()).containsExactly(hex(RELAY));
    assertThat(first.getIs().getHostname()).isEqualTo("cpe1");
    assertThat(first.getIs().getPoolId()).isEqualTo(7);
    assertThat(first.getIs().getHardwareAddress()).isEqualTo(HARDWARE);

    store
        .at(NOW + 10)
        .feed(exchange(2, "a").setCltt(NOW + 9).addLeases(address("2001:db8:a::2", 60, 120)))
        .feed(
            exchange(1, "a")
                .setCltt(NOW + 9)
                .addLeases(
                    address("2001:db8:a::1", 3_600, 7_200).toBuilder()
                        .setOperation(Lease.Operation.END)
                        .setEndReason(Lease.EndReason.RELEASED)));
    WatchResponse change = next(responses);
    assertThat(change.getChangesList()).hasSize(1); // the other client has no relay
    assertThat(change.getChanges(0).getWas()).isEqualTo(first.getIs());
    assertThat(change.getChanges(0).hasIs()).isFalse();
    assertThat(change.getRevision()).isGreaterThan(snapshot.getRevision());
  }

  @Test
  void watch_afterAnOutage_sendsLeasesInDoubt_andEndsWhenTheServerReports() {
    ClockedServer kea = new ClockedServer(store, "b", NOW);
    kea.grant(1, 300);
    kea.advance(600);
    store.at(NOW + 600).tick();
    Iterator<WatchResponse> responses = watch(WatchRequest.newBuilder().setLink("b").setHeld(true));
    assertThat(next(responses).getChanges(0).getIs().getValidEnd()).isEqualTo(NOW + 900);

    store.at(NOW + 601);
    kea.grant(2, 300);

    assertThatThrownBy(() -> next(responses)).hasMessageContaining("OUT_OF_RANGE: compacted");
  }

  @Test
  void watch_clientMovesToOtherRelay_reportsOldAndNewState() {
    ByteString other = hex("0003000102005e1000ab");
    Iterator<WatchResponse> responses = watch(byRelayId().setHeld(true));
    next(responses);
    store
        .at(NOW + 10)
        .feed(
            exchange(1, "a")
                .setCltt(NOW + 9)
                .setRelayed(true)
                .addRelayIds(other)
                .addLeases(address("2001:db8:a::1", 3_600, 7_200)));

    LeaseChange moved = next(responses).getChanges(0);

    assertThat(moved.getWas().getRelayIdsList()).containsExactly(hex(RELAY));
    assertThat(moved.getIs().getRelayIdsList()).containsExactly(other);
  }

  @Test
  void watch_aboveStreamLimit_isRefusedUntilOneCloses() {
    List<Context.CancellableContext> calls = new ArrayList<>();
    for (int i = 0; i < WatchService.WATCHES_MAX; i++) {
      Context.CancellableContext call = Context.current().withCancellation();
      calls.add(call);
      call.run(() -> next(watch(byRelayId().setHeld(true))));
    }
    assertRefused(byRelayId().setHeld(true), "RESOURCE_EXHAUSTED");

    calls.get(0).cancel(null);

    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
        .until(() -> next(watch(byRelayId().setHeld(true))).getHeldTold());
    calls.forEach(call -> call.cancel(null));
  }

  @Test
  void watch_clusterTimeStalls_endsAsUnavailable() throws IOException {
    stop();
    serve(new WatchTimeouts(Duration.ofMillis(10), Duration.ofMillis(50), LONG));
    Iterator<WatchResponse> responses = watch(byRelayId());

    assertThatThrownBy(() -> responses.forEachRemaining(response -> {}))
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessageContaining("UNAVAILABLE: this node is not applying changes");
  }

  @Test
  void watch_onlyUnmatchedChanges_reportsProgress() throws Exception {
    stop();
    serve(new WatchTimeouts(Duration.ofMillis(500), LONG, LONG)); // others change more often
    Iterator<WatchResponse> responses =
        WatchGrpc.newBlockingStub(channel)
            .withDeadlineAfter(1, TimeUnit.MINUTES)
            .watch(WatchRequest.newBuilder().setClient(ByteString.copyFrom(CLIENT)).build());
    long first = responses.next().getRevision();
    AtomicBoolean isStopping = new AtomicBoolean();
    ExecutorService others = Executors.newSingleThreadExecutor();
    Future<?> feeding =
        others.submit(
            () -> {
              for (int client = 2; !isStopping.get(); client++) {
                String address = "2001:db8:a::" + Integer.toHexString(client);
                store.feed(exchange(client, "a").addLeases(address(address, 3_600, 7_200)));
              }
            });
    try {
      for (int i = 0; i < 3; i++) {
        WatchResponse response = responses.next();
        assertThat(response.getChangesCount()).isZero();
        assertThat(response.getRevision()).isGreaterThan(first);
      }
      assertThat(feeding.isDone()).as("other bindings change constantly").isFalse();
    } finally {
      isStopping.set(true);
      others.shutdown();
    }
    feeding.get(1, TimeUnit.MINUTES);
  }

  @Test
  void watch_clientStopsReading_isAborted() throws IOException {
    stop();
    serve(new WatchTimeouts(LONG, LONG, Duration.ofMillis(50)));
    for (int client = 2; client < 2_000; client++) {
      String address = "2001:db8:a::" + Integer.toHexString(client);
      store.feed(exchange(client, "a").addLeases(address(address, 3_600, 7_200)));
    }
    Iterator<WatchResponse> responses = watch(WatchRequest.newBuilder().setHeld(true));
    responses.next();

    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> service.activeStreams() == 0);

    assertThatThrownBy(() -> responses.forEachRemaining(response -> {}))
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessageContaining("ABORTED: the client did not read from the response stream");
  }

  @Test
  void watch_afterRevision_sendsMissedChanges() {
    long revision = next(watch(WatchRequest.newBuilder().setHeld(true))).getRevision();
    store
        .at(NOW + 10)
        .feed(exchange(2, "a").setCltt(NOW + 9).addLeases(address("2001:db8:a::2", 60, 120)));

    WatchResponse missed = next(watch(WatchRequest.newBuilder().setAfterRevision(revision)));

    assertThat(missed.getChangesList()).hasSize(1);
    assertThat(missed.getChanges(0).getIs().getClient())
        .isEqualTo(ByteString.copyFrom(QueryStoreFixture.client(2).octets().toArray()));
  }

  @Test
  void watch_invalidRequest_isRefusedWithReason() {
    assertRefused(byRelayId().setAfterRevision(1), "OUT_OF_RANGE: compacted");
    assertRefused(WatchRequest.newBuilder().setHeld(true).setAfterRevision(5), "INVALID_ARGUMENT");
    assertRefused(WatchRequest.newBuilder().setLink("none"), "NOT_FOUND: no link named none");
    assertRefused(
        WatchRequest.newBuilder().setClient(ByteString.copyFrom(new byte[1])),
        "INVALID_ARGUMENT: client");
  }

  private void assertRefused(WatchRequest.Builder request, String message) {
    assertThatThrownBy(() -> watch(request).next())
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessageContaining(message);
  }
}
