package bindery.raft.model;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Supplies the certificates and trust decisions for mutual TLS between members. They may change at
 * runtime; new connections use the current ones. Implementations are thread-safe.
 */
public interface PeerTls {
  interface ExpectedMembers {
    /** Returns the names of the members, if any, at a host and port as they were dialed. */
    Set<String> at(String endpoint);
  }

  X509ExtendedKeyManager keyManager();

  /**
   * Returns a trust manager that accepts only nodes of this cluster. On outgoing connections it
   * accepts only the expected members, or any node if none is expected.
   */
  X509ExtendedTrustManager trustManager(ExpectedMembers expected);

  /** Returns the reason to close a connection whose peer certificate has been revoked, or empty. */
  Optional<String> revocationReason(SSLSession session);

  /**
   * Registers a listener for changes of the CRLs. It must not block, so it must use a connection's
   * SSLEngine only on that connection's event loop.
   */
  void onRevocationsChanged(Runnable listener);

  /**
   * Returns the node name in a certificate. Expiry is not checked, because connections between
   * members outlive the certificate that they began with.
   *
   * @throws CertificateException if it names no node of this cluster, or is revoked
   */
  String nodeName(X509Certificate certificate) throws CertificateException;

  /** Logs that a caller was refused, with its address and the reason. */
  void logRefusal(String from, String reason);
}
