package bindery.leasequery.udp;

import bindery.base.LocalUsers;
import bindery.leasequery.admission.RequestorRule;
import bindery.leasequery.answer.Refusals;
import bindery.leasequery.answer.ServerContext;
import bindery.leasequery.stats.LeasequeryStats;
import bindery.leasequery.stats.QueryOutcome;
import bindery.leasequery.stats.RequestorAddress;
import bindery.leasequery.stats.Transport;
import bindery.leasequery.stats.UdpDropReason;
import bindery.model.Duid;
import bindery.query.UdpReply;
import bindery.query.UdpReplyFactory;
import bindery.wire.Incoming;
import bindery.wire.LeaseQuery;
import bindery.wire.MalformedMessageException;
import bindery.wire.MessageType;
import bindery.wire.QueryDecoder;
import bindery.wire.RelayPath;
import bindery.wire.ReplyEncoder;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers leasequeries that arrive on one UDP socket (RFC 5007), with one reply per query and no
 * state between queries (U-12).
 *
 * <p>Invalid datagrams and those over a limit are dropped and counted; the sender retries. A reply
 * returns through the same relays as its query. A query from this host first waits for the check of
 * its user, and counts as in flight meanwhile.
 *
 * <p>Confined to the socket's event loop.
 */
public final class UdpQueryHandler extends SimpleChannelInboundHandler<DatagramPacket> {

  private static final Logger LOG = LoggerFactory.getLogger(UdpQueryHandler.class);

  private final UdpOptions options;
  private final ServerContext serverContext;
  private final LeasequeryStats stats;
  private final UdpReplyFactory replies;
  private final UdpRateLimiter rateLimiter;
  private final InFlightUdpQueries inFlight;
  private final List<UdpBatchAnswerer.Request> received = new ArrayList<>();

  public UdpQueryHandler(UdpOptions options, ServerContext serverContext) {
    this.options = options;
    this.serverContext = serverContext;
    stats = serverContext.stats();
    replies = new UdpReplyFactory(serverContext.answers());
    inFlight = new InFlightUdpQueries(options.maxQueries());
    rateLimiter = new UdpRateLimiter(options.maxPerSecond(), System::nanoTime);
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, DatagramPacket datagram) {
    InetSocketAddress from = datagram.sender();
    byte[] bytes = new byte[datagram.content().readableBytes()];
    datagram.content().readBytes(bytes);
    if (isRelayedClientMessage(bytes)) {
      stats.udpDropped(UdpDropReason.CLIENT_MESSAGE).incrementAndGet();
      return;
    }
    Optional<RequestorRule> rule = serverContext.admission().rule(from.getAddress());
    if (rule.isEmpty()) {
      stats.lastQueries.recordUnlisted(from.getAddress());
      drop(UdpDropReason.NOT_LISTED, from, "the sender is not in leasequery.requestors");
      return;
    }
    if (!rateLimiter.tryAcquire(from.getAddress())) {
      drop(UdpDropReason.TOO_MANY, from, "the sender exceeded leasequery.udp-max-rate");
      return;
    }
    try {
      dispatch(ctx, from, rule.get(), RelayPath.read(bytes));
    } catch (MalformedMessageException e) {
      drop(UdpDropReason.DISCARDED, from, "malformed message: " + e.getMessage());
    }
  }

  // A router that lists this address as a DHCPv6 server relays all its clients' messages here.
  private static boolean isRelayedClientMessage(byte[] datagram) {
    try {
      RelayPath path = RelayPath.read(datagram);
      return path.isRelayed()
          && !path.message().isEmpty()
          && path.message().at(0) != MessageType.LEASEQUERY.code();
    } catch (MalformedMessageException e) {
      return false;
    }
  }

