package bindery.argument;

import bindery.base.InputFiles;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.model.Bytes;
import bindery.model.Duid;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.UUID;

/**
 * Loads or creates the DUID-UUID (RFC 6355) that identifies the user in leasequeries. It is stored
 * as hexadecimal in {@code requestor-duid} in the user's state directory.
 *
 * <pre>{@code 0004 f81d4fae7dec11d0a76500a0c91e6bf6 }</pre>
 */
public final class RequestorDuid {
  private static final short TYPE_UUID = 4;
  private static final int FILE_BYTES_MAX = 4 << 10;

  private RequestorDuid() {}

  /**
   * Returns the stored DUID, or generates and stores one.
   *
   * @param err receives a warning if it cannot be stored; the next run then uses another DUID
   * @throws CommandException if the file does not contain a DUID
   */
  public static Duid loadOrCreate(Path directory, PrintWriter err) throws CommandException {
    Path file = directory.resolve("requestor-duid");
    try {
      return Duid.parse(
          InputFiles.readText(file, FILE_BYTES_MAX, StandardCharsets.ISO_8859_1).strip());
    } catch (InputFiles.TooLargeException e) {
      throw new CommandException(ExitCode.ERROR, e.getMessage() + "; correct or remove it", e);
    } catch (IllegalArgumentException e) {
      throw new CommandException(
          ExitCode.ERROR, file + ": " + e.getMessage() + "; correct or remove it", e);
    } catch (NoSuchFileException e) {
      return createAndStore(directory, file, err);
    } catch (IOException e) {
      return warnAndGenerate(file, err, e);
    }
  }

  private static Duid createAndStore(Path directory, Path file, PrintWriter err) {
    Duid duid = generate();
    try {
      Files.createDirectories(directory);
      Path tempFile = Files.createTempFile(directory, "requestor-duid", ".new");
      Files.writeString(tempFile, duid + "\n");
      Files.move(tempFile, file, StandardCopyOption.ATOMIC_MOVE);
      return duid;
    } catch (IOException e) {
      return warnAndGenerate(file, err, e);
    }
  }

  private static Duid warnAndGenerate(Path file, PrintWriter err, IOException e) {
    err.println(
        "Warning: cannot save the requestor DUID in "
            + file
            + ": "
            + e
            + "; using a temporary DUID (specify a fixed one with --duid)");
    return generate();
  }

  /** Returns a new DUID, without storing it. */
  public static Duid generate() {
    UUID uuid = UUID.randomUUID();
    ByteBuffer buffer =
        ByteBuffer.allocate(18)
            .putShort(TYPE_UUID)
            .putLong(uuid.getMostSignificantBits())
            .putLong(uuid.getLeastSignificantBits());
    return new Duid(Bytes.wrap(buffer.array()));
  }
}
