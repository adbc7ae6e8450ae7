package bindery.argument;

import bindery.base.FutureFailure;
import bindery.client.LeasequeryClient;
import bindery.client.SocketLayer;
import bindery.model.HostPort;
import bindery.tls.HandshakeDiagnoser;
import bindery.tls.ReloadingTls;
import bindery.util.NetworkErrors;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;

/** Wraps a leasequery connection in TLS, and verifies the server's host name. */
public final class TlsLayer implements SocketLayer {
  private final ReloadingTls tls;

  public TlsLayer(ReloadingTls tls) {
    this.tls = tls;
  }

  // A new context per connection, because a resumed session would keep using the certificate from
  // before a renewal.
  private SSLContext newContext() {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          new KeyManager[] {tls.keyManager()},
          new TrustManager[] {tls.hostVerifyingTrustManager()},
          null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(
          "this Java runtime does not support TLS: " + e.getMessage(), e);
    }
  }

  @Override
  public Socket over(Socket connected, HostPort server) throws IOException {
    SSLSocket secured =
        (SSLSocket)
            newContext()
                .getSocketFactory()
                .createSocket(connected, server.host(), server.port(), true);
    SSLParameters parameters = secured.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    secured.setSSLParameters(parameters);
    try {
      secured.startHandshake();
    } catch (SocketTimeoutException e) {
      throw new IOException(
          "the TLS handshake timed out (check that this is the port of leasequery.tls-listen,"
              + " usually "
              + LeasequeryClient.TLS_PORT
              + ")",
          e);
    } catch (IOException e) {
      throw isClosedWithoutAlert(e) ? new ClosedBeforeHandshakeException() : e;
    }
    return secured;
  }

  /** Returns true if the peer closed the connection without a TLS alert. */
  private static boolean isClosedWithoutAlert(IOException failure) {
    Throwable root = FutureFailure.root(failure);
    return root instanceof EOFException || root instanceof SocketException;
  }

  /**
   * Thrown when the node closes the connection before the handshake, giving no reason, as it also
   * does without TLS.
   */
  private static final class ClosedBeforeHandshakeException extends IOException {
    ClosedBeforeHandshakeException() {
      super(LeasequeryClient.CLOSED_AT_ONCE);
    }
  }

  @Override
  public String explain(IOException failure) {
    return HandshakeDiagnoser.explainAtClient(failure, tls)
        .orElseGet(() -> NetworkErrors.describe(failure));
  }
}
