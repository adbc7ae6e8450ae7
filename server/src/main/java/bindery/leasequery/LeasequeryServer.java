package bindery.leasequery;

import bindery.model.FutureFailure;
import bindery.model.LineLimit;
import bindery.query.ActiveAnswers;
import bindery.query.Answers;
import bindery.query.ReadBarrier;
import bindery.query.ReadGate;
import bindery.query.WithheldAnswers;
import bindery.store.ChangeSource;
import bindery.store.StoreException;
import bindery.store.StoreView;
import io.netty.bootstrap.AbstractBootstrap;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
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
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leasequery front of a node: listens on TCP (RFC 5460) and, where it is wanted, for datagrams
 * (RFC 5007), and answers queries from snapshots of the store.
 *
 * <p>Memory for answers is bounded by connections × queries × page, printed at the start. Started
 * and closed once, by one thread; everything else is its own.
 */
public final class LeasequeryServer implements AutoCloseable {
  /** Notices of requestors' faults that are let through in a second. */
  static final int NOTICES_PER_SECOND = 5;

  private static final Logger LOG = LoggerFactory.getLogger(LeasequeryServer.class);

  private static final int LOOPS = 2;
  private static final int BACKLOG_MIN = 128;
  // How long a stopping node waits for requestors to take their last messages.
  private static final Duration DRAIN_MAX = Duration.ofSeconds(10);
  // What lies in the kernel stands between a slow requestor and the end of its answer. Left to
  // itself Linux takes 2.6 MB and more, which is longer than a stopping node waits.
  private static final int SEND_BUFFER_BYTES = 64 << 10;
  private static final Duration RELEASE_MAX = Duration.ofSeconds(5);
  private static final Duration LOOPS_MAX = Duration.ofSeconds(3);

  /** How long {@link #close} takes at most. */
  public static final Duration CLOSE_MAX =
      LeasequeryPorts.CLOSE_MAX
          .plus(DRAIN_MAX)
          .plus(RELEASE_MAX)
          .plus(ScanThreads.CLOSE_MAX)
          .plus(LOOPS_MAX);

  // For what is done beside the answers.
  private static final int STEPS_SPARE = 16;
  // So that no datagram is cut off when it is read.
  private static final int DATAGRAM_BYTES_MAX = 65_535;
  private static final Duration REFRESH_EVERY = Duration.ofSeconds(5);
  private static final Duration ASK_EVERY = Duration.ofMillis(100);

  private final LeasequeryOptions options;
  private final Answers answers;
  private volatile AccessList access;
  private final LeasequeryStats stats = new LeasequeryStats();
  private final Connections connections;
  private final FrontParts parts;
  private final LineLimit notices = noticeLimit(System::nanoTime);
  private final ScanThreads scans;
  private final EventLoopGroup loops;
  private final ReadGate gate;
  private final LeasequeryPorts ports;
  private final Optional<SecureConnections> secure;
  private final Optional<ActiveFront> active;
  private final CompletableFuture<@Nullable Void> listening = new CompletableFuture<>();
  private volatile boolean isWaitingTold;

  private LeasequeryServer(
      LeasequeryPorts ports,
      LeasequeryOptions options,
      Optional<SecureConnections> secure,
      ReadBarrier barrier,
      Supplier<StoreView> views,
      ChangeSource changes,
      Consumer<StoreException> onStoreFault) {
    this.ports = ports;
    this.secure = secure;
    this.options = options;
    access = new AccessList(options.requestors());
    LeasequeryLimits limits = options.limits();
    connections = new Connections(limits);
    scans =
        new ScanThreads(
            options.scanThreads(),
            limits.maxOpen() * limits.maxQueriesPerConnection()
                + options.active().maxSubscriptions()
                + options.datagrams().map(DatagramOptions::maxQueries).orElse(0)
                + STEPS_SPARE,
            limits.pageBytes(),
            notices);
    gate =
        new ReadGate(
            barrier,
            options.reads(),
            views,
            scans::execute,
            System::nanoTime,
            System::currentTimeMillis);
    answers =
        new Answers(
            gate,
            views,
            scans::execute,
            System::nanoTime,
            options.barrierTimeout(),
            options.sensitiveOptions(),
            onStoreFault);
    active =
        options.active().offer() == ActiveOptions.Offer.NONE
            ? Optional.empty()
            : Optional.of(
                new ActiveFront(
                    options.active(),
                    new ActiveAnswers(
                        answers,
                        views,
                        changes,
                        options.sensitiveOptions(),
                        onStoreFault,
                        System::nanoTime)));
    parts =
        new FrontParts(
            limits,
            answers,
            scans,
            stats,
            connections,
            new SlotQueue(limits.maxConnections(), access.lastSlot(), stats),
            new RequestorQueries(stats),
            notices,
            active);
    loops =
        new MultiThreadIoEventLoopGroup(
            LOOPS, new DefaultThreadFactory("leasequery", true), NioIoHandler.newFactory());
  }

