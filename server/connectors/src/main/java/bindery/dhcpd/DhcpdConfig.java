package bindery.dhcpd;

import bindery.dhcpd.DhcpdTokenizer.UnterminatedStringException;
import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads the subnets and the hosts with a fixed address or prefix from dhcpd's configuration and its
 * includes. It ignores all other statements. Hosts are global, wherever they are declared.
 *
 * <p>An error ends only the reading of its file, because an include may be a key that only root can
 * read. The result is then incomplete.
 */
final class DhcpdConfig {
  static final int LEASES_MAX = 100_000;
  private static final int FILES_MAX = 100_000;
  private static final int INCLUDE_DEPTH_MAX = 16;
  private static final int STATEMENT_TOKENS_MAX = 1_000; // further ones are ignored

  private final List<Host> hosts = new ArrayList<>();
  private final List<Ipv6Prefix> subnets = new ArrayList<>();
  private Optional<String> error = Optional.empty();
  private Instant changed = Instant.EPOCH;
  private int files;
  private int leases;

  /** Holds one {@code host} declaration. */
  static final class Host {
    final String name;
    final List<Ipv6Prefix> prefixes = new ArrayList<>();
    @Nullable Duid client; // null if dhcpd identifies it otherwise, as by its MAC address
    @Nullable Ipv6Address address;

    private Host(String name) {
      this.name = name;
    }
  }

  private DhcpdConfig() {}

  static DhcpdConfig read(Path file) {
    DhcpdConfig config = new DhcpdConfig();
    config.readFile(file, 0);
    return config;
  }

  /** Returns when a file's content, name or owner last changed. No copy can preserve that time. */
  static Instant changeTime(Path file) throws IOException {
    return ((FileTime) Files.getAttribute(file, "unix:ctime")).toInstant();
  }

  List<Host> hosts() {
    return hosts;
  }

  boolean hasSubnetFor(Ipv6Address address) {
    return subnets.stream().anyMatch(subnet -> subnet.contains(address));
  }

  /** Returns the first error; empty if all files were read completely. */
  Optional<String> error() {
    return error;
  }

  /** Returns the latest change of the files that were read. */
  Instant changed() {
    return changed;
  }

  private void readFile(Path file, int includeDepth) {
    try (InputStream in = new FileInputStream(file.toFile())) {
      try {
        parse(file, DhcpdTokenizer.forConfiguration(in), includeDepth);
      } finally {
        Instant time = changeTime(file); // afterwards, so that a change during the read counts
        changed = time.isAfter(changed) ? time : changed;
      }
    } catch (IOException e) {
      error = error.or(() -> Optional.of(String.valueOf(e.getMessage())));
    }
  }

  private void parse(Path file, DhcpdTokenizer tokenizer, int includeDepth) throws IOException {
    if (tokenizer.signatureProblem().isPresent()) {
      throw new IOException(file + ": " + tokenizer.signatureProblem().get());
    }
    try {
      parseStatements(tokenizer, includeDepth);
    } catch (UnterminatedStringException e) {
      throw new IOException(file + ": the file ends in a string (expected a quotation mark)", e);
    } catch (MalformedDeclarationException | IllegalArgumentException e) {
      throw new IOException(file + ":" + tokenizer.line() + ": " + e.getMessage(), e);
    }
  }

  private void parseStatements(DhcpdTokenizer tokenizer, int includeDepth)
      throws IOException, UnterminatedStringException, MalformedDeclarationException {
    List<Token> statement = new ArrayList<>();
    Host host = null;
    int hostDepth = 0;
    int depth = 0;
    for (Token token = tokenizer.next(); token != null; token = tokenizer.next()) {
      if (token.isSymbol('{')) {
        if (begins(statement, "host")) {
          host = new Host(join(statement, 1));
          hostDepth = depth;
        } else if (begins(statement, "subnet6")) {
          require(subnets.size() < LEASES_MAX, "more than " + LEASES_MAX + " subnets");
          subnets.add(Ipv6Prefix.parse(join(statement, 1)));
        }
        depth++;
      } else if (token.isSymbol('}')) {
        require(--depth >= 0, "a closing brace without an opening one");
        if (host != null && depth == hostDepth) {
          if (host.address != null || !host.prefixes.isEmpty()) {
            hosts.add(host);
          }
          host = null;
        }
      } else if (!token.isSymbol(';')) {
        if (statement.size() < STATEMENT_TOKENS_MAX) {
          statement.add(token);
        }
        continue;
      } else if (begins(statement, "include")) {
        include(join(statement, 1), includeDepth + 1);
      } else if (host != null) {
        parseHostStatement(statement, host);
      }
      statement.clear();
    }
    require(
        depth == 0 && statement.isEmpty(),
        "the file ends in a declaration (expected a closing brace or a semicolon)");
  }

  private void include(String name, int depth) throws MalformedDeclarationException {
    require(
        depth <= INCLUDE_DEPTH_MAX && ++files <= FILES_MAX,
        "too many includes (expected at most %s files, %s levels deep)"
            .formatted(FILES_MAX, INCLUDE_DEPTH_MAX));
    String path = new String(name.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    // A relative name begins in dhcpd's working directory, which is / for a service.
    readFile(Path.of("/").resolve(path), depth);
  }

  private void parseHostStatement(List<Token> statement, Host host)
      throws MalformedDeclarationException {
    if (begins(statement, "fixed-address6")) {
      countLease();
      // dhcpd accepts a list, but grants only its first address.
      host.address = Ipv6Address.parse(join(statement, 1).split(",", -1)[0]);
    } else if (begins(statement, "fixed-prefix6")) {
      countLease();
      host.prefixes.add(Ipv6Prefix.parse(join(statement, 1)));
    } else if (begins(statement, "host-identifier", "option", "dhcp6.client-id")) {
      Token value = statement.get(3);
      byte[] duid =
          IaDeclarationParser.parseBytes(new Token(value.kind(), join(statement, 3), value.line()));
      host.client = Duid.isValidSize(duid.length) ? new Duid(Bytes.of(duid)) : null;
    }
  }

  private void countLease() throws MalformedDeclarationException {
    require(++leases <= LEASES_MAX, "more than " + LEASES_MAX + " fixed addresses and prefixes");
  }

  /** Returns whether the statement has these words, and then a value. */
  private static boolean begins(List<Token> statement, String... words) {
    boolean matches = statement.size() > words.length;
    for (int i = 0; matches && i < words.length; i++) {
      matches = statement.get(i).isWord(words[i]);
    }
    return matches;
  }

  // dhcpd allows whitespace around the slash of a prefix, and around colons and commas.
  private static String join(List<Token> statement, int from) {
    return statement.stream().skip(from).map(Token::text).collect(Collectors.joining());
  }

  private static void require(boolean condition, String problem)
      throws MalformedDeclarationException {
    if (!condition) {
      throw new MalformedDeclarationException(problem);
    }
  }
}
