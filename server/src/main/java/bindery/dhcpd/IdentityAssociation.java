package bindery.dhcpd;

import bindery.dhcpd.Token.Kind;
import bindery.model.DhcpTime;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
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

/**
 * What an {@code ia-na} or {@code ia-pd} declaration says: a client's leases under one IAID, as of
 * its last exchange. One thread.
 */
final class IdentityAssociation {
  private static final int IAID_BYTES = 4;
  private static final DateTimeFormatter INSTANT =
      DateTimeFormatter.ofPattern("uuuu/M/d H:m:s", Locale.ROOT);

  private final List<Token> tokens;
  private final LeaseKind kind;
  private int at = 1; // behind the name

  private IdentityAssociation(Declaration declaration) {
    tokens = declaration.tokens();
    kind = tokens.get(0).isWord("ia-pd") ? LeaseKind.PREFIX : LeaseKind.ADDRESS;
  }

  /**
   * The declaration as an exchange. The size of its DUID is not checked.
   *
   * @param order in which the machine that wrote the file keeps its numbers
   * @throws MalformedDeclarationException if it breaks the format
   */
  static Exchange exchange(Declaration declaration, ByteOrder order)
      throws MalformedDeclarationException {
    return new IdentityAssociation(declaration).exchange(order);
  }

  private Exchange exchange(ByteOrder order) throws MalformedDeclarationException {
    ByteBuffer id = ByteBuffer.wrap(octets(next())).order(order);
    if (id.remaining() < IAID_BYTES) {
      throw new MalformedDeclarationException(
          id.remaining() + " octets of IAID and DUID (expected 4 and at least 3)");
    }
    int iaid = id.getInt();
    byte[] duid = new byte[id.remaining()];
    id.get(duid);
    Exchange.Builder exchange = Exchange.newBuilder().setClient(ByteString.copyFrom(duid));
    expectSign('{');
    long cltt = 0;
    while (at < tokens.size()) {
      Token token = next();
      if (token.isWord("cltt")) {
        cltt = instant();
      } else if (token.isWord(kind == LeaseKind.PREFIX ? "iaprefix" : "iaaddr")) {
        exchange.addLeases(lease().setIaid(iaid));
      } else {
        throw unexpected(token, "cltt, iaaddr or iaprefix");
      }
    }
    return exchange.setCltt(cltt == 0 ? granted(exchange) : cltt).build();
  }

  // dhcpd leaves the exchange out where it knows of none: then the latest grant is it.
  private static long granted(Exchange.Builder exchange) {
    return exchange.getLeasesList().stream().mapToLong(LeaseUpdate::getGranted).max().orElse(0);
  }

  private LeaseUpdate.Builder lease() throws MalformedDeclarationException {
    LeaseUpdate.Builder lease = LeaseUpdate.newBuilder().setKind(kind);
    place(lease, next());
    expectSign('{');
    String state = "";
    long preferred = 0;
    long valid = 0;
    long ends = 0;
    Token token = next();
    while (!token.isSign('}')) {
      if (token.isWord("binding")) {
        expectWord("state");
        state = next().text().toLowerCase(Locale.ROOT);
        skipSemicolon();
      } else if (token.isWord("preferred-life")) {
        preferred = seconds();
      } else if (token.isWord("max-life")) {
        valid = seconds();
      } else if (token.isWord("ends")) {
        ends = instant();
      } else if (token.isWord("set")) {
        set(lease);
      } else if (token.isWord("on")) {
        skipBlock();
      } else {
        throw unexpected(token, "what a lease has");
      }
      token = next();
    }
    switch (state) {
      case "active" -> held(lease, preferred, valid, ends);
      case "released" -> ended(lease, EndReason.RELEASED);
      case "expired" -> ended(lease, EndReason.EXPIRED);
      case "abandoned" -> ended(lease, EndReason.DECLINED);
      case "free" -> ended(lease, EndReason.REMOVED);
      default ->
          throw new MalformedDeclarationException(
              "binding state '"
                  + state
                  + "' (expected active, released, expired, abandoned or free)");
    }
    return lease;
  }

