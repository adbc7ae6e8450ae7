package bindery.dhcpd;

import bindery.dhcpd.Token.Kind;
import bindery.model.DhcpTime;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.util.Plural;
import bindery.v1.EndReason;
import bindery.v1.Exchange;
import bindery.v1.LeaseKind;
import bindery.v1.LeaseUpdate;
import bindery.v1.LeaseUpdate.Operation;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

/** Parses dhcpd's {@code ia-na} or {@code ia-pd} declaration into an exchange for one IAID. */
final class IaDeclarationParser {
  private static final int IAID_BYTES = 4;
  private static final String DATE_LAYOUT = "0000/00/00 00:00:00";
  private static final DateTimeFormatter TIMESTAMP_FORMAT =
      DateTimeFormatter.ofPattern("uuuu/M/d H:m:s", Locale.ROOT);

  private final List<Token> tokens;
  private final LeaseKind kind;
  private int index = 1; // after the name

  private IaDeclarationParser(Declaration declaration) {
    tokens = declaration.tokens();
    kind = tokens.get(0).isWord("ia-pd") ? LeaseKind.PREFIX : LeaseKind.ADDRESS;
  }

  /**
   * Parses the declaration. The DUID size is not validated.
   *
   * @param order the byte order of the machine that wrote the file
   */
  static Exchange parse(Declaration declaration, ByteOrder order)
      throws MalformedDeclarationException {
    return new IaDeclarationParser(declaration).parse(order);
  }

  private Exchange parse(ByteOrder order) throws MalformedDeclarationException {
    ByteBuffer id = ByteBuffer.wrap(parseBytes(next())).order(order);
    if (id.remaining() < IAID_BYTES) {
      throw new MalformedDeclarationException(
          "the IAID and DUID are only "
              + Plural.of(id.remaining(), "octet")
              + " long (expected 4 for the IAID and at least 3 for the DUID)");
    }
    int iaid = id.getInt();
    byte[] duid = new byte[id.remaining()];
    id.get(duid);
    Exchange.Builder exchange = Exchange.newBuilder().setClient(ByteString.copyFrom(duid));
    expectSymbol('{');
    long cltt = 0;
    while (index < tokens.size()) {
      Token token = next();
      if (token.isWord("cltt")) {
        cltt = parseTimestamp();
      } else if (token.isWord(kind == LeaseKind.PREFIX ? "iaprefix" : "iaaddr")) {
        exchange.addLeases(parseLease().setIaid(iaid));
      } else {
        throw unexpected(token, "cltt, iaaddr or iaprefix");
      }
    }
    exchange.setCltt(cltt == 0 ? latestGrant(exchange) : cltt);
    for (int i = 0; i < exchange.getLeasesCount(); i++) {
      if (exchange.getLeases(i).getGranted() > exchange.getCltt()) {
        exchange.setLeases(i, grantedAt(exchange.getCltt(), exchange.getLeases(i)));
      }
    }
    return exchange.build();
  }

  /**
   * Moves a grant back to the CLT, and keeps the ends of both lifetimes.
   *
   * <p>dhcpd writes the lifetimes that it would grant now. After the lease time was lowered, they
   * can be shorter than the time until {@code ends}. dhcpd then answers from its cache, and adds
   * the difference to both lifetimes in its Reply.
   */
  private static LeaseUpdate grantedAt(long cltt, LeaseUpdate lease) {
    long extension = lease.getGranted() - cltt;
    return lease.toBuilder()
        .setGranted(cltt)
        .setPreferred(extend(lease.getPreferred(), extension))
        .setValid(extend(lease.getValid(), extension))
        .build();
  }

  private static int extend(int lifetime, long seconds) {
    return (int) Math.min(Integer.toUnsignedLong(lifetime) + seconds, DhcpTime.INFINITY);
  }

  // dhcpd omits cltt if it knows none; the latest grant is used instead.
  private static long latestGrant(Exchange.Builder exchange) {
    return exchange.getLeasesList().stream().mapToLong(LeaseUpdate::getGranted).max().orElse(0);
  }

