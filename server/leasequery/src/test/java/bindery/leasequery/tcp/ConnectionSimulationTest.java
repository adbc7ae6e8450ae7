package bindery.leasequery.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.GeneratedCases;
import bindery.base.LocalUsers;
import bindery.leasequery.RawRequestor;
import bindery.leasequery.admission.AdmissionControl;
import bindery.leasequery.admission.ConnectionRegistry;
import bindery.leasequery.admission.LeasequeryLimits;
import bindery.leasequery.admission.RequestorRule;
import bindery.leasequery.admission.WaitLimits;
import bindery.leasequery.answer.ScanExecutor;
import bindery.leasequery.answer.ServerContext;
import bindery.leasequery.stats.LeasequeryStats;
import bindery.leasequery.stats.QueryOutcome;
import bindery.leasequery.stats.RequestorAddress;
import bindery.leasequery.stats.Transport;
import bindery.query.AnswerFactory;
import bindery.query.QueryStoreFixture;
import bindery.query.ReadGate;
import bindery.query.ReadMode;
import bindery.query.SharedBarrier;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs connections that compete for slots and permits, in a seeded order and on a simulated clock.
 * The scan thread runs only while the test waits for it.
 */
final class ConnectionSimulationTest {
  private static final int SLOTS = 3;
  private static final String LINK = "20010db8000a00000000000000000000";
  private static final int BY_LINK = 4;
  private static final Duration TIMEOUT = Duration.ofSeconds(8);
  private static final RequestorRule RULE = RequestorRule.of("192.0.2.0/24");
  private static final LeasequeryLimits LIMITS =
      new LeasequeryLimits(
          SLOTS,
          2,
          2,
          3,
          0,
          1 << 20,
          1,
          TIMEOUT,
          TIMEOUT,
          TIMEOUT,
          new WaitLimits(16, TIMEOUT, Duration.ofSeconds(1)));

  private record Peer(SimulatedSocket socket, ConnectionHandler handler) {}

  private final LeasequeryStats stats = new LeasequeryStats();
  private final ScanExecutor scans = new ScanExecutor(1, 1_000, LIMITS.pageBytes());
  private final List<Peer> peers = new ArrayList<>();
  private final QueryStoreFixture store;
  private final ServerContext server;
  private CompletableFuture<Boolean> scanGate = new CompletableFuture<>();
  private long nanos = 1;
  private int transactionId;

  ConnectionSimulationTest(@TempDir Path directory) {
    store = QueryStoreFixture.open(directory).link("a", List.of("2001:db8:a::/64"), List.of());
    store.feed(
        QueryStoreFixture.exchange(1, "a")
            .addLeases(QueryStoreFixture.address("2001:db8:a::1", 3_600, 7_200)));
    ReadGate gate =
        new ReadGate(
            store::barrier,
            ReadMode.LINEARIZABLE,
            store::view,
            scans::execute,
            () -> nanos,
            () -> 0);
    AnswerFactory answers =
        new AnswerFactory(
            gate,
            store::view,
            scans::execute,
            () -> nanos,
            Duration.ofHours(1),
            Set.of(),
            failure -> {});
    assertThat(answers.loadServerId()).isPresent();
    AdmissionControl admission = new AdmissionControl(List.of(RULE), LIMITS, stats, () -> nanos);
    server =
        new ServerContext(
            LIMITS,
            answers,
            store::cacheOnlyView,
            scans,
            stats,
            admission,
            () -> nanos,
            LocalUsers.ALL);
    runScans();
  }

  @AfterEach
  void close() {
    scanGate.complete(true);
    scans.close();
    store.close();
  }

  /** Runs the queued scan steps, and then blocks the scan thread again. */
  private void runScans() {
    CompletableFuture<Boolean> blocked = new CompletableFuture<>();
    CompletableFuture<Boolean> nextGate = new CompletableFuture<>();
    scans.execute(
        () -> {
          blocked.complete(true);
          nextGate.join();
        });
    scanGate.complete(true);
    scanGate = nextGate;
    assertThat(blocked).succeedsWithin(Duration.ofMinutes(1));
  }

