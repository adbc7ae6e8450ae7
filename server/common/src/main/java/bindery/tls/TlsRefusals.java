package bindery.tls;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Has the log message with which every port reports a refused TLS client. */
public final class TlsRefusals {
  private static final Logger LOG = LoggerFactory.getLogger(TlsRefusals.class);

  private TlsRefusals() {}

  /**
   * Logs a refusal.
   *
   * @param port api, raft, leasequery or http
   * @param peer the client's address and port, or "unknown"
   */
  public static void log(String port, String peer, String reason) {
    // Each attempt has another source port, so the rate limit needs the address alone.
    int addressEnd = peer.contains(":") ? peer.lastIndexOf(':') : peer.length();
    LOG.warn(
        "event=tls_refused port={} from={}{} times={} reason=\"{}\" refused or closed a client's"
            + " TLS connection; check the client's certificate and TLS settings",
        port,
        peer.substring(0, addressEnd),
        peer.substring(addressEnd),
        1, // the rate limit adds the repeats that it has dropped
        reason);
  }
}
