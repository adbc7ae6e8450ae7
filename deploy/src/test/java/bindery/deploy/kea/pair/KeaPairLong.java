package bindery.deploy.kea.pair;

import bindery.deploy.testbed.kea.KeaVersion;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests HA pairs of every supported Kea version, in every HA mode and under each kind of fault.
 * {@code deploy/kea} runs it.
 */
final class KeaPairLong {
  private static final long TIMEOUT_MINUTES = 30;

  @ParameterizedTest
  @CsvSource({"bookworm", "trixie", "sid"})
  void hotStandby_underFaults_nodesMatchKea(String version, @TempDir Path directory)
      throws Exception {
    run(
        directory,
        version,
        "hot-standby",
        "cut/connector",
        "death/node",
        "old-file/calm",
        "maintenance/connectors-anew",
        "cut/connectors-anew",
        "skew/connector");
  }

  @ParameterizedTest
  @CsvSource({"bookworm", "trixie", "sid"})
  void loadBalancing_underFaults_nodesMatchKea(String version, @TempDir Path directory)
      throws Exception {
    run(
        directory,
        version,
        "load-balancing",
        "death/connectors-anew",
        "cut/node",
        "old-file/connector",
        "maintenance/calm",
        "skew/connectors-anew");
  }

  @ParameterizedTest
  @CsvSource({"bookworm", "trixie", "sid"})
  void passiveBackup_underFaults_nodesMatchKea(String version, @TempDir Path directory)
      throws Exception {
    run(directory, version, "passive-backup", "parting/connector", "outage/calm", "parting/node");
  }

  @ParameterizedTest
  @CsvSource({"trixie", "sid"}) // older versions have no hub-and-spoke mode
  void hubAndSpoke_underFaults_nodesMatchKea(String version, @TempDir Path directory)
      throws Exception {
    run(directory, version, "hub-and-spoke", "death/connector", "cut/calm", "old-file/node");
  }

  // Kea 2.2 deletes a released lease, so nothing ends the stopped server's copy.
  @Test
  void hotStandby_releasesMissedByStandbyAndFeeders_nodesMatchKea(@TempDir Path directory)
      throws Exception {
    run(directory, "bookworm", "hot-standby", "maintenance/connectors-anew", "outage/calm");
  }

  @Test
  void hotStandby_separateDatabases_nodesMatchKea(@TempDir Path directory) throws Exception {
    List<String> pair = List.of(KeaVersion.installedSuite().toString(), "hot-standby", "DATABASE");
    run(directory, pair, "cut/connector", "death/calm");
  }

  @Test
  void hotStandby_sharedDatabase_nodesMatchKeaByReconciliationAlone(@TempDir Path directory)
      throws Exception {
    List<String> pair = List.of(KeaVersion.installedSuite().toString(), "hot-standby", "SHARED");
    run(directory, pair, "death/node", "cut/connectors-anew");
  }

  @Test
  void independentServers_sharedMariaDb_nodesMatchKea(@TempDir Path directory) throws Exception {
    List<String> servers =
        List.of(KeaVersion.installedSuite().toString(), "independent", "MARIADB");
    run(directory, servers, "lone-death/node", "parting/connector", "outage/calm");
  }

  private static void run(Path directory, String version, String mode, String... faults)
      throws Exception {
    run(directory, List.of(version, mode, "FILE"), faults);
  }

  private static void run(Path directory, List<String> pair, String... faults) throws Exception {
    KeaPairRun.launch(directory, TIMEOUT_MINUTES, pair, faults);
  }
}
