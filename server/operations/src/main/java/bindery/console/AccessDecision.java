package bindery.console;

import bindery.base.VisibleText;
import java.util.Optional;

/**
 * States whether the sender of one HTTP request may see lease data.
 *
 * @param sender the name for the audit log, also if access is denied; empty without a certificate
 * @param denial why access is denied and what to do; empty if it is allowed
 * @param needsHttps true if it is denied because the request did not use HTTPS
 */
public record AccessDecision(String sender, Optional<String> denial, boolean needsHttps) {
  static AccessDecision allow() {
    return new AccessDecision("", Optional.empty(), false);
  }

  static AccessDecision deny(String reason) {
    return new AccessDecision("", Optional.of(reason), false);
  }

  static AccessDecision denyPlainHttp(String reason) {
    return new AccessDecision("", Optional.of(reason), true);
  }

  AccessDecision withSender(String name) {
    return new AccessDecision(name, denial, needsHttps);
  }

  public boolean isAllowed() {
    return denial.isEmpty();
  }

  /** Returns a status or log message as this sender may see it, with control characters escaped. */
  public String filter(String message) {
    return VisibleText.of(isAllowed() ? message : LeaseDataMask.apply(message));
  }
}
