package bindery.kea.ha.server;

import bindery.feeder.StateFile;
import bindery.model.DhcpTime;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks which HA servers have served clients without updating their partner, and may therefore
 * hold leases that no other server knows. This outlasts the partition: after reconnecting, only one
 * server fetches the other's leases, and its own reach the partner only as they are renewed. A
 * server therefore stays listed until the longest lease of that time has expired or been renewed.
 *
 * <p>The list is stored in a file, because the server and then this process may crash. Each line
 * has the URL and the last time the server served alone, in seconds since 1970.
 *
 * <pre>{@code
 * http://192.0.2.1:8005/ 1800000000
 * }</pre>
 *
 * <p>Not thread-safe.
 */
public final class UnsyncedServerTracker {
  private static final Logger LOG = LoggerFactory.getLogger(UnsyncedServerTracker.class);
  private static final long WRITE_INTERVAL_SECONDS = 60;
  private static final long LIFETIME_SECONDS_MIN = 86_400;

  private final StateFile file;
  private final Map<String, Long> lastServedAlone = new TreeMap<>();
  private final Map<String, Long> unsentCounts = new HashMap<>();
  private long writtenAt;
  private long longestLifetimeSeconds = DhcpTime.INFINITY; // until it is known

  /** Loads the file of an earlier run; unreadable content is ignored. */
  public UnsyncedServerTracker(Path directory) {
    file = new StateFile(directory.resolve("alone"));
    file.load(
        lines -> lines.forEach(this::parse),
        (path, reason) ->
            LOG.warn(
                "event=kea_alone_unreadable cannot read {}: {}; ignoring this record of Kea"
                    + " servers that served without their HA partner, so reconciliation may remove"
                    + " leases that only an unreachable server holds; check the file",
                path,
                reason));
  }

  private void parse(String line) {
    int space = line.indexOf(' ');
    lastServedAlone.put(
        line.substring(0, Math.max(space, 0)), Long.parseLong(line.substring(space + 1)));
  }

  /**
   * Records a server's status.
   *
   * @param isAlone whether it serves without updating its partner, or is about to
   * @param unsentNow updates not sent to its partner since it started
   * @param now seconds since 1970
   */
  void recordStatus(URI server, boolean isAlone, long unsentNow, long now) {
    String name = server.toString();
    Long unsentBefore = unsentCounts.put(name, unsentNow);
    if (isAlone || unsentNow > (unsentBefore == null ? 0 : unsentBefore)) {
      boolean isNew = lastServedAlone.put(name, now) == null;
      if (isNew || now - writtenAt >= WRITE_INTERVAL_SECONDS) {
        write(now);
      }
    } else if (lastServedAlone.containsKey(name) && !isUnsynced(server, now)) {
      lastServedAlone.remove(name);
      write(now);
    }
  }

  /**
   * Returns whether the server may hold leases that no other server knows at {@code now}, in
   * seconds since 1970.
   */
  boolean isUnsynced(URI server, long now) {
    Long served = lastServedAlone.get(server.toString());
    return served != null
        && (longestLifetimeSeconds == DhcpTime.INFINITY || now - served <= longestLifetimeSeconds);
  }

  /**
   * Sets the longest valid lifetime found on any server; 0 if there are no leases. At least one day
   * is assumed, because an unknown lease may be longer.
   */
  public void setLongestLifetime(long seconds) {
    longestLifetimeSeconds =
        seconds == 0 ? DhcpTime.INFINITY : Math.max(seconds, LIFETIME_SECONDS_MIN);
  }

  /** Returns whether a server may have served alone since a time, in seconds since 1970. */
  public boolean hasAnyServedAloneSince(long time) {
    // The file lags by up to one interval, and the second allows for a server's clock being ahead.
    return lastServedAlone.values().stream()
        .anyMatch(served -> served + 2 * WRITE_INTERVAL_SECONDS >= time);
  }

  private void write(long now) {
    writtenAt = now;
    StringBuilder lines = new StringBuilder();
    lastServedAlone.forEach(
        (name, served) -> lines.append(name).append(' ').append(served).append('\n'));
    file.save(
        lines.toString(),
        (path, reason) ->
            LOG.warn(
                "event=kea_alone_unwritten cannot write {}: {}; this file records which Kea"
                    + " servers served without their HA partner; feeding continues, but after a"
                    + " restart, reconciliation may remove leases that only an unreachable server"
                    + " holds; check its directory's space and permissions",
                path,
                reason));
  }
}
