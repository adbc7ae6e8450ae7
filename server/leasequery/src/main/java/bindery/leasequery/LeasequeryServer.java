package bindery.leasequery;

import bindery.base.BackgroundRunner;
import bindery.base.FutureFailure;
import bindery.leasequery.active.ActiveQueryContext;
import bindery.leasequery.active.ActiveQueryOptions;
import bindery.leasequery.admission.AdmissionControl;
import bindery.leasequery.admission.Connection;
import bindery.leasequery.admission.ConnectionRegistry;
import bindery.leasequery.admission.LeasequeryLimits;
import bindery.leasequery.admission.ProxyList;
import bindery.leasequery.admission.RequestorRule;
import bindery.leasequery.answer.JitWarmup;
import bindery.leasequery.answer.ScanExecutor;
import bindery.leasequery.answer.ServerContext;
import bindery.leasequery.stats.LeasequeryStats;
import bindery.leasequery.tcp.ConnectionAcceptor;
import bindery.leasequery.tcp.LeasequeryTls;
import bindery.leasequery.udp.DatagramReadAllocator;
import bindery.leasequery.udp.UdpOptions;
import bindery.leasequery.udp.UdpQueryHandler;
import bindery.log.v1.Void;
import bindery.query.AnswerFactory;
import bindery.query.ReadBarrier;
import bindery.query.ReadGate;
import bindery.query.WithheldAnswerCounter;
import bindery.query.active.ActiveAnswerService;
import bindery.store.ChangeSource;
import bindery.store.StoreView;
import bindery.store.model.StoreException;
import io.netty.bootstrap.AbstractBootstrap;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers bulk leasequery over TCP (RFC 5460), and optionally leasequery over UDP (RFC 5007) and
 * active leasequery (RFC 7653), from snapshots of the node's store.
 *
 * <p>Answer memory is bounded by connections × queries × pages; the bound is logged at startup. One
 * thread starts and closes the server, once; the server runs on its own threads.
 */