  private LeaseUpdate.Builder parseLease() throws MalformedDeclarationException {
    LeaseUpdate.Builder lease = LeaseUpdate.newBuilder().setKind(kind);
    parseAddress(lease, next());
    expectSymbol('{');
    String state = "";
    long preferred = 0;
    long valid = 0;
    long ends = 0;
    Token token = next();
    while (!token.isSymbol('}')) {
      if (token.isWord("binding")) {
        expectWord("state");
        state = next().text().toLowerCase(Locale.ROOT);
        skipSemicolon();
      } else if (token.isWord("preferred-life")) {
        preferred = parseSeconds();
      } else if (token.isWord("max-life")) {
        valid = parseSeconds();
      } else if (token.isWord("ends")) {
        ends = parseTimestamp();
      } else if (token.isWord("set")) {
        parseVariable(lease);
      } else if (token.isWord("on")) {
        skipBlock();
      } else {
        throw unexpected(token, "binding state, preferred-life, max-life, ends, set or on");
      }
      token = next();
    }
    switch (state) {
      case "active" -> setActive(lease, preferred, valid, ends);
      case "released" -> setEnded(lease, EndReason.RELEASED);
      case "expired" -> setEnded(lease, EndReason.EXPIRED);
      case "abandoned" -> setEnded(lease, EndReason.DECLINED);
      case "free" -> setEnded(lease, EndReason.REMOVED);
      default ->
          throw new MalformedDeclarationException(
              "invalid binding state '"
                  + state
                  + "' (expected active, released, expired, abandoned or free)");
    }
    return lease;
  }

  private void parseAddress(LeaseUpdate.Builder lease, Token token)
      throws MalformedDeclarationException {
    try {
      if (kind == LeaseKind.PREFIX) {
        Ipv6Prefix prefix = Ipv6Prefix.parse(token.text());
        lease
            .setAddress(ByteString.copyFrom(prefix.address().toArray()))
            .setPrefixLength(prefix.length());
      } else {
        lease.setAddress(ByteString.copyFrom(Ipv6Address.parse(token.text()).toArray()));
      }
    } catch (IllegalArgumentException e) {
      throw new MalformedDeclarationException(String.valueOf(e.getMessage()), e);
    }
  }

  private static void setActive(LeaseUpdate.Builder lease, long preferred, long valid, long ends)
      throws MalformedDeclarationException {
    if (valid == 0) {
      throw new MalformedDeclarationException("the lease is active, but max-life is missing or 0");
    }
    if (ends == DhcpTime.INFINITY && valid != DhcpTime.INFINITY) {
      // An infinite lease keeps its end after the lease time was lowered; see grantedAt.
      setActive(lease, DhcpTime.INFINITY, DhcpTime.INFINITY, ends);
      return;
    }
    lease
        .setOperation(Operation.PUT)
        .setPreferred((int) Math.min(preferred, valid))
        .setValid((int) valid)
        .setGranted(valid == DhcpTime.INFINITY || ends < valid ? 0 : ends - valid);
  }

  private static void setEnded(LeaseUpdate.Builder lease, EndReason reason) {
    lease.setOperation(Operation.END).setEndReason(reason);
  }

  // Of all variables, only the name that dhcpd registered in DNS is used, as the hostname.
  private void parseVariable(LeaseUpdate.Builder lease) throws MalformedDeclarationException {
    boolean isHostname = next().isWord("ddns-fwd-name");
    expectSymbol('=');
    Token token = next();
    if (isHostname && token.kind() == Kind.STRING) {
      lease.setHostnameBytes(ByteString.copyFromUtf8(token.text()));
    }
    while (!token.isSymbol(';')) {
      token = next();
    }
  }

  private void skipBlock() throws MalformedDeclarationException {
    Token token = next();
    while (!token.isSymbol('{')) {
      token = next();
    }
    for (int depth = 1; depth > 0; ) {
      token = next();
      depth += token.isSymbol('{') ? 1 : token.isSymbol('}') ? -1 : 0;
    }
  }

