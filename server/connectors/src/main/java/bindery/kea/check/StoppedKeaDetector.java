package bindery.kea.check;

import bindery.kea.config.Cooldown;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Notices that the Kea on this host has stopped, without a control socket: nothing listens on the
 * DHCPv6 port any more. A PID file would not show a crash, and the service hides other processes.
 *
 * <p>It reports only a port that it has seen open, because Kea can run in another network
 * namespace. Not thread-safe.
 */
public final class StoppedKeaDetector {
  /** The kernel's list of the IPv6 UDP sockets in this network namespace. */
  public static final Path UDP_SOCKETS = Path.of("/proc/net/udp6");

  // Kea also closes its sockets for a restart or a reload.
  private static final Duration GRACE = Duration.ofSeconds(30);
  // A row whose local port is 547, in hexadecimal.
  private static final Pattern SERVER_SOCKET = Pattern.compile("\\s*\\d+: \\p{XDigit}+:0223 .*");

  private final Path sockets;
  private final Cooldown grace;
  private boolean hasListened;

  public StoppedKeaDetector(Path sockets, LongSupplier nanoClock) {
    this.sockets = sockets;
    grace = new Cooldown(nanoClock);
  }

  /** Reads the list of sockets. Returns false if it is unreadable. */
  boolean hasStopped() {
    try (Stream<String> rows = Files.lines(sockets)) {
      if (rows.anyMatch(SERVER_SOCKET.asMatchPredicate())) {
        hasListened = true;
        grace.start(GRACE);
      }
      return hasListened && grace.isOver();
    } catch (IOException | UncheckedIOException e) {
      return false;
    }
  }
}
