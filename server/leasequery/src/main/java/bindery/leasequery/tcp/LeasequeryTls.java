package bindery.leasequery.tcp;

import bindery.base.TlsLimits;
import bindery.leasequery.stats.RequestorAddress;
import bindery.tls.CertificateAuthenticator;
import bindery.tls.CertificateNameVerifier;
import bindery.tls.CertificatePrincipal;
import bindery.tls.ReloadingTls;
import bindery.tls.Role;
import bindery.tls.TlsRefusals;
import io.netty.channel.Channel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.AttributeKey;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.util.Optional;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the TLS handlers of leasequery connections, authorizes client certificates, and closes
 * connections whose certificate is revoked. Thread-safe.
 */
public final class LeasequeryTls {
  private static final Logger LOG = LoggerFactory.getLogger(LeasequeryTls.class);
  private static final long HANDSHAKE_TIMEOUT_MILLIS = 10_000;
  private static final AttributeKey<RequestorAddress> REQUESTOR =
      AttributeKey.valueOf(LeasequeryTls.class, "requestor");

  private final CertificateAuthenticator authenticator;
  private final SslContext context;
  private final ChannelGroup openChannels = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);

  public LeasequeryTls(LeasequeryTlsOptions options) throws IOException {
    authenticator = options.authenticator();
    ReloadingTls tls = authenticator.tls();
    context =
        SslContextBuilder.forServer(tls.keyManager())
            .sslProvider(SslProvider.JDK)
            .trustManager(tls.trustManager(CertificateNameVerifier.ANY, (peer, reason) -> {}))
            .clientAuth(ClientAuth.REQUIRE)
            .sessionTimeout(TlsLimits.RESUMED_SECONDS_MAX)
            .build();
    tls.addRevocationListener(
        () -> openChannels.forEach(each -> each.eventLoop().execute(() -> closeIfRevoked(each))));
  }

  private void closeIfRevoked(Channel connection) {
    SslHandler sslHandler = connection.pipeline().get(SslHandler.class);
    if (sslHandler == null) {
      return; // already closed
    }
    authenticator
        .tls()
        .revocationReason(sslHandler.engine().getSession())
        .ifPresent(
            reason -> {
              logRefused(connection.attr(REQUESTOR).get(), reason);
              var unused = connection.close();
            });
  }

  /** Creates the handler for a connection, which is closed if its certificate is revoked. */
  SslHandler newHandler(Channel channel, RequestorAddress requestor) {
    channel.attr(REQUESTOR).set(requestor);
    SslHandler handler = context.newHandler(channel.alloc());
    handler.setHandshakeTimeoutMillis(HANDSHAKE_TIMEOUT_MILLIS);
    handler.handshakeFuture().addListener(done -> openChannels.add(channel));
    return handler;
  }

  /** Returns why the session's certificate may not query; empty if it may. */
  Optional<String> rejectionReason(SSLSession session, RequestorAddress from) {
    try {
      CertificatePrincipal principal = authenticator.authenticate(session);
      if (principal.role() == Role.VIEWER) {
        LOG.warn(
            "event=viewer_leasequery from={} name={} this requestor has a viewer certificate, which can"
                + " also export every lease; if it is a relay, issue one with --role relay and revoke this one",
            from,
            principal.name());
      }
      return !principal.role().mayQuery()
          ? Optional.of(
              principal
                  + " is not allowed to send leasequeries (expected a relay, viewer, operator or node"
                  + " certificate)")
          : Optional.empty();
    } catch (CertificateException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  // Omits the proxy, whose changing port would keep the log from merging repeated refusals.
  void logRefused(RequestorAddress from, String reason) {
    TlsRefusals.log("leasequery", NetUtil.toSocketAddressString(from.socketAddress()), reason);
  }
}
