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

/**
 * Splits a dhcpd lease file into tokens, skipping comments. Closing it closes the stream. Not
 * thread-safe.
 */
final class DhcpdTokenizer implements Closeable {
  /**
   * Tokens are truncated to this size. The longest valid one is an IAID with a DUID: 134 bytes, or
   * three times that in hexadecimal.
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
  private long consumed;
  private long markOffset;
  private long line;
  private int lookahead;

  DhcpdTokenizer(InputStream in) throws IOException {
    this(in, 0, 1);
  }

  /**
   * Starts in the middle of a file.
   *
   * @param offset the number of bytes before the stream
   * @param line the current line, from 1
   */
  DhcpdTokenizer(InputStream in, long offset, long line) throws IOException {
    this.in = new BufferedInputStream(in, 64 << 10);
    this.line = line;
    consumed = offset;
    markOffset = offset;
    byte[] head = offset == 0 ? peek(FileSignature.HEAD_BYTES) : new byte[0];
    signatureProblem = FileSignature.problem(head);
    String start = new String(head, StandardCharsets.ISO_8859_1);
    hasBanner = start.contains(BANNER);
    lookahead = this.in.read();
    if (start.startsWith(FileSignature.BYTE_ORDER_MARK)) {
      for (int i = 0; i < FileSignature.BYTE_ORDER_MARK.length(); i++) {
        consume();
      }
    }
  }

  // Byte by byte: a bulk read calls available(), which fails on a pipe with "Illegal seek".
  private byte[] peek(int count) throws IOException {
    in.mark(count);
    byte[] bytes = new byte[count];
    int size = 0;
    while (size < count) {
      int value = in.read();
      if (value == END) {
        break;
      }
      bytes[size++] = (byte) value;
    }
    in.reset();
    return Arrays.copyOf(bytes, size);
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
        && IA_NAME_ENDS.contains(
            new String(peek(5), StandardCharsets.ISO_8859_1).toLowerCase(Locale.ROOT));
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
  private static boolean isWhitespace(int character) {
    return character == ' ' || (character >= '\t' && character <= '\r');
  }

  /** Restarts the byte count and the CRC-32 at the current offset. */
  void mark() {
    markOffset = consumed;
    crc.reset();
  }

  long bytesSinceMark() {
    return consumed - markOffset;
  }

  int crcSinceMark() {
    return (int) crc.getValue();
  }

  long offset() {
    return consumed;
  }

  /** Returns the number of bytes consumed. Thread-safe. */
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
    bytesRead = consumed;
    skipWhitespace();
    if (lookahead == END) {
      return null;
    }
    long startLine = line;
    if (lookahead == '"') {
      consume();
      return new Token(Kind.STRING, readString(), startLine);
    }
    if (isSymbol(lookahead)) {
      return new Token(Kind.SYMBOL, String.valueOf((char) consume()), startLine);
    }
    StringBuilder word = new StringBuilder();
    while (lookahead != END
        && !isWhitespace(lookahead)
        && lookahead != '"'
        && lookahead != '#'
        && !isSymbol(lookahead)) {
      append(word, consume());
    }
    return new Token(Kind.WORD, word.toString(), startLine);
  }

  private static boolean isSymbol(int character) {
    return character == '{' || character == '}' || character == ';' || character == '=';
  }

  private void skipLine() throws IOException {
    while (lookahead != '\n' && lookahead != END) {
      consume();
    }
  }

  private String readString() throws IOException, UnterminatedStringException {
    StringBuilder text = new StringBuilder();
    while (lookahead != '"') {
      if (lookahead == END) {
        throw new UnterminatedStringException();
      }
      if (lookahead == '\n') {
        // dhcpd escapes line feeds, so a quotation mark is missing. Do not swallow the next leases.
        return text.toString();
      }
      int character = consume();
      append(text, character == '\\' ? readEscape() : character);
    }
    consume();
    return text.toString();
  }

  // An escape is up to three octal digits, or else a literal character.
  private int readEscape() throws IOException, UnterminatedStringException {
    if (lookahead == END) {
      throw new UnterminatedStringException();
    }
    if (!isOctal(lookahead)) {
      return consume();
    }
    int value = 0;
    for (int digits = 0; digits < OCTAL_DIGITS_MAX && isOctal(lookahead); digits++) {
      value = value * 8 + consume() - '0';
    }
    return value & 0xff;
  }

  private static boolean isOctal(int character) {
    return character >= '0' && character <= '7';
  }

  // dhcpd writes no token this long, so the truncated text is rejected later.
  private static void append(StringBuilder text, int character) {
    if (text.length() < TOKEN_BYTES_MAX) {
      text.append((char) character);
    }
  }

  private int consume() throws IOException {
    int character = lookahead;
    if (character == '\n') {
      line++;
    }
    consumed++;
    crc.update(character);
    lookahead = in.read();
    return character;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }

  static final class UnterminatedStringException extends Exception {
    private static final long serialVersionUID = 1L;
  }
}
