package bindery.kea;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.TestSchedulers;
import bindery.feeder.ServerUptime;
import bindery.kea.config.KeaConfigMonitor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how Kea's files show the time in which a server of a pair has run. */
final class PairUptimeTest {
  private static final Instant NOW = Instant.ofEpochSecond(1_700_000_000);
  private static final String PID_FILE = "kea.kea-dhcp6.pid";
  private static final String LEASE_FILE = "kea-leases6.csv";

  private final Path directory;

  PairUptimeTest(@TempDir Path directory) {
    this.directory = directory;
  }

  private PairUptime inMode(String mode) throws Exception {
    Path config =
        Files.writeString(
            directory.resolve("kea.conf"),
            """
            { "Dhcp6": { "hooks-libraries": [ { "library": "libdhcp_ha.so",
              "parameters": { "high-availability": [ { "mode": "%s" } ] } } ] } }
            """
                .formatted(mode));
    String path = directory.toString();
    KeaConfigMonitor monitor =
        new KeaConfigMonitor(
            Optional.empty(),
            Optional.of(config),
            List.of(),
            Map.of("PATH", path, "KEA_PIDFILE_DIR", path, "KEA_DHCP_DATA_DIR", path),
            TestSchedulers.withNanoTime(() -> 0));
    var unused = monitor.poll();
    return new PairUptime(monitor, () -> directory.resolve(LEASE_FILE), () -> NOW);
  }

  private void write(String name, long secondsAgo) throws IOException {
    Files.setLastModifiedTime(
        Files.writeString(directory.resolve(name), ""),
        FileTime.from(NOW.minusSeconds(secondsAgo)));
  }

  private static ServerUptime secondsAgo(long started, long written) {
    return new ServerUptime(
        NOW.minusSeconds(started).plus(PairUptime.REJOIN_TIME), NOW.minusSeconds(written));
  }

  @Test
  void find_lastsFromTheLastStartToTheNewestRow() throws Exception {
    PairUptime uptime = inMode("hot-standby");
    write(PID_FILE, 900);
    write(LEASE_FILE, 600);
    assertThat(uptime.find()).contains(secondsAgo(900, 600));

    Files.delete(directory.resolve(PID_FILE));
    assertThat(uptime.find()).contains(secondsAgo(900, 600));

    write(PID_FILE, 100);
    write(LEASE_FILE, 10);
    assertThat(uptime.find()).contains(secondsAgo(100, 10));
  }

  @Test
  void find_startInTheFuture_countsAsNow() throws Exception {
    write(PID_FILE, -86_400);
    write(LEASE_FILE, 0);

    assertThat(inMode("load-balancing").find()).contains(secondsAgo(0, 0));
  }

  @Test
  void find_withoutPartner_isEmpty() throws Exception {
    assertThat(inMode("passive-backup").find()).isEmpty();
  }
}