public final class LeasequeryServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeasequeryServer.class);

  private static final int EVENT_LOOP_THREADS = 2;
  private static final int BACKLOG_MIN = 128;
  // How long a stopping node waits for requestors to read their last messages.
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(10);
  // A slow requestor must read the kernel buffer before it sees the end of its answer. By default
  // Linux buffers 2.6 MB or more, which takes longer than a stopping node waits.
  // Linux doubles this value. By calculation, that limits a connection with a round trip of 100 ms
  // to about 1.2 MB/s. On loopback a larger buffer is no faster.
  private static final int SEND_BUFFER_BYTES = 64 << 10;
  private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration EVENT_LOOP_SHUTDOWN_TIMEOUT = Duration.ofSeconds(3);

  public static final Duration CLOSE_TIMEOUT =
      LeasequeryPorts.CLOSE_TIMEOUT
          .plus(DRAIN_TIMEOUT)
          .plus(RELEASE_TIMEOUT)
          .plus(ScanExecutor.CLOSE_TIMEOUT)
          .plus(EVENT_LOOP_SHUTDOWN_TIMEOUT);

  // Queue capacity for tasks other than answers.
  private static final int SPARE_QUEUE_CAPACITY = 16;
  private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(5);
  private static final Duration READINESS_POLL_INTERVAL = Duration.ofMillis(100);

  private final LeasequeryOptions options;
  private final AnswerFactory answers;
  private final AdmissionControl admission;
  private volatile ProxyList proxies;
  private final LeasequeryStats stats = new LeasequeryStats();
  private final ConnectionRegistry connections;
  private final ServerContext serverContext;
  private final ScanExecutor scanExecutor;
  private final EventLoopGroup eventLoops;
  private final BackgroundRunner runner = new BackgroundRunner("leasequery-timer");
  private final ReadGate gate;
  private final LeasequeryPorts ports;
  private final Optional<LeasequeryTls> tlsConnections;
  private final Optional<ActiveQueryContext> active;
  private final CompletableFuture<@Nullable Void> listening = new CompletableFuture<>();

  private LeasequeryServer(
      LeasequeryPorts ports,
      LeasequeryOptions options,
      Optional<LeasequeryTls> tlsConnections,
      ReadBarrier barrier,
      Supplier<StoreView> views,
      Supplier<StoreView> cacheOnlyViews,
      ChangeSource changes,
      Consumer<StoreException> onStoreFailure,
      LongSupplier connectionNanos) {
    this.ports = ports;
    this.tlsConnections = tlsConnections;
    this.options = options;
    proxies = new ProxyList(options.proxies());
    LeasequeryLimits limits = options.limits();
    admission = new AdmissionControl(options.requestors(), limits, stats, connectionNanos);
    connections = admission.connections();
    scanExecutor =
        new ScanExecutor(
            options.scanThreads(),
            limits.maxOpen() * limits.maxQueriesPerConnection()
                + options.active().maxSubscriptions()
                + options.udp().map(UdpOptions::maxQueries).orElse(0)
                + SPARE_QUEUE_CAPACITY,
            limits.pageBytes());
    gate =
        new ReadGate(
            barrier,
            options.readMode(),
            views,
            scanExecutor::execute,
            System::nanoTime,
            System::currentTimeMillis);
    answers =
        new AnswerFactory(
            gate,
            views,
            scanExecutor::execute,
            System::nanoTime,
            options.barrierTimeout(),
            options.sensitiveOptions(),
            onStoreFailure);
    active =
        options.active().offer() == ActiveQueryOptions.Offer.NONE
            ? Optional.empty()
            : Optional.of(
                new ActiveQueryContext(
                    options.active(),
                    new ActiveAnswerService(
                        answers,
                        views,
                        changes,
                        options.sensitiveOptions(),
                        onStoreFailure,
                        System::nanoTime)));
    serverContext =
        new ServerContext(
            limits,
            answers,
            cacheOnlyViews,
            scanExecutor,
            stats,
            admission,
            connectionNanos,
            options.localUsers());
    eventLoops =
        new MultiThreadIoEventLoopGroup(
            EVENT_LOOP_THREADS,
            new DefaultThreadFactory("leasequery", true),
            NioIoHandler.newFactory());
  }

  /**
   * Starts a server that listens as soon as the node can answer: a quorum is reachable, the store
   * has all acknowledged updates, and the cluster has a DUID. It then keeps listening even if the
   * quorum is lost.
   *
   * @param ports reserved for the same options; closed with the server
   * @param replayed completes when the store has replayed the local log. Before that, a read
   *     without a quorum would lack leases that this node has already served
   * @param barrier called after each valid query has arrived; queries that arrive together share a
   *     call
   * @param views pins a store snapshot; the server closes all of them before {@link #close} returns
   * @param cacheOnlyViews likewise, but for event loops; see {@code BindingStore.cacheOnlyView}
   * @param onStoreFailure called on a scan thread when the store has failed; the affected answer
   *     has ended with QueryTerminated
   * @param connectionNanos the clock by which connections measure their timeouts
   * @throws IOException if the Java runtime does not support TLS
   */
  public static LeasequeryServer start(
      LeasequeryPorts ports,
      LeasequeryOptions options,
      CompletionStage<?> replayed,
      ReadBarrier barrier,
      Supplier<StoreView> views,
      Supplier<StoreView> cacheOnlyViews,
      ChangeSource changes,
      Consumer<StoreException> onStoreFailure,
      LongSupplier connectionNanos)
      throws IOException {
    Optional<LeasequeryTls> tlsConnections =
        options.tls().isPresent()
            ? Optional.of(new LeasequeryTls(options.tls().get()))
            : Optional.empty();
    LeasequeryServer server =
        new LeasequeryServer(
            ports,
            options,
            tlsConnections,
            barrier,
            views,
            cacheOnlyViews,
            changes,
            onStoreFailure,
            connectionNanos);
    server.warnIfRequestorsAreMissing();
    server.scheduleRefresh();
    var unused = replayed.thenRun(() -> server.onScanThread(server::checkReadiness));
    return server;
  }

  /**
   * Returns a stage that completes when the server listens. It fails with an {@link IOException} if
   * a reserved port has become unavailable, and never completes if the server is closed first.
   */
  public CompletionStage<Void> listening() {
    return listening.minimalCompletionStage();
  }

  public boolean isListening() {
    return listening.isDone() && !listening.isCompletedExceptionally();
  }

  /** Returns true if queries are answered now even without a quorum. */
  public boolean allowsStaleRead() {
    return gate.allowsStaleRead();
  }

  private void checkReadiness() {
    gate.pass(false)
        .whenComplete(
            (point, failure) -> {
              if (failure == null) {
                onScanThread(this::listenIfBootstrapped);
              } else {
                logWaiting(FutureFailure.cause(failure));
                scheduleReadinessCheck();
              }
            });
  }

  private void onScanThread(Runnable step) {
    try {
      scanExecutor.execute(step);
    } catch (RejectedExecutionException e) {
      LOG.debug("event=stopping the node is stopping; skipping the leasequery startup step", e);
    }
  }

  private void scheduleReadinessCheck() {
    try {
      var unused =
          eventLoops.schedule(
              this::checkReadiness, READINESS_POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      LOG.debug("event=stopping the node is stopping; skipping the leasequery readiness check", e);
    }
  }

  private void logWaiting(Throwable cause) {

    LOG.warn(
        "event=leasequery_waiting this node cannot answer queries yet, and will open its"
            + " leasequery ports when it can: {}",
        cause.getMessage());
  }

  private void listenIfBootstrapped() {
    try {
      if (answers.loadServerId().isEmpty()) {
        scheduleReadinessCheck(); // a new leader is about to bootstrap the cluster
        return;
      }
      ports.listen(this::bootstrap);
      logListening();
      listening.complete(null);
      onScanThread(() -> JitWarmup.run(answers, scanExecutor, System::nanoTime));
    } catch (IOException e) {
      listening.completeExceptionally(e);
    } catch (RuntimeException e) {
      LOG.error(
          "event=identity_unreadable cannot read the cluster's DUID from the store, so"
              + " the leasequery ports stay closed while the node retries; restart the node if"
              + " it continues",
          e);
      scheduleReadinessCheck();
    }
  }

  private AbstractBootstrap<?, ?> bootstrap(LeasequeryPorts.Kind kind) {
    return switch (kind) {
      case PLAIN ->
          tcpBootstrap(
              new ConnectionAcceptor.TlsMode(
                  tlsConnections.filter(tls -> options.active().allowsStartTls()), false));
      case TLS -> tcpBootstrap(new ConnectionAcceptor.TlsMode(tlsConnections, true));
      case UDP -> udpBootstrap(options.udp().orElseThrow());
    };
  }

  private ServerBootstrap tcpBootstrap(ConnectionAcceptor.TlsMode tlsMode) {
    return new ServerBootstrap()
        .group(eventLoops)
        .channel(NioServerSocketChannel.class)
        // A SYN that finds the backlog full is repeated only after a second. Linux caps the value
        // at net.core.somaxconn.
        .option(ChannelOption.SO_BACKLOG, Math.max(BACKLOG_MIN, options.limits().maxOpen()))
        .option(ChannelOption.SO_REUSEADDR, true)
        .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
        .childOption(ChannelOption.AUTO_READ, false)
        .childOption(ChannelOption.TCP_NODELAY, true)
        .childOption(ChannelOption.SO_KEEPALIVE, true)
        .childOption(ChannelOption.SO_SNDBUF, SEND_BUFFER_BYTES)
        .childOption(
            ChannelOption.WRITE_BUFFER_WATER_MARK,
            new WriteBufferWaterMark(
                options.limits().pageBytes() / 4, options.limits().pageBytes() / 2))
        .childHandler(new ConnectionAcceptor(serverContext, active, () -> proxies, tlsMode));
  }

  private Bootstrap udpBootstrap(UdpOptions udp) {
    return new Bootstrap()
        .group(eventLoops)
        .channel(NioDatagramChannel.class)
        .option(ChannelOption.RECVBUF_ALLOCATOR, new DatagramReadAllocator())
        .handler(new UdpQueryHandler(udp, serverContext));
  }

  /** Replaces the access list; see {@link AdmissionControl#setRules}. */
  public void setRequestors(List<RequestorRule> rules) {
    admission.setRules(rules);
    LOG.info(
        "event=requestors_changed entries={} reloaded leasequery.requestors, which now has"
            + " this many entries",
        rules.size());
    warnIfRequestorsAreMissing();
  }

  /** Replaces the list of proxies, and closes the connections of those that were removed. */
  public void setProxies(List<String> prefixes) {
    ProxyList next = new ProxyList(prefixes);
    proxies = next;
    for (Connection connection : connections.all()) {
      InetSocketAddress proxy = connection.requestor().proxy();
      if (proxy != null && !next.contains(proxy.getAddress())) {
        connection.stop("this proxy was removed from the list of proxies");
      }
    }
    LOG.info(
        "event=proxies_changed entries={} reloaded leasequery.proxies, which now has this many"
            + " entries",
        prefixes.size());
  }

  /**
   * Returns true if other hosts can reach this server, directly or through a proxy, but the access
   * list is empty and so refuses them all.
   */
  public boolean lacksRequestors() {
    return admission.isLoopbackOnly() && (options.listensBeyondLoopback() || !proxies.isEmpty());
  }

  private void warnIfRequestorsAreMissing() {
    if (lacksRequestors()) {
      LOG.warn(
          "event=requestors_loopback_only no requestors are configured, so only this host may send"
              + " queries; add the addresses of the relays to leasequery.requestors");
    }
  }

  private void logListening() {
    LeasequeryLimits limits = options.limits();
    LOG.info(
        "event=leasequery_listening on={} connections={} queries={} page={}"
            + " answer_memory_max={} waiting={} accepting leasequery connections over TCP; the"
            + " numbers are limits, with page and memory in bytes",
        addresses().stream().map(NetUtil::toSocketAddressString).collect(Collectors.joining(",")),
        limits.maxConnections(),
        limits.maxQueriesPerConnection(),
        limits.pageBytes(),
        options.answerBytesMax(),
        limits.waiting().maxWaiting());
    options.udp().ifPresent(this::logListening);
  }

  private void scheduleRefresh() {
    runner.repeat(
        "read-point-refresh",
        REFRESH_INTERVAL,
        REFRESH_INTERVAL,
        () -> answers.refresh(REFRESH_INTERVAL));
  }

  private void logListening(UdpOptions udp) {
    LOG.info(
        "event=leasequery_udp_listening on={} relayed={} queries={} queries_each={} rate={}"
            + " accepting leasequeries over UDP; the numbers limit concurrent queries in total"
            + " and per address, and datagrams per second per address",
        NetUtil.toSocketAddressString(udpAddress().orElseThrow()),
        udp.answersRelayed(),
        udp.maxQueries(),
        udp.maxQueriesPerRequestor(),
        udp.maxPerSecond());
  }

  /** Returns the TCP addresses in configuration order, TLS last, even before the server listens. */
  public List<InetSocketAddress> addresses() {
    return ports.addresses();
  }

  /** Returns the UDP address, even before the server listens; empty if UDP is not offered. */
  public Optional<InetSocketAddress> udpAddress() {
    return ports.udpAddress();
  }

  /** Returns how many reads were served without a quorum. */
  public long staleReads() {
    return answers.staleReads();
  }

  public WithheldAnswerCounter withheld() {
    return answers.withheld();
  }

  public LeasequeryStats stats() {
    return stats;
  }

  /**
   * Prepares a planned stop, after the node has started to report that it is not ready; see {@link
   * PlannedStop}. Blocks for at most the delay plus {@link PlannedStop#FINISH_TIMEOUT}. Call {@link
   * #close} afterwards.
   *
   * @param delay how long load balancers need to notice; if empty, it depends on whether proxies
   *     are listed. With zero, this method returns at once
   * @param isAborted polled while waiting; true ends the wait
   */
  public void prepareStop(Optional<Duration> delay, BooleanSupplier isAborted) {
    Duration wait = delay.orElse(proxies.isEmpty() ? Duration.ZERO : PlannedStop.PROXY_DELAY);
    if (isListening() && !wait.isZero()) {
      new PlannedStop(ports, connections, isAborted).run(wait);
    }
  }

  /**
   * Stops accepting connections, ends every answer with QueryTerminated if its socket still accepts
   * data, and waits until all snapshots are released. Blocks for at most {@link #CLOSE_TIMEOUT}.
   * Idempotent.
   */
  @Override
  public void close() {
    ports.close();
    List<Connection> open = connections.close();
    open.forEach(connection -> connection.stop(PlannedStop.REASON));
    closeChannels(connections.pending());
    try {
      if (!connections.awaitEmpty(DRAIN_TIMEOUT)) {
        closeChannels(open.stream().map(Connection::channel).toList());
        if (!connections.awaitEmpty(RELEASE_TIMEOUT)) {
          LOG.error(
              "event=answers_unreleased count={} this many store snapshots were still held"
                  + " by leasequery answers at shutdown; the shutdown continues; report a bug if"
                  + " it repeats",
              stats.snapshotsPinned.get());
        }
      }
    } catch (InterruptedException e) {
      closeChannels(open.stream().map(Connection::channel).toList());
      Thread.currentThread().interrupt();
    }
    active.ifPresent(activeContext -> activeContext.answers().close());
    runner.close();
    scanExecutor.close();
    eventLoops
        .shutdownGracefully(0, EVENT_LOOP_SHUTDOWN_TIMEOUT.toSeconds() - 1, TimeUnit.SECONDS)
        .awaitUninterruptibly(EVENT_LOOP_SHUTDOWN_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  private static void closeChannels(List<Channel> channels) {
    for (Channel channel : channels) {
      var unused = channel.close();
    }
  }
}