  /**
   * Begins to ask whether this node can answer, and listens once it can: that a majority is there,
   * that the rows hold what was acknowledged, and that the cluster has a DUID. It listens on from
   * then on, whatever becomes of the majority.
   *
   * @param ports taken for the same options; closed with the server
   * @param barrier asked once for each query that could be answered
   * @param views pins a snapshot of the store; the server closes what it asks for, all of it before
   *     {@link #close} returns
   * @param changes tells of each applied entry
   * @param onStoreFault told, on a scan thread, when the store cannot be trusted any more; the
   *     answer that met the fault has ended with QueryTerminated, and the node should stop
   * @throws IOException if this Java runtime cannot do TLS
   */
  public static LeasequeryServer start(
      LeasequeryPorts ports,
      LeasequeryOptions options,
      ReadBarrier barrier,
      Supplier<StoreView> views,
      ChangeSource changes,
      Consumer<StoreException> onStoreFault)
      throws IOException {
    Optional<SecureConnections> secure =
        options.secure().isPresent()
            ? Optional.of(new SecureConnections(options.secure().get()))
            : Optional.empty();
    LeasequeryServer server =
        new LeasequeryServer(ports, options, secure, barrier, views, changes, onStoreFault);
    server.warnIfLoopbackOnly();
    server.refreshRegularly();
    server.askWhetherToListen();
    return server;
  }

  /**
   * Completed when it listens; fails with an {@link IOException} if a port that was there at the
   * start is not any more, as it cannot listen then. Never completed if it is closed before.
   */
  public CompletionStage<Void> listening() {
    return listening.minimalCompletionStage();
  }

  /** Whether it listens. */
  public boolean isListening() {
    return listening.isDone() && !listening.isCompletedExceptionally();
  }

  private void askWhetherToListen() {
    gate.pass(false)
        .whenComplete(
            (point, failure) -> {
              if (failure == null) {
                onScanThread(this::listenIfFounded);
              } else {
                tellWaiting(FutureFailure.cause(failure));
                askAgain();
              }
            });
  }

  private void onScanThread(Runnable step) {
    try {
      scans.execute(step);
    } catch (RejectedExecutionException e) {
      LOG.debug("event=stopping nothing is listened on any more", e);
    }
  }

