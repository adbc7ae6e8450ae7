package bindery.leasequery.tcp;

import bindery.leasequery.active.ActiveQueryContext;
import bindery.leasequery.admission.ConnectionRegistry;
import bindery.leasequery.admission.LeasequeryLimits;
import bindery.leasequery.admission.ProxyList;
import bindery.leasequery.admission.RequestorRule;
import bindery.leasequery.answer.ServerContext;
import bindery.leasequery.stats.RequestorAddress;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.socket.SocketChannel;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets up the Netty pipeline of each new TCP connection, or closes the connection if its address is
 * not in the access list or a connection limit is reached (S-03, S-04). For a connection from a
 * listed proxy, both checks use the address in its PROXY header. Thread-safe.
 */
// The result of closing a rejected connection does not matter.
@SuppressWarnings("FutureReturnValueIgnored")
public final class ConnectionAcceptor extends ChannelInitializer<SocketChannel> {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionAcceptor.class);
  // The largest TLS record (RFC 8446 5.1). Under TLS the socket delivers records, not frames.
  private static final int TLS_RECORD_BYTES_MAX = 16_384 + 256;

  private final LeasequeryLimits limits;
  private final ServerContext serverContext;
  private final Optional<ActiveQueryContext> active;
  private final Supplier<ProxyList> proxies;
  private final TlsMode tlsMode;

  /**
   * Holds the TLS settings of one listener.
   *
   * @param tls empty if TLS is not offered
   * @param isImplicit true if TLS starts with the connection, false if it starts on STARTTLS
   */
  public record TlsMode(Optional<LeasequeryTls> tls, boolean isImplicit) {}

  public ConnectionAcceptor(
      ServerContext serverContext,
      Optional<ActiveQueryContext> active,
      Supplier<ProxyList> proxies,
      TlsMode tlsMode) {
    limits = serverContext.limits();
    this.serverContext = serverContext;
    this.active = active;
    this.proxies = proxies;
    this.tlsMode = tlsMode;
  }

  @Override
  protected void initChannel(SocketChannel channel) {
    InetSocketAddress peer = channel.remoteAddress();
    if (peer == null) {
      channel.close();
      return;
    }
    FrameReadAllocator reads = new FrameReadAllocator();
    channel.config().setRecvByteBufAllocator(reads);
    if (proxies.get().contains(peer.getAddress())) {
      awaitProxyHeader(channel, peer, reads);
    } else {
      accept(channel, RequestorAddress.direct(peer), reads);
    }
  }

  private void awaitProxyHeader(
      SocketChannel channel, InetSocketAddress proxy, FrameReadAllocator reads) {
    ConnectionRegistry.Admission admission = serverContext.connections().addPending(channel);
    if (admission != ConnectionRegistry.Admission.ADMITTED) {
      reject(channel, RequestorAddress.direct(proxy), admission, limits.maxOpen());
      return;
    }
    ProxyHeaderDecoder decoder = new ProxyHeaderDecoder();
    reads.limitTo(decoder::missingBytes);
    channel
        .pipeline()
        .addLast(
            decoder,
            new ProxyHeaderHandler(
                proxy,
                serverContext,
                requestor -> {
                  if (proxies.get().contains(proxy.getAddress())) {
                    accept(channel, requestor, reads);
                  } else {
                    channel.close(); // the list was reloaded meanwhile
                  }
                }));
  }

  private void accept(SocketChannel channel, RequestorAddress requestor, FrameReadAllocator reads) {
    Optional<RequestorRule> rule = serverContext.admission().rule(requestor.address());
    if (rule.isEmpty()) {
      rejectUnlisted(channel, requestor);
      return;
    }
    FrameDecoder frames = new FrameDecoder();
    ArrivalTracker arrivals = new ArrivalTracker(channel, reads::bytesRead);
    ConnectionHandler connection =
        new ConnectionHandler(
            requestor,
            rule.get(),
            serverContext,
            active,
            channel,
            frames,
            arrivals::barrier,
            tlsMode);
    ConnectionRegistry.Admission admission =
        serverContext.admission().admit(connection, rule.get());
    if (admission != ConnectionRegistry.Admission.ADMITTED) {
      reject(channel, requestor, admission, limits.maxOpen(rule.get()));
      return;
    }
    serverContext.stats().connectionsAccepted.incrementAndGet();
    serverContext.stats().connectionsOpen.incrementAndGet();
    serverContext.connections().evictIdle();
    reads.limitTo(() -> connection.isTls() ? TLS_RECORD_BYTES_MAX : connection.nextReadSize());
    reads.continueWhile(connection::canReadSmallFrame);
    channel.pipeline().addLast(frames, connection);
    if (tlsMode.isImplicit()) {
      connection.enableTls();
    }
    if (requestor.proxy() == null) {
      channel.pipeline().addFirst(new UnlistedProxyDetector(requestor, serverContext));
    }
  }

  // Nothing is read from an unlisted peer, so the log line cannot say whether it is a proxy.
  private void rejectUnlisted(SocketChannel channel, RequestorAddress requestor) {
    serverContext.stats().lastQueries.recordUnlisted(requestor.address());
    serverContext.stats().requestorsRejected.incrementAndGet();
    LOG.warn(
        "event=requestor_not_listed from={} option=leasequery.requestors refused a"
            + " leasequery connection from an address that is not listed; if it is a relay,"
            + " add it to this option{}",
        requestor,
        requestor.proxy() == null ? "; if it is a proxy, add it to leasequery.proxies" : "");
    channel.close();
  }

  private void reject(
      SocketChannel channel,
      RequestorAddress requestor,
      ConnectionRegistry.Admission reason,
      int requestorLimit) {
    String warning = "";
    String explanation = "";
    switch (reason) {
      case FULL -> {
        serverContext.stats().queueFull.incrementAndGet();
        warning =
            "event=connections_exhausted limit="
                + limits.maxOpen()
                + " option=leasequery.max-waiting";
        explanation = "the wait queue is full; raise this option";
      }
      case REQUESTOR_FULL -> {
        serverContext.stats().requestorShareUsed.incrementAndGet();
        warning =
            "event=requestor_exhausted limit="
                + requestorLimit
                + " option=\"leasequery.max-waiting, leasequery.max-connections-per-requestor, or"
                + " max-connections of its entry\"";
        explanation =
            "this address has too many connections; check that the requestor closes"
                + " them, or raise one of these options";
      }
      case KEPT_FOR_OTHERS -> {
        serverContext.stats().queueReserved.incrementAndGet();
        warning =
            "event=last_slot_kept open="
                + (limits.maxOpen() - limits.waiting().reserved())
                + " limit="
                + limits.maxOpen()
                + " option=leasequery.max-waiting";
        explanation =
            "the rest of the wait queue is reserved for other requestors; raise this option";
      }
      case STOPPING, ADMITTED -> {}
    }
    if (!warning.isEmpty()) {
      LOG.warn(
          "{} from={} closed a new leasequery connection because {}",
          warning,
          requestor,
          explanation);
    }
    channel.close();
  }
}
