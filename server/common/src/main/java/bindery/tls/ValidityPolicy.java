package bindery.tls;

/**
 * Selects what a program does if its own certificate is expired or not yet valid at startup.
 * Handshakes and reloads always check the validity period.
 */
public enum ValidityPolicy {
  /** Fails. For commands whose user can act at once. */
  REJECT,

  /** Starts with a warning. For services, because the clock or the file may be corrected later. */
  WARN
}
