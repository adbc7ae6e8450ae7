package bindery.raft.storage;

import bindery.base.Sha256;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Replaces the last {@link #TRAILER_BYTES} bytes of a stream with the hexadecimal SHA-256 of all
 * bytes before them. Buffers only those bytes and one write. Not thread-safe; does not close the
 * underlying stream.
 */
final class Sha256TrailerOutput extends OutputStream {
  static final int TRAILER_BYTES = 64;

  private final OutputStream out;
  private final MessageDigest digest = Sha256.newDigest();
  private byte[] heldBack = new byte[0];

  Sha256TrailerOutput(OutputStream out) {
    this.out = out;
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream(heldBack.length + length);
    all.writeBytes(heldBack);
    all.write(bytes, offset, length);
    byte[] joined = all.toByteArray();
    int forwarded = Math.max(0, joined.length - TRAILER_BYTES);
    digest.update(joined, 0, forwarded);
    out.write(joined, 0, forwarded);
    heldBack = Arrays.copyOfRange(joined, forwarded, joined.length);
  }

  /** Writes the hash in place of the last bytes. Nothing may be written afterwards. */
  void finish() throws IOException {
    out.write(hex(digest).getBytes(StandardCharsets.US_ASCII));
    out.flush();
  }

  static String hex(MessageDigest digest) {
    return HexFormat.of().formatHex(digest.digest());
  }
}
