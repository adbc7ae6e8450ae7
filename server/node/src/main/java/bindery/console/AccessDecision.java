package bindery.console;

import bindery.model.VisibleText;
import bindery.tls.CertificatePrincipal;
import java.util.Optional;

/**
 * States whether the sender of one HTTP request may see lease data.
 *
 * @param principal the sender's identity; empty without TLS, or if access is denied
 * @param denial why access is denied and what to do; empty if it is allowed
 * @param needsHttps true if it is denied because the request did not use HTTPS
 */
public record AccessDecision(
    Optional<CertificatePrincipal> principal, Optional<String> denial, boolean needsHttps) {
  static AccessDecision allow(Optional<CertificatePrincipal> principal) {
    return new AccessDecision(principal, Optional.empty(), false);
  }

  static AccessDecision deny(String reason) {
    return new AccessDecision(Optional.empty(), Optional.of(reason), false);
  }

  static AccessDecision denyPlainHttp(String reason) {
    return new AccessDecision(Optional.empty(), Optional.of(reason), true);
  }

  public boolean isAllowed() {
    return denial.isEmpty();
  }

  /** Returns a status or log message as this sender may see it, with control characters escaped. */
  public String filter(String message) {
    return VisibleText.of(isAllowed() ? message : LeaseDataMask.apply(message));
  }
}
