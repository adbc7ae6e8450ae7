package bindery.kea.csv;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.feeder.FileIdentity;
import bindery.feeder.FilePosition;
import bindery.feeder.LineReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class LostRowDetectorTest {
  private static final Instant READ_AT = Instant.ofEpochSecond(1_800_000_000);

  private final Path file;
  private final FilePosition lastRow;

  LostRowDetectorTest(@TempDir Path directory) throws IOException {
    file = Files.writeString(directory.resolve("leases.csv"), "header\nzero\none\ntwo\nthree\n");
    try (LineReader lines = new LineReader(Files.newInputStream(file))) {
      for (int line = 1; line <= 5; line++) {
        assertThat(lines.nextComplete()).isTrue();
      }
      lastRow = lines.position(FileIdentity.find(file).orElseThrow());
    }
  }

  private boolean hasLost() throws IOException {
    return LostRowDetector.hasLost(file, lastRow, READ_AT, /* hasCrashed= */ true);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "header\n",
        "header\none\n",
        "header\none\ntwo\nthr",
        "header\none\n\0\0\0\0\0\0\0\0\0\0",
        "header\none\nrows\nafter\nthe\nreboot\n"
      })
  void fileAfterAPowerCut_hasLostTheRow(String text) throws IOException {
    Files.writeString(file, text);

    assertThat(hasLost()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "header\nzero\none\ntwo\nthree\n",
        "header\nzero\none\ntwo\nthree\nfour\n",
        "header\ntwo\nthree\n"
      })
  void fileThatHasGrownOrWasEdited_stillHasTheRow(String text) throws IOException {
    Files.writeString(file, text);

    assertThat(hasLost()).isFalse();
  }

  @Test
  void replacedOrMissingFile_isNoEvidence() throws IOException {
    Path rewritten = Files.writeString(file.resolveSibling("new"), "header\none\n");
    Files.move(rewritten, file, StandardCopyOption.REPLACE_EXISTING);
    assertThat(hasLost()).isFalse();

    Files.delete(file);
    assertThat(hasLost()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "header zero, true",
    "header zero one, false",
    "header ZERO ONE TWO THREE, false",
    "header, false"
  })
  void withoutACrash_onlyAMuchShorterFileIsEvidence(String lines, boolean isLost)
      throws IOException {
    Files.write(file, List.of(lines.split(" ")));

    assertThat(LostRowDetector.hasLost(file, lastRow, READ_AT, false)).isEqualTo(isLost);
  }

  @ParameterizedTest
  @ValueSource(strings = {".2", ".bak1", ".bak4711", ".bak4194303"})
  void laterCleanupOrRewrite_isNoEvidence_becauseItsFileCanReuseTheInode(String suffix)
      throws IOException {
    Files.writeString(file, "header\n");
    Path cleaned = Files.writeString(LeaseFileSet.withSuffix(file, suffix), "header\none\n");

    Files.setLastModifiedTime(cleaned, FileTime.from(READ_AT.minusSeconds(1)));
    assertThat(hasLost()).isTrue();

    Files.setLastModifiedTime(cleaned, FileTime.from(READ_AT.plusSeconds(1)));
    assertThat(hasLost()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    ".bak1, header zero one", // copied after the loss
    ".bak1, header zero", // and Kea has written a row since
    ".bak1, header zero one two three", // copied before an older file was restored
    ".bak20270104, header other", // no process has these IDs
    ".bak0104, header other"
  })
  void administratorsCopy_doesNotHideTheLoss(String suffix, String lines) throws IOException {
    Files.writeString(file, "header\nzero\none\n");
    Path copy = Files.write(LeaseFileSet.withSuffix(file, suffix), List.of(lines.split(" ")));
    Files.setLastModifiedTime(copy, FileTime.from(READ_AT.plusSeconds(1)));

    assertThat(hasLost()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "header\n", "\0\0\0\0"})
  void cleanupFileThatAPowerCutHasEmptied_showsTheLoss(String text) throws IOException {
    Path cleaned = Files.writeString(LeaseFileSet.withSuffix(file, ".2"), text);
    Files.setLastModifiedTime(cleaned, FileTime.from(READ_AT.plusSeconds(1)));
    Files.writeString(file, "header\n");
    assertThat(hasLost()).isTrue();

    Path next = Files.writeString(file.resolveSibling("new"), "header\n");
    Files.move(next, file, StandardCopyOption.REPLACE_EXISTING);
    assertThat(hasLost()).as("the row was read before the cleanup").isTrue();
    assertThat(LostRowDetector.hasLost(file, lastRow, READ_AT, false)).isFalse();
  }

  @Test
  void emptyCleanupFileOfANewServer_isNoEvidence() throws IOException {
    Files.writeString(LeaseFileSet.withSuffix(file, ".2"), "header\n");
    assertThat(hasLost()).isFalse();

    Path rotated = Files.move(file, LeaseFileSet.withSuffix(file, ".1"));
    Files.writeString(file, "header\n");
    assertThat(hasLost()).as("during the next cleanup").isFalse();

    Files.delete(rotated);
    Files.writeString(LeaseFileSet.withSuffix(file, ".completed"), "header\nzero\n");
    assertThat(hasLost()).as("at its end").isFalse();
  }

  @Test
  void otherDeviceNumberAfterTheReboot_isStillEvidence() throws IOException {
    Files.writeString(file, "header\n");
    FileIdentity before = new FileIdentity(lastRow.file().device() + 1, lastRow.file().inode());
    FilePosition saved =
        new FilePosition(
            before, lastRow.offset(), lastRow.line(), lastRow.rowBytes(), lastRow.rowCrc());

    assertThat(LostRowDetector.hasLost(file, saved, READ_AT, true)).isTrue();
  }
}
