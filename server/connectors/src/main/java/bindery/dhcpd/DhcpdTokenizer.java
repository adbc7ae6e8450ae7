package bindery.dhcpd;

import bindery.dhcpd.Token.Kind;
import bindery.feeder.tail.FileSignature;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Splits a lease file or a configuration file of dhcpd into tokens, without comments. Owns the
 * stream. Not thread-safe.
 */
final class DhcpdTokenizer implements Closeable {
  /**
   * Tokens are truncated to this size. The longest valid one is an IAID with a DUID: 134 bytes, or
   * three times that in hexadecimal.
   */
  static final int TOKEN_BYTES_MAX = 1 << 10;

  private static final int BUFFER_BYTES = 64 << 10;
  private static final int END = -1;

  private static final String BANNER =
      "# The format of this file is documented in the dhcpd.leases";
  private static final Set<String> IA_STARTS = Set.of("ia-na ", "ia-pd ", "ia-ta ");

  private final InputStream in;
  private final Optional<String> signatureProblem;
  private final boolean hasBanner;
  private final CRC32 crc = new CRC32();
  private final byte[] buffer = new byte[BUFFER_BYTES];
  private final byte[] token = new byte[TOKEN_BYTES_MAX];
  private volatile long bytesRead; // as of the last read from the stream
  private long bufferOffset; // offset of the buffer's first byte in the file
  private int position; // index of the lookahead
  private int limit;
  private int crcPosition; // index up to which the CRC is computed
  private int tokenSize;
  private long markOffset;
  private long line;
  private int lookahead;
  private boolean allowsMultilineStrings;

  DhcpdTokenizer(InputStream in) throws IOException {
    this(in, 0, 1);
  }

  /** Starts in the middle of a file, after {@code offset} bytes. Lines count from 1. */
  DhcpdTokenizer(InputStream in, long offset, long line) throws IOException {
    this.in = in;
    this.line = line;
    bufferOffset = offset;
    markOffset = offset;
    String start = offset == 0 ? peek(FileSignature.HEAD_BYTES) : "";
    signatureProblem = FileSignature.problem(start.getBytes(StandardCharsets.ISO_8859_1));
    hasBanner = start.contains(BANNER);
    lookahead = refill();
    if (start.startsWith(FileSignature.BYTE_ORDER_MARK)) {
      for (int i = 0; i < FileSignature.BYTE_ORDER_MARK.length(); i++) {
        consume();
      }
    }
  }

  /** Creates a tokenizer for a configuration file, in which a string may span several lines. */
  static DhcpdTokenizer forConfiguration(InputStream in) throws IOException {
    DhcpdTokenizer tokenizer = new DhcpdTokenizer(in);
    tokenizer.allowsMultilineStrings = true;
    return tokenizer;
  }

  // Returns up to this many bytes, starting with the lookahead.
  private String peek(int count) throws IOException {
    fill(count);
    return new String(
        buffer, position, Math.min(count, limit - position), StandardCharsets.ISO_8859_1);
  }

  private int refill() throws IOException {
    fill(1);
    return position < limit ? buffer[position] & 0xff : END;
  }

  // Reads until the buffer has this many unconsumed bytes, or the file ends.
  private void fill(int count) throws IOException {
    while (limit - position < count) {
      updateCrc();
      System.arraycopy(buffer, position, buffer, 0, limit - position);
      bufferOffset += position;
      limit -= position;
      position = 0;
      crcPosition = 0;
      int size = in.read(buffer, limit, buffer.length - limit);
      if (size < 0) {
        return;
      }
      limit += size;
      bytesRead = bufferOffset + limit;
    }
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
    skipWhitespace();
    return line > before
        && (lookahead == 'i' || lookahead == 'I')
        && IA_STARTS.contains(peek("ia-na ".length()).toLowerCase(Locale.ROOT));
  }

  private void skipWhitespace() throws IOException {
    while (lookahead == '#' || isWhitespace(lookahead)) {
      if (lookahead == '#') {
        skipLine();
      } else {
        consume();
      }
    }
  }

