package bindery.console;

import bindery.lookup.SearchField;
import bindery.v1.FindLeasesRequest;
import bindery.v1.LeaseHistoryRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Parses the query string of an HTTP API request, or throws {@link IllegalArgumentException} with a
 * message for the caller.
 *
 * <p>It refuses unknown, repeated and empty parameters. Otherwise a misspelt name or an unset
 * variable in a script would change the question, and could name the wrong subscriber.
 */
final class HttpApiQuery {
  private static final Map<String, SearchField> HISTORY_KEYS = byParameter(SearchField::isExact);
  private static final Map<String, SearchField> LEASE_KEYS = byParameter(field -> true);

  // More than any valid request has, so a request that reaches the limit is refused anyway.
  private static final int PARAMETERS_MAX = 64;

  private final Map<String, SearchField> keys;
  private final Map<String, String> values = new HashMap<>();

  private HttpApiQuery(String query, Map<String, SearchField> keys, String... options) {
    this.keys = keys;
    List<String> known = Stream.concat(keys.keySet().stream(), Stream.of(options)).toList();
    decode(query)
        .forEach(
            (name, given) -> {
              if (!known.contains(name)) {
                throw new IllegalArgumentException(
                    "unknown parameter \"%s\" (expected %s)"
                        .formatted(name, String.join(", ", known)));
              }
              if (given.size() > 1 || given.get(0).isBlank()) {
                SearchField key = keys.get(name);
                throw new IllegalArgumentException(
                    "the parameter %s is %s (expected %s)"
                        .formatted(
                            name,
                            given.size() > 1 ? "repeated" : "empty",
                            given.size() > 1 || key == null ? "one value" : key.expected()));
              }
              values.put(name, given.get(0));
            });
  }

  private static Map<String, SearchField> byParameter(Predicate<SearchField> isOffered) {
    Map<String, SearchField> fields = new LinkedHashMap<>();
    for (SearchField field : SearchField.values()) {
      if (isOffered.test(field)) {
        field.httpParameter().ifPresent(name -> fields.put(name, field));
      }
    }
    return Collections.unmodifiableMap(fields);
  }

  private static Map<String, List<String>> decode(String query) {
    try {
      return new QueryStringDecoder(
              query,
              StandardCharsets.UTF_8,
              /* hasPath= */ false,
              PARAMETERS_MAX,
              /* semicolonIsNormalChar= */ true)
          .parameters();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "invalid query string: " + e.getMessage() + " (expected percent-encoded values)", e);
    }
  }

  static FindLeasesRequest parseLeases(String query) {
    HttpApiQuery parsed = new HttpApiQuery(query, LEASE_KEYS, "limit", "expired");
    return parsed.search().setIncludeExpired(parsed.flag("expired")).build();
  }

  static LeaseHistoryRequest parseHistory(String query) {
    HttpApiQuery parsed = new HttpApiQuery(query, HISTORY_KEYS, "limit", "at", "from", "to");
    return LeaseHistoryRequest.newBuilder()
        .setSearch(parsed.search())
        .setAt(parsed.text("at"))
        .setFrom(parsed.text("from"))
        .setTo(parsed.text("to"))
        .build();
  }

  private FindLeasesRequest.Builder search() {
    List<String> given = keys.keySet().stream().filter(values::containsKey).toList();
    if (given.size() != 1) {
      throw new IllegalArgumentException(
          (given.isEmpty() ? "nothing" : "more than one thing")
              + " to search for (expected one of "
              + String.join(", ", keys.keySet())
              + ")");
    }
    String key = given.get(0);
    FindLeasesRequest.Builder search = FindLeasesRequest.newBuilder().setLimit(limit());
    Objects.requireNonNull(keys.get(key)).set(search, text(key));
    return search;
  }

  private String text(String name) {
    return values.getOrDefault(name, "");
  }

  /** Returns 0 for the default. The lookup checks the maximum. */
  private int limit() {
    String text = text("limit");
    if (!text.matches("([1-9]\\d{0,8})?")) {
      throw new IllegalArgumentException("limit is \"" + text + "\" (expected 1..10000)");
    }
    return text.isEmpty() ? 0 : Integer.parseInt(text);
  }

  private boolean flag(String name) {
    String text = text(name);
    if (!List.of("", "true", "false").contains(text)) {
      throw new IllegalArgumentException(name + " is \"" + text + "\" (expected true or false)");
    }
    return text.equals("true");
  }
}
