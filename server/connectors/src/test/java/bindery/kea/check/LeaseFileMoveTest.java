package bindery.kea.check;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.Scheduler;
import bindery.kea.config.KeaConfigMonitor;
import bindery.v1.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when the feeder follows Kea to another lease file, and when it only reports the move. */
final class LeaseFileMoveTest {
  private static final String LEASES = "kea-leases6.csv";
  private static final String PID = "kea.kea-dhcp6.pid";
  private static final String SERVER_ID = "kea-dhcp6-serverid";

  private final Instant now = Instant.now();
  private final Path directory;
  private final Path config;
  private final Path own;
  private final Map<String, String> environment = new HashMap<>();
  private final List<Path> moves = new ArrayList<>();

  LeaseFileMoveTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    config = directory.resolve("kea.conf");
    configure("", "");
    own = write(LEASES, -600);
    environment.put("PATH", directory.toString());
    environment.put("KEA_PIDFILE_DIR", directory.toString());
    environment.put("KEA_DHCP_DATA_DIR", directory.toString());
  }

  private void configure(String name, String more) throws IOException {
    Files.writeString(
        config,
        ("{'Dhcp6': {'store-extended-info': true, 'cache-max-age': 0, %s"
                + " 'lease-database': {'type': 'memfile', 'name': '%s'}}}")
            .formatted(more, name)
            .replace('\'', '"'));
  }

  /** Writes a file, and dates it by seconds after the start of the test. */
  private Path write(String name, int seconds) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.setLastModifiedTime(
        Files.writeString(file, ""), FileTime.from(now.plusSeconds(seconds)));
  }

  private void startKea() throws IOException {
    var unused = write(PID, 3_600);
  }

  private KeaConfigMonitor monitor() {
    return new KeaConfigMonitor(
        Optional.empty(), Optional.of(config), List.of(), environment, Scheduler.system());
  }

  private KeaChecker checker(boolean isFollowing) {
    LeaseFileChecks checks = new LeaseFileChecks(own, environment);
    if (isFollowing) {
      checks.followMoves((from, to) -> moves.add(to));
    }
    return new KeaChecker(monitor(), checks, Set.of(), Optional.empty(), () -> 0);
  }

  private static List<String> names(KeaChecker checker) throws InterruptedException {
    return checker.check().stream().map(Finding::getName).toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"renamed.csv", "disk/" + LEASES})
  void newPath_isFollowedOnceKeaHasLoadedIt(String name) throws Exception {
    KeaChecker checker = checker(true);
    assertThat(names(checker)).isEmpty();
    configure(directory.resolve(name).toString(), "");
    assertThat(names(checker)).isEmpty();

    Path copy = write(name, -60);
    assertThat(names(checker)).containsExactly("lease-file");
    assertThat(moves).isEmpty();

    startKea();
    assertThat(names(checker)).isEmpty();
    assertThat(names(checker)).isEmpty();
    assertThat(moves).containsExactly(copy);
  }

  @Test
  void olderFile_isFollowedOnceKeaWritesIt() throws Exception {
    Path old = write("old.csv", -900);
    configure("old.csv", "");
    startKea();
    KeaChecker checker = checker(true);
    assertThat(names(checker)).isEmpty();
    assertThat(moves).isEmpty();

    var unused = write("old.csv", 0);
    assertThat(names(checker)).isEmpty();
    assertThat(moves).containsExactly(old);
  }

  @Test
  void fileThatTheFeederCannotSee_failsTheCheck() throws Exception {
    configure("unseen.csv", "");
    startKea();

    assertThat(names(checker(true))).containsExactly("lease-file");
    assertThat(moves).isEmpty();
  }

  @Test
  void fileThatTheOperatorHasNamed_isKept() throws Exception {
    configure(write("renamed.csv", 0).toString(), "");
    startKea();

    assertThat(names(checker(false))).containsExactly("lease-file");
  }

  @ParameterizedTest
  @CsvSource({
    "-300, -900, -600, true, true", // Kea has started with another directory
    "-300, -299, -600, true, false", // a restart, and no client since
    "-300, -900, -200, true, false", // Kea cannot write its server ID
    "-300, -900, -600, false, false", // Kea no longer stores its server ID
    "3600, -900, -600, true, false" // Kea may still be loading its leases
  })
  void unknownDataDirectory_failsOnlyIfKeaHasNotUsedTheFeedersSinceItsStart(
      int started, int idWritten, int leaseWritten, boolean storesId, boolean fails)
      throws Exception {
    configure("", "'server-id': {'persist': %s},".formatted(storesId));
    var unused =
        List.of(write(PID, started), write(SERVER_ID, idWritten), write(LEASES, leaseWritten));

    assertThat(names(checker(true))).isEqualTo(fails ? List.of("lease-file") : List.of());
  }

  private boolean isStillInUse(Path last) throws InterruptedException {
    return LeaseFileChecks.isStillInUse(
        last, monitor().poll().settings().orElseThrow(), environment);
  }

  @Test
  void fileOfTheLastRun_isKeptOnlyWhileNothingShowsKeasDirectory() throws Exception {
    Path last = write("disk/" + LEASES, 60);
    assertThat(isStillInUse(last)).as("the feeder has the variable").isFalse();

    environment.remove("KEA_DHCP_DATA_DIR");
    assertThat(isStillInUse(last)).isTrue();
    assertThat(isStillInUse(write("disk/other.csv", 60))).as("another name").isFalse();
    assertThat(isStillInUse(directory.resolve("gone/" + LEASES))).as("deleted").isFalse();

    setServiceEnvironment("KEA_DHCP_DATA_DIR=" + directory);
    assertThat(isStillInUse(last)).as("Kea's service has the variable").isFalse();
  }

  /** Installs a systemctl that prints the properties of two services. */
  private void setServiceEnvironment(String assignments) throws IOException {
    environment.remove("KEA_DHCP_DATA_DIR");
    String service =
        "ExecStart={ path=/usr/sbin/kea-dhcp6 ; argv[]=/usr/sbin/kea-dhcp6 -c %s ; ignore_errors=no }\nEnvironment=%s\n";
    Path program =
        Files.writeString(
            directory.resolve("systemctl"),
            "#!/bin/sh\necho '%s\n%s'\n"
                .formatted(
                    service.formatted(config + ".lab", "KEA_DHCP_DATA_DIR=" + directory),
                    service.formatted(config, assignments)));
    assertThat(program.toFile().setExecutable(true)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "disk, KEA_DHCP_DATA_DIR=%s",
    "disk, KEA_LOCKFILE_DIR=/run/lock/kea KEA_DHCP_DATA_DIR=%s LANG=C",
    "new disk, LANG=C \"KEA_DHCP_DATA_DIR=%s\""
  })
  void variableOfKeasService_isReadAtEachStartOfKea(String name, String assignments)
      throws Exception {
    setServiceEnvironment("KEA_DHCP_DATA_DIR=" + directory);
    assertThat(LeaseFileChecks.locate(monitor().poll(), environment)).isEqualTo(own);
    KeaChecker checker = checker(true);
    assertThat(names(checker)).isEmpty();

    Path moved = write(name + "/" + LEASES, 0);
    setServiceEnvironment(assignments.formatted(moved.getParent()));
    assertThat(names(checker)).isEmpty();
    assertThat(moves).isEmpty();

    startKea();
    assertThat(names(checker)).isEmpty();
    assertThat(moves).containsExactly(moved);
  }
}
