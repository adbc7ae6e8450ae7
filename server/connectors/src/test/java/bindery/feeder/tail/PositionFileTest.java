package bindery.feeder.tail;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.feeder.FileIdentity;
import bindery.feeder.FilePosition;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

final class PositionFileTest {
  private static final SavedPosition.Owner OWNER =
      new SavedPosition.Owner("kea1", "kea-csv", "/var/lib/kea/with space.csv");

  private final Path file;
  private final PositionFile positionFile;

  PositionFileTest(@TempDir Path directory) {
    file = directory.resolve("position");
    positionFile = new PositionFile(file, OWNER);
  }

  private static SavedPosition position(long line) {
    return new SavedPosition(
        OWNER,
        1_788_000_000_123L,
        12,
        77,
        ByteString.copyFromUtf8("0123456789abcdef"),
        true,
        new FilePosition(new FileIdentity(2_049, 1_234), 5_000 + line, line, 200, -559_038_737));
  }

  @Test
  void load_afterSave_returnsLastPosition() throws Exception {
    assertThat(positionFile.load()).isEmpty();
    positionFile.save(position(2));
    positionFile.save(position(3));

    assertThat(positionFile.load()).contains(position(3));
    assertThat(Files.readString(file))
        .startsWith("bindery-position 1\nsource kea1\n")
        .contains("row-crc32 deadbeef\n");
  }

  @Test
  void load_afterDelete_isEmpty() throws Exception {
    positionFile.save(position(2));
    positionFile.delete();
    positionFile.delete();

    assertThat(positionFile.load()).isEmpty();
  }

  @Test
  void load_anyByteChanged_throwsAndRenamesFile() throws Exception {
    positionFile.save(position(2));
    byte[] intact = Files.readAllBytes(file);
    for (int i = 0; i < intact.length; i++) {
      byte[] damaged = intact.clone();
      damaged[i] ^= 1;
      Files.write(file, damaged);

      assertThatThrownBy(positionFile::load)
          .as("byte %d", i)
          .isInstanceOf(UnusablePositionException.class)
          .hasMessageContaining(file.toString())
          .hasMessageContaining("renamed it to " + file + ".aside");
      assertThat(file).doesNotExist();
      assertThat(Path.of(file + ".aside")).hasBinaryContent(damaged);
    }
  }

  @Test
  void load_truncatedAnywhere_throws() throws Exception {
    positionFile.save(position(2));
    byte[] intact = Files.readAllBytes(file);
    for (int length = 0; length < intact.length; length++) {
      Files.write(file, Arrays.copyOf(intact, length));

      assertThatThrownBy(positionFile::load).isInstanceOf(UnusablePositionException.class);
    }
  }

  @Test
  void load_otherOwner_reportsBothOwners() throws IOException {
    positionFile.save(position(2));

    assertThatThrownBy(
            () ->
                new PositionFile(
                        file, new SavedPosition.Owner("kea2", OWNER.feeder(), OWNER.file()))
                    .load())
        .isInstanceOf(UnusablePositionException.class)
        .hasMessageContaining("belongs to source kea1, feeder kea-csv")
        .hasMessageContaining("expected source kea2");
  }

  @Test
  void load_unrelatedFile_isPreserved() throws IOException {
    Files.writeString(file, "precious\n");

    assertThatThrownBy(positionFile::load).hasMessageContaining("not a position file");
    assertThat(Path.of(file + ".aside")).hasContent("precious");
  }

  @Test
  void save_missingDirectory_fails() {
    PositionFile nowhere = new PositionFile(file.resolve("deeper"), OWNER);

    assertThatThrownBy(() -> nowhere.save(position(2))).isInstanceOf(IOException.class);
  }

  @Test
  void load_fileBeyondTheLimit_isRefused() throws IOException {
    Files.write(file, new byte[100_000]);

    assertThatThrownBy(positionFile::load).hasMessageContaining("expected at most 65536 bytes");
  }

  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void load_pipeOrDevice_isRefusedAndKeepsItsName() throws Exception {
    assertThat(new ProcessBuilder("mkfifo", file.toString()).start().waitFor()).isZero();

    assertThatThrownBy(positionFile::load).hasMessageContaining("regular file");
    assertThat(PositionFile.leaseFileOf(file)).isEmpty();
    assertThat(file).exists();
  }
}
