package bindery.base;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/**
 * Reads a whole file or pipe in bounded memory, and describes why that has failed. Use it for every
 * file whose name comes from a user, who may name a large file by mistake. List each limit in
 * docs/reference/limits.md.
 */
public final class InputFiles {
  /** Thrown for a file that exceeds its limit. The message names the file and the limit. */
  public static final class TooLargeException extends FileSystemException {
    private TooLargeException(Path file, int bytesMax) {
      super(file.toString(), null, "the file is larger than " + formatLimit(bytesMax));
    }
  }

  private InputFiles() {}

  /**
   * Returns the content.
   *
   * @throws TooLargeException as soon as there are more than {@code bytesMax} bytes
   */
  public static byte[] read(Path file, int bytesMax) throws IOException {
    if (Files.isDirectory(file)) {
      throw new FileSystemException(file.toString(), null, "is a directory");
    }
    // The size of a pipe or a device is unknown until it has been read.
    try (InputStream in = Files.newInputStream(file)) {
      byte[] content = in.readNBytes(bytesMax + 1);
      if (content.length > bytesMax) {
        throw new TooLargeException(file, bytesMax);
      }
      return content;
    }
  }

  /** Like {@link #read}, and throws {@link CharacterCodingException} for malformed text. */
  public static String readText(Path file, int bytesMax, Charset charset) throws IOException {
    return charset.newDecoder().decode(ByteBuffer.wrap(read(file, bytesMax))).toString();
  }

  /**
   * Refuses what cannot be read twice or at an offset. A missing file passes.
   *
   * @param expected what the file should be, such as "a lease file"
   */
  public static void requireRegular(Path file, String expected) throws IOException {
    BasicFileAttributes attributes;
    try {
      attributes = Files.readAttributes(file, BasicFileAttributes.class);
    } catch (NoSuchFileException e) {
      return; // the caller decides what a missing file means
    }
    if (attributes.isDirectory()) {
      throw new IOException(file + ": is a directory (expected " + expected + ")");
    }
    if (!attributes.isRegularFile()) {
      throw new IOException(
          "%s: is a pipe or a device (expected %s); use a regular file".formatted(file, expected));
    }
  }

  /** Returns why a file could not be read, without its name, such as "permission denied". */
  public static String describe(IOException failure) {
    if (failure instanceof NoSuchFileException) {
      return "no such file";
    }
    if (failure instanceof AccessDeniedException) {
      return "permission denied";
    }
    if (failure instanceof CharacterCodingException) {
      return "it is not valid UTF-8";
    }
    return String.valueOf(
        failure instanceof FileSystemException named ? named.getReason() : failure.getMessage());
  }

  /** Formats a limit in the largest unit that divides it, such as "64 KiB". */
  public static String formatLimit(long bytes) {
    if (bytes % (1 << 20) == 0) {
      return (bytes >> 20) + " MiB";
    }
    return bytes % (1 << 10) == 0 ? (bytes >> 10) + " KiB" : bytes + " bytes";
  }
}
