package bindery.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.zip.CRC32;

/**
 * Rewrites a tailer's position file for a lease file that was unpacked elsewhere. The position
 * names the file by path, device and inode, which an archive does not preserve. All other lines
 * stay as the released version wrote them.
 */
public final class PositionFileRelocator {
  private static final String CHECKSUM_PREFIX = "crc32 ";

  private PositionFileRelocator() {}

  public static void relocate(Path position, Path leases) throws IOException {
    String text = Files.readString(position);
    int checksumStart = text.lastIndexOf(CHECKSUM_PREFIX);
    assertThat(text.substring(checksumStart))
        .isEqualTo(checksumLine(text.substring(0, checksumStart)));
    Map<String, Object> file = Files.readAttributes(leases, "unix:dev,ino");
    String moved =
        text.substring(0, checksumStart)
            .replaceFirst("(?m)^file .*$", "file " + leases)
            .replaceFirst("(?m)^device .*$", "device " + file.get("dev"))
            .replaceFirst("(?m)^inode .*$", "inode " + file.get("ino"));
    Files.writeString(position, moved + checksumLine(moved));
  }

  private static String checksumLine(String lines) {
    CRC32 crc = new CRC32();
    crc.update(lines.getBytes(StandardCharsets.UTF_8));
    return CHECKSUM_PREFIX + HexFormat.of().toHexDigits((int) crc.getValue()) + "\n";
  }
}
