package bindery.leasequery;

import io.netty.channel.ChannelInitializer;
import io.netty.channel.socket.SocketChannel;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets new connections in, each with a handler of its own, or turns them away: whose address is not
 * listed, and what is over a limit (S-03, S-04).
 *
 * <p>Any thread.
 */
// A connection turned away is closed; whether the peer hears of it is its own matter.
@SuppressWarnings("FutureReturnValueIgnored")
final class Acceptor extends ChannelInitializer<SocketChannel> {
  private static final Logger LOG = LoggerFactory.getLogger(Acceptor.class);
  // Of TLS (RFC 8446 5.1): what is read then is no frame yet.
  private static final int RECORD_BYTES_MAX = 16_384 + 256;

  private final LeasequeryLimits limits;
  private final FrontParts parts;
  private final Supplier<AccessList> access;
  private final Security security;

  /**
   * What TLS there is.
   *
   * @param tls what it needs; empty for none
   * @param isFromStart whether it begins with the first octet, or when a requestor asks for it
   */
  record Security(Optional<SecureConnections> tls, boolean isFromStart) {}

  /**
   * Of one front.
   *
   * @param access who may ask what, as it stands whenever it is asked
   */
  Acceptor(
      LeasequeryLimits limits, FrontParts parts, Supplier<AccessList> access, Security security) {
    this.limits = limits;
    this.parts = parts;
    this.access = access;
    this.security = security;
  }

  @Override
  protected void initChannel(SocketChannel channel) {
    InetSocketAddress requestor = channel.remoteAddress();
    AccessList now = access.get();
    Optional<RequestorRule> rule = requestor == null ? Optional.empty() : now.find(requestor);
    if (requestor == null || rule.isEmpty()) {
      parts.stats().count(FrontCount.TURNED_AWAY);
      if (parts.notices().admits()) {
        LOG.warn("event=requestor_not_listed from={} option=leasequery.requestors", requestor);
      }
      channel.close();
      return;
    }
    FrameDecoder frames = new FrameDecoder();
    ConnectionHandler connection =
        new ConnectionHandler(requestor, rule.get(), parts, access, channel, frames, security);
    Connections.Admission admission =
        parts.connections().add(connection, rule.get(), now.lastSlot());
    if (admission != Connections.Admission.ADMITTED) {
      turnAway(channel, requestor, admission, limits.maxOpen(rule.get()));
      return;
    }
    parts.stats().countAccepted();
    parts.connections().evictIdle();
    channel
        .config()
        .setRecvByteBufAllocator(
            new FrameSizedReads(
                () -> connection.isSecure() ? RECORD_BYTES_MAX : connection.readBytes()));
    channel.pipeline().addLast(frames, connection);
    if (security.isFromStart()) {
      connection.secure();
    }
  }

  private void turnAway(
      SocketChannel channel, InetSocketAddress requestor, Connections.Admission why, int most) {
    String notice = "";
    switch (why) {
      case FULL -> {
        parts.stats().count(FrontCount.OVER_CAP);
        notice =
            "event=connections_exhausted limit="
                + limits.maxOpen()
                + " option=leasequery.max-waiting";
      }
      case REQUESTOR_FULL -> {
        parts.stats().count(FrontCount.OVER_REQUESTOR_CAP);
        notice =
            "event=requestor_exhausted limit="
                + most
                + " option=\"leasequery.max-waiting, leasequery.max-connections-per-requestor, or"
                + " max-connections of its entry\"";
      }
      case KEPT_FOR_OTHERS -> {
        parts.stats().count(FrontCount.KEPT_FOR_OTHERS);
        notice =
            "event=last_slot_kept open="
                + (limits.maxOpen() - limits.waiting().reserved())
                + " limit="
                + limits.maxOpen()
                + " option=leasequery.max-waiting";
      }
      case STOPPING, ADMITTED -> {}
    }
    if (!notice.isEmpty() && parts.notices().admits()) {
      LOG.warn("{} from={}", notice, requestor);
    }
    channel.close();
  }
}
