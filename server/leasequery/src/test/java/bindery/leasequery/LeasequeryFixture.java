package bindery.leasequery;

import static org.awaitility.Awaitility.await;

import bindery.base.LocalUsers;
import bindery.leasequery.active.ActiveQueryOptions;
import bindery.leasequery.admission.LeasequeryLimits;
import bindery.leasequery.admission.RequestorRule;
import bindery.leasequery.admission.WaitLimits;
import bindery.leasequery.stats.LeasequeryStats;
import bindery.leasequery.tcp.LeasequeryTlsOptions;
import bindery.leasequery.udp.UdpOptions;
import bindery.query.QueryStoreFixture;
import bindery.query.ReadBarrier;
import bindery.query.ReadMode;
import bindery.store.ChangeSource;
import bindery.store.ReadPoint;
import bindery.store.StoreView;
import bindery.store.model.StoreException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs a leasequery server on loopback for tests. Change its fields before starting it. */
final class LeasequeryFixture implements AutoCloseable {
  Duration dataTimeout = Duration.ofSeconds(30);
  Duration idleTimeout = Duration.ofMinutes(5);
  Duration maxAnswerTime = Duration.ofMinutes(10);
  int maxConnections = 10;
  int maxConnectionsPerRequestor = 10;
  WaitLimits waiting = new WaitLimits(2_000, Duration.ofMinutes(1), WaitLimits.IDLE_GRACE);
  int maxQueries = 4;
  int maxQueriesPerRequestor = 16;
  int maxEmptyReplies;
  int pageBytes = 128 << 10;
  int minProgressBytes = 64 << 10;
  List<RequestorRule> requestors = List.of(RequestorRule.of("::1"), RequestorRule.of("127.0.0.1"));
  List<String> proxies = List.of();
  Set<Integer> sensitive = Set.of();
  Optional<UdpOptions> udp = Optional.empty();
  Optional<LeasequeryTlsOptions> tls = Optional.empty();
  // firstBarrier is used until the server listens, barrier for every query.
  ActiveQueryOptions active = ActiveQueryOptions.OFF;
  ChangeSource changes;
  Supplier<StoreView> views;
  Supplier<StoreView> cacheOnlyViews;
  CompletionStage<?> replayed = CompletableFuture.completedStage(true);
  LocalUsers localUsers = LocalUsers.ALL;
  ReadBarrier firstBarrier;
  volatile ReadBarrier barrier;

  final Queue<StoreException> storeFailures = new ConcurrentLinkedQueue<>();

  private final AtomicInteger barrierCount = new AtomicInteger();
  private final AtomicLong stoppedNanos = new AtomicLong(System.nanoTime());
  private LongSupplier nanos = System::nanoTime;
  private volatile @Nullable LeasequeryServer server;

  LeasequeryFixture(QueryStoreFixture store) {

    changes = store.changes();
    views = store::view;
    cacheOnlyViews = store::cacheOnlyView;
    firstBarrier = store::barrier;
    barrier = store::barrier;
  }

  LeasequeryOptions options(InetSocketAddress listen) {
    return new LeasequeryOptions(
        List.of(listen),
        ReadMode.LINEARIZABLE,
        Duration.ofSeconds(5),
        new LeasequeryLimits(
            maxConnections,
            maxConnectionsPerRequestor,
            maxQueries,
            maxQueriesPerRequestor,
            maxEmptyReplies,
            LeasequeryLimits.PAGES_PER_ANSWER * pageBytes * maxQueries,
            minProgressBytes,
            dataTimeout,
            idleTimeout,
            maxAnswerTime,
            waiting),
        2,
        requestors,
        proxies,
        sensitive,
        udp,
        tls,
        active,
        localUsers);
  }

  /**
   * Makes the connections' timeouts expire only by {@link #advanceClockUntil}. Call before
   * starting.
   */
  LeasequeryFixture stopClock() {
    nanos = stoppedNanos::get;
    return this;
  }

  /**
   * Advances the clock in steps until a counter reaches a value. A single step could come before
   * the server has started the timer.
   */
  void advanceClockUntil(Duration step, AtomicLong counter, long value) {
    await()
        .until(
            () -> {
              stoppedNanos.addAndGet(step.toNanos());
              return counter.get() >= value;
            });
  }

  /** Starts the server and waits until it listens. */
  LeasequeryFixture start() throws IOException {
    startAsync().awaitListening();
    return this;
  }

  /** Starts the server without waiting. */
  LeasequeryFixture startAsync() throws IOException {
    LeasequeryOptions options = options(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    server =
        LeasequeryServer.start(
            LeasequeryPorts.reserve(options),
            options,
            replayed,
            this::barrier,
            views,
            cacheOnlyViews,
            changes,
            storeFailures::add,
            nanos);
    return this;
  }

  private CompletionStage<ReadPoint> barrier() {
    barrierCount.incrementAndGet();
    LeasequeryServer started = server;
    return (started != null && started.isListening() ? barrier : firstBarrier).barrier();
  }

  /** Returns how many barriers were requested. */
  int barrierCount() {
    return barrierCount.get();
  }

  void awaitListening() {
    server().listening().toCompletableFuture().orTimeout(30, TimeUnit.SECONDS).join();
  }

  boolean isStarted() {
    return server != null;
  }

  LeasequeryServer server() {
    return Objects.requireNonNull(server, "start it first");
  }

  InetSocketAddress address() {
    return server().addresses().get(0);
  }

  InetSocketAddress tlsAddress() {
    return server().addresses().get(1);
  }

  LeasequeryStats stats() {
    return server().stats();
  }

  /** Connects from another local address. */
  RawRequestor connectFrom(String source) throws IOException {
    return new RawRequestor(source, address());
  }

  RawRequestor connect() throws IOException {
    return new RawRequestor(address());
  }

  @Override
  public void close() {
    server().close();
  }
}
