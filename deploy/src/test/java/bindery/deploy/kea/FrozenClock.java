package bindery.deploy.kea;

import bindery.deploy.testbed.kea.KeaServer;
import bindery.deploy.testbed.process.SimulatedTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Gives real Kea servers and their models one wall clock that moves only when the test advances it.
 * So all of them write the same times. Kea's timers also wait for this clock. Not thread-safe.
 */
final class FrozenClock implements InstantSource {
  // libfaketime stops the clock at a time in this format.
  private static final DateTimeFormatter FORMAT =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss\n").withZone(ZoneOffset.UTC);

  private final List<Path> files = new ArrayList<>();
  private Instant now = Instant.parse("2030-01-01T00:00:00Z");

  /** Makes a server use this clock, from its next start. */
  void attach(KeaServer kea) throws IOException {
    kea.useClock(new SimulatedTime());
    kea.process().setEnvironment(Map.of("TZ", "UTC"));
    files.add(kea.configDirectory().resolve("clock"));
    advance(0);
  }

  void advance(long seconds) throws IOException {
    now = now.plusSeconds(seconds);
    for (Path file : files) {
      Path next = Files.writeString(file.resolveSibling("clock.new"), FORMAT.format(now));
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
  }

  @Override
  public Instant instant() {
    return now;
  }
}
