package bindery.kea;

import bindery.feeder.ServerUptime;
import bindery.kea.config.KeaConfigMonitor;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Finds the time in which a Kea server with an HA partner has certainly run. While that server is
 * stopped, the partner grants and ends leases that are not in the feeder's file.
 *
 * <p>A write to the lease file or a response on the control socket shows that Kea runs. Kea's other
 * files show its last start or reload. Never waits for Kea. Not thread-safe.
 */
final class PairUptime {
  /** After a start, Kea needs up to three heartbeats until its partner sends it updates again. */
  static final Duration REJOIN_TIME = Duration.ofSeconds(30);

  private final KeaConfigMonitor monitor;
  private final Supplier<Path> leaseFile;
  private final InstantSource clock;
  private long lastLoadedMillis;
  private long joinedMillis;

  PairUptime(KeaConfigMonitor monitor, Supplier<Path> leaseFile, InstantSource clock) {
    this.monitor = monitor;
    this.leaseFile = leaseFile;
    this.clock = clock;
  }

  /** Returns the server's current uptime; empty if it has no partner. */
  Optional<ServerUptime> find() {
    if (!monitor.hasPartner()) {
      return Optional.empty();
    }
    // Read in this order, so that a write or response after a restart is never seen without that
    // restart.
    long aliveMillis = Math.max(leaseFile.get().toFile().lastModified(), monitor.respondedMillis());
    long loadedMillis = monitor.loadedMillis();
    if (loadedMillis != lastLoadedMillis) {
      lastLoadedMillis = loadedMillis;
      // The time falls when Kea deletes its PID file at a stop.
      joinedMillis = Math.max(joinedMillis, loadedMillis + REJOIN_TIME.toMillis());
    }
    // The clock may have been set back since Kea started.
    joinedMillis = Math.min(joinedMillis, clock.millis() + REJOIN_TIME.toMillis());
    return Optional.of(
        new ServerUptime(Instant.ofEpochMilli(joinedMillis), Instant.ofEpochMilli(aliveMillis)));
  }
}
