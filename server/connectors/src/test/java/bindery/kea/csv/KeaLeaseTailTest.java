package bindery.kea.csv;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.feeder.FeedEntry;
import bindery.feeder.FilePosition;
import bindery.feeder.tail.GapException;
import bindery.kea.lease.RelayVariables;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests tailing a Kea lease file across cleanups, with a fake clock. */
final class KeaLeaseTailTest {
  private static final Duration INTERVAL = Duration.ofMillis(200);
  private static final long CLTT = 1_788_000_000L;

  private final KeaLeaseFileSimulator kea;
  private final List<KeaLeaseTail> opened = new ArrayList<>();
  private long nanos = 1;

  KeaLeaseTailTest(@TempDir Path directory) {
    kea = KeaLeaseFileSimulator.create(directory);
  }

  @AfterEach
  void close() throws IOException {
    for (KeaLeaseTail tail : opened) {
      tail.close();
    }
  }

  private KeaLeaseTail openTail() throws IOException {
    KeaLeaseTail tail =
        KeaLeaseTail.open(kea.base, INTERVAL, () -> RelayVariables.NONE, () -> nanos);
    opened.add(tail);
    return tail;
  }

  private KeaLeaseTail resume(FilePosition position) throws Exception {
    KeaLeaseTail tail =
        KeaLeaseTail.resume(kea.base, position, INTERVAL, () -> RelayVariables.NONE, () -> nanos);
    opened.add(tail);
    return tail;
  }

  private void advanceClock(Duration time) {
    nanos += time.toNanos();
  }

  /**
   * Returns the client numbers of the available rows; -1 for a malformed row, -2 for a partial one.
   */
  private static List<Integer> read(KeaLeaseTail tail) throws Exception {
    List<Integer> numbers = new ArrayList<>();
    FeedEntry row = tail.next();
    while (row != null) {
      if (row instanceof FeedEntry.Update update) {
        byte[] address = update.exchange().getLeases(0).getAddress().toByteArray();
        numbers.add(((address[14] & 0xff) << 8) + (address[15] & 0xff));
      } else {
        numbers.add(row instanceof FeedEntry.Malformed ? -1 : -2);
      }
      row = tail.next();
    }
    return numbers;
  }

  private List<Integer> readLater(KeaLeaseTail tail) throws Exception {
    advanceClock(INTERVAL);
    return read(tail);
  }