  private void place(LeaseUpdate.Builder lease, Token token) throws MalformedDeclarationException {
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

  private static void held(LeaseUpdate.Builder lease, long preferred, long valid, long ends)
      throws MalformedDeclarationException {
    if (valid == 0) {
      throw new MalformedDeclarationException("an active lease without max-life");
    }
    lease
        .setOperation(Operation.PUT)
        .setPreferred((int) Math.min(preferred, valid))
        .setValid((int) valid)
        .setGranted(valid == DhcpTime.INFINITY || ends < valid ? 0 : ends - valid);
  }

  private static void ended(LeaseUpdate.Builder lease, EndReason reason) {
    lease.setOperation(Operation.END).setEndReason(reason);
  }

  // A variable; that of the name which dhcpd put into the DNS says who it is.
  private void set(LeaseUpdate.Builder lease) throws MalformedDeclarationException {
    boolean isHost = next().isWord("ddns-fwd-name");
    expectSign('=');
    Token token = next();
    if (isHost && token.kind() == Kind.STRING) {
      lease.setHostnameBytes(ByteString.copyFromUtf8(token.text()));
    }
    while (!token.isSign(';')) {
      token = next();
    }
  }

  private void skipBlock() throws MalformedDeclarationException {
    Token token = next();
    while (!token.isSign('{')) {
      token = next();
    }
    for (int depth = 1; depth > 0; ) {
      token = next();
      depth += token.isSign('{') ? 1 : token.isSign('}') ? -1 : 0;
    }
  }

  /** Seconds since 1970; those of {@code never} are infinite. */
  private long instant() throws MalformedDeclarationException {
    Token first = next();
    long instant;
    if (first.isWord("never")) {
      instant = DhcpTime.INFINITY;
    } else if (first.isWord("epoch")) {
      instant = number(next(), Long.MAX_VALUE);
    } else {
      // The day of the week, which nobody needs; then the date and the time, in UTC.
      String text = next().text() + " " + next().text();
      try {
        instant = LocalDateTime.parse(text, INSTANT).toEpochSecond(ZoneOffset.UTC);
      } catch (DateTimeException e) {
        throw new MalformedDeclarationException(
            "'" + text + "' (expected a date as in 2026/12/31 23:59:59)", e);
      }
    }
    skipSemicolon();
    return instant;
  }

  private long seconds() throws MalformedDeclarationException {
    long seconds = number(next(), DhcpTime.INFINITY);
    skipSemicolon();
    return seconds;
  }

  private static long number(Token token, long most) throws MalformedDeclarationException {
    try {
      long number = Long.parseLong(token.text());
      if (number >= 0 && number <= most) {
        return number;
      }
    } catch (NumberFormatException e) {
      throw new MalformedDeclarationException("'" + token.text() + "' (expected a number)", e);
    }
    throw new MalformedDeclarationException(token.text() + " (expected 0 to " + most + ")");
  }

  // In quotation marks, or as hexadecimal digits divided by colons (lease-id-format hex).
  private static byte[] octets(Token token) throws MalformedDeclarationException {
    if (token.kind() == Kind.STRING) {
      return token.text().getBytes(StandardCharsets.ISO_8859_1);
    }
    String[] digits = token.text().split(":", -1);
    byte[] octets = new byte[digits.length];
    for (int i = 0; i < digits.length; i++) {
      try {
        octets[i] = (byte) Integer.parseInt(digits[i], 16);
      } catch (NumberFormatException e) {
        throw new MalformedDeclarationException(
            "'" + token.text() + "' (expected IAID and DUID in quotation marks, or 01:02:...)", e);
      }
    }
    return octets;
  }

  private Token next() throws MalformedDeclarationException {
    if (at == tokens.size()) {
      throw new MalformedDeclarationException("ends in the middle");
    }
    return tokens.get(at++);
  }

  // Files of old versions have none behind lifetimes.
  private void skipSemicolon() {
    if (at < tokens.size() && tokens.get(at).isSign(';')) {
      at++;
    }
  }

  private void expectSign(char sign) throws MalformedDeclarationException {
    Token token = next();
    if (!token.isSign(sign)) {
      throw unexpected(token, String.valueOf(sign));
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
        "'" + token.text() + "' at line " + token.line() + " (expected " + expected + ")");
  }
}
