package bindery.leasequery.tcp;

import bindery.leasequery.active.ActiveQueryContext;
import bindery.leasequery.admission.Connection;
import bindery.leasequery.admission.ConnectionRegistry;
import bindery.leasequery.admission.ConnectionRegistry.Activity;
import bindery.leasequery.admission.RequestorRule;
import bindery.leasequery.answer.ServerContext;
import bindery.leasequery.stats.RequestorAddress;
import bindery.model.Duid;
import bindery.query.SharedBarrier;
import bindery.wire.Incoming;
import bindery.wire.ReplyEncoder;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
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
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the messages of one leasequery TCP connection, and moves it through the states of {@link
 * ConnectionState}. {@link ConnectionQueries} answers the queries.
 *
 * <p>A frame is read only while another query may start. When reading stops (FIN from the
 * requestor, a discarded message, a failed answer, a timeout), the connection drains: running
 * queries finish before it is closed.
 *
 * <p>Only a message above {@value #SMALL_FRAME_BYTES_MAX} bytes needs a slot before it is read, so
 * that thousands of waiting connections use little memory.
 *
 * <p>Confined to the connection's event loop, except the methods of {@link Connection}.
 */
// Failed writes and closes are reported as channel events.
@SuppressWarnings("FutureReturnValueIgnored")
final class ConnectionHandler extends SimpleChannelInboundHandler<ByteBuf> implements Connection {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionHandler.class);

  /** The largest frame that is read without a slot. A relay's query is less than half this size. */
  static final int SMALL_FRAME_BYTES_MAX = 512;

  // A relay that sends one query after another pauses for less than this.
  private static final Duration FINISH_IDLE_TIME = Duration.ofSeconds(1);

  private final RequestorAddress requestor;
  private final ServerContext server;
  private final Channel channel;
  private final FrameDecoder frames;
  private final ConnectionAcceptor.TlsMode tlsMode;
  private final ConnectionDeadlines deadlines;
  private final ConnectionQueries queries;

  private ConnectionState state = ConnectionState.NEW;
  private boolean isTls;
  private @Nullable ScheduledFuture<?> deadlineCheck;

  ConnectionHandler(
      RequestorAddress requestor,
      RequestorRule rule,
      ServerContext server,
      Optional<ActiveQueryContext> active,
      Channel channel,
      FrameDecoder frames,
      Supplier<SharedBarrier> barriers,
      ConnectionAcceptor.TlsMode tlsMode) {
    this.requestor = requestor;
    this.server = server;
    this.channel = channel;
    this.frames = frames;
    this.tlsMode = tlsMode;
    deadlines = new ConnectionDeadlines(requestor, server);
    queries = new ConnectionQueries(this, rule, server, active, deadlines, barriers);
  }

  @Override
  public RequestorAddress requestor() {
    return requestor;
  }

  @Override
  public Channel channel() {
    return channel;
  }

  boolean isTls() {
    return isTls;
  }

  int nextReadSize() {
    return state.isOpen() ? frames.missingBytes() : LingeringCloseHandler.DISCARD_READ_BYTES;
  }

  /** Returns true if the socket may be read again at once, without a slot or a TLS record. */
  boolean canReadSmallFrame() {
    return state == ConnectionState.OPEN
        && !isTls
        && queries.hasRoom()
        && channel.isWritable()
        && !isInLargeFrame()
        && !queries.slot().isReserved();
  }

  /** Changes the state and returns true, unless the connection is already past that step. */
  @CanIgnoreReturnValue
  private boolean moveTo(ConnectionState next) {
    boolean isAllowed = state.allows(next);
    state = isAllowed ? next : state;
    return isAllowed;
  }

  /** Takes the next step that the state allows. Call it after anything has changed. */
  void advance() {
    updateActivity();
    if (state.isOpen()) {
      readIfPossible();
    } else if (queries.isBusy()) {
      deadlines.stopFrameTimer();
    } else if (state == ConnectionState.HALF_CLOSED) {
      channel.close();
    } else if (moveTo(ConnectionState.LINGERING)) {
      channel.pipeline().replace(frames, null, new LingeringCloseHandler());
    } else if (moveTo(ConnectionState.UNREGISTERED)) {
      server.connections().remove(this);
      server.stats().connectionsOpen.decrementAndGet();
    }
  }

  /** Reads no further query, and closes the connection once none is outstanding. */
  void drain() {
    moveTo(ConnectionState.DRAINING);
    advance();
  }

  private void readIfPossible() {
    if (state != ConnectionState.STARTING_TLS
        && queries.hasRoom()
        && channel.isWritable()
        && mayReadFrame()) {
      if (frames.hasPartialFrame()) {
        deadlines.startFrameTimer();
      }
      channel.read();
    } else {
      deadlines.stopFrameTimer();
    }
  }

  /** A large frame needs the slot, and no other frame is read until its query has ended. */
  private boolean mayReadFrame() {
    ConnectionSlot slot = queries.slot();
    if (!isInLargeFrame()) {
      return !slot.isReserved();
    }
    if (!queries.isBusy() && !slot.isQueued()) {
      deadlines.restartWaitTimer();
    }
    return slot.reserve();
  }

  private boolean isInLargeFrame() {
    return state.isOpen() && frames.frameSize() > SMALL_FRAME_BYTES_MAX;
  }

  /** Updates {@link ConnectionRegistry}, and releases the slot of a large message that is done. */
  private void updateActivity() {
    if (!isInLargeFrame() && !(queries.slot().isReserved() && queries.hasBulkQuery())) {
      queries.slot().endReservation();
    }
    server.connections().update(this, activity());
  }

  private Activity activity() {
    if (queries.isBusy()) {
      return queries.activeSlot().isOccupied() ? Activity.SUBSCRIBED : Activity.BUSY;
    }
    return switch (state) {
      case NEW, OPEN -> frames.hasPartialFrame() ? Activity.BUSY : Activity.IDLE;
      case STARTING_TLS, HANDSHAKING -> Activity.BUSY;
      case DRAINING, HALF_CLOSED, LINGERING, CLOSED, UNREGISTERED -> Activity.CLOSING;
    };
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    long periodNanos = deadlines.checkInterval().toNanos();
    // Align the checks, so that a thousand idle connections wake the event loop only once.
    long delayNanos = periodNanos - Math.floorMod(server.nanos().getAsLong(), periodNanos);
    deadlineCheck =
        ctx.executor()
            .scheduleAtFixedRate(
                this::checkDeadlines, delayNanos, periodNanos, TimeUnit.NANOSECONDS);
    advance();
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, ByteBuf frame) {
    deadlines.stopFrameTimer();
    if (!state.isOpen()) {
      return;
    }
    if (!queries.isBusy()) {
      deadlines.restartWaitTimer();
    }
    byte[] message = new byte[frame.readableBytes()];
    frame.readBytes(message);
    Duid serverId = server.answers().serverId().orElseThrow(); // known before the server listens
    Incoming incoming = queries.decode(message, serverId, isTls);
    if (incoming instanceof Incoming.StartTls request) {
      answerStartTls(request.transactionId(), serverId);
    } else {
      queries.start(incoming);
    }
    if (state == ConnectionState.NEW) {
      moveTo(ConnectionState.OPEN);
    }
  }

  private void answerStartTls(int transactionId, Duid serverId) {
    boolean isAccepted = tlsMode.tls().isPresent() && moveTo(ConnectionState.STARTING_TLS);
    byte[] page = new byte[ReplyEncoder.STATUS_FRAME_SIZE_MAX];
    int size =
        isAccepted
            ? ReplyEncoder.writeTlsAgreement(page, 0, serverId, transactionId)
            : ReplyEncoder.writeTlsRefusal(
                page, 0, serverId, transactionId, "STARTTLS is not available on this connection");
    channel
        .writeAndFlush(Unpooled.wrappedBuffer(page, 0, size))
        .addListener(
            sent -> {
              if (isAccepted && sent.isSuccess()) {
                enableTls();
                advance();
              }
            });
  }

  void enableTls() {
    if (!moveTo(ConnectionState.HANDSHAKING)) {
      return;
    }
    isTls = true;
    LeasequeryTls tls = tlsMode.tls().orElseThrow();
    SslHandler handler = tls.newHandler(channel, requestor);
    handler
        .handshakeFuture()
        .addListener(
            done -> {
              moveTo(ConnectionState.OPEN);
              deadlines.restartIdleTimer();
              updateActivity();
            });
    channel
        .pipeline()
        .addFirst(handler, new TlsInputHandler(requestor, tls, server.stats(), this::nextReadSize));
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    advance();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    if (channel.isWritable()) {
      advance();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (!(event instanceof ChannelInputShutdownEvent)) {
      return;
    }
    moveTo(ConnectionState.HALF_CLOSED);
    if (frames.hasPartialFrame()) {
      LOG.warn(
          "event=frame_cut_off from={} missing={} the requestor closed its connection in"
              + " the middle of a message, with this many bytes missing; check the requestor",
          requestor,
          frames.missingBytes());
    }
    if (queries.activeSlot().isOccupied()) {
      channel.close(); // an active answer never ends, so do not drain
    } else {
      advance();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    moveTo(ConnectionState.CLOSED);
    if (deadlineCheck != null) {
      deadlineCheck.cancel(false);
    }
    queries.abandon();
    advance();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    fail(cause);
  }

  void fail(Throwable cause) {
    if (cause instanceof IOException) {
      LOG.debug(
          "event=connection_lost from={} a leasequery connection was closed by a network error",
          requestor,
          cause);
    } else {
      LOG.error(
          "event=connection_failed from={} closing a leasequery connection after an"
              + " internal error; report a bug",
          requestor,
          cause);
    }
    channel.close();
  }

  private void checkDeadlines() {
    if (state.isOpen() && deadlines.checkFrameStalled(frames.missingBytes())) {
      drain();
    }
    if (state.isOpen() && !queries.isBusy() && deadlines.isIdleFor(server.limits().idleTimeout())) {
      server.stats().idleClosed.incrementAndGet();
      LOG.debug(
          "event=connection_idle from={} closing a leasequery connection that reached the"
              + " idle timeout",
          requestor);
      drain();
    }
    server.connections().evictIdle();
    queries.checkWait();
    if (queries.checkStalled()) {
      channel.config().setOption(ChannelOption.SO_LINGER, 0); // discards the unsent data
      channel.close();
    } else {
      queries.checkAnswerTimes();
    }
  }

  private boolean isIdleFor(Duration time) {
    return activity() == Activity.IDLE && deadlines.isIdleFor(time);
  }

  @Override
  public void evict() {
    channel.eventLoop().execute(this::closeIfIdle);
  }

  private void closeIfIdle() {
    if (isIdleFor(server.limits().waiting().idleGrace())) {
      server.stats().idleEvicted.incrementAndGet();
      LOG.debug(
          "event=connection_evicted from={} closing an idle leasequery connection to free"
              + " its slot for a waiting one",
          requestor);
      drain();
    } else {
      updateActivity();
    }
  }

  @Override
  public void rulesChanged() {
    Optional<RequestorRule> rule = server.admission().rule(requestor.address());
    channel.eventLoop().execute(() -> queries.activeSlot().rulesChanged(rule));
  }

  @Override
  public void finish(String reason) {
    channel
        .eventLoop()
        .execute(
            () -> {
              queries.activeSlot().terminate(reason);
              if (isIdleFor(FINISH_IDLE_TIME)) {
                drain();
              }
            });
  }

  @Override
  public void stop(String reason) {
    channel
        .eventLoop()
        .execute(
            () -> {
              queries.terminate(reason);
              drain();
            });
  }
}
