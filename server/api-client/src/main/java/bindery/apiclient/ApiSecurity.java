package bindery.apiclient;

import bindery.tls.CertificateNameVerifier;
import bindery.tls.HandshakeDiagnoser;
import bindery.tls.ReloadingTls;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509ExtendedTrustManager;

/** Holds an API client's own TLS certificate, and how it verifies those of the nodes. */
public record ApiSecurity(ReloadingTls tls, X509ExtendedTrustManager trust) {
  public static ApiSecurity verifyingHostNames(ReloadingTls tls) {
    return new ApiSecurity(tls, tls.hostVerifyingTrustManager());
  }

  /** Requires a node's certificate to have the given names, regardless of the host name. */
  public static ApiSecurity verifyingNames(ReloadingTls tls, CertificateNameVerifier names) {
    return new ApiSecurity(tls, tls.trustManager(names, (peer, reason) -> {}));
  }

  SslContext newContext() {
    try {
      return GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
          .keyManager(tls.keyManager())
          .trustManager(trust)
          .build();
    } catch (SSLException e) {
      throw new IllegalStateException(
          "this Java runtime does not support TLS: " + e.getMessage(), e);
    }
  }

  /** Explains a TLS failure; empty for other failures. */
  Optional<String> describe(Throwable failure) {
    return HandshakeDiagnoser.explainAtClient(failure, tls);
  }
}
