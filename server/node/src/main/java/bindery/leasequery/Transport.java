package bindery.leasequery;

import java.util.Locale;

/** Identifies the transport protocol on which a query arrived. */
public enum Transport {
  /** Bulk leasequery (RFC 5460). */
  TCP,
  /** Leasequery (RFC 5007). */
  UDP;

  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
