package bindery.command;

import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.RemoteId;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Suggests a command from a synonym, or an omitted one from the form of the key or file name. */
public final class CommandSuggester {
  // The words that other tools use for these tasks.
  private static final Map<String, String> SYNONYMS =
      Map.of(
          "backup", "bindery snapshot save FILE",
          "restore", "bindery snapshot restore FILE",
          "find", "bindery lease find VALUE",
          "search", "bindery lease find VALUE",
          "history", "bindery lease history VALUE",
          "export", "bindery lease export FILE",
          "import", "bindery feed kea-csv FILE",
          "version", "bindery --version");

  private CommandSuggester() {}

  /**
   * Returns a suggested command line, if any.
   *
   * @param group the command as typed, without options
   * @param unmatched the arguments that picocli could not match
   */
  static Optional<String> suggest(String group, List<String> unmatched) {
    if (unmatched.isEmpty()) {
      return Optional.empty();
    }
    return switch (group) {
      case "bindery" -> Optional.ofNullable(SYNONYMS.get(unmatched.get(0)));
      case "bindery query" -> suggestForKey(unmatched.get(0));
      case "bindery lease" -> suggestForLease(unmatched.get(0));
      case "bindery feed" -> suggestForFile(unmatched.get(0));
      default -> Optional.empty();
    };
  }

  /** Suggests the query types that accept the key; for an address, the link query comes first. */
  public static Optional<String> suggestForKey(String key) {
    if (isMacAddress(key)) {
      return Optional.of("bindery lease find " + key);
    }
    int slash = key.indexOf('/');
    String address = slash < 0 ? key : key.substring(0, slash);
    if (parses(address, Ipv6Address::parse)) {
      return Optional.of(
          "bindery query link "
              + address
              + " (all clients on its link), or bindery query address "
              + address
              + " (the client that holds it)");
    }
    if (parses(key, Duid::parse)) {
      return Optional.of(
          "bindery query relay " + key + " (if it is a relay-ID), or bindery query client " + key);
    }
    return parses(key, RemoteId::parse)
        ? Optional.of("bindery query remote " + key)
        : Optional.empty();
  }

  /** Returns true if the text is six hexadecimal octets, with or without separators. */
  public static boolean isMacAddress(String text) {
    return text.replaceAll("[-:. ]", "").matches("\\p{XDigit}{12}")
        && !parses(text, Ipv6Address::parse);
  }

  private static Optional<String> suggestForLease(String value) {
    return suggestForKey(value).map(query -> "bindery lease find " + value);
  }

  private static Optional<String> suggestForFile(String file) {
    String name = file.toLowerCase(Locale.ROOT);
    if (name.endsWith(".csv")) {
      return Optional.of("bindery feed kea-csv " + file);
    }
    if (name.endsWith(".leases")) {
      return Optional.of("bindery feed dhcpd " + file);
    }
    return name.endsWith(".json") || name.endsWith(".jsonl") || name.equals("-")
        ? Optional.of("bindery feed json " + file)
        : Optional.empty();
  }

  private static boolean parses(String text, Consumer<String> parser) {
    try {
      parser.accept(text);
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }
}