  private void dispatch(
      ChannelHandlerContext ctx, InetSocketAddress from, RequestorRule rule, RelayPath path) {
    if (path.isRelayed() && !options.answersRelayed()) {
      drop(
          UdpDropReason.RELAYED,
          from,
          "the query came through a relay, and leasequery.udp-relayed is off");
      return;
    }
    if (UdpQuery.maxReplySize(from, path) < UdpReplyFactory.REPLY_SIZE_LIMIT_MIN) {
      drop(
          UdpDropReason.DISCARDED,
          from,
          "the relay headers leave no space for a reply in the datagram");
      return;
    }
    Duid serverId =
        serverContext.answers().serverId().orElseThrow(); // known before the server listens
    byte[] message = path.message().toArray();
    Incoming incoming =
        QueryDecoder.decodeDatagram(message, rule.scope().addressee(message, serverId));
    if (incoming instanceof Incoming.Query request) {
      LeaseQuery query = rule.scope().complete(request.query());
      enqueue(UdpQuery.of(from, path, query.transactionId(), incoming), query, rule);
    } else if (incoming instanceof Incoming.Refused refused) {
      UdpQuery query = UdpQuery.of(from, path, refused.transactionId(), incoming);
      byte[] page = new byte[UdpReplyFactory.REPLY_SIZE_LIMIT_MIN];
      send(ctx, query, replies.refused(refused, page), System.nanoTime());
      ctx.flush();
    } else if (incoming instanceof Incoming.Discard discard) {
      drop(UdpDropReason.DISCARDED, from, discard.reason());
    }
  }

  private void enqueue(UdpQuery udpQuery, LeaseQuery query, RequestorRule rule) {
    InetSocketAddress from = udpQuery.from();
    if (inFlight.contains(udpQuery)) {
      drop(UdpDropReason.REPEATED, from, "retransmission of a query that is still in progress");
      return;
    }
    if (inFlight.countFor(from.getAddress())
        >= rule.maxQueries().orElse(options.maxQueriesPerRequestor())) {
      drop(
          UdpDropReason.TOO_MANY,
          udpQuery,
          "the sender has too many queries in progress; see max-queries of its requestor entry, or"
              + " leasequery.udp-max-queries-per-requestor");
      return;
    }
    if (inFlight.isFull()) {
      drop(
          UdpDropReason.BUSY,
          udpQuery,
          "too many UDP queries are in progress; see leasequery.udp-max-queries");
      return;
    }
    inFlight.add(udpQuery);
    stats.udpQueries.incrementAndGet();
    received.add(new UdpBatchAnswerer.Request(udpQuery, query, rule.scope(), System.nanoTime()));
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    LocalUsers users = serverContext.localUsers();
    List<UdpBatchAnswerer.Request> remote = new ArrayList<>(received.size());
    Map<InetSocketAddress, List<UdpBatchAnswerer.Request>> local = new HashMap<>();
    InetSocketAddress server =
        ctx.channel().localAddress() instanceof InetSocketAddress bound ? bound : options.listen();
    for (UdpBatchAnswerer.Request request : received) {
      InetSocketAddress from = request.datagram().from();
      if (users.needsCheck(from, server)) {
        local.computeIfAbsent(from, unused -> new ArrayList<>()).add(request);
      } else {
        remote.add(request);
      }
    }
    received.clear();
    answer(ctx, remote);
    local.forEach(
        (from, batch) -> {
          var unused =
              users
                  .check(LocalUsers.Port.LEASEQUERY_UDP, from, server)
                  .thenAcceptAsync(
                      refusal ->
                          refusal.ifPresentOrElse(
                              found -> refuse(ctx, batch, found), () -> answer(ctx, batch)),
                      ctx.executor());
        });
  }

  private void refuse(
      ChannelHandlerContext ctx, List<UdpBatchAnswerer.Request> batch, LocalUsers.Refusal refusal) {
    byte[] page = new byte[ReplyEncoder.STATUS_FRAME_SIZE_MAX];
    List<UdpBatchAnswerer.Outcome> outcomes = new ArrayList<>();
    for (UdpBatchAnswerer.Request request : batch) {
      var refused = Refusals.of(request.query(), serverContext.refuse(refusal), false);
      outcomes.add(new UdpBatchAnswerer.Outcome(request, replies.refused(refused, page), ""));
    }
    sendAll(ctx, outcomes);
  }

