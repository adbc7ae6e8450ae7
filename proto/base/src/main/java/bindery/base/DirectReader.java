package bindery.base;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;

/**
 * Reads files with direct I/O, because a cached file stays intact while the disk decays. Falls back
 * to the page cache where the file system or the Java runtime lacks direct I/O. Thread-safe.
 */
public final class DirectReader {
  /** The size of one read; a multiple of the usual file system block sizes. */
  public static final int CHUNK_BYTES = 128 << 10;

  // Shared, because only the garbage collector frees a direct buffer.
  private static final ByteBuffer BUFFER =
      ByteBuffer.allocateDirect(2 * CHUNK_BYTES).alignedSlice(CHUNK_BYTES);

  private DirectReader() {}

  /**
   * Reads {@link #CHUNK_BYTES} bytes, or fewer at the end of the file.
   *
   * @param offset a multiple of {@link #CHUNK_BYTES}
   */
  public static byte[] readChunk(Path file, long offset) throws IOException {
    try {
      return read(file, offset, directOption());
    } catch (IOException e) {
      if (isDamage(e)) {
        throw e;
      }
      return read(file, offset, StandardOpenOption.READ);
    } catch (ReflectiveOperationException | UnsupportedOperationException e) {
      return read(file, offset, StandardOpenOption.READ);
    }
  }

  /** Reads a file of at most one chunk. Returns no bytes if it is missing or on a bad sector. */
  public static byte[] readOrEmpty(Path file) throws IOException {
    try {
      return readChunk(file, 0);
    } catch (IOException e) {
      if (isDamage(e)) {
        return new byte[0];
      }
      throw e;
    }
  }

  /** Returns whether a file of at most one chunk contains exactly this text. */
  public static boolean hasContent(Path file, String text) throws IOException {
    return Arrays.equals(readOrEmpty(file), text.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns whether a read failed because of the file, and not for lack of a resource. */
  public static boolean isDamage(IOException failure) {
    // Java gives the error number only as text: EIO, EBADMSG and EUCLEAN.
    return failure instanceof NoSuchFileException
        || String.valueOf(failure.getMessage())
            .matches(".*(Input/output error|Bad message|Structure needs cleaning).*");
  }

  // By reflection, because the compiler's warning about this class cannot be suppressed.
  private static OpenOption directOption() throws ReflectiveOperationException {
    return (OpenOption)
        Class.forName("com.sun.nio.file.ExtendedOpenOption").getField("DIRECT").get(null);
  }

  private static synchronized byte[] read(Path file, long offset, OpenOption option)
      throws IOException {
    try (FileChannel channel = FileChannel.open(file, option)) {
      int count = channel.read(BUFFER.clear().limit(CHUNK_BYTES), offset);
      byte[] bytes = new byte[Math.max(0, count)];
      BUFFER.flip().get(bytes);
      return bytes;
    }
  }
}
