package bindery.dhcpd;

import bindery.dhcpd.Token.Kind;
import bindery.feeder.FileSignature;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/** The tokens of a lease file, one after the other; comments are passed over. One thread. */
final class Tokens implements Closeable {
  /**
   * The most octets of a token. The longest that matters is a client's IAID and DUID: 134 octets,
   * or three times that in hexadecimal digits. Whatever is longer is wrong, and this much of it
   * stands in the message that says so.
   */
  static final int TOKEN_BYTES_MAX = 1 << 10;

  private static final int END = -1;
  private static final int OCTAL_DIGITS_MAX = 3;

  private static final String BANNER =
      "# The format of this file is documented in the dhcpd.leases";
  private static final Set<String> IA_NAME_ENDS = Set.of("a-na ", "a-pd ", "a-ta ");

  private final InputStream in;
  private final Optional<String> signatureProblem;
  private final boolean hasBanner;
  private final CRC32 crc = new CRC32();
  private volatile long bytesRead; // as of the last token
  private long taken;
  private long marked;
  private long line;
  private int ahead;

  /** Over that stream, which it closes. */
  Tokens(InputStream in) throws IOException {
    this(in, 0, 1);
  }

  /**
   * Over the rest of a stream.
   *
   * @param offset how many octets lie before it
   * @param line which it begins in, from 1
   */
  Tokens(InputStream in, long offset, long line) throws IOException {
    this.in = new BufferedInputStream(in, 64 << 10);
    this.line = line;
    taken = offset;
    marked = offset;
    byte[] head = offset == 0 ? peek(FileSignature.HEAD_BYTES) : new byte[0];
    signatureProblem = FileSignature.problem(head);
    String start = new String(head, StandardCharsets.ISO_8859_1);
    hasBanner = start.contains(BANNER);
    ahead = this.in.read();
    if (start.startsWith(FileSignature.BYTE_ORDER_MARK)) {
      for (int i = 0; i < FileSignature.BYTE_ORDER_MARK.length(); i++) {
        take();
      }
    }
  }

  // Byte by byte: a bulk read calls available(), which fails on a pipe with "Illegal seek".
  private byte[] peek(int count) throws IOException {
    in.mark(count);
    byte[] octets = new byte[count];
    int size = 0;
    while (size < count) {
      int octet = in.read();
      if (octet == END) {
        break;
      }
      octets[size++] = (byte) octet;
    }
    in.reset();
    return Arrays.copyOf(octets, size);
  }

  /** Returns why the file is not plain text; empty if it is, or if reading began in the middle. */
  Optional<String> signatureProblem() {
    return signatureProblem;
  }

  /** Returns whether the file begins with the comment that dhcpd writes. */
  boolean hasBanner() {
    return hasBanner;
  }

  /** Returns whether the next token begins a line and an IA declaration; does not consume it. */
  boolean isAtNextIa() throws IOException {
    long before = line;
    skipBlanks();
    return line > before
        && (ahead == 'i' || ahead == 'I')
        && IA_NAME_ENDS.contains(
            new String(peek(5), StandardCharsets.ISO_8859_1).toLowerCase(Locale.ROOT));
  }

  private void skipBlanks() throws IOException {
    while (ahead == '#' || isBlank(ahead)) {
      if (ahead == '#') {
        skipLine();
      } else {
        take();
      }
    }
  }

  // Not NUL: a block that a crash has zeroed hides leases, and must be reported.
  private static boolean isBlank(int character) {
    return character == ' ' || (character >= '\t' && character <= '\r');
  }

  /** Counts what is taken anew from here. */
  void mark() {
    marked = taken;
    crc.reset();
  }

  /** How many octets were taken since the mark. */
  long bytesSinceMark() {
    return taken - marked;
  }

  /** The CRC-32 of these. */
  int crcSinceMark() {
    return (int) crc.getValue();
  }

  /** How many octets lie before what is taken next. */
  long offset() {
    return taken;
  }

  /** How many octets were taken so far. Any thread may ask. */
  long bytesRead() {
    return bytesRead;
  }

  /** The line that is read now, from 1. */
  long line() {
    return line;
  }

  /**
   * The next token.
   *
   * @return null at the end
   * @throws UnfinishedException if the file ends within a string
   * @throws IOException if the file cannot be read
   */
  @Nullable Token next() throws IOException, UnfinishedException {
    bytesRead = taken;
    skipBlanks();
    if (ahead == END) {
      return null;
    }
    long begin = line;
    if (ahead == '"') {
      take();
      return new Token(Kind.STRING, string(), begin);
    }
    if (isSign(ahead)) {
      return new Token(Kind.SIGN, String.valueOf((char) take()), begin);
    }
    StringBuilder word = new StringBuilder();
    while (ahead != END && !isBlank(ahead) && ahead != '"' && ahead != '#' && !isSign(ahead)) {
      append(word, take());
    }
    return new Token(Kind.WORD, word.toString(), begin);
  }

  private static boolean isSign(int character) {
    return character == '{' || character == '}' || character == ';' || character == '=';
  }

  private void skipLine() throws IOException {
    while (ahead != '\n' && ahead != END) {
      take();
    }
  }

  private String string() throws IOException, UnfinishedException {
    StringBuilder text = new StringBuilder();
    while (ahead != '"') {
      if (ahead == END) {
        throw new UnfinishedException();
      }
      if (ahead == '\n') {
        // dhcpd escapes line feeds, so a quotation mark is missing. Do not swallow the next leases.
        return text.toString();
      }
      int character = take();
      append(text, character == '\\' ? escaped() : character);
    }
    take();
    return text.toString();
  }

  // Three octal digits for an octet, else the character itself.
  private int escaped() throws IOException, UnfinishedException {
    if (ahead == END) {
      throw new UnfinishedException();
    }
    if (!isOctal(ahead)) {
      return take();
    }
    int octet = 0;
    for (int digits = 0; digits < OCTAL_DIGITS_MAX && isOctal(ahead); digits++) {
      octet = octet * 8 + take() - '0';
    }
    return octet & 0xff;
  }

  private static boolean isOctal(int character) {
    return character >= '0' && character <= '7';
  }

  // What is beyond the bound can be no token of dhcpd's: what is left of it is refused as such.
  private static void append(StringBuilder text, int character) {
    if (text.length() < TOKEN_BYTES_MAX) {
      text.append((char) character);
    }
  }

  private int take() throws IOException {
    int character = ahead;
    if (character == '\n') {
      line++;
    }
    taken++;
    crc.update(character);
    ahead = in.read();
    return character;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }

  /** The file ends within what it was about to say. */
  static final class UnfinishedException extends Exception {
    private static final long serialVersionUID = 1L;
  }
}
