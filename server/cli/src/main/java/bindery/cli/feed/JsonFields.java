package bindery.cli.feed;

import bindery.base.NameSuggester;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * Reads typed values from a JSON object. A null counts as absent. Every error is an {@link
 * IllegalArgumentException} that names the key, its value and what was expected.
 */
final class JsonFields {
  private final ObjectNode object;
  private final String keyPrefix;

  /**
   * Wraps the object.
   *
   * @param keyPrefix the prefix for keys in errors, such as {@code relays[0].}; may be empty
   * @throws IllegalArgumentException if the object has an unknown key
   */
  JsonFields(ObjectNode object, String keyPrefix, List<String> allowedKeys) {
    this.object = object;
    this.keyPrefix = keyPrefix;
    Iterator<String> keys = object.fieldNames();
    while (keys.hasNext()) {
      String key = keys.next();
      if (!allowedKeys.contains(key)) {
        throw new IllegalArgumentException(
            "unknown key \""
                + keyPrefix
                + key
                + "\""
                + NameSuggester.nearest(key, allowedKeys)
                    .map(name -> " (did you mean \"" + name + "\"?)")
                    .orElse(" (expected " + String.join(", ", allowedKeys) + ")"));
      }
    }
  }

  boolean has(String key) {
    return object.hasNonNull(key);
  }

  <T> Optional<T> find(String key, Function<String, T> parse) {
    JsonNode node = object.get(key);
    if (!has(key)) {
      return Optional.empty();
    }
    if (!node.isTextual()) {
      throw new IllegalArgumentException(keyPrefix + key + " is " + node + " (expected a string)");
    }
    try {
      return Optional.of(parse.apply(node.textValue()));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(keyPrefix + key + ": " + e.getMessage(), e);
    }
  }

  /** Parses a required string; {@code expected} describes it if the key is missing. */
  <T> T get(String key, String expected, Function<String, T> parse) {
    return find(key, parse).orElseThrow(() -> missing(key, expected));
  }

  OptionalLong findNumber(String key, long min, long max) {
    JsonNode node = object.get(key);
    if (!has(key)) {
      return OptionalLong.empty();
    }
    // Many languages write a whole number as 3600.0.
    if (!node.isNumber()
        || !node.canConvertToExactIntegral()
        || !node.canConvertToLong()
        || node.longValue() < min
        || node.longValue() > max) {
      throw new IllegalArgumentException(
          keyPrefix + key + " is " + node + " (expected " + range(min, max) + ")");
    }
    return OptionalLong.of(node.longValue());
  }

  long getNumber(String key, long min, long max) {
    return findNumber(key, min, max).orElseThrow(() -> missing(key, range(min, max)));
  }

  /** Returns the elements of an array, or none if the key is missing. */
  Iterable<JsonNode> list(String key) {
    JsonNode node = object.get(key);
    if (!has(key)) {
      return List.of();
    }
    if (!node.isArray()) {
      throw new IllegalArgumentException(keyPrefix + key + " is not an array (expected [ ... ])");
    }
    return node;
  }

  private static String range(long min, long max) {
    return "an integer in " + min + ".." + max;
  }

  private IllegalArgumentException missing(String key, String expected) {
    return new IllegalArgumentException(
        keyPrefix + key + " is missing (expected " + expected + ")");
  }
}