  private void answer(ChannelHandlerContext ctx, List<UdpBatchAnswerer.Request> batch) {
    new UdpBatchAnswerer(serverContext, ctx.executor(), outcomes -> sendAll(ctx, outcomes))
        .answer(batch);
  }

  private void sendAll(ChannelHandlerContext ctx, List<UdpBatchAnswerer.Outcome> outcomes) {
    outcomes.forEach(outcome -> inFlight.remove(outcome.request().datagram()));
    stats.udpQueries.addAndGet(-outcomes.size());
    for (UdpBatchAnswerer.Outcome outcome : outcomes) {
      UdpQuery udpQuery = outcome.request().datagram();
      UdpReply reply = outcome.reply();
      if (reply == null) {
        drop(UdpDropReason.UNSENT, udpQuery, outcome.failure());
      } else {
        send(ctx, udpQuery, reply, outcome.request().startNanos());
      }
    }
    ctx.flush();
  }

  /** Queues a reply, which the caller flushes. */
  private void send(ChannelHandlerContext ctx, UdpQuery udpQuery, UdpReply reply, long startNanos) {
    if (!ctx.channel().isWritable()) {
      ctx.flush(); // the earlier replies of a batch count against the limit until then
    }
    if (!ctx.channel().isWritable()) {
      drop(UdpDropReason.UNSENT, udpQuery, "the send buffer of the UDP socket is full");
      return;
    }
    byte[] bytes = udpQuery.path().wrap(reply.message());
    ctx.write(new DatagramPacket(Unpooled.wrappedBuffer(bytes), udpQuery.replyTo()))
        .addListener(
            sent -> {
              if (sent.isSuccess()) {
                onReplySent(udpQuery, reply, bytes.length, startNanos);
              } else {
                drop(UdpDropReason.UNSENT, udpQuery, String.valueOf(sent.cause()));
              }
            });
  }

  private void onReplySent(UdpQuery udpQuery, UdpReply reply, int size, long startNanos) {
    QueryOutcome outcome = QueryOutcome.of(reply.result());
    stats.queries(Transport.UDP, udpQuery.type(), outcome).incrementAndGet();
    if (reply.omittedLinks() > 0) {
      stats.udpLinksOmitted.addAndGet(reply.omittedLinks());
      LOG.warn(
          "event=links_left_out from={} count={}: a UDP reply omits links of the client, because"
              + " all their addresses resolve to other links; give each link its own prefix or"
              + " alias with bindery link put",
          RequestorAddress.direct(udpQuery.from()),
          reply.omittedLinks());
    }
    long nanos = System.nanoTime() - startNanos;
    udpQuery
        .audit()
        .log(
            stats.lastQueries,
            reply.revision(),
            reply.bindings(),
            size,
            nanos,
            outcome,
            reply.status());
  }

  private void drop(UdpDropReason dropReason, UdpQuery udpQuery, String reason) {
    stats.queries(Transport.UDP, udpQuery.type(), QueryOutcome.UNANSWERED).incrementAndGet();
    udpQuery.audit().logUnanswered(stats.lastQueries, QueryOutcome.UNANSWERED);
    drop(dropReason, udpQuery.from(), reason);
  }

  private void drop(UdpDropReason dropReason, InetSocketAddress from, String reason) {
    stats.udpDropped(dropReason).incrementAndGet();
    if (dropReason != UdpDropReason.REPEATED) {
      LOG.warn(
          "event=datagram_dropped from={} why={} reason=\"{}\" dropped a UDP datagram"
              + " without a reply; many of these suggest a scan or forged source addresses",
          RequestorAddress.direct(from),
          dropReason,
          reason);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    // The error affects one datagram, so the socket stays open.
    LOG.error(
        "event=datagram_failed error while handling one UDP datagram; the node keeps"
            + " answering others; report a bug",
        cause);
  }
}
