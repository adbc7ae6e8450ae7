package bindery.base;

/** Defines the TLS limits that apply to every port of a node. */
public final class TlsLimits {
  /**
   * How long a TLS session can be resumed. Resumption skips certificate verification, and the
   * certificate may have been revoked meanwhile.
   */
  public static final long RESUMED_SECONDS_MAX = 60;

  private TlsLimits() {}
}
