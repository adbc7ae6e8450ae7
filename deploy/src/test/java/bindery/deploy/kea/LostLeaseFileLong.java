package bindery.deploy.kea;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.kea.KeaLeaseBackend;
import bindery.deploy.testbed.kea.KeaVersion;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Gives each version of Kea its leases back. The property {@code kea.leases} sets their number. */
final class LostLeaseFileLong {
  private static final int LEASES = Integer.getInteger("kea.leases", 100_000);
  private static final long TIMEOUT_MINUTES = 20;

  @TempDir private Path directory = Path.of("");

  @Test
  void kea3_loadsTheExport() throws Exception {
    run(KeaVersion.SID, "kea-csv");
  }

  @Test
  void kea26_loadsTheExport() throws Exception {
    run(KeaVersion.TRIXIE, "kea-ha");
  }

  @Test
  void kea22_loadsTheExport() throws Exception {
    run(KeaVersion.BOOKWORM, "kea-csv");
  }

  private void run(KeaVersion version, String feeder) throws Exception {
    Testbed.run(
        directory,
        TIMEOUT_MINUTES,
        testbed -> LostLeasesRun.run(testbed, version, KeaLeaseBackend.FILE, feeder, LEASES));
  }
}