  // NUL is not whitespace: a block that a crash has zeroed hides leases, and must be reported.
  // It also ends a comment or a string, so that it always becomes part of a word.
  private static boolean isWhitespace(int character) {
    return character == ' ' || (character >= '\t' && character <= '\r');
  }

  /** Restarts the byte count and the CRC-32 at the current offset. */
  void mark() {
    markOffset = offset();
    crcPosition = position;
    crc.reset();
  }

  long bytesSinceMark() {
    return offset() - markOffset;
  }

  int crcSinceMark() {
    updateCrc();
    return (int) crc.getValue();
  }

  private void updateCrc() {
    crc.update(buffer, crcPosition, position - crcPosition);
    crcPosition = position;
  }

  long offset() {
    return bufferOffset + position;
  }

  /** Returns the number of bytes read from the file. Thread-safe. */
  long bytesRead() {
    return bytesRead;
  }

  /** Returns the current line, from 1. */
  long line() {
    return line;
  }

  /**
   * Returns the next token, or null at the end of the file.
   *
   * @throws UnterminatedStringException if the file ends inside a string
   */
  @Nullable Token next() throws IOException, UnterminatedStringException {
    skipWhitespace();
    if (lookahead == END) {
      return null;
    }
    long startLine = line;
    tokenSize = 0;
    if (lookahead == '"') {
      consume();
      return new Token(Kind.STRING, readString(), startLine);
    }
    if (isSymbol(lookahead)) {
      return new Token(Kind.SYMBOL, String.valueOf((char) consume()), startLine);
    }
    while (lookahead != END
        && !isWhitespace(lookahead)
        && lookahead != '"'
        && lookahead != '#'
        && !isSymbol(lookahead)) {
      append(consume());
    }
    return new Token(Kind.WORD, tokenText(), startLine);
  }

  private static boolean isSymbol(int character) {
    return character == '{' || character == '}' || character == ';' || character == '=';
  }

  private void skipLine() throws IOException {
    while (lookahead != '\n' && lookahead != 0 && lookahead != END) {
      consume();
    }
  }

  private String readString() throws IOException, UnterminatedStringException {
    while (lookahead != '"') {
      if (lookahead == END) {
        throw new UnterminatedStringException();
      }
      if ((lookahead == '\n' && !allowsMultilineStrings) || lookahead == 0) {
        // dhcpd escapes both, so a quotation mark is missing. Do not swallow the next leases.
        return tokenText();
      }
      int character = consume();
      append(character == '\\' ? readEscape() : character);
    }
    consume();
    return tokenText();
  }

  // An escape is an octal or hexadecimal number, a control character as in C, or a literal.
  private int readEscape() throws IOException, UnterminatedStringException {
    if (lookahead == END) {
      throw new UnterminatedStringException();
    }
    if (lookahead == 0 || Character.digit(lookahead, 8) >= 0) {
      return readNumber(8, 3);
    }
    int character = consume();
    return switch (character) {
      case 'x' -> readNumber(16, 2);
      case 'b' -> '\b';
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      default -> character;
    };
  }

  private int readNumber(int radix, int digitsMax) throws IOException {
    int value = 0;
    for (int digits = 0; digits < digitsMax && Character.digit(lookahead, radix) >= 0; digits++) {
      value = value * radix + Character.digit(consume(), radix);
    }
    return value & 0xff;
  }

  // dhcpd writes no token this long, so the truncated text is rejected later.
  private void append(int character) {
    if (tokenSize < TOKEN_BYTES_MAX) {
      token[tokenSize++] = (byte) character;
    }
  }

  private String tokenText() {
    return new String(token, 0, tokenSize, StandardCharsets.ISO_8859_1);
  }

  private int consume() throws IOException {
    int character = lookahead;
    if (character == '\n') {
      line++;
    }
    lookahead = ++position < limit ? buffer[position] & 0xff : refill();
    return character;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }

  static final class UnterminatedStringException extends Exception {}
}