  private Optional<Peer> connect(int host) {
    InetAddress address = NetUtil.createInetAddressFromIpAddressString("192.0.2." + host);
    SimulatedSocket socket = new SimulatedSocket();
    FrameDecoder frames = new FrameDecoder();
    ConnectionHandler handler =
        new ConnectionHandler(
            RequestorAddress.direct(new InetSocketAddress(address, 1_024)),
            RULE,
            server,
            Optional.empty(),
            socket,
            frames,
            SharedBarrier::new,
            new ConnectionAcceptor.TlsMode(Optional.empty(), false));
    if (server.admission().admit(handler, RULE) != ConnectionRegistry.Admission.ADMITTED) {
      return Optional.empty();
    }
    stats.connectionsOpen.incrementAndGet();
    socket.pipeline().addLast(frames, handler).fireChannelActive();
    peers.add(new Peer(socket, handler));
    return Optional.of(peers.get(peers.size() - 1));
  }

  private void send(Peer peer, boolean isLarge) {
    String padding = isLarge ? RawRequestor.option(65_000, "00".repeat(600)) : "";
    String query = RawRequestor.query(++transactionId, BY_LINK, LINK, padding);
    peer.socket().input.writeBytes(HexFormat.of().parseHex(query));
  }

  private void advance(long millis) {
    nanos += TimeUnit.MILLISECONDS.toNanos(millis);
    peers.forEach(peer -> peer.socket().advanceTimeBy(millis, TimeUnit.MILLISECONDS));
    peers.forEach(peer -> peer.socket().runPendingTasks());
  }

  private void serve(int rounds, long millisPerRound) {
    for (int round = 0; round < rounds; round++) {
      for (Peer peer : peers) {
        peer.socket().deliver(peer.handler().nextReadSize());
        peer.socket().readOutput();
      }
      runScans();
      advance(millisPerRound);
    }
  }

  private void act(Peer peer, Random random) {
    int roll = random.nextInt(100);
    if (roll < 15) {
      send(peer, roll < 2);
    } else if (roll < 65) {
      peer.socket().deliver(peer.handler().nextReadSize());
    } else if (roll < 75) {
      peer.socket().readOutput();
    } else if (roll < 95) {
      peer.socket().runPendingTasks();
    } else if (roll < 97) {
      var unused = peer.socket().close();
    } else if (roll < 99) {
      peer.socket().pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
    } else {
      peer.handler().stop("stopped by the test");
    }
  }

  private long answered() {
    return stats.queries(Transport.TCP, BY_LINK, QueryOutcome.ANSWERED).get();
  }

  static IntStream seeds() {
    return IntStream.range(0, GeneratedCases.count(10));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void randomRequestors_leakNothingAndStarveNobody(int seed) throws Exception {
    Random random = new Random(seed);
    for (int step = 0; step < 5_000; step++) {
      int roll = random.nextInt(100);
      List<Peer> open = peers.stream().filter(peer -> peer.socket().isOpen()).toList();
      if (roll < 4 || open.isEmpty()) {
        var unused = connect(1 + random.nextInt(4));
      } else if (roll < 10) {
        runScans();
      } else if (roll < 14) {
        advance(random.nextInt(600));
      } else {
        act(open.get(random.nextInt(open.size())), random);
      }
      assertThat(stats.slotsUsed.get()).isBetween(0L, (long) SLOTS);
      assertThat(stats.connectionsOpen.get()).isBetween(0L, (long) LIMITS.maxOpen());
    }
    serve(200, 300); // the timeouts close what is left

    assertThat(server.connections().awaitEmpty(Duration.ZERO)).isTrue();
    assertThat(stats.answers).isEmpty();
    assertThat(
            List.of(
                stats.connectionsOpen,
                stats.connectionsWaiting,
                stats.slotsUsed,
                stats.deferredQueries,
                stats.snapshotsPinned,
                stats.outputBytes))
        .allSatisfy(gauge -> assertThat(gauge).hasValue(0));
    peers.forEach(peer -> peer.socket().checkException());
    assertEveryQueryIsAnsweredOnce();
  }

  /** More queries than slots and permits, without a timeout: only a lost grant could stop one. */
  private void assertEveryQueryIsAnsweredOnce() {
    peers.clear();
    long before = answered();
    for (int i = 0; i < 12; i++) {
      Peer peer = connect(1 + i % 4).orElseThrow();
      IntStream.range(0, 3).forEach(query -> send(peer, query == 1));
    }
    serve(300, 0);

    assertThat(answered() - before).isEqualTo(36);
  }
}
