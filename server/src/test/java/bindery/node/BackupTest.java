package bindery.node;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.Checkout;
import bindery.cli.CommandRun;
import bindery.cli.StubApiNode;
import bindery.raft.storage.SnapshotFile;
import bindery.raft.storage.SnapshotFile.Manifest;
import bindery.store.rocks.StoreOptions;
import bindery.store.row.ColumnFamily;
import bindery.store.tool.ClosedStore;
import io.grpc.Status;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests {@code bindery snapshot save --keep} against a real node, and against stubs that send a
 * damaged snapshot.
 */
final class BackupTest {
  private static final String OLDEST = "bindery-20200101T000000Z.snapshot";
  private static final String OLDER = "bindery-20200102T000000Z.snapshot";
  private static final String FUTURE = "bindery-29990101T000000Z.snapshot";
  private static final String UNVERIFIED = "bindery-snapshot.unverified";
  private static final String UNREACHABLE = "127.0.0.1:1";

  private static SingleNodeCluster node;

  @TempDir private Path directory = Path.of("");

  @BeforeAll
  static void start(@TempDir Path data) throws Exception {
    node = SingleNodeCluster.start(data);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private Path backups() {
    return directory.resolve("backups");
  }

  private Path metrics() {
    return directory.resolve("backup.prom");
  }

  private CommandRun backUp(int keep, String... servers) {
    return CommandRun.of(
        "snapshot",
        "save",
        backups().toString(),
        "--keep=" + keep,
        "--metrics-file=" + metrics(),
        "--server=" + String.join(",", servers));
  }

  private void create(String... names) throws IOException {
    for (String name : names) {
      Files.createDirectories(backups().resolve(name).getParent());
      Files.writeString(backups().resolve(name), "old");
    }
  }

  private void save(SingleNodeCluster from, String... names) throws IOException {
    Files.createDirectories(backups());
    for (String name : names) {
      String file = backups().resolve(name).toString();
      assertThat(CommandRun.of("snapshot", "save", file, "--server=" + from.apiAddress()).exit())
          .isZero();
    }
  }

  /** Copies a backup, with a changed manifest. */
  private void rewrite(String from, String to, UnaryOperator<Manifest> change) throws IOException {
    Path store = directory.resolve("store-of-" + to);
    Manifest manifest = SnapshotFile.unpack(backups().resolve(from), store);
    try (OutputStream out = Files.newOutputStream(backups().resolve(to))) {
      SnapshotFile.write(store, change.apply(manifest), out);
    }
  }

  // As 2.0.0 writes it.
  private static Manifest withoutDuid(Manifest manifest) {
    return new Manifest(manifest.cluster(), Optional.empty(), manifest.applied());
  }

  private List<String> names() throws IOException {
    try (Stream<Path> files = Files.list(backups())) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> !name.equals(".bindery-lock"))
          .sorted()
          .toList();
    }
  }

  private static String mode(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  @Test
  void firstBackups_arePrivateAndVerified_andMetricsArePublic() throws IOException {
    assertThat(backUp(7, node.apiAddress()).exit()).isZero();
    assertThat(backUp(7, node.apiAddress()).exit()).isZero();

    assertThat(names()).hasSize(2);
    Path snapshot = backups().resolve(names().get(1));
    assertThat(CommandRun.of("snapshot", "verify", snapshot.toString()).exit()).isZero();
    assertThat(List.of(mode(backups()), mode(snapshot), mode(metrics())))
        .containsExactly("rwx------", "rw-------", "rw-r--r--");
    assertThat(metrics())
        .content()
        .contains("\nbindery_backup_failed 0\n", "size_bytes " + Files.size(snapshot) + "\n")
        .containsPattern("\nbindery_backup_last_success_timestamp_seconds \\d{10}\n");
  }

  @Test
  void rotation_snapshotOfAnotherCluster_isNeitherDeletedNorCounted() throws IOException {
    save(node, OLDEST);
    // A restore under another name has the same DUID.
    rewrite(OLDEST, OLDER, old -> new Manifest("other", old.duid(), old.applied()));
    Files.copy(backups().resolve(OLDER), backups().resolve(FUTURE));

    CommandRun run = backUp(2, node.apiAddress());

    assertThat(run.exit()).isZero();
    assertThat(run.err()).contains("kept 2 backups of the cluster other").doesNotContain("Warning");
    assertThat(names()).contains(OLDEST, OLDER, FUTURE).hasSize(4);
  }

  @Test
  @Tag("slow")
  void rotation_ofANewClusterWithTheSameName_keepsTheOldClustersBackups() throws Exception {
    save(node, OLDEST, UNVERIFIED);
    rewrite(OLDEST, OLDER, BackupTest::withoutDuid);

    try (SingleNodeCluster second = SingleNodeCluster.start(directory)) {
      assertThat(backUp(1, second.apiAddress()).exit()).isZero();
      CommandRun run = backUp(1, second.apiAddress());

      assertThat(run.exit()).isZero();
      assertThat(run.err()).contains("Warning: kept 3 backups of another cluster", OLDEST, OLDER);
    }
    assertThat(names()).contains(OLDEST, OLDER, UNVERIFIED).hasSize(4);
  }

  @Test
  @Tag("slow")
  void rotation_afterARestore_deletesTheBackupsFromBefore() throws Exception {
    save(node, OLDEST);
    String data = "--data=" + directory.resolve("data");
    String file = backups().resolve(OLDEST).toString();
    assertThat(CommandRun.of("snapshot", "restore", file, data, "--node=m1").exit()).isZero();

    try (SingleNodeCluster restored = SingleNodeCluster.start(directory, Map.of("node", "m1"))) {
      assertThat(backUp(1, restored.apiAddress()).err()).doesNotContain("Warning");
    }
    assertThat(names()).hasSize(1).doesNotContain(OLDEST);
  }

  @Test
  void rotation_ownSnapshotsWithoutADuidInTheManifest_areDeleted() throws IOException {
    save(node, OLDEST);
    rewrite(OLDEST, OLDER, BackupTest::withoutDuid);
    rewrite(OLDEST, UNVERIFIED, BackupTest::withoutDuid);

    assertThat(backUp(1, node.apiAddress()).err()).doesNotContain("Warning");

    assertThat(names()).hasSize(1).doesNotContain(OLDEST, OLDER, UNVERIFIED);
  }

  @Test
  void rotation_unreadableSnapshot_isNeitherDeletedNorCounted() throws IOException {
    save(node, OLDEST);
    create(OLDER);

    CommandRun run = backUp(2, node.apiAddress());

    assertThat(run.exit()).isZero();
    assertThat(run.err()).contains("Warning: kept " + backups().resolve(OLDER), "is damaged");
    assertThat(names()).contains(OLDEST, OLDER).hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"level-1", "level-9-0.7.0", "level-11-1.0.0"})
  void snapshotOfAnEarlierRelease_hasAClusterId(String release) throws IOException {
    Path file = Checkout.file("server/src/test/resources/released", release, "snapshot");
    Path scratch = directory.resolve("scratch");

    assertThat(SnapshotFile.readCluster(file, scratch).duid().octets().hex()).startsWith("0004");
    assertThat(scratch).doesNotExist();
  }

  @Test
  void newSnapshot_hasItsDuidOutsideTheFourLinesOfTheManifest() throws IOException {
    save(node, OLDEST);
    Path file = backups().resolve(OLDEST);

    assertThat(SnapshotFile.unpack(file, directory.resolve("store")).duid()).isPresent();
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file))) {
      assertThat(zip.getNextEntry().getName()).isEqualTo("manifest");
      assertThat(new String(zip.readAllBytes(), StandardCharsets.UTF_8)).hasLineCount(4);
    }
  }

  @Test
  void rotation_deletesOnlyItsOldestSnapshots_andLeftoversOfAKilledRun() throws IOException {
    List<String> foreign =
        List.of("bindery.snapshot", OLDEST + ".gpg", "bindery-20190231T000000Z.snapshot", "notes");
    create(foreign.toArray(String[]::new));
    save(node, OLDEST, OLDER);
    create(".bindery-unfinished/snapshot", "bindery-20180101T000000Z.snapshot/x");
    Path link = backups().resolve("bindery-20170101T000000Z.snapshot");
    Files.createSymbolicLink(link, Path.of("notes"));

    CommandRun run = backUp(2, node.apiAddress());

    assertThat(run.exit()).as(run.err()).isZero();
    assertThat(run.err()).contains("deleted " + backups().resolve(OLDEST));
    assertThat(link).isSymbolicLink();
    assertThat(names())
        .containsAll(foreign)
        .contains(OLDER, "bindery-20180101T000000Z.snapshot")
        .doesNotContain(OLDEST, ".bindery-unfinished")
        .hasSize(foreign.size() + 4);
  }

  @Test
  void rotation_afterTheClockWasSetBack_keepsTheNewSnapshot() throws IOException {
    save(node, FUTURE);

    assertThat(backUp(1, node.apiAddress()).exit()).isZero();

    assertThat(names()).hasSize(1).doesNotContain(FUTURE);
  }

  @Test
  void damagedSnapshot_isDiscarded_andNothingIsRotatedOut() throws IOException {
    create(OLDEST, OLDER, FUTURE);
    try (StubApiNode damaged = StubApiNode.start()) {
      CommandRun run = backUp(1, UNREACHABLE, damaged.address());

      assertThat(run.exit()).isEqualTo(3);
      assertThat(run.err())
          .contains(UNREACHABLE, damaged.address() + ": cannot verify the snapshot");
    }
    assertThat(names()).containsExactly(OLDEST, OLDER, FUTURE);
    assertThat(metrics())
        .content()
        .contains("\nbindery_backup_failed 1\n", "timestamp_seconds 1577923200\n");
  }

  private void addStrayRow(ColumnFamily family) {
    var unused =
        ClosedStore.edit(
            directory.resolve("data/store"),
            StoreOptions.DEFAULT,
            database -> {
              database.write(database.newBatch().put(family, new byte[20], new byte[] {1}));
              return true;
            });
  }

  /** Backs up a node that has a stray row, and then restores the file that the backup has kept. */
  private CommandRun backUpAndRestoreWithStrayRow(ColumnFamily family) throws Exception {
    create(OLDEST, OLDER);
    try (SingleNodeCluster intact = SingleNodeCluster.start(directory)) {
      save(intact, UNVERIFIED);
    }
    addStrayRow(family);
    Path kept = backups().resolve(UNVERIFIED);
    try (SingleNodeCluster faulty = SingleNodeCluster.start(directory);
        StubApiNode damaged = StubApiNode.start()) {
      CommandRun run = backUp(1, faulty.apiAddress(), damaged.address());

      assertThat(run.exit()).isEqualTo(3);
      assertThat(run.err()).contains("kept the newest as " + kept);
    }
    assertThat(names()).containsExactly(OLDEST, OLDER, UNVERIFIED);
    assertThat(mode(kept)).isEqualTo("rw-------");
    assertThat(metrics()).content().contains("failed 1\n", "timestamp_seconds 1577923200\n");
    return CommandRun.of(
        "snapshot", "restore", kept.toString(), "--data=" + directory.resolve("new"), "--node=m1");
  }

  @Test
  @Tag("slow")
  void snapshotWithWrongIndex_isKeptAndRestored_untilABackupSucceeds() throws Exception {
    CommandRun restore = backUpAndRestoreWithStrayRow(ColumnFamily.CLIENT);

    assertThat(restore.exit()).as(restore.err()).isZero();
    assertThat(restore.err()).contains("Warning: rebuilt the indexes", "client row");
    assertThat(CommandRun.of("snapshot", "verify", directory.resolve("new").toString()).exit())
        .isZero();
    Path repaired = Files.createDirectory(directory.resolve("repaired"));
    Files.move(directory.resolve("new"), repaired.resolve("data"));
    try (SingleNodeCluster restored = SingleNodeCluster.start(repaired, Map.of("node", "m1"))) {
      assertThat(backUp(7, restored.apiAddress()).exit()).isZero();
    }
    assertThat(names()).hasSize(3).doesNotContain(UNVERIFIED);
  }

  @Test
  @Tag("slow")
  void unverifiedSnapshot_ofAnotherCluster_isRenamedAndNotReplaced() throws Exception {
    save(node, UNVERIFIED);
    byte[] ofOtherCluster = Files.readAllBytes(backups().resolve(UNVERIFIED));
    SingleNodeCluster.start(directory).close();
    addStrayRow(ColumnFamily.CLIENT);

    try (SingleNodeCluster faulty = SingleNodeCluster.start(directory)) {
      assertThat(backUp(1, faulty.apiAddress()).err()).contains("Warning: renamed");
      assertThat(backUp(1, faulty.apiAddress()).err()).doesNotContain("renamed");
    }

    assertThat(names()).hasSize(2).endsWith(UNVERIFIED);
    assertThat(names().get(0)).matches("bindery-snapshot-0004\\p{XDigit}+\\.unverified");
    assertThat(backups().resolve(names().get(0))).hasBinaryContent(ofOtherCluster);
  }

  @Test
  @Tag("slow")
  void snapshotWithDamagedBinding_isKeptButNotRestored() throws Exception {
    CommandRun restore = backUpAndRestoreWithStrayRow(ColumnFamily.BINDING);

    assertThat(restore.exit()).isEqualTo(1);
    assertThat(restore.err())
        .contains("binding row", "use another snapshot")
        .doesNotContain("rebuilt");
    assertThat(directory.resolve("new")).isEmptyDirectory();
  }

  @Test
  void nodesThatFailInAnyWay_areSkipped() throws IOException {
    try (StubApiNode damaged = StubApiNode.start();
        StubApiNode interrupted = StubApiNode.start()) {
      interrupted.refuseWith(Status.UNAVAILABLE);

      CommandRun run =
          backUp(1, UNREACHABLE, damaged.address(), interrupted.address(), node.apiAddress());

      assertThat(run.exit()).as(run.err()).isZero();
      assertThat(run.err().lines().filter(line -> line.startsWith("Warning: "))).hasSize(3);
    }
    assertThat(names()).hasSize(1);
  }

  @Test
  void secondRunAtTheSameTime_isRefused_andLeavesTheFirstAlone() throws IOException {
    create(".bindery-lock", ".bindery-unfinished/snapshot");
    try (FileChannel lock =
        FileChannel.open(backups().resolve(".bindery-lock"), StandardOpenOption.WRITE)) {
      var unused = lock.lock();

      assertThat(backUp(1, node.apiAddress()).err()).contains("another backup to");
    }
    assertThat(backups().resolve(".bindery-unfinished/snapshot")).exists();
  }

  @Test
  void unwritableMetricsFile_isAWarning() throws IOException {
    Files.createDirectories(metrics().resolve("in-the-way"));

    CommandRun run = backUp(1, node.apiAddress());

    assertThat(run.exit()).isZero();
    assertThat(run.err()).contains("Warning: cannot write " + metrics());
  }

  @Test
  void invalidOptions_areReported_alsoInTheMetrics() throws IOException {
    CommandRun none = backUp(0, node.apiAddress());
    assertThat(none.exit()).isEqualTo(2);
    assertThat(none.err()).contains("--keep is 0 (expected 1 or more)");
    assertThat(metrics()).content().contains("failed 1\n", "timestamp_seconds 0\n");

    Files.createFile(backups());
    assertThat(backUp(1, node.apiAddress()).err()).contains("is a file (expected a directory");
    assertThat(CommandRun.of("snapshot", "save", "-", "--keep=1").exit()).isEqualTo(2);
    assertThat(CommandRun.of("snapshot", "save", "-", "--metrics-file=x").exit()).isEqualTo(2);
  }
}
