package bindery.grpc;

import bindery.base.TlsLimits;
import bindery.tls.CertificateAuthenticator;
import bindery.tls.CertificateNameVerifier;
import bindery.tls.ReloadingTls;
import bindery.tls.TlsRefusals;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Configures mutual TLS and role checks on the API server. A connection is closed when its
 * certificate is revoked, or after an hour plus half an hour for its running calls.
 */
public record ApiTls(CertificateAuthenticator authenticator) {
  private static final long CONNECTION_HOURS_MAX = 1;
  private static final long GRACE_MINUTES = 30;

  void configure(NettyServerBuilder builder, ApiConnectionLimiter connections) throws IOException {
    ReloadingTls tls = authenticator.tls();
    Consumer<Channel> closeIfRevoked = connection -> closeIfRevoked(connection, tls);
    tls.addRevocationListener(() -> connections.forEachOnEventLoop(closeIfRevoked));
    builder
        .channelFactory(() -> new ApiServerChannel(connections, closeIfRevoked))
        .sslContext(
            GrpcSslContexts.configure(
                    SslContextBuilder.forServer(tls.keyManager()), SslProvider.JDK)
                // Rejections are logged where the client's address is known.
                .trustManager(
                    tls.trustManager(CertificateNameVerifier.ANY, (endpoint, reason) -> {}))
                .clientAuth(ClientAuth.REQUIRE)
                .sessionTimeout(TlsLimits.RESUMED_SECONDS_MAX)
                .build())
        .intercept(new AuthorizationInterceptor(authenticator))
        // A certificate that is no longer accepted must not stay connected forever. A feeder
        // resumes on a new connection, and a running snapshot has time to finish.
        .maxConnectionAge(CONNECTION_HOURS_MAX, TimeUnit.HOURS)
        .maxConnectionAgeGrace(GRACE_MINUTES, TimeUnit.MINUTES);
  }

  // Close from the TLS handler: closing the channel would wait for its streams.
  private static void closeIfRevoked(Channel connection, ReloadingTls tls) {
    ChannelHandlerContext sslContext = connection.pipeline().context(SslHandler.class);
    if (sslContext != null) {
      tls.revocationReason(((SslHandler) sslContext.handler()).engine().getSession())
          .ifPresent(
              reason -> {
                TlsRefusals.log("api", ApiServerChannel.clientAddress(connection), reason);
                var unused = sslContext.close();
              });
    }
  }
}
