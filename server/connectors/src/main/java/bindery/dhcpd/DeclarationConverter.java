package bindery.dhcpd;

import bindery.dhcpd.Declaration.State;
import bindery.feeder.FeedEntry;
import bindery.feeder.FeedEntry.Ignored;
import bindery.feeder.FeedEntry.LineRange;
import bindery.feeder.FeedEntry.Malformed;
import bindery.feeder.FeedEntry.Skipped;
import bindery.feeder.FeedEntry.Update;
import bindery.model.Duid;
import bindery.v1.Exchange;
import java.io.IOException;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts the declarations of a dhcpd lease file to feed entries, and rejects a file that is not a
 * DHCPv6 lease file.
 *
 * <p>A resync removes every lease that the file does not list, so unknown declarations are never
 * ignored. Before the first IA they reject the file; later they are malformed entries. Not
 * thread-safe.
 */
final class DeclarationConverter {
  /** Label for temporary addresses, which leasequery does not return. */
  private static final String TEMPORARY = "IA_TA";

  private static final Set<String> IAS = Set.of("ia-na", "ia-pd", "ia-ta");
  private static final Set<String> HEADERS = Set.of("authoring-byte-order", "server-duid");

  /** dhcpd stores these in the lease file if they were created or deleted through OMAPI. */
  private static final Set<String> OMAPI_OBJECTS =
      Set.of("host", "group", "subgroup", "class", "subclass");

  private static final int DISPLAY_CHARS_MAX = 40;

  private final String name;
  private ByteOrder order = ByteOrder.nativeOrder(); // unless the file says otherwise
  private boolean isRecognized;
  private boolean hasIa;

  DeclarationConverter(String name) {
    this.name = name;
  }

  /**
   * Examines the start of the file; call it for each new {@link DhcpdTokenizer}.
   *
   * @throws IOException if the file is not plain text
   */
  void begin(DhcpdTokenizer tokenizer) throws IOException {
    Optional<String> problem = tokenizer.signatureProblem();
    if (problem.isPresent()) {
      throw notALeaseFile(name, problem.get());
    }
    // A new file written by dhcpd before 4.3.4 may contain only the banner.
    isRecognized |= tokenizer.hasBanner();
  }

  /** Returns whether anything so far shows that dhcpd wrote this file. */
  boolean isRecognized() {
    return isRecognized;
  }

  /** Returns the error for a file that has only comments, and not those of dhcpd. */
  IOException onlyCommentsError() {
    return notALeaseFile(
        name, "it contains no declarations (expected a file such as dhcpd6.leases)");
  }

  /**
   * Converts a declaration.
   *
   * @return null if it is valid and not about leases
   * @throws IOException if the file is not a DHCPv6 lease file
   */
  @Nullable FeedEntry convert(Declaration declaration) throws IOException {
    LineRange lines = lines(declaration.firstLine(), declaration.lastLine());
    String kind = declaration.name();
    if (kind.equals("lease") || kind.equals("failover")) {
      throw new IOException(
          name + ": contains DHCPv4 leases (expected a DHCPv6 lease file, such as dhcpd6.leases)");
    }
    boolean isKnown = isKnown(declaration);
    if (!isKnown && !hasIa) {
      throw notALeaseFile(name + ":" + declaration.firstLine(), unknownMessage(kind));
    }
    if (declaration.state() == State.UNFINISHED) {
      return new Ignored(lines, Ignored.UNFINISHED);
    }
    if (!isKnown) {
      return new Malformed(lines, leaseLabel(declaration), unknownMessage(kind));
    }
    isRecognized = true;
    hasIa |= IAS.contains(kind);
    if (declaration.hasZeros()) {
      return new Malformed(
          lines,
          leaseLabel(declaration),
          "the declaration has zero bytes, as after a power cut (expected text)");
    }
    if (declaration.state() != State.COMPLETE) {
      return new Malformed(
          lines,
          leaseLabel(declaration),
          declaration.state() == State.TOO_LONG
              ? "the declaration has more than " + Declaration.TOKENS_MAX + " tokens"
              : "the next declaration begins before this one ends (expected a closing brace or a"
                  + " semicolon)");
    }
    if (kind.equals("authoring-byte-order")) {
      order = parseByteOrder(declaration);
    }
    return switch (kind) {
      case "ia-na", "ia-pd" -> convertIa(declaration, lines);
      case "ia-ta" -> new Ignored(lines, TEMPORARY);
      default -> null;
    };
  }

  private static boolean isKnown(Declaration declaration) {
    String kind = declaration.name();
    if (declaration.state() == State.UNFINISHED) { // the name itself may be cut off
      return Stream.of(IAS, HEADERS, OMAPI_OBJECTS)
          .flatMap(Set::stream)
          .anyMatch(known -> known.startsWith(kind));
    }
    // A configuration file has hosts and classes too, but without these flags.
    return IAS.contains(kind)
        || HEADERS.contains(kind)
        || (OMAPI_OBJECTS.contains(kind)
            && Stream.of("dynamic", "deleted", "static").anyMatch(declaration::has));
  }

  private static String unknownMessage(String kind) {
    if (kind.isEmpty()) {
      return "a stray brace or semicolon (expected ia-na or ia-pd)";
    }
    String abbreviated =
        kind.length() <= DISPLAY_CHARS_MAX ? kind : kind.substring(0, DISPLAY_CHARS_MAX) + "...";
    return "unexpected '"
        + abbreviated.replaceAll("[^ -~]", "?")
        + "' (expected ia-na or ia-pd, as in dhcpd6.leases)";
  }

  private static IOException notALeaseFile(String location, String reason) {
    return new IOException(location + ": not a dhcpd lease file: " + reason);
  }

  private FeedEntry convertIa(Declaration declaration, LineRange lines) {
    try {
      Exchange exchange = IaDeclarationParser.parse(declaration, order);
      if (exchange.getLeasesCount() == 0) {
        return new Ignored(lines, "without a lease");
      }
      // dhcpd grants leases to a DUID of any size, even 0.
      int duidSize = exchange.getClient().size();
      return Duid.isValidSize(duidSize)
          ? new Update(lines, exchange)
          : new Skipped(lines, leaseLabel(declaration) + ": " + Skipped.invalidDuid(duidSize));
    } catch (MalformedDeclarationException e) {
      return new Malformed(lines, leaseLabel(declaration), String.valueOf(e.getMessage()));
    }
  }

  // Identifies a malformed declaration by its first address or prefix, or else by its client.
  private static String leaseLabel(Declaration declaration) {
    List<Token> tokens = declaration.tokens();
    for (int index = 1; index + 1 < tokens.size(); index++) {
      if (tokens.get(index).isWord("iaaddr") || tokens.get(index).isWord("iaprefix")) {
        return tokens.get(index + 1).text();
      }
    }
    return tokens.size() > 1 ? tokens.get(1).text() : "";
  }

  private ByteOrder parseByteOrder(Declaration declaration) throws IOException {
    String value = declaration.tokens().size() == 2 ? declaration.tokens().get(1).text() : "";
    return switch (value) {
      case "little-endian" -> ByteOrder.LITTLE_ENDIAN;
      case "big-endian" -> ByteOrder.BIG_ENDIAN;
      default ->
          throw new IOException(
              "%s:%s: invalid authoring-byte-order '%s' (expected little-endian or big-endian)"
                  .formatted(name, declaration.firstLine(), value));
    };
  }

  LineRange lines(long first, long last) {
    return new LineRange(name, first, last, (int) Math.min(Integer.MAX_VALUE, last - first + 1));
  }
}
