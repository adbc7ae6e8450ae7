package bindery.raft.storage;

import bindery.peer.v1.Starts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores {@link Starts} durably in the file {@code starts}, in hexadecimal with a checksum. */
public final class StartsFile {
  private static final Logger LOG = LoggerFactory.getLogger(StartsFile.class);

  private final Path file;

  public StartsFile(Path dataDirectory) {
    file = dataDirectory.resolve("starts");
  }

  /** Returns the default instance if the file is missing or damaged. */
  public Starts read() {
    try {
      return Files.exists(file)
          ? Starts.parseFrom(HexFormat.of().parseHex(ChecksummedTextFile.read(file).strip()))
          : Starts.getDefaultInstance();
    } catch (IOException | IllegalArgumentException e) {
      LOG.warn(
          "event=starts_unreadable cannot read {}; it is written again, and this node votes only after it has caught up; check the disk",
          file);
      return Starts.getDefaultInstance();
    }
  }

  public void write(Starts starts) throws IOException {
    ChecksummedTextFile.write(file, HexFormat.of().formatHex(starts.toByteArray()) + "\n");
  }
}
