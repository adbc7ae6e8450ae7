package bindery.kea.config;

import bindery.util.Backoff;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Fetches the configuration of a running Kea, but only after a cheap sign of a change, because Kea
 * serves no client while it builds the response. Backs off after a failure. Not thread-safe.
 *
 * <p>{@code status-get} shows restarts and reloads. The {@code subnet_cmds} hook and a
 * configuration database change subnets without either. Then the signs are a lease in an unknown
 * subnet, other subnets in the file, and for a small configuration also its hash, which Kea
 * computes by serializing all of it.
 */
final class ConfigFetcher {
  // In a larger configuration, only a new subnet is noticed without a reload or a changed file.
  private static final long SMALL_RESPONSE_MAX = 512 << 10;
  // A change by subnet_cmds or in a database is noticed within this time, if the response is small.
  private static final Duration HASH_INTERVAL = Duration.ofSeconds(30);
  private static final Duration DELAY_MIN = Duration.ofSeconds(5);
  // The longest wait for the next try, after repeated failures or a permanent refusal.
  private static final Duration DELAY_MAX = Duration.ofHours(1);
  // Unless Kea reloads, fetches take at most 2% of its time. So a new subnet can be noticed up to a
  // minute late for each second that config-get takes.
  private static final int DELAY_PER_FETCH_TIME = 50;

  private final LongSupplier nanoClock;
  private final UnknownSubnetDetector subnets;
  private final Cooldown nextFetch;
  private final Cooldown nextHash;
  private String loadToken = "";
  private long uptimeSeconds;
  private boolean isJustLoaded;
  private boolean isReloaded;
  private boolean isStale;
  private boolean changesWithoutReload;
  private boolean isSmall;
  private String hash = "";
  private int failureCount;
  private Optional<IOException> failure = Optional.empty();

  ConfigFetcher(UnknownSubnetDetector subnets, LongSupplier nanoClock) {
    this.subnets = subnets;
    this.nanoClock = nanoClock;
    nextFetch = new Cooldown(nanoClock);
    nextHash = new Cooldown(nanoClock);
  }

  /**
   * Takes the arguments of a response to {@code status-get}.
   *
   * @param instance changes with the server's process; in a container, the PID does not
   */
  void onStatus(String instance, JsonNode status) {
    long uptime = status.path("uptime").asLong();
    // Both count whole seconds on one clock, so their difference changes only with a reload.
    String token =
        instance + " " + status.path("pid") + " " + (uptime - status.path("reload").asLong());
    if (!token.equals(loadToken) || uptime < uptimeSeconds) {
      isReloaded = true;
      // If the fetch itself crashes Kea, its restarts must not end the backoff.
      if (failureCount <= 1) {
        nextFetch.end();
      }
    }
    // A second reload within the same second would not change the token.
    isStale |= isJustLoaded && isSmall;
    isJustLoaded = status.path("reload").asLong(1) == 0;
    loadToken = token;
    uptimeSeconds = uptime;
  }

  /** Makes the next call fetch, because the caller no longer has the server's configuration. */
  void invalidate() {
    isStale = true;
  }

  /** Notes that the file has other subnets than the last fetch, as after {@code config-write}. */
  void onSubnetsSaved() {
    isStale |= changesWithoutReload;
  }

  /** Returns the configuration if it may have changed and Kea has returned it. */
  Optional<KeaConfig> fetchIfChanged(KeaEndpoint kea) throws InterruptedException {
    if (!nextFetch.isOver() || !(isReloaded || isStale || haveSubnetsChanged(kea))) {
      return Optional.empty();
    }
    long start = nanoClock.getAsLong();
    try {
      KeaConfig config = fetch(kea);
      if (!isReloaded && !isSmall) {
        nextFetch.start(delaySince(start));
      }
      isReloaded = false;
      isStale = false;
      failureCount = 0;
      failure = Optional.empty();
      return Optional.of(config);
    } catch (IOException e) {
      nextFetch.start(
          e instanceof KeaRefusedException refusal && refusal.isPermanent()
              ? DELAY_MAX
              : delaySince(start));
      isStale = true;
      failureCount++;
      failure = Optional.of(e);
      return Optional.empty();
    }
  }

  private KeaConfig fetch(KeaEndpoint kea) throws IOException, InterruptedException {
    subnets.beforeFetch();
    KeaConfigParser.Response response = kea.fetchConfig();
    KeaConfig config =
        response
            .config()
            .orElseThrow(
                () ->
                    new IOException(
                        kea.name()
                            + ": the response to config-get has no Dhcp6 (expected a kea-dhcp6 server)"));
    subnets.afterFetch(config);
    changesWithoutReload =
        !config.isTruncated()
            && (config.hasConfigDatabase() || config.hook("subnet_cmds").isPresent());
    isSmall = response.size() <= SMALL_RESPONSE_MAX;
    hash = response.status().at("/arguments/hash").asText();
    nextHash.start(HASH_INTERVAL);
    return config;
  }

  private Duration delaySince(long startNanos) {
    Duration share =
        Duration.ofNanos(nanoClock.getAsLong() - startNanos).multipliedBy(DELAY_PER_FETCH_TIME);
    return Backoff.doubled(DELAY_MIN.plus(share), failureCount, DELAY_MAX);
  }

  private boolean haveSubnetsChanged(KeaEndpoint kea) throws InterruptedException {
    return changesWithoutReload
        && (subnets.hasUnknownSubnet() || (isSmall && nextHash.isOver() && hasOtherHash(kea)));
  }

  private boolean hasOtherHash(KeaEndpoint kea) throws InterruptedException {
    nextHash.start(HASH_INTERVAL);
    try {
      // Kea 2.2 has no hash.
      return hash.isEmpty()
          || !kea.execute("config-hash-get").at("/arguments/hash").asText().equals(hash);
    } catch (IOException e) {
      return e instanceof KeaRefusedException;
    }
  }

  /** Returns why the last fetch failed. */
  Optional<IOException> failure() {
    return failure;
  }
}