  /** Returns seconds since 1970, or infinity for {@code never}. */
  private long parseTimestamp() throws MalformedDeclarationException {
    Token first = next();
    long timestamp;
    if (first.isWord("never")) {
      timestamp = DhcpTime.INFINITY;
    } else if (first.isWord("epoch")) {
      timestamp = parseNumber(next(), Long.MAX_VALUE);
    } else {
      // The unused day of the week is followed by the date and time in UTC.
      String text = next().text() + " " + next().text();
      try {
        timestamp = parseDate(text).toEpochSecond(ZoneOffset.UTC);
      } catch (DateTimeException e) {
        throw new MalformedDeclarationException(
            "invalid date '" + text + "' (expected for example 2026/12/31 23:59:59)", e);
      }
    }
    skipSemicolon();
    return timestamp;
  }

  // The formatter is many times slower, so it gets only the dates that dhcpd does not write.
  private static LocalDateTime parseDate(String text) {
    if (!hasUsualDateLayout(text)) {
      return LocalDateTime.parse(text, TIMESTAMP_FORMAT);
    }
    try {
      return LocalDateTime.of(
          twoDigits(text, 0) * 100 + twoDigits(text, 2),
          twoDigits(text, 5),
          twoDigits(text, 8),
          twoDigits(text, 11),
          twoDigits(text, 14),
          twoDigits(text, 17));
    } catch (DateTimeException e) {
      return LocalDateTime.parse(text, TIMESTAMP_FORMAT); // also accepts 24:00:00
    }
  }

  private static boolean hasUsualDateLayout(String text) {
    boolean matches = text.length() == DATE_LAYOUT.length();
    for (int i = 0; matches && i < text.length(); i++) {
      char c = text.charAt(i);
      matches = DATE_LAYOUT.charAt(i) == (c >= '0' && c <= '9' ? '0' : c);
    }
    return matches;
  }

  private static int twoDigits(String text, int index) {
    return (text.charAt(index) - '0') * 10 + text.charAt(index + 1) - '0';
  }

  private long parseSeconds() throws MalformedDeclarationException {
    long seconds = parseNumber(next(), DhcpTime.INFINITY);
    skipSemicolon();
    return seconds;
  }

  private static long parseNumber(Token token, long max) throws MalformedDeclarationException {
    try {
      long number = Long.parseLong(token.text());
      if (number >= 0 && number <= max) {
        return number;
      }
    } catch (NumberFormatException e) {
      throw new MalformedDeclarationException(
          "invalid value '" + token.text() + "' (expected a number)", e);
    }
    throw new MalformedDeclarationException(
        token.text() + " is out of range (expected 0 to " + max + ")");
  }

  /** Parses a quoted string, or hexadecimal with colons (lease-id-format hex). */
  static byte[] parseBytes(Token token) throws MalformedDeclarationException {
    if (token.kind() == Kind.STRING) {
      return token.text().getBytes(StandardCharsets.ISO_8859_1);
    }
    String[] digits = token.text().split(":", -1);
    byte[] bytes = new byte[digits.length];
    for (int i = 0; i < digits.length; i++) {
      try {
        bytes[i] = (byte) Integer.parseInt(digits[i], 16);
      } catch (NumberFormatException e) {
        throw new MalformedDeclarationException(
            "invalid identifier '"
                + token.text()
                + "' (expected the IAID and DUID as a quoted string, or in hexadecimal as"
                + " 01:02:...)",
            e);
      }
    }
    return bytes;
  }

  private Token next() throws MalformedDeclarationException {
    if (index == tokens.size()) {
      throw new MalformedDeclarationException("the declaration ends unexpectedly");
    }
    return tokens.get(index++);
  }

  // Old dhcpd versions write no semicolon after lifetimes.
  private void skipSemicolon() {
    if (index < tokens.size() && tokens.get(index).isSymbol(';')) {
      index++;
    }
  }

  private void expectSymbol(char symbol) throws MalformedDeclarationException {
    Token token = next();
    if (!token.isSymbol(symbol)) {
      throw unexpected(token, String.valueOf(symbol));
    }
  }

  private void expectWord(String word) throws MalformedDeclarationException {
    Token token = next();
    if (!token.isWord(word)) {
      throw unexpected(token, word);
    }
  }

  private static MalformedDeclarationException unexpected(Token token, String expected) {
    return new MalformedDeclarationException(
        "unexpected '%s' at line %s (expected %s)".formatted(token.text(), token.line(), expected));
  }
}