  @Test
  void next_rowsAppended_areReadOnceEach() throws Exception {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT), KeaLeaseFileSimulator.grantRow(2, CLTT));
    KeaLeaseTail tail = openTail();

    assertThat(read(tail)).containsExactly(1, 2);
    assertThat(tail.hasReadInitialContent()).isTrue();
    kea.append(KeaLeaseFileSimulator.grantRow(3, CLTT));
    assertThat(tail.unreadBytes()).isEqualTo(KeaLeaseFileSimulator.grantRow(3, CLTT).length() + 1);
    assertThat(read(tail)).containsExactly(3);
    assertThat(tail.unreadBytes()).isZero();
  }

  private static List<Boolean> readCurrent(KeaLeaseTail tail) throws Exception {
    List<Boolean> flags = new ArrayList<>();
    while (tail.next() instanceof FeedEntry.Update update) {
      flags.add(update.exchange().getCurrent());
    }
    return flags;
  }

  @Test
  void next_leaseWithSeveralRows_flagsOnlyTheLastAsCurrent() throws Exception {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT), KeaLeaseFileSimulator.grantRow(2, CLTT));
    kea.rotate();
    kea.append(KeaLeaseFileSimulator.endRow(1, CLTT), KeaLeaseFileSimulator.grantRow(1, CLTT - 9));
    KeaLeaseTail tail = openTail();
    assertThat(readCurrent(tail)).containsExactly(false, true, false, true);
    FilePosition saved = tail.position().orElseThrow();

    kea.append(KeaLeaseFileSimulator.endRow(2, CLTT), KeaLeaseFileSimulator.grantRow(2, CLTT));

    assertThat(readCurrent(tail)).containsExactly(true, true);
    assertThat(readCurrent(resume(saved))).containsExactly(false, true);
  }

  @Test
  void next_whileKeaRewritesItsFile_flagsNoOlderRowAsCurrent() throws Exception {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT), KeaLeaseFileSimulator.grantRow(2, CLTT));
    kea.rotate();
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT + 9));
    Path former = Files.copy(kea.base, LeaseFileSet.withSuffix(kea.base, ".bak4711"));
    Files.write(former, List.of(KeaLeaseFileSimulator.grantRow(2, CLTT + 9)), APPEND);

    assertThat(readCurrent(openTail())).containsExactly(false, false, true);

    Files.setLastModifiedTime(former, FileTime.fromMillis(1));
    assertThat(readCurrent(openTail())).as("after a cleanup").containsExactly(false, true, true);
  }

  @ParameterizedTest
  @ValueSource(strings = {".bak1", ".bak4711", ".bak20270104"})
  void next_afterAnAdministratorsCopy_flagsOlderRowsAsCurrent(String suffix) throws Exception {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT), KeaLeaseFileSimulator.grantRow(2, CLTT));
    kea.rotate();
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT + 9));
    Files.copy(kea.base, LeaseFileSet.withSuffix(kea.base, suffix));

    assertThat(readCurrent(openTail())).containsExactly(false, true, true);

    kea.append(KeaLeaseFileSimulator.grantRow(3, CLTT + 9));
    assertThat(readCurrent(openTail())).containsExactly(false, true, true, true);
  }

  @Test
  void next_backupUnpackedBesideTheRenamedFile_flagsItsRowsAsCurrent() throws Exception {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    kea.cleanUp();
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT + 9));
    Path renamed = Files.move(kea.base, kea.withSuffix(".bak1"));
    Files.setLastModifiedTime(renamed, FileTime.fromMillis(2_000));
    kea.createBase();
    Files.setLastModifiedTime(kea.withSuffix(".2"), FileTime.fromMillis(1_000)); // as tar does

    assertThat(readCurrent(openTail())).containsExactly(true);
  }

  /** Reads two grants, and starts a cleanup. Returns the position after the grants. */
  private FilePosition stopBeforeCleanup() throws Exception {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT), KeaLeaseFileSimulator.grantRow(2, CLTT));
    KeaLeaseTail tail = openTail();
    assertThat(read(tail)).containsExactly(1, 2);
    kea.rotate();
    return tail.position().orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void resume_rewriteDuringCleanup_readsKeasBackupFirst(boolean isComplete) throws Exception {
    FilePosition position = stopBeforeCleanup();
    kea.append(KeaLeaseFileSimulator.endRow(1, CLTT));
    Files.move(kea.base, kea.withSuffix(".bak4711"));
    kea.createBase();
    kea.write(isComplete ? KeaLeaseFileSimulator.grantRow(2, CLTT) + "\n" : "2001:db8:1::2,00");

    assertThat(read(resume(position))).isEqualTo(isComplete ? List.of(1, 2) : List.of(1));
  }

  @Test
  void resume_administratorsCopiesDuringCleanup_areNotRead() throws Exception {
    FilePosition position = stopBeforeCleanup();
    kea.append(KeaLeaseFileSimulator.grantRow(3, CLTT));
    Files.copy(kea.base, kea.withSuffix(".bak1"));
    Files.copy(kea.withSuffix(".1"), kea.withSuffix(".bak2"));
    KeaCsvRows.write(kea.withSuffix(".bak3"), KeaLeaseFileSimulator.endRow(1, CLTT - 9));
    Files.setLastModifiedTime(kea.withSuffix(".bak3"), FileTime.fromMillis(1_000));

    assertThat(read(resume(position))).containsExactly(3);
  }

  @Test
  void next_partialRow_waitsForLineFeed() throws Exception {
    String row = KeaLeaseFileSimulator.grantRow(7, CLTT);
    KeaLeaseTail tail = openTail();

    for (int i = 0; i < row.length(); i++) {
      kea.write(row.substring(i, i + 1));
      assertThat(read(tail)).isEmpty();
      assertThat(tail.position()).isEmpty();
    }
    kea.write("\n");
    assertThat(read(tail)).containsExactly(7);
    assertThat(tail.position().orElseThrow().offset()).isEqualTo(Files.size(kea.base));
  }

  @Test
  void next_partialHeader_waitsForLineFeed() throws Exception {
    KeaLeaseTail tail = openTail();
    kea.rename();
    KeaCsvRows.writeText(kea.base, "");
    assertThat(readLater(tail)).isEmpty();
    kea.write(KeaCsvRows.HEADER.substring(0, 30));
    assertThat(readLater(tail)).isEmpty();
    kea.write(
        KeaCsvRows.HEADER.substring(30) + "\n" + KeaLeaseFileSimulator.grantRow(1, CLTT) + "\n");

    assertThat(readLater(tail)).containsExactly(1);
    assertThat(tail.rotations()).isEqualTo(1);
  }

  @Test
  void next_renamedWhileRowsArrive_readsTheOldFileToItsEndFirst() throws Exception {
    KeaLeaseTail tail = openTail();
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    assertThat(readLater(tail)).containsExactly(1);

    kea.append(KeaLeaseFileSimulator.grantRow(2, CLTT)); // not read before the rename
    kea.rotate();
    kea.append(KeaLeaseFileSimulator.grantRow(3, CLTT));

    assertThat(readLater(tail)).containsExactly(2, 3);
  }

  @Test
  void next_cleanupBetweenPolls_losesNothing() throws Exception {
    KeaLeaseTail tail = openTail();
    assertThat(readLater(tail)).isEmpty();
    for (int i = 1; i <= 20; i += 2) {
      kea.append(KeaLeaseFileSimulator.grantRow(i, CLTT));
      kea.cleanUp();
      kea.append(KeaLeaseFileSimulator.grantRow(i + 1, CLTT));
      assertThat(readLater(tail)).containsExactly(i, i + 1);
    }
    assertThat(tail.rotations()).isEqualTo(10);
  }

  @Test
  void next_fileTemporarilyMissing_resumes() throws Exception {
    KeaLeaseTail tail = openTail();
    assertThat(readLater(tail)).isEmpty();
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    kea.rename();
    assertThat(readLater(tail)).containsExactly(1);
    advanceClock(Duration.ofSeconds(3));
    assertThat(read(tail)).isEmpty();
    assertThat(tail.missingFor()).isGreaterThan(Duration.ofSeconds(3));
    kea.createBase();
    kea.append(KeaLeaseFileSimulator.grantRow(2, CLTT));

    assertThat(readLater(tail)).containsExactly(2);
    assertThat(tail.missingFor()).isZero();
  }

  @Test
  void next_laggingSeveralCleanups_readsEachFile() throws Exception {
    KeaLeaseTail tail = openTail();
    assertThat(readLater(tail)).isEmpty();
    for (int i = 1; i < KeaLeaseTail.FILES_MAX; i++) {
      kea.append(KeaLeaseFileSimulator.grantRow(i, CLTT));
      kea.cleanUp();
      advanceClock(INTERVAL);
      tail.poll(); // poll without reading, as when the feed window is full
    }
    kea.append(KeaLeaseFileSimulator.grantRow(99, CLTT));
    assertThat(read(tail)).containsExactly(1, 2, 3, 4, 5, 6, 7, 99);
  }

  @Test
  void poll_tooManyPendingFiles_isAGap() throws Exception {
    KeaLeaseTail tail = openTail();
    assertThat(readLater(tail)).isEmpty();
    for (int i = 1; i < KeaLeaseTail.FILES_MAX; i++) {
      kea.cleanUp();
      advanceClock(INTERVAL);
      tail.poll();
    }
    kea.cleanUp();
    advanceClock(INTERVAL);

    assertThatThrownBy(tail::poll)
        .isInstanceOf(GapException.class)
        .hasMessageContaining("files are waiting to be read");
  }

  @Test
  void next_twoCleanupsBetweenPolls_isAGap() throws Exception {
    KeaLeaseTail tail = openTail();
    assertThat(readLater(tail)).isEmpty();
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    kea.cleanUp();
    kea.append(KeaLeaseFileSimulator.grantRow(2, CLTT));
    kea.cleanUp();
    advanceClock(Duration.ofSeconds(1));

    assertThatThrownBy(() -> read(tail))
        .isInstanceOf(GapException.class)
        .hasMessageContaining("the last poll was too long ago");
  }

  @Test
  void next_renamedLongAgoAndNotMerged_continues() throws Exception {
    KeaLeaseTail tail = openTail();
    assertThat(readLater(tail)).isEmpty();
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    kea.rotate();
    kea.append(KeaLeaseFileSimulator.grantRow(2, CLTT));
    advanceClock(Duration.ofHours(5));

    assertThat(read(tail)).containsExactly(1, 2);
  }

  @Test
  void next_replacedByAnotherFile_isAGap() throws Exception {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    KeaLeaseTail tail = openTail();
    assertThat(readLater(tail)).containsExactly(1);
    Path other = kea.withSuffix(".restored");
    Files.copy(kea.base, other);
    KeaLeaseFileSimulator.move(other, kea.base);

    advanceClock(INTERVAL);
    assertThatThrownBy(() -> read(tail))
        .isInstanceOf(GapException.class)
        .hasMessageContaining("found no output of a cleanup");
  }

  @Test
  void next_truncated_isAGap() throws Exception {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT), KeaLeaseFileSimulator.grantRow(2, CLTT));
    KeaLeaseTail tail = openTail();
    assertThat(readLater(tail)).containsExactly(1, 2);
    kea.createBase(); // the same inode

    advanceClock(INTERVAL);
    assertThatThrownBy(() -> read(tail))
        .isInstanceOf(GapException.class)
        .hasMessageContaining("expected at least the");
  }

  @Test
  void next_rewrittenAndLonger_isAGap() throws Exception {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    KeaLeaseTail tail = openTail();
    assertThat(readLater(tail)).containsExactly(1);
    KeaCsvRows.write(
        kea.base,
        KeaLeaseFileSimulator.grantRow(5, CLTT),
        KeaLeaseFileSimulator.grantRow(6, CLTT),
        KeaLeaseFileSimulator.grantRow(7, CLTT));

    advanceClock(INTERVAL);
    assertThatThrownBy(() -> read(tail))
        .isInstanceOf(GapException.class)
        .hasMessageContaining("line 2 has changed since it was read");
  }

  @Test
  void next_fileOverwrittenAndReadOnBetweenTwoPolls_isAGap() throws Exception {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    KeaLeaseTail tail = openTail();
    read(tail);
    readLater(tail);
    kea.createBase();
    kea.append(KeaLeaseFileSimulator.grantRow(2, CLTT), KeaLeaseFileSimulator.grantRow(3, CLTT));
    assertThat(read(tail)).containsExactly(3);

    assertThatThrownBy(() -> readLater(tail))
        .isInstanceOf(GapException.class)
        .hasMessageContaining("line 2 has changed since it was read");
  }

  @Test
  void next_oldFileEndsInPartialRow_reportsItOnce() throws Exception {
    KeaLeaseTail tail = openTail();
    kea.write("2001:db8:1::1,00:03");
    assertThat(readLater(tail)).isEmpty();
    kea.rotate();
    kea.append(KeaLeaseFileSimulator.grantRow(2, CLTT));

    assertThat(readLater(tail)).containsExactly(-2, 2);
  }

  @Test
  void open_cleanupFiles_areReadInKeaOrder() throws Exception {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    kea.cleanUp();
    kea.append(KeaLeaseFileSimulator.grantRow(2, CLTT));
    kea.rotate();
    kea.append(KeaLeaseFileSimulator.grantRow(3, CLTT));

    KeaLeaseTail tail = openTail();
    assertThat(read(tail)).containsExactly(1, 2, 3);
    assertThat(tail.hasReadInitialContent()).isTrue();
  }

  @Test
  void open_onlyCleanupFilesExist_throwsNoSuchFile() {
    kea.rename();

    assertThatThrownBy(this::openTail).isInstanceOf(NoSuchFileException.class);
  }

  @Test
  void isPartialCopy_unlessAllFilesWereCopied() throws Exception {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    kea.cleanUp();
    kea.append(KeaLeaseFileSimulator.grantRow(2, CLTT));
    Path copy = Files.copy(kea.base, kea.base.resolveSibling("copy.csv"));
    assertThat(KeaLeaseJournal.isPartialCopy(copy, kea.base)).isTrue();

    Files.copy(kea.withSuffix(".2"), LeaseFileSet.withSuffix(copy, ".2"));
    assertThat(KeaLeaseJournal.isPartialCopy(copy, kea.base)).isFalse();

    KeaCsvRows.write(copy);
    assertThat(KeaLeaseJournal.isPartialCopy(copy, kea.base)).isTrue();
  }

  @Test
  void resume_sameFile_continuesAfterRow() throws Exception {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT), KeaLeaseFileSimulator.grantRow(2, CLTT));
    KeaLeaseTail before = openTail();
    read(before);
    FilePosition position = before.position().orElseThrow();
    kea.append(KeaLeaseFileSimulator.grantRow(3, CLTT));

    KeaLeaseTail tail = resume(position);
    assertThat(tail.position()).contains(position);
    FeedEntry row = Objects.requireNonNull(tail.next());
    assertThat(row.lines().first()).isEqualTo(4);
    assertThat(read(tail)).isEmpty();
  }

  @Test
  void resume_rotatedFile_finishesItThenReadsNewFile() throws Exception {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    KeaLeaseTail before = openTail();
    read(before);
    kea.append(KeaLeaseFileSimulator.grantRow(2, CLTT));
    kea.rotate();
    kea.append(KeaLeaseFileSimulator.grantRow(3, CLTT));

    assertThat(read(resume(before.position().orElseThrow()))).containsExactly(2, 3);
  }

  @Test
  void resume_afterTwoCleanups_isAGap() throws Exception {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    KeaLeaseTail before = openTail();
    read(before);
    FilePosition position = before.position().orElseThrow();
    before.close(); // allows the inode to be reused
    kea.cleanUp();
    kea.append(KeaLeaseFileSimulator.grantRow(2, CLTT));
    kea.cleanUp();

    assertThatThrownBy(() -> resume(position)).isInstanceOf(GapException.class);
  }

  @Test
  void resume_rowChanged_isAGap() throws Exception {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    KeaLeaseTail before = openTail();
    read(before);
    FilePosition position = before.position().orElseThrow();
    KeaCsvRows.write(kea.base, KeaLeaseFileSimulator.grantRow(2, CLTT));
    assertThat(Files.size(kea.base)).isEqualTo(position.offset());

    assertThatThrownBy(() -> resume(position))
        .isInstanceOf(GapException.class)
        .hasMessageContaining("line 2 has changed since it was read");
  }

  @Test
  void resume_fileTruncated_isAGap() throws Exception {
    kea.append(KeaLeaseFileSimulator.grantRow(1, CLTT));
    KeaLeaseTail before = openTail();
    read(before);
    kea.createBase();

    assertThatThrownBy(() -> resume(before.position().orElseThrow()))
        .isInstanceOf(GapException.class);
  }

  @Test
  void next_binaryRow_isMalformedAndSkipped() throws Exception {
    kea.append(
        KeaLeaseFileSimulator.grantRow(1, CLTT),
        new String(new byte[] {(byte) 0xff, 7}, StandardCharsets.ISO_8859_1));
    kea.append(KeaLeaseFileSimulator.grantRow(2, CLTT));

    assertThat(read(openTail())).containsExactly(1, -1, 2);
  }
}
