package bindery.tls;

/** Is notified of each rejected peer certificate. Called on any thread; must not block. */
@FunctionalInterface
public interface CertificateRejectionListener {
  /**
   * Reports a rejection.
   *
   * @param peerAddress the host and port connected to; empty on the server side
   */
  void onRejected(String peerAddress, String reason);
}
