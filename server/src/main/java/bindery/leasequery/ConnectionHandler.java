package bindery.leasequery;

import bindery.model.Duid;
import bindery.query.Answers;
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
import java.net.InetSocketAddress;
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
 * One connection of a requestor: its outstanding queries, its time-outs and its end.
 *
 * <p>Reads a frame only while a query more may be worked on; one that was read may have to wait
 * until its requestor has room for it. Whatever ends the reading - the requestor's FIN, a message
 * that cannot be answered, an answer that failed, the idle time-out - drains the connection: the
 * queries in progress are answered to their end, and {@link Linger} closes it.
 *
 * <p>A query is read and passes its read barrier before the connection has a slot; see {@link
 * ConnectionSlot}. Only a message above {@value #SMALL_FRAME_BYTES_MAX} bytes needs the slot before
 * it is read, so that thousands of waiting connections use little memory.
 *
 * <p>All of it runs on the connection's event loop, except {@link #roomAgain}, {@link #evict},
 * {@link #stop} and {@link #cutOff}.
 */
// What becomes of a write or a close shows as an event of the channel.
@SuppressWarnings("FutureReturnValueIgnored")
final class ConnectionHandler extends SimpleChannelInboundHandler<ByteBuf>
    implements AnswerPump.Owner, ActivePump.Owner, RequestorQueries.Waiter {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionHandler.class);

  /** Why a connection ends whose requestor was taken from the list. */
  static final String NOT_LISTED = "this requestor is not listed any more";

  /** The largest frame that is read without a slot. Relays' queries have less than half of it. */
  static final int SMALL_FRAME_BYTES_MAX = 512;

  private enum State {
    /** Reading queries and answering them. */
    OPEN,
    /** Reading no more; the queries in progress are answered. */
    DRAINING,
    /** FIN is sent; {@link Linger} sees to the rest. */
    LINGERING,
    /** The channel is closed. */
    CLOSED
  }

  private final InetSocketAddress requestor;
  private final FrontParts parts;
  private final Supplier<AccessList> access;
  private final Channel channel;
  private final FrameDecoder frames;
  private final Deadlines deadlines = new Deadlines();
  private final AnswerTaking taking = new AnswerTaking();
  private final EmptyReplies emptyReplies;
  private final Acceptor.Security security;
  private final ActiveSlot active;
  private final ConnectionSlot slot;
  private RequestorRule lastRule; // stays when the requestor is removed from the list

  // At most maxQueriesPerConnection, by transaction-id.
  private final Map<Integer, AnswerPump> outstanding = new HashMap<>();
  private @Nullable Incoming held; // until its requestor may have another one worked on
  private State state = State.OPEN;
  private boolean isInputEnded;
  private boolean hasReceived;
  private boolean isSecure;
  private boolean isSecuring; // its requestor was told to begin with TLS
  private boolean isHandshaking;

  private boolean hasLeft;
  private volatile @Nullable ChannelHandlerContext context;
  private @Nullable ScheduledFuture<?> tick;

  /**
   * Of one connection.
   *
   * @param requestor its other end
   * @param rule the entry that matches the requestor now
   * @param access who may ask what, as it stands whenever it is asked
   * @param security what TLS there is
   */
  ConnectionHandler(
      InetSocketAddress requestor,
      RequestorRule rule,
      FrontParts parts,
      Supplier<AccessList> access,
      Channel channel,
      FrameDecoder frames,
      Acceptor.Security security) {
    this.requestor = requestor;
    this.parts = parts;
    this.access = access;
    this.channel = channel;
    this.frames = frames;
    this.security = security;
    emptyReplies = new EmptyReplies(requestor, parts);
    active = new ActiveSlot(requestor, parts, channel, this);
    lastRule = rule;
    slot =
        new ConnectionSlot(
            parts.slots(), parts.stats(), channel.eventLoop(), this::ticket, this::resumeReading);
  }

  private SlotQueue.Ticket ticket(Consumer<SlotQueue.Ticket> onGrant) {
    lastRule = access.get().find(requestor).orElse(lastRule);
    return new SlotQueue.Ticket(
        requestor.getAddress(),
        AccessList.network(lastRule.from()),
        parts.limits().maxConnections(lastRule),
        onGrant);
  }

  /** The other end. Any thread. */
  InetSocketAddress requestor() {
    return requestor;
  }

  /** How many octets the next read may take. */
  int readBytes() {
    return state == State.OPEN ? frames.missing() : Linger.DROP_BYTES;
  }

  /** Whether it goes on under TLS. */
  boolean isSecure() {
    return isSecure;
  }

  /** Puts TLS under it, from the next octet on. */
  void secure() {
    SecureConnections tls = security.tls().orElseThrow();
    isSecure = true;
    isSecuring = false;
    isHandshaking = true;
    SslHandler handler = tls.handler(channel);
    handler
        .handshakeFuture()
        .addListener(
            done -> {
              isHandshaking = false;
              deadlines.idleBegun();
              reportActivity();
            });
    channel
        .pipeline()
        .addFirst(handler, new SecureInput(requestor, tls, parts.stats(), this::readBytes));
  }

  // Reading.

  @Override
  public void handlerAdded(ChannelHandlerContext added) {
    context = added;
  }

  @Override
  public void channelActive(ChannelHandlerContext opened) {
    long every = TimeUnit.MILLISECONDS.toNanos(Deadlines.tickMillis(dataTimeout(), parts.limits()));
    // All at the same instants: so a thousand idle connections wake their thread once, not each.
    long first = every - Math.floorMod(System.nanoTime(), every);
    tick =
        opened
            .executor()
            .scheduleAtFixedRate(() -> checkDeadlines(opened), first, every, TimeUnit.NANOSECONDS);
    readMore(opened);
  }

  @Override
  protected void channelRead0(ChannelHandlerContext reading, ByteBuf frame) {
    deadlines.frameNotAwaited();
    if (state != State.OPEN) {
      return;
    }
    if (!isBusy()) {
      deadlines.waitBegun();
    }
    byte[] message = new byte[frame.readableBytes()];
    frame.readBytes(message);
    Duid serverId = parts.answers().serverId().orElseThrow(); // known before anybody is let in
    boolean isActiveOffered =
        parts.active().filter(front -> front.options().isOffered(isSecure)).isPresent();
    Incoming incoming =
        isActiveOffered
            ? QueryDecoder.decodeActive(message, serverId)
            : QueryDecoder.decode(message, serverId);
    received(reading, incoming, serverId);
    hasReceived = true;
  }

  private void received(ChannelHandlerContext reading, Incoming incoming, Duid serverId) {
    if (incoming instanceof Incoming.Query asked && active.isTaken()) {
      LeaseQuery query = asked.query();
      begin(
          new Incoming.Refused(
              query.transactionId(),
              query.type().code(),
              query.requestor(),
              ActiveSlot.OWN_CONNECTION,
              false,
              query.baseTimeRequested()));
    } else if (incoming instanceof Incoming.Query || incoming instanceof Incoming.Refused) {
      begin(incoming);
    } else if (incoming instanceof Incoming.Active asked) {
      beginActive(asked.query());
    } else if (incoming instanceof Incoming.StartTls tls) {
      if (security.tls().isPresent() && !isSecure && !hasReceived) {
        startTls(reading, tls.transactionId(), serverId);
      } else {
        refuseTls(reading, tls.transactionId(), serverId);
      }
    } else if (incoming instanceof Incoming.Discard discard) {
      discard(0, discard.reason());
    }
  }

  // Nothing is read until TLS is there to read it.
  private void startTls(ChannelHandlerContext reading, int transactionId, Duid serverId) {
    isSecuring = true;
    byte[] page = new byte[ReplyEncoder.STATUS_FRAME_SIZE_MAX];
    int size = ReplyEncoder.writeTlsAgreement(page, 0, serverId, transactionId);
    reading
        .writeAndFlush(Unpooled.wrappedBuffer(page, 0, size))
        .addListener(
            sent -> {
              if (sent.isSuccess()) {
                secure();
                readMore(reading);
              }
            });
  }

  private static void refuseTls(ChannelHandlerContext reading, int transactionId, Duid serverId) {
    byte[] page = new byte[ReplyEncoder.STATUS_FRAME_SIZE_MAX];
    int size =
        ReplyEncoder.writeTlsRefusal(page, 0, serverId, transactionId, "TLS is not offered here");
    reading.writeAndFlush(Unpooled.wrappedBuffer(page, 0, size));
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext reading) {
    readMore(reading);
  }

  private void resumeReading() {
    ChannelHandlerContext open = context;
    if (open != null && state == State.OPEN) {
      readMore(open);
    }
  }

  private void readMore(ChannelHandlerContext reading) {
    reportActivity();
    if (state == State.OPEN
        && !isInputEnded
        && !isSecuring
        && hasRoom()
        && reading.channel().isWritable()
        && mayReadFrame()) {
      if (frames.isInFrame()) {
        deadlines.frameAwaited();
      }
      reading.read();
    } else {
      deadlines.frameNotAwaited();
    }
  }

  /** A large frame needs the slot, and no other frame is read until its query has ended. */
  private boolean mayReadFrame() {
    if (!isInLargeFrame()) {
      return !slot.isReserved();
    }
    if (!isBusy() && !slot.isQueued()) {
      deadlines.waitBegun();
    }
    return slot.reserve();
  }

  private boolean isInLargeFrame() {
    return state == State.OPEN && frames.frameSize() > SMALL_FRAME_BYTES_MAX;
  }

  /** Updates {@link Connections}, and releases the slot of a large message that is done. */
  private void reportActivity() {
    boolean isLargeQueryOutstanding = slot.isReserved() && (!outstanding.isEmpty() || held != null);
    if (!isInLargeFrame() && !isLargeQueryOutstanding) {
      slot.endReservation();
    }
    parts.connections().update(this, activity());
  }

  private Connections.Activity activity() {
    if (active.isTaken()) {
      return Connections.Activity.SUBSCRIBED;
    }
    if (isBusy()) {
      return Connections.Activity.BUSY;
    }
    if (state != State.OPEN) {
      return Connections.Activity.CLOSING;
    }
    return isSecuring || isHandshaking || frames.isInFrame()
        ? Connections.Activity.BUSY
        : Connections.Activity.IDLE;
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext triggered, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      isInputEnded = true;
      if (frames.isInFrame() && parts.notices().admits()) {
        LOG.warn("event=frame_cut_off from={} missing={}", requestor, frames.missing());
      }
      if (active.isTaken()) {
        triggered.close(); // an answer without an end is not waited for
      } else {
        drain(triggered);
      }
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext changed) {
    if (changed.channel().isWritable()) {
      readMore(changed);
    }
  }

  // Answering.

  /** Whether a query is worked on, or waits. */
  private boolean isBusy() {
    return !outstanding.isEmpty() || held != null || active.isTaken();
  }

  private void beginActive(ActiveQuery query) {
    parts.stats().count(FrontCount.ACTIVE_QUERIES);
    Optional<RequestorRule> rule = access.get().find(requestor);
    if (rule.isEmpty()) {
      discard(new Incoming.Active(query), NOT_LISTED);
    } else {
      active.begin(query, rule.get(), isBusy()).ifPresent(this::begin);
    }
  }

  @Override
  public void activeEnded() {
    active.free();
    ChannelHandlerContext open = context;
    if (state == State.CLOSED) {
      leave();
    } else if (open != null) {
      drain(open);
    }
  }

  /** Ends an active answer whose requestor may be told something else now. Any thread. */
  void rulesChanged(AccessList next) {
    ChannelHandlerContext open = context;
    if (open != null) {
      open.executor().execute(() -> active.rulesChanged(next.find(requestor)));
    }
  }

  /** Whether another query may be read. */
  private boolean hasRoom() {
    return held == null && outstanding.size() < parts.limits().maxQueriesPerConnection();
  }

  /** Begins to answer, or holds the query until its requestor has room for another one. */
  private void begin(Incoming incoming) {
    Optional<RequestorRule> rule = access.get().find(requestor);
    if (rule.isEmpty()) {
      discard(incoming, NOT_LISTED);
    } else if (parts.shares().begin(requestor.getAddress(), most(rule), this)) {
      answer(incoming, rule.get().scope());
    } else {
      held = incoming;
    }
  }

  private int most(Optional<RequestorRule> rule) {
    return RequestorQueries.most(rule, parts.limits());
  }

  /** Gives the room of one query back, by the limit as it stands now. */
  private void giveBack() {
    parts.shares().end(requestor.getAddress(), most(access.get().find(requestor)));
  }

  @Override
  public void roomAgain() {
    ChannelHandlerContext open = context;
    if (open != null) {
      open.executor()
          .execute(
              () -> {
                answerHeld();
                if (state != State.CLOSED) {
                  goOn(open);
                }
              });
    }
  }

  /** Answers the query that was held, in the room that was given to it; or gives that back. */
  private void answerHeld() {
    Incoming again = held;
    held = null;
    Optional<RequestorRule> rule = access.get().find(requestor);
    if (again != null && rule.isPresent()) {
      answer(again, rule.get().scope());
      return;
    }
    giveBack();
    if (again != null) {
      discard(again, NOT_LISTED);
    }
  }

  private void goOn(ChannelHandlerContext open) {
    if (state == State.DRAINING) {
      drain(open);
    } else {
      readMore(open);
    }
  }

  private void answer(Incoming incoming, QueryScope scope) {
    Answers answers = parts.answers();
    if (incoming instanceof Incoming.Query asked) {
      LeaseQuery query = asked.query();
      AnswerOpening opening =
          (point, endReason) ->
              point == null || endReason != null
                  ? answers.terminated(query, String.valueOf(endReason))
                  : answers.begin(query, scope, point);
      pump(incoming, query.transactionId(), opening)
          .ifPresent(pump -> pump.start(answers.admit(query)));
    } else if (incoming instanceof Incoming.Refused refused) {
      AnswerOpening opening = (point, endReason) -> answers.refused(refused);
      pump(incoming, refused.transactionId(), opening).ifPresent(AnswerPump::start);
    } else {
      throw new IllegalArgumentException("not to be answered: " + incoming);
    }
  }

  private Optional<AnswerPump> pump(Incoming incoming, int transactionId, AnswerOpening opening) {
    if (outstanding.containsKey(transactionId)) {
      giveBack();
      discard(
          incoming,
          String.format(
              "transaction-id %06x is still outstanding here (expected another one for each query)",
              transactionId));
      return Optional.empty();
    }
    AnswerPump pump =
        new AnswerPump(
            transactionId,
            QueryAudit.type(incoming),
            opening,
            QueryAudit.of(Transport.TCP, requestor, incoming),
            parts.scans(),
            parts.stats(),
            channel,
            this);
    outstanding.put(transactionId, pump);
    return Optional.of(pump);
  }

  private void discard(Incoming query, String reason) {
    QueryAudit.of(Transport.TCP, requestor, query).unanswered(Outcome.DISCARDED);
    discard(QueryAudit.type(query), reason);
  }

  /**
   * A message gets no answer, and no further one is read (V-04).
   *
   * @param queryType the query's, for the counters; 0 if it is not known
   */
  private void discard(int queryType, String reason) {
    parts.stats().queries().add(queryType, Outcome.DISCARDED);
    if (parts.notices().admits()) {
      LOG.warn("event=message_discarded from={} reason=\"{}\"", requestor, reason);
    }
    ChannelHandlerContext open = context;
    if (open != null) {
      drain(open);
    }
  }

  @Override
  public void admitted(AnswerPump pump) {
    slot.start(pump);
  }

  @Override
  public void ended(AnswerPump pump, boolean closesConnection) {
    outstanding.remove(pump.transactionId());
    slot.ended(pump);
    deadlines.waitBegun();
    taking.ended(pump);
    giveBack();
    boolean isLast = closesConnection || emptyReplies.areTooMany(pump.outcome());
    ChannelHandlerContext open = context;
    if (state == State.CLOSED) {
      leave();
    } else if (open != null) {
      deadlines.idleBegun();
      if (isLast) {
        drain(open);
      } else {
        goOn(open);
      }
    }
  }

  // Ending.

  /** Reads no further query; once none is outstanding, sends FIN. */
  private void drain(ChannelHandlerContext draining) {
    if (state == State.OPEN) {
      state = State.DRAINING;
    }
    reportActivity();
    if (isBusy()) {
      return;
    }
    if (isInputEnded) {
      draining.close();
    } else if (state == State.DRAINING) {
      state = State.LINGERING;
      draining.pipeline().replace(frames, null, new Linger());
    }
  }

  private void checkDeadlines(ChannelHandlerContext checked) {
    long now = System.nanoTime();
    Duration dataTimeout = dataTimeout();
    if (state == State.OPEN && deadlines.isFrameOverdue(now, dataTimeout)) {
      new StallNotice(requestor, parts.stats()).ofFrame(frames.missing(), dataTimeout);
      drain(checked);
    }
    if (state == State.OPEN
        && !isBusy()
        && deadlines.isIdleOverdue(now, parts.limits().idleTimeout())) {
      parts.stats().count(FrontCount.IDLE_CLOSED);
      LOG.debug("event=connection_idle from={}", requestor);
      drain(checked);
    }
    parts.connections().evictIdle();
    if (isWaiting() && deadlines.isWaitOverdue(now, parts.limits().waiting().maxWait())) {
      endWait(checked);
    }
    if (active.isStalled(now)) {
      reset(checked.channel());
      return;
    }
    int least = parts.limits().leastProgressBytes();
    OptionalLong moved =
        taking.movedIfStalled(outstanding.values(), now, dataTimeout.toNanos(), least);
    if (moved.isPresent()) {
      new StallNotice(requestor, parts.stats()).ofAnswers(moved.getAsLong(), least, dataTimeout);
      reset(checked.channel());
      return;
    }
    for (AnswerPump pump : List.copyOf(outstanding.values())) {
      if (pump.ageNanos(now) > parts.limits().maxAnswerTime().toNanos()) {
        if (pump.terminate(
            "the answer took longer than " + parts.limits().maxAnswerTime().toSeconds() + " s")) {
          parts.stats().count(FrontCount.OVER_TIME);
        }
      }
      pump.rest(); // at every look: so it holds no memory table for much longer than a second
    }
  }

  /** Whether other connections keep this one from being answered. */
  private boolean isWaiting() {
    // Below the connection limit a held query waits only for its own requestor's answers.
    return slot.isQueued()
        || (held != null && outstanding.isEmpty() && parts.connections().isOverLimit());
  }

  private void endWait(ChannelHandlerContext waited) {
    long millis = parts.limits().waiting().maxWait().toMillis();
    parts.stats().count(FrontCount.WAIT_TIMEOUTS);
    if (parts.notices().admits()) {
      LOG.warn(
          "event=connection_wait_timeout from={} waited_ms={} waiting={} option={}",
          requestor,
          millis,
          parts.stats().connectionsWaiting(),
          slot.isQueued() ? "leasequery.max-connections" : "leasequery.max-queries-per-requestor");
    }
    terminate("the server is busy: the query waited " + millis + " ms; try again later");
    drain(waited);
  }

  /** Closes this idle connection for others, unless it was used meanwhile. Any thread. */
  void evict() {
    ChannelHandlerContext open = context;
    if (open != null) {
      open.executor().execute(() -> closeIfIdle(open));
    }
  }

  private void closeIfIdle(ChannelHandlerContext open) {
    if (activity() == Connections.Activity.IDLE
        && deadlines.isIdleOverdue(System.nanoTime(), parts.limits().waiting().idleGrace())) {
      parts.stats().count(FrontCount.IDLE_EVICTED);
      LOG.debug("event=connection_evicted from={}", requestor);
      drain(open);
    } else {
      reportActivity();
    }
  }

  private Duration dataTimeout() {
    return access
        .get()
        .find(requestor)
        .flatMap(RequestorRule::dataTimeout)
        .orElse(parts.limits().dataTimeout());
  }

  /** Closes at once, with what is unsent: its reader does not read. */
  private static void reset(Channel channel) {
    channel.config().setOption(ChannelOption.SO_LINGER, 0);
    channel.close();
  }

  @Override
  public void broken(Throwable cause) {
    ChannelHandlerContext open = context;
    if (open != null) {
      exceptionCaught(open, cause);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext failed, Throwable cause) {
    if (cause instanceof IOException) {
      LOG.debug("event=connection_lost from={}", requestor, cause);
    } else {
      LOG.error("event=connection_failed from={}", requestor, cause);
    }
    failed.close();
  }

  @Override
  public void channelInactive(ChannelHandlerContext inactive) {
    state = State.CLOSED;
    if (tick != null) {
      tick.cancel(false);
    }
    slot.cancel();
    Incoming last = letGo();
    if (last != null) {
      parts.stats().queries().add(QueryAudit.type(last), Outcome.CUT_OFF);
      QueryAudit.of(Transport.TCP, requestor, last).unanswered(Outcome.CUT_OFF);
    }
    List.copyOf(outstanding.values()).forEach(AnswerPump::abandon);
    active.abandon();
    leave();
  }

  /** Takes the query that is held, and waits for no room any more. */
  private @Nullable Incoming letGo() {
    Incoming last = held;
    held = null;
    parts.shares().leave(requestor.getAddress(), this);
    return last;
  }

  /** Stops counting as open once the last query has ended. */
  private void leave() {
    reportActivity();
    if (!isBusy() && !hasLeft) {
      hasLeft = true;
      parts.connections().remove(this);
      parts.stats().countClosed();
    }
  }

  /** Ends every answer with QueryTerminated, then the connection. Any thread. */
  void stop(String reason) {
    ChannelHandlerContext open = context;
    if (open != null) {
      open.executor()
          .execute(
              () -> {
                terminate(reason);
                if (state != State.CLOSED) {
                  drain(open);
                }
              });
    }
  }

  /** Ends all queries with QueryTerminated, the one that is held too. */
  private void terminate(String reason) {
    slot.cancel();
    Incoming last = letGo();
    if (last != null) {
      parts.shares().force(requestor.getAddress());
      answer(last, QueryScope.ALL); // it is told that it ends, and nothing else
    }
    List.copyOf(outstanding.values()).forEach(pump -> pump.terminate(reason));
    active.terminate(reason);
  }

  /** Closes the channel, whatever is under way. Any thread. */
  void cutOff() {
    ChannelHandlerContext open = context;
    if (open != null) {
      open.channel().close();
    }
  }
}
