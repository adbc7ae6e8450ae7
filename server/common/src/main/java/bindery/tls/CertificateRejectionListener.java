package bindery.tls;

/** Is notified of each rejected peer certificate. Called on any thread; must not block. */
@FunctionalInterface
public interface CertificateRejectionListener {
  /** The address is the host and port connected to; it is empty on the server side. */
  void onRejected(String peerAddress, String reason);
}
