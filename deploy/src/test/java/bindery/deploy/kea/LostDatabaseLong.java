package bindery.deploy.kea;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.kea.KeaLeaseBackend;
import bindery.deploy.testbed.kea.KeaVersion;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Gives each version of Kea its leases back, in a real PostgreSQL and a real MariaDB. The property
 * {@code kea.leases} sets their number.
 */
final class LostDatabaseLong {
  private static final int LEASES = Integer.getInteger("kea.leases", 300);
  private static final long TIMEOUT_MINUTES = 20;

  @TempDir private Path directory = Path.of("");

  @ParameterizedTest
  @CsvSource({"SID", "TRIXIE", "BOOKWORM"})
  void postgresql_loadsTheExport(KeaVersion version) throws Exception {
    run(version, KeaLeaseBackend.SHARED);
  }

  @ParameterizedTest
  @CsvSource({"SID", "TRIXIE", "BOOKWORM"})
  void mariaDb_loadsTheExport(KeaVersion version) throws Exception {
    run(version, KeaLeaseBackend.MARIADB);
  }

  private void run(KeaVersion version, KeaLeaseBackend backend) throws Exception {
    Testbed.run(
        directory,
        TIMEOUT_MINUTES,
        testbed -> LostLeasesRun.run(testbed, version, backend, "kea-ha", LEASES));
  }
}
