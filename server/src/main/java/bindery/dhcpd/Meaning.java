package bindery.dhcpd;

import bindery.dhcpd.Declaration.State;
import bindery.feeder.FeedEntry;
import bindery.feeder.FeedEntry.Fault;
import bindery.feeder.FeedEntry.LeftOut;
import bindery.feeder.FeedEntry.Lines;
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
 * Converts the declarations of one lease file to feed entries, and refuses a file that is not a
 * DHCPv6 lease file of dhcpd.
 *
 * <p>A resync removes every lease that the file does not name, so no unknown declaration is
 * ignored. Before the first IA it refuses the file; later it is a fault. Not thread-safe.
 */
final class Meaning {
  /** A temporary address, of which no leasequery tells. */
  private static final String TEMPORARY = "IA_TA";

  private static final Set<String> IAS = Set.of("ia-na", "ia-pd", "ia-ta");
  private static final Set<String> HEADERS = Set.of("authoring-byte-order", "server-duid");

  /** dhcpd stores these in the lease file if they were created or deleted through OMAPI. */
  private static final Set<String> OMAPI_OBJECTS =
      Set.of("host", "group", "subgroup", "class", "subclass");

  private static final int SHOWN_MAX = 40;

  private final String name;
  private ByteOrder order = ByteOrder.nativeOrder(); // unless the file says otherwise
  private boolean isRecognized;
  private boolean hasIa;

  Meaning(String name) {
    this.name = name;
  }

  /**
   * Examines the start of the file; call it for each new {@link Tokens}.
   *
   * @throws IOException if the file is not plain text
   */
  void begin(Tokens tokens) throws IOException {
    Optional<String> problem = tokens.signatureProblem();
    if (problem.isPresent()) {
      throw notALeaseFile(name, problem.get());
    }
    // A new file of dhcpd before 4.3.4 may have nothing else.
    isRecognized |= tokens.hasBanner();
  }

  /** Returns whether anything so far shows that dhcpd wrote this file. */
  boolean isRecognized() {
    return isRecognized;
  }

  /** Returns the error for a file that has only comments, and not those of dhcpd. */
  IOException onlyComments() {
    return notALeaseFile(name, "no declaration (expected a file such as dhcpd6.leases)");
  }

  /**
   * Converts a declaration.
   *
   * @return null if it is valid and not about leases
   * @throws IOException if the file is not a DHCPv6 lease file
   */
  @Nullable FeedEntry of(Declaration declaration) throws IOException {
    Lines lines = lines(declaration.firstLine(), declaration.lastLine());
    String kind = declaration.name();
    if (kind.equals("lease") || kind.equals("failover")) {
      throw new IOException(
          name + ": leases of DHCPv4 (expected the file of DHCPv6, such as dhcpd6.leases)");
    }
    boolean isKnown = isKnown(declaration);
    if (!isKnown && !hasIa) {
      throw notALeaseFile(name + ":" + declaration.firstLine(), unknown(kind));
    }
    if (declaration.state() == State.UNFINISHED) {
      return new LeftOut(lines, LeftOut.UNFINISHED);
    }
    if (!isKnown) {
      return new Fault(lines, lease(declaration), unknown(kind));
    }
    isRecognized = true;
    hasIa |= IAS.contains(kind);
    if (declaration.state() != State.COMPLETE) {
      return new Fault(
          lines,
          lease(declaration),
          declaration.state() == State.TOO_LONG
              ? "more than " + Declaration.TOKENS_MAX + " words in one declaration"
              : "the next declaration begins before this one ends (expected a closing brace or a semicolon)");
    }
    if (kind.equals("authoring-byte-order")) {
      order = order(declaration);
    }
    return switch (kind) {
      case "ia-na", "ia-pd" -> lease(declaration, lines);
      case "ia-ta" -> new LeftOut(lines, TEMPORARY);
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

  private static String unknown(String kind) {
    if (kind.isEmpty()) {
      return "a stray brace or semicolon (expected ia-na or ia-pd)";
    }
    String shown = kind.length() <= SHOWN_MAX ? kind : kind.substring(0, SHOWN_MAX) + "...";
    return "unexpected '"
        + shown.replaceAll("[^ -~]", "?")
        + "' (expected ia-na or ia-pd, as in dhcpd6.leases)";
  }

  private static IOException notALeaseFile(String place, String reason) {
    return new IOException(place + ": not a lease file of dhcpd: " + reason);
  }

  private FeedEntry lease(Declaration declaration, Lines lines) {
    try {
      Exchange exchange = IdentityAssociation.exchange(declaration, order);
      if (exchange.getLeasesCount() == 0) {
        return new LeftOut(lines, "without a lease");
      }
      // dhcpd grants leases to a DUID of any size, even 0.
      int duidSize = exchange.getClient().size();
      return Duid.isValidSize(duidSize)
          ? new Update(lines, exchange)
          : new Skipped(lines, lease(declaration) + ": " + Skipped.invalidDuid(duidSize));
    } catch (MalformedDeclarationException e) {
      return new Fault(lines, lease(declaration), String.valueOf(e.getMessage()));
    }
  }

  // Its first address or prefix, else the client's: whatever can be had of what is wrong.
  private static String lease(Declaration declaration) {
    List<Token> tokens = declaration.tokens();
    for (int at = 1; at + 1 < tokens.size(); at++) {
      if (tokens.get(at).isWord("iaaddr") || tokens.get(at).isWord("iaprefix")) {
        return tokens.get(at + 1).text();
      }
    }
    return tokens.size() > 1 ? tokens.get(1).text() : "";
  }

  private ByteOrder order(Declaration declaration) throws IOException {
    String said = declaration.tokens().size() == 2 ? declaration.tokens().get(1).text() : "";
    return switch (said) {
      case "little-endian" -> ByteOrder.LITTLE_ENDIAN;
      case "big-endian" -> ByteOrder.BIG_ENDIAN;
      default ->
          throw new IOException(
              name
                  + ":"
                  + declaration.firstLine()
                  + ": authoring-byte-order '"
                  + said
                  + "' (expected little-endian or big-endian)");
    };
  }

  /** Those lines of the file. */
  Lines lines(long first, long last) {
    return new Lines(name, first, last, (int) Math.min(Integer.MAX_VALUE, last - first + 1));
  }
}
