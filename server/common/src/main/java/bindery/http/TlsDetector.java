package bindery.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.time.Duration;

/** Starts TLS if a connection begins with a TLS record, and reports failed handshakes. */
final class TlsDetector extends OptionalSslHandler {
  // A browser may pause the handshake while its user picks a certificate.
  private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(30);

  private final PageTls tls;

  TlsDetector(PageTls tls) {
    super(tls.context());
    this.tls = tls;
  }

  @Override
  protected SslHandler newSslHandler(ChannelHandlerContext context, SslContext sslContext) {
    InetSocketAddress peer = (InetSocketAddress) context.channel().remoteAddress();
    SslHandler handler = sslContext.newHandler(context.alloc());
    handler.setHandshakeTimeoutMillis(HANDSHAKE_TIMEOUT.toMillis());
    var unused =
        handler
            .handshakeFuture()
            .addListener(
                handshake -> {
                  if (!handshake.isSuccess()) {
                    tls.onHandshakeFailure().accept(peer, handshake.cause());
                  }
                });
    return handler;
  }
}
