package bindery.tls;

import bindery.base.FutureFailure;
import bindery.util.NetworkErrors;
import java.security.cert.CertificateException;
import java.util.Locale;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Translates a failed TLS handshake into a message that an operator can act on. */
public final class HandshakeDiagnoser {
  private static final String ALERT = "Received fatal alert: ";

  private HandshakeDiagnoser() {}

  public static String explainAtServer(Throwable failure) {
    Optional<String> certificateError = certificateError(failure);
    if (certificateError.isPresent()) {
      return certificateError.get();
    }
    String text = FutureFailure.rootText(failure);
    if (text.contains("mpty client certificate chain") || text.contains("null cert chain")) {
      return "the client presented no certificate (expected one signed by this cluster's CA: --ca,"
          + " --cert and --key)";
    }
    if (isPlaintext(text)) {
      return "the client connected without TLS (expected a client with --ca, --cert and --key)";
    }
    Optional<String> alert = alert(text);
    return alert.isPresent()
        ? "the client rejected this node's certificate: "
            + alert.get()
            + "; check that the client trusts this node's CA and connects to a host name that is in"
            + " the certificate"
        : NetworkErrors.describe(FutureFailure.root(failure));
  }

  /** Explains a failure at a client that has a certificate; empty if it is unrelated to TLS. */
  public static Optional<String> explainAtClient(Throwable failure, ReloadingTls own) {
    Optional<String> certificateError = certificateError(failure);
    if (certificateError.isPresent()) {
      return certificateError;
    }
    @Nullable SSLException tls = null;
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof SSLException found) {
        tls = found;
      }
    }
    if (tls == null) {
      return Optional.empty();
    }
    String text = FutureFailure.rootText(tls);
    if (isPlaintext(text)) {
      return Optional.of("the server does not use TLS on this port; check the port number");
    }
    return Optional.of(
        alert(text)
            .map(
                alert ->
                    String.format(
                        "the node rejected the client certificate (%s): %s, %s signed by"
                            + " %s, valid until %s; for the reason, see event=tls_refused in the"
                            + " node's log",
                        alert,
                        own.files().certificate(),
                        CertificatePrincipal.describe(own.certificate()),
                        own.certificate().getIssuerX500Principal().getName(),
                        own.expiry()))
            .orElse("TLS failed: " + NetworkErrors.describe(FutureFailure.root(tls))));
  }

  // Finds this program's own reason for rejecting the peer's certificate.
  private static Optional<String> certificateError(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateException found && found.getMessage() != null) {
        return Optional.of(NetworkErrors.simplify(found.getMessage()));
      }
    }
    return Optional.empty();
  }

  private static boolean isPlaintext(String text) {
    return text.contains("not an SSL/TLS record")
        || text.contains("Unsupported or unrecognized SSL message");
  }

  private static Optional<String> alert(String text) {
    int index = text.indexOf(ALERT);
    return index < 0
        ? Optional.empty()
        : Optional.of(
            text.substring(index + ALERT.length()).replace('_', ' ').toLowerCase(Locale.ROOT));
  }
}