  private void askAgain() {
    try {
      var unused =
          loops.schedule(this::askWhetherToListen, ASK_EVERY.toMillis(), TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      LOG.debug("event=stopping nothing is listened on any more", e);
    }
  }

  private void tellWaiting(Throwable cause) {
    if (!isWaitingTold) {
      isWaitingTold = true;
      LOG.warn(
          "event=leasequery_waiting this node cannot answer yet, and listens when it can: {}",
          cause.getMessage());
    }
  }

  private void listenIfFounded() {
    try {
      if (answers.findServerId().isEmpty()) {
        askAgain(); // a leader that was just elected is about to found it
        return;
      }
      ports.listen(this::listener);
      announce();
      listening.complete(null);
      onScanThread(() -> Rehearsal.run(answers, scans, System::nanoTime));
    } catch (IOException e) {
      listening.completeExceptionally(e);
    } catch (RuntimeException e) {
      if (notices.admits()) {
        LOG.error("event=identity_unreadable", e);
      }
      askAgain();
    }
  }

  private AbstractBootstrap<?, ?> listener(LeasequeryPorts.Kind kind) {
    return switch (kind) {
      case PLAIN ->
          connections(
              new Acceptor.Security(secure.filter(tls -> options.active().takesStartTls()), false));
      case SECURE -> connections(new Acceptor.Security(secure, true));
      case DATAGRAMS -> datagrams(options.datagrams().orElseThrow());
    };
  }

  private ServerBootstrap connections(Acceptor.Security security) {
    return new ServerBootstrap()
        .group(loops)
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
        .childHandler(new Acceptor(options.limits(), parts, () -> access, security));
  }

  private Bootstrap datagrams(DatagramOptions datagrams) {
    return new Bootstrap()
        .group(loops)
        .channel(NioDatagramChannel.class)
        .option(ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(DATAGRAM_BYTES_MAX))
        .handler(new DatagramFront(datagrams, parts, () -> access));
  }

  /**
   * Puts another list of requestors in the place of the one before. Connections from addresses that
   * it does not have end; queries in work go on by the list that they were begun with, and those
   * that wait for room go by what the new one gives.
   */
  public void setRequestors(List<RequestorRule> rules) {
    AccessList next = new AccessList(rules);
    access = next;
    connections.all().stream()
        .filter(connection -> !next.admits(connection.requestor()))
        .forEach(connection -> connection.stop(ConnectionHandler.NOT_LISTED));
    connections.all().forEach(connection -> connection.rulesChanged(next));
    parts
        .shares()
        .limitsChanged(address -> RequestorQueries.most(next.find(address), options.limits()));
    parts
        .slots()
        .limitsChanged(
            next.lastSlot(),
            address -> next.find(address).map(options.limits()::maxConnections).orElse(0));
    LOG.info("event=requestors_changed entries={}", rules.size());
    warnIfLoopbackOnly();
  }

  /** Whether nobody is listed, so that only this host may ask. */
  public boolean isLoopbackOnly() {
    return access.isLoopbackOnly();
  }

  private void warnIfLoopbackOnly() {
    if (access.isLoopbackOnly()) {
      LOG.warn(
          "event=requestors_loopback_only no requestor is listed, so only this host may ask;"
              + " name the relays by the option leasequery.requestors");
    }
  }

  private void announce() {
    LeasequeryLimits limits = options.limits();
    LOG.info(
        "event=leasequery_listening on={} connections={} queries={} page={} answer_memory_max={} waiting={}",
        addresses(),
        limits.maxConnections(),
        limits.maxQueriesPerConnection(),
        limits.pageBytes(),
        options.answerBytesMax(),
        limits.waiting().maxWaiting());
    options.datagrams().ifPresent(this::announce);
  }

  private void refreshRegularly() {
    var unused =
        loops.scheduleWithFixedDelay(
            () -> {
              answers.refresh(REFRESH_EVERY);
              tellLeftOut();
            },
            REFRESH_EVERY.toMillis(),
            REFRESH_EVERY.toMillis(),
            TimeUnit.MILLISECONDS);
  }

  private void announce(DatagramOptions datagrams) {
    LOG.info(
        "event=leasequery_udp_listening on={} relayed={} queries={} queries_each={} rate={}",
        datagramAddress().orElseThrow(),
        datagrams.answersRelayed(),
        datagrams.maxQueries(),
        datagrams.maxQueriesPerRequestor(),
        datagrams.maxPerSecond());
  }

  private void tellLeftOut() {
    long count = notices.takeLeftOut();
    if (count > 0) {
      LOG.warn("event=notices_left_out count={} limit_per_second={}", count, NOTICES_PER_SECOND);
    }
  }

  /** What keeps requestors from filling the log, over all connections. */
  static LineLimit noticeLimit(LongSupplier nanos) {
    return new LineLimit(NOTICES_PER_SECOND, Duration.ofSeconds(1), nanos);
  }

  /** Where it listens, or will, in the order of the options, TLS last. */
  public List<InetSocketAddress> addresses() {
    return ports.addresses();
  }

  /** Where it listens for datagrams, or will; empty if it does not. */
  public Optional<InetSocketAddress> datagramAddress() {
    return ports.datagramAddress();
  }

  /** How many reads were let through without a majority. */
  public long staleReads() {
    return answers.staleReads();
  }

  /** The answers that were withheld since nothing might be said by "there is nothing". */
  public WithheldAnswers withheld() {
    return answers.withheld();
  }

  /** The counters. */
  public LeasequeryStats stats() {
    return stats;
  }

  /**
   * Stops: lets nobody in, ends every answer with QueryTerminated while its socket takes it, and
   * returns when every snapshot is released. Blocks for at most {@link #CLOSE_MAX}; closing again
   * does nothing.
   */
  @Override
  public void close() {
    ports.close();
    List<ConnectionHandler> open = connections.close();
    open.forEach(connection -> connection.stop("the node is stopping"));
    try {
      if (!connections.awaitNone(DRAIN_MAX)) {
        open.forEach(ConnectionHandler::cutOff);
        if (!connections.awaitNone(RELEASE_MAX)) {
          LOG.error("event=answers_unreleased count={}", stats.snapshotsPinned());
        }
      }
    } catch (InterruptedException e) {
      open.forEach(ConnectionHandler::cutOff);
      Thread.currentThread().interrupt();
    }
    active.ifPresent(front -> front.answers().close());
    scans.close();
    loops
        .shutdownGracefully(0, LOOPS_MAX.toSeconds() - 1, TimeUnit.SECONDS)
        .awaitUninterruptibly(LOOPS_MAX.toSeconds(), TimeUnit.SECONDS);
    tellLeftOut();
  }
}
