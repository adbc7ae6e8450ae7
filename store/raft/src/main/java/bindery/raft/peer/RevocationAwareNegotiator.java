package bindery.raft.peer;

import bindery.raft.model.PeerTls;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.group.ChannelGroup;
import org.apache.ratis.thirdparty.io.netty.channel.group.DefaultChannelGroup;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.GlobalEventExecutor;

/**
 * Closes incoming peer connections on the Raft port when their certificate is revoked. A peer whose
 * calls were merely rejected would never reconnect with its new certificate.
 *
 * <p>gRPC does not expose its connections, so this class registers each one during protocol
 * negotiation and delegates the rest to gRPC's TLS negotiator.
 */
final class RevocationAwareNegotiator implements ProtocolNegotiator {
  private final ProtocolNegotiator delegate;
  private final PeerTls tls;
  private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);

  RevocationAwareNegotiator(SslContext context, PeerTls tls) {
    delegate = InternalProtocolNegotiators.serverTls(context);
    this.tls = tls;
    tls.onRevocationsChanged(
        () -> connections.forEach(each -> each.eventLoop().execute(() -> closeIfRevoked(each))));
  }

  // Closes at the TLS handler: the channel's own close would wait for the open streams.
  private void closeIfRevoked(Channel connection) {
    ChannelHandlerContext ssl = connection.pipeline().context(SslHandler.class);
    if (ssl != null) {
      tls.revocationReason(((SslHandler) ssl.handler()).engine().getSession())
          .ifPresent(
              reason -> {
                tls.logRefusal(
                    String.valueOf(connection.remoteAddress()).replaceFirst("^/", ""), reason);
                var unused = ssl.close();
              });
    }
  }

  @Override
  public AsciiString scheme() {
    return delegate.scheme();
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
    ChannelHandler negotiationHandler = delegate.newHandler(grpc);
    return new ChannelHandlerAdapter() {
      @Override
      public void handlerAdded(ChannelHandlerContext context) {
        connections.add(context.channel());
        context.pipeline().addFirst(new HandshakeWatcher());
        context.pipeline().replace(this, null, negotiationHandler);
      }
    };
  }

  /** Waits for the first bytes, by which time the TLS handler is in the pipeline. */
  private final class HandshakeWatcher extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      SslHandler ssl = context.pipeline().get(SslHandler.class);
      if (ssl != null) {
        // The handshake does not verify the certificate of a resumed session.
        var unused = ssl.handshakeFuture().addListener(done -> closeIfRevoked(context.channel()));
      }
      context.pipeline().remove(this);
      context.fireChannelRead(message);
    }
  }

  @Override
  public void close() {
    delegate.close();
  }
}
