package bindery.command;

import java.security.Security;

/**
 * Shortens the time for which this process caches DNS lookups.
 *
 * <p>A member in a container restarts under the same name with a new address, and during bootstrap
 * its name may appear only after its peers first look it up. By default the JDK caches an address
 * for 30 s and a failure for 10 s, and gRPC caches an address for another 30 s.
 */
public final class DnsCacheTtl {
  private static final String TTL_PROPERTY = "networkaddress.cache.ttl";
  private static final String POSITIVE_TTL_SECONDS = "3";
  private static final String NEGATIVE_TTL_SECONDS = "1";

  private DnsCacheTtl() {}

  /** Sets the TTLs for the whole process. Has no effect after the first lookup. */
  public static void shorten() {
    Security.setProperty(TTL_PROPERTY, POSITIVE_TTL_SECONDS);
    Security.setProperty("networkaddress.cache.negative.ttl", NEGATIVE_TTL_SECONDS);
    System.setProperty(
        TTL_PROPERTY, "0"); // gRPC's own cache; it then asks the JDK after each failure
  }
}
