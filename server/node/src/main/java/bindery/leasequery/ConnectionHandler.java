package bindery.leasequery;

import bindery.model.Duid;
import bindery.query.AnswerFactory;
import bindery.query.QueryScope;
import bindery.wire.ActiveQuery;
import bindery.wire.Incoming;
import bindery.wire.LeaseQuery;
import bindery.wire.QueryDecoder;
import bindery.wire.ReplyEncoder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves one leasequery TCP connection: reads queries, starts their answers, enforces the timeouts
 * and closes the connection.
 *
 * <p>A frame is read only while another query may start. A query that was read may still wait for
 * its requestor's query limit. When reading stops (FIN from the requestor, a discarded message, a
 * failed answer, the idle timeout), the connection drains: running queries finish, then {@link
 * LingeringCloseHandler} closes it.
 *
 * <p>A query is read and passes its read barrier before the connection has a slot; see {@link
 * ConnectionSlot}. Only a message above {@value #SMALL_FRAME_BYTES_MAX} bytes needs the slot before
 * it is read, so that thousands of waiting connections use little memory.
 *
 * <p>Confined to the connection's event loop, except {@link #onPermitGranted}, {@link #evict},
 * {@link #finish}, {@link #stop} and {@link #forceClose}.
 */
// Failed writes and closes are reported as channel events.
@SuppressWarnings("FutureReturnValueIgnored")
final class ConnectionHandler extends SimpleChannelInboundHandler<ByteBuf>
    implements AnswerPump.Listener, ActiveAnswerPump.Listener, RequestorQueryLimiter.Waiter {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionHandler.class);

  static final String NOT_LISTED = "this requestor was removed from the access list";

  /** The largest frame that is read without a slot. A relay's query is less than half this size. */
  static final int SMALL_FRAME_BYTES_MAX = 512;

  // A relay that sends one query after another pauses for less than this.
  private static final Duration FINISH_IDLE_TIME = Duration.ofSeconds(1);

  private enum State {
    OPEN,
    /** No longer reading; running queries finish. */
    DRAINING,
    /** FIN was sent; {@link LingeringCloseHandler} completes the close. */
    LINGERING,
    CLOSED
  }

  private final Requestor requestor;
  private final ServerContext serverContext;
  private final Supplier<AccessList> access;
  private final Channel channel;
  private final FrameDecoder frames;
  private final ConnectionDeadlines deadlines;
  private final SlowReaderDetector slowReaderDetector;
  private final EmptyReplyLimiter emptyReplyLimiter;
  private final ConnectionAcceptor.TlsMode tlsMode;
  private final ActiveQuerySlot activeSlot;
  private final ConnectionSlot slot;
  private RequestorRule lastRule; // kept after the requestor is removed from the access list

  // At most maxQueriesPerConnection, by transaction-id.
  private final Map<Integer, AnswerPump> outstanding = new HashMap<>();
  private @Nullable Incoming deferredQuery; // waits for the requestor's query limit
  private State state = State.OPEN;
  private boolean isInputEnded;
  private boolean hasReceived;
  private boolean isTls;
  private boolean isStartingTls; // STARTTLS was accepted, TLS is not installed yet
  private boolean isHandshaking;

  private boolean isUnregistered;
  private volatile @Nullable ChannelHandlerContext context;
  private @Nullable ScheduledFuture<?> tick;

  ConnectionHandler(
      Requestor requestor,
      RequestorRule rule,
      ServerContext serverContext,
      Supplier<AccessList> access,
      Channel channel,
      FrameDecoder frames,
      ConnectionAcceptor.TlsMode tlsMode) {
    this.requestor = requestor;
    this.serverContext = serverContext;
    this.access = access;
    this.channel = channel;
    this.frames = frames;
    this.tlsMode = tlsMode;
    deadlines = new ConnectionDeadlines(serverContext.nanos());
    slowReaderDetector = new SlowReaderDetector(serverContext.nanos().getAsLong());
    emptyReplyLimiter = new EmptyReplyLimiter(requestor, serverContext);
    activeSlot = new ActiveQuerySlot(requestor, serverContext, channel, this);
    lastRule = rule;
    slot =
        new ConnectionSlot(
            serverContext.slots(),
            serverContext.stats(),
            channel.eventLoop(),
            this::newTicket,
            this::resumeReading);
  }

  private SlotQueue.Ticket newTicket(Consumer<SlotQueue.Ticket> onGrant) {
    lastRule = access.get().find(requestor.address()).orElse(lastRule);
    return new SlotQueue.Ticket(
        requestor.address(),
        AccessList.network(lastRule.from()),
        serverContext.limits().maxConnections(lastRule),
        onGrant);
  }

  Requestor requestor() {
    return requestor;
  }

  Channel channel() {
    return channel;
  }

  int nextReadSize() {
    return state == State.OPEN ? frames.missingBytes() : LingeringCloseHandler.DISCARD_READ_BYTES;
  }

  boolean isTls() {
    return isTls;
  }

  void enableTls() {
    LeasequeryTls tls = tlsMode.tls().orElseThrow();
    isTls = true;
    isStartingTls = false;
    isHandshaking = true;
    SslHandler handler = tls.newHandler(channel, requestor);
    handler
        .handshakeFuture()
        .addListener(
            done -> {
              isHandshaking = false;
              deadlines.restartIdleTimer();
              reportActivity();
            });
    channel
        .pipeline()
        .addFirst(
            handler,
            new TlsInputHandler(requestor, tls, serverContext.stats(), this::nextReadSize));
  }

  // Reading.

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    context = ctx;
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    long periodNanos =
        TimeUnit.MILLISECONDS.toNanos(
            ConnectionDeadlines.tickMillis(dataTimeout(), serverContext.limits()));
    // Align the ticks, so that a thousand idle connections wake the event loop only once.
    long initialDelayNanos = periodNanos - Math.floorMod(System.nanoTime(), periodNanos);
    tick =
        ctx.executor()
            .scheduleAtFixedRate(
                () -> checkDeadlines(ctx), initialDelayNanos, periodNanos, TimeUnit.NANOSECONDS);
    readMore(ctx);
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, ByteBuf frame) {
    deadlines.stopFrameTimer();
    if (state != State.OPEN) {
      return;
    }
    if (!isBusy()) {
      deadlines.restartWaitTimer();
    }
    byte[] message = new byte[frame.readableBytes()];
    frame.readBytes(message);
    Duid serverId =
        serverContext.answers().serverId().orElseThrow(); // known before the server listens
    boolean isActiveOffered =
        serverContext
            .active()
            .filter(activeContext -> activeContext.options().isOffered(isTls))
            .isPresent();
    Duid addressee =
        access
            .get()
            .find(requestor.address())
            .orElse(lastRule)
            .scope()
            .addressee(message, serverId);
    Incoming incoming =
        isActiveOffered
            ? QueryDecoder.decodeActive(message, addressee)
            : QueryDecoder.decode(message, addressee);
    dispatch(ctx, incoming, serverId);
    hasReceived = true;
  }

  private void dispatch(ChannelHandlerContext ctx, Incoming incoming, Duid serverId) {
    if (incoming instanceof Incoming.Query request && activeSlot.isOccupied()) {
      LeaseQuery query = request.query();
      startQuery(
          new Incoming.Refused(
              query.transactionId(),
              query.type().code(),
              query.requestor(),
              ActiveQuerySlot.NEEDS_OWN_CONNECTION,
              false,
              query.baseTimeRequested()));
    } else if (incoming instanceof Incoming.Query || incoming instanceof Incoming.Refused) {
      startQuery(incoming);
    } else if (incoming instanceof Incoming.Active request) {
      startActiveQuery(request.query());
    } else if (incoming instanceof Incoming.StartTls tls) {
      if (tlsMode.tls().isPresent() && !isTls && !hasReceived) {
        startTls(ctx, tls.transactionId(), serverId);
      } else {
        refuseTls(ctx, tls.transactionId(), serverId);
      }
    } else if (incoming instanceof Incoming.Discard discard) {
      discard(0, discard.reason());
    }
  }

  // Reading pauses until the TLS handler is installed.
  private void startTls(ChannelHandlerContext ctx, int transactionId, Duid serverId) {
    isStartingTls = true;
    byte[] page = new byte[ReplyEncoder.STATUS_FRAME_SIZE_MAX];
    int size = ReplyEncoder.writeTlsAgreement(page, 0, serverId, transactionId);
    ctx.writeAndFlush(Unpooled.wrappedBuffer(page, 0, size))
        .addListener(
            sent -> {
              if (sent.isSuccess()) {
                enableTls();
                readMore(ctx);
              }
            });
  }

  private static void refuseTls(ChannelHandlerContext ctx, int transactionId, Duid serverId) {
    byte[] page = new byte[ReplyEncoder.STATUS_FRAME_SIZE_MAX];
    int size =
        ReplyEncoder.writeTlsRefusal(
            page, 0, serverId, transactionId, "STARTTLS is not available on this connection");
    ctx.writeAndFlush(Unpooled.wrappedBuffer(page, 0, size));
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    readMore(ctx);
  }

  private void resumeReading() {
    ChannelHandlerContext ctx = context;
    if (ctx != null && state == State.OPEN) {
      readMore(ctx);
    }
  }

  private void readMore(ChannelHandlerContext ctx) {
    reportActivity();
    if (state == State.OPEN
        && !isInputEnded
        && !isStartingTls
        && canReadQuery()
        && ctx.channel().isWritable()
        && mayReadFrame()) {
      if (frames.hasPartialFrame()) {
        deadlines.startFrameTimer();
      }
      ctx.read();
    } else {
      deadlines.stopFrameTimer();
    }
  }

  /** A large frame needs the slot, and no other frame is read until its query has ended. */
  private boolean mayReadFrame() {
    if (!isInLargeFrame()) {
      return !slot.isReserved();
    }
    if (!isBusy() && !slot.isQueued()) {
      deadlines.restartWaitTimer();
    }
    return slot.reserve();
  }

  private boolean isInLargeFrame() {
    return state == State.OPEN && frames.frameSize() > SMALL_FRAME_BYTES_MAX;
  }

  /** Updates {@link ConnectionRegistry}, and releases the slot of a large message that is done. */
  private void reportActivity() {
    boolean isLargeQueryOutstanding =
        slot.isReserved() && (!outstanding.isEmpty() || deferredQuery != null);
    if (!isInLargeFrame() && !isLargeQueryOutstanding) {
      slot.endReservation();
    }
    serverContext.connections().update(this, activity());
  }

  private ConnectionRegistry.Activity activity() {
    if (activeSlot.isOccupied()) {
      return ConnectionRegistry.Activity.SUBSCRIBED;
    }
    if (isBusy()) {
      return ConnectionRegistry.Activity.BUSY;
    }
    if (state != State.OPEN) {
      return ConnectionRegistry.Activity.CLOSING;
    }
    return isStartingTls || isHandshaking || frames.hasPartialFrame()
        ? ConnectionRegistry.Activity.BUSY
        : ConnectionRegistry.Activity.IDLE;
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      isInputEnded = true;
      if (frames.hasPartialFrame() && serverContext.logLimiter().admits()) {
        LOG.warn(
            "event=frame_cut_off from={} missing={} the requestor closed its connection in"
                + " the middle of a message, with this many bytes missing; check the requestor",
            requestor,
            frames.missingBytes());
      }
      if (activeSlot.isOccupied()) {
        ctx.close(); // an active answer never ends, so do not drain
      } else {
        drain(ctx);
      }
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    if (ctx.channel().isWritable()) {
      readMore(ctx);
    }
  }

  // Answering.

  private boolean isBusy() {
    return !outstanding.isEmpty() || deferredQuery != null || activeSlot.isOccupied();
  }

  private void startActiveQuery(ActiveQuery query) {
    serverContext.stats().count(LeasequeryCounter.ACTIVE_QUERIES);
    Optional<RequestorRule> rule = access.get().find(requestor.address());
    if (rule.isEmpty()) {
      discard(new Incoming.Active(query), NOT_LISTED);
    } else {
      activeSlot.start(query, rule.get(), isBusy()).ifPresent(this::startQuery);
    }
  }

  @Override
  public void onActiveAnswerEnded() {
    activeSlot.free();
    ChannelHandlerContext ctx = context;
    if (state == State.CLOSED) {
      unregisterIfDone();
    } else if (ctx != null) {
      drain(ctx);
    }
  }

  /** Terminates the active answer if the requestor's access rule has changed. Thread-safe. */
  void rulesChanged(AccessList next) {
    ChannelHandlerContext ctx = context;
    if (ctx != null) {
      ctx.executor().execute(() -> activeSlot.rulesChanged(next.find(requestor.address())));
    }
  }

  private boolean canReadQuery() {
    return deferredQuery == null
        && outstanding.size() < serverContext.limits().maxQueriesPerConnection();
  }

  /** Starts the answer, or defers the query if the requestor is at its query limit. */
  private void startQuery(Incoming incoming) {
    Optional<RequestorRule> rule = access.get().find(requestor.address());
    if (rule.isEmpty()) {
      discard(incoming, NOT_LISTED);
    } else if (serverContext
        .queryLimiter()
        .acquireOrEnqueue(requestor.address(), maxQueries(rule), this)) {
      answer(incoming, rule.get().scope());
    } else {
      deferredQuery = incoming;
    }
  }

  private int maxQueries(Optional<RequestorRule> rule) {
    return RequestorQueryLimiter.maxQueries(rule, serverContext.limits());
  }

  private void releasePermit() {
    serverContext
        .queryLimiter()
        .release(requestor.address(), maxQueries(access.get().find(requestor.address())));
  }

  @Override
  public void onPermitGranted() {
    ChannelHandlerContext ctx = context;
    if (ctx != null) {
      ctx.executor()
          .execute(
              () -> {
                answerDeferredQuery();
                if (state != State.CLOSED) {
                  continueOrDrain(ctx);
                }
              });
    }
  }

  /** Answers the deferred query with the permit just granted, or returns the permit. */
  private void answerDeferredQuery() {
    Incoming query = deferredQuery;
    deferredQuery = null;
    Optional<RequestorRule> rule = access.get().find(requestor.address());
    if (query != null && rule.isPresent()) {
      answer(query, rule.get().scope());
      return;
    }
    releasePermit();
    if (query != null) {
      discard(query, NOT_LISTED);
    }
  }

  private void continueOrDrain(ChannelHandlerContext ctx) {
    if (state == State.DRAINING) {
      drain(ctx);
    } else {
      readMore(ctx);
    }
  }

  private void answer(Incoming incoming, QueryScope scope) {
    AnswerFactory answers = serverContext.answers();
    if (incoming instanceof Incoming.Query request) {
      LeaseQuery query = scope.complete(request.query());
      AnswerOpener opener =
          (point, endReason) ->
              point == null || endReason != null
                  ? answers.terminated(query, String.valueOf(endReason))
                  : answers.start(query, scope, point);
      createPump(incoming, query.transactionId(), opener)
          .ifPresent(pump -> pump.start(answers.admit(query)));
    } else if (incoming instanceof Incoming.Refused refused) {
      AnswerOpener opener = (point, endReason) -> answers.refused(refused);
      createPump(incoming, refused.transactionId(), opener).ifPresent(AnswerPump::start);
    } else {
      throw new IllegalArgumentException("cannot answer this kind of message: " + incoming);
    }
  }

  private Optional<AnswerPump> createPump(
      Incoming incoming, int transactionId, AnswerOpener opener) {
    if (outstanding.containsKey(transactionId)) {
      releasePermit();
      discard(
          incoming,
          String.format(
              "transaction-id %06x is already in use on this connection (expected a different one"
                  + " for each query)",
              transactionId));
      return Optional.empty();
    }
    AnswerPump pump =
        new AnswerPump(
            transactionId,
            QueryAudit.queryType(incoming),
            opener,
            QueryAudit.of(requestor, incoming),
            serverContext.scanExecutor(),
            serverContext.stats(),
            channel,
            this,
            serverContext.nanos());
    outstanding.put(transactionId, pump);
    return Optional.of(pump);
  }

  private void discard(Incoming query, String reason) {
    QueryAudit.of(requestor, query)
        .logUnanswered(serverContext.stats().lastQueries(), QueryOutcome.DISCARDED);
    discard(QueryAudit.queryType(query), reason);
  }

  /**
   * Drops a message without a reply and stops reading (V-04).
   *
   * @param queryType the type code for the metrics; 0 if unknown
   */
  private void discard(int queryType, String reason) {
    serverContext.stats().queries().add(queryType, QueryOutcome.DISCARDED);
    if (serverContext.logLimiter().admits()) {
      LOG.warn(
          "event=message_discarded from={} reason=\"{}\" discarded a message that is not a"
              + " valid query; closing the connection without replying to it; check the requestor",
          requestor,
          reason);
    }
    ChannelHandlerContext ctx = context;
    if (ctx != null) {
      drain(ctx);
    }
  }

  @Override
  public void onAdmitted(AnswerPump pump) {
    slot.start(pump);
  }

  @Override
  public void onAnswerEnded(AnswerPump pump, boolean closesConnection) {
    outstanding.remove(pump.transactionId());
    slot.onAnswerEnded(pump);
    deadlines.restartWaitTimer();
    slowReaderDetector.onAnswerEnded(pump);
    releasePermit();
    boolean shouldClose = closesConnection || emptyReplyLimiter.recordAndCheckLimit(pump.outcome());
    ChannelHandlerContext ctx = context;
    if (state == State.CLOSED) {
      unregisterIfDone();
    } else if (ctx != null) {
      deadlines.restartIdleTimer();
      if (shouldClose) {
        drain(ctx);
      } else {
        continueOrDrain(ctx);
      }
    }
  }

  // Closing.

  /** Reads no further query; once none is outstanding, sends FIN. */
  private void drain(ChannelHandlerContext ctx) {
    if (state == State.OPEN) {
      state = State.DRAINING;
    }
    reportActivity();
    if (isBusy()) {
      return;
    }
    if (isInputEnded) {
      ctx.close();
    } else if (state == State.DRAINING) {
      state = State.LINGERING;
      ctx.pipeline().replace(frames, null, new LingeringCloseHandler());
    }
  }

  private void checkDeadlines(ChannelHandlerContext ctx) {
    long now = serverContext.nanos().getAsLong();
    Duration dataTimeout = dataTimeout();
    if (state == State.OPEN && deadlines.isFrameOverdue(now, dataTimeout)) {
      new StallReporter(requestor, serverContext.stats())
          .reportFrame(frames.missingBytes(), dataTimeout);
      drain(ctx);
    }
    if (state == State.OPEN
        && !isBusy()
        && deadlines.isIdleOverdue(now, serverContext.limits().idleTimeout())) {
      serverContext.stats().count(LeasequeryCounter.IDLE_CLOSED);
      LOG.debug(
          "event=connection_idle from={} closing a leasequery connection that reached the"
              + " idle timeout",
          requestor);
      drain(ctx);
    }
    serverContext.connections().evictIdle();
    if (isWaiting() && deadlines.isWaitOverdue(now, serverContext.limits().waiting().maxWait())) {
      onWaitTimeout(ctx);
    }
    if (activeSlot.isStalled(now)) {
      reset(ctx.channel());
      return;
    }
    int minBytes = serverContext.limits().minProgressBytes();
    OptionalLong bytesSent =
        slowReaderDetector.bytesSentIfStalled(
            outstanding.values(), now, dataTimeout.toNanos(), minBytes);
    if (bytesSent.isPresent()) {
      new StallReporter(requestor, serverContext.stats())
          .reportAnswers(bytesSent.getAsLong(), minBytes, dataTimeout);
      reset(ctx.channel());
      return;
    }
    for (AnswerPump pump : List.copyOf(outstanding.values())) {
      if (pump.ageNanos() > serverContext.limits().maxAnswerTime().toNanos()) {
        if (pump.terminate(
            "the answer exceeded the time limit of "
                + serverContext.limits().maxAnswerTime().toSeconds()
                + " s")) {
          serverContext.stats().count(LeasequeryCounter.OVER_TIME);
        }
      }
      // on every tick, so that no memtable stays pinned for much more than a second
      pump.releaseIterators();
    }
  }

  /** Returns true if this connection is waiting for other connections. */
  private boolean isWaiting() {
    // Below the connection limit a deferred query waits only for its own requestor's answers.
    return slot.isQueued()
        || (deferredQuery != null
            && outstanding.isEmpty()
            && serverContext.connections().isOverLimit());
  }

  private void onWaitTimeout(ChannelHandlerContext ctx) {
    long millis = serverContext.limits().waiting().maxWait().toMillis();
    serverContext.stats().count(LeasequeryCounter.WAIT_TIMEOUTS);
    if (serverContext.logLimiter().admits()) {
      LOG.warn(
          "event=connection_wait_timeout from={} waited_ms={} waiting={} option={} a query"
              + " waited longer than leasequery.max-wait for a free slot, so its connection is"
              + " closed; raise the named option, or look for slow relays",
          requestor,
          millis,
          serverContext.stats().connectionsWaiting(),
          slot.isQueued() ? "leasequery.max-connections" : "leasequery.max-queries-per-requestor");
    }
    terminate("the server is busy: the query waited " + millis + " ms; try again later");
    drain(ctx);
  }

  /**
   * Closes this idle connection to make way for others, unless it was used meanwhile. Thread-safe.
   */
  void evict() {
    ChannelHandlerContext ctx = context;
    if (ctx != null) {
      ctx.executor().execute(() -> closeIfIdle(ctx));
    }
  }

  private void closeIfIdle(ChannelHandlerContext ctx) {
    if (activity() == ConnectionRegistry.Activity.IDLE
        && deadlines.isIdleOverdue(
            serverContext.nanos().getAsLong(), serverContext.limits().waiting().idleGrace())) {
      serverContext.stats().count(LeasequeryCounter.IDLE_EVICTED);
      LOG.debug(
          "event=connection_evicted from={} closing an idle leasequery connection to free"
              + " its slot for a waiting one",
          requestor);
      drain(ctx);
    } else {
      reportActivity();
    }
  }

  private Duration dataTimeout() {
    return access
        .get()
        .find(requestor.address())
        .flatMap(RequestorRule::dataTimeout)
        .orElse(serverContext.limits().dataTimeout());
  }

  /** Resets the connection and discards unsent data. */
  private static void reset(Channel channel) {
    channel.config().setOption(ChannelOption.SO_LINGER, 0);
    channel.close();
  }

  @Override
  public void onWriteFailed(Throwable cause) {
    ChannelHandlerContext ctx = context;
    if (ctx != null) {
      exceptionCaught(ctx, cause);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (cause instanceof IOException) {
      LOG.debug(
          "event=connection_lost from={} a leasequery connection was closed by a network"
              + " error",
          requestor,
          cause);
    } else {
      LOG.error(
          "event=connection_failed from={} closing a leasequery connection after an"
              + " internal error; report a bug",
          requestor,
          cause);
    }
    ctx.close();
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    state = State.CLOSED;
    if (tick != null) {
      tick.cancel(false);
    }
    slot.cancel();
    Incoming deferred = takeDeferredQuery();
    if (deferred != null) {
      serverContext.stats().queries().add(QueryAudit.queryType(deferred), QueryOutcome.CUT_OFF);
      QueryAudit.of(requestor, deferred)
          .logUnanswered(serverContext.stats().lastQueries(), QueryOutcome.CUT_OFF);
    }
    List.copyOf(outstanding.values()).forEach(AnswerPump::abandon);
    activeSlot.abandon();
    unregisterIfDone();
  }

  /** Removes and returns the deferred query, and leaves the queue for a permit. */
  private @Nullable Incoming takeDeferredQuery() {
    Incoming deferred = deferredQuery;
    deferredQuery = null;
    serverContext.queryLimiter().cancelWait(requestor.address(), this);
    return deferred;
  }

  /** Unregisters the connection once its last query has ended. */
  private void unregisterIfDone() {
    reportActivity();
    if (!isBusy() && !isUnregistered) {
      isUnregistered = true;
      serverContext.connections().remove(this);
      serverContext.stats().countClosed();
    }
  }

  /**
   * Closes the connection if the requestor has no more queries. An active answer would never end,
   * so it gets QueryTerminated. Thread-safe.
   */
  void finish(String reason) {
    ChannelHandlerContext ctx = context;
    if (ctx != null) {
      ctx.executor()
          .execute(
              () -> {
                activeSlot.terminate(reason);
                if (activity() == ConnectionRegistry.Activity.IDLE
                    && deadlines.isIdleOverdue(
                        serverContext.nanos().getAsLong(), FINISH_IDLE_TIME)) {
                  drain(ctx);
                }
              });
    }
  }

  /** Ends every answer with QueryTerminated, then closes the connection. Thread-safe. */
  void stop(String reason) {
    ChannelHandlerContext ctx = context;
    if (ctx != null) {
      ctx.executor()
          .execute(
              () -> {
                terminate(reason);
                if (state != State.CLOSED) {
                  drain(ctx);
                }
              });
    }
  }

  /** Ends all queries, including the deferred one, with QueryTerminated. */
  private void terminate(String reason) {
    slot.cancel();
    Incoming deferred = takeDeferredQuery();
    if (deferred != null) {
      serverContext.queryLimiter().forceAcquire(requestor.address());
      answer(deferred, QueryScope.ALL); // it gets only QueryTerminated, so the scope is unused
    }
    List.copyOf(outstanding.values()).forEach(pump -> pump.terminate(reason));
    activeSlot.terminate(reason);
  }

  /** Closes the channel without draining. Thread-safe. */
  void forceClose() {
    ChannelHandlerContext ctx = context;
    if (ctx != null) {
      ctx.channel().close();
    }
  }
}
