package bindery.cli.hosts;

import bindery.base.NameSuggester;
import bindery.base.PlainName;
import bindery.cli.cert.CertificateKeeper;
import bindery.model.HostPort;
import bindery.node.config.ConfigProblems;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Reads one value of a cluster's description. An invalid value is added to the problems, and
 * reading continues, so that the operator gets all errors at once.
 *
 * @param node a {@link NullNode} if the value is absent
 * @param key the dotted name of the value; empty for the whole file
 */
record DescriptionValue(JsonNode node, Path file, String key, ConfigProblems problems) {
  /** Names the value for error messages. */
  String origin() {
    return key.isEmpty() ? file.toString() : file + ": " + key;
  }

  void addProblem(String problem) {
    problems.add(origin() + ": " + problem);
  }

  /** Reports the value, or that it is missing. */
  void reject(String expected) {
    addProblem((node.isNull() ? "missing" : node) + " (expected " + expected + ")");
  }

  boolean isAbsent() {
    return node.isNull();
  }

  DescriptionValue get(String name) {
    JsonNode child = Objects.requireNonNullElse(node.get(name), NullNode.getInstance());
    return new DescriptionValue(child, file, key.isEmpty() ? name : key + "." + name, problems);
  }

  DescriptionValue with(JsonNode other) {
    return new DescriptionValue(other, file, key, problems);
  }

  /** Returns the value as a mapping with these keys. Any other value is short for the first key. */
  DescriptionValue section(String... keys) {
    if (!node.isObject()) {
      return with(JsonNodeFactory.instance.objectNode().set(keys[0], node));
    }
    List<String> known = List.of(keys);
    for (String name : entries().keySet()) {
      if (!known.contains(name)) {
        addProblem(
            "unknown key "
                + name
                + NameSuggester.nearest(name, known)
                    .map(nearest -> " (did you mean " + nearest + "?)")
                    .orElse(" (expected one of " + String.join(", ", known) + ")"));
      }
    }
    return this;
  }

  /** Returns the entries of a mapping. The items of a list count as keys without a value. */
  Map<String, DescriptionValue> entries() {
    Map<String, DescriptionValue> entries = new LinkedHashMap<>();
    node.fieldNames().forEachRemaining(name -> entries.put(name, get(name)));
    if (!node.isObject()) {
      for (JsonNode item : items()) {
        with(item)
            .text("a name, or NAME: VALUE lines without a dash before them")
            .ifPresent(name -> entries.put(name, get(name)));
      }
    }
    return entries;
  }

  /** Returns the items of a list, or of a comma-separated text. */
  List<JsonNode> items() {
    List<JsonNode> items = new ArrayList<>();
    if (node.isArray()) {
      node.forEach(items::add);
    } else if (node.isObject()) {
      items.add(node);
    } else if (!node.isNull()) {
      for (String part : node.asText().split(",", -1)) {
        items.add(TextNode.valueOf(part.strip()));
      }
    }
    return items;
  }

  /** Returns a required text on one line. */
  Optional<String> text(String expected) {
    if (node.isNull()
        || node.isContainerNode()
        || node.asText().chars().anyMatch(Character::isISOControl)) {
      reject(expected);
      return Optional.empty();
    }
    return Optional.of(node.asText());
  }

  /** Returns a name that a file and a certificate can have, or the default if there is none. */
  String name(String defaultName) {
    return isAbsent() ? defaultName : checkName(text(PlainName.WORDS).orElse(defaultName));
  }

  String checkName(String name) {
    if (!CertificateKeeper.isName(name)) {
      with(TextNode.valueOf(name))
          .reject("a name of " + PlainName.WORDS + " that is not ca and does not start with a dot");
    }
    return name.replaceAll("[^!-~]", "?"); // an invalid name may not fit into a path
  }

  /** Returns a list of IP addresses and DNS names. */
  List<String> hosts() {
    return items().stream().flatMap(item -> with(item).host().stream()).toList();
  }

  /** Returns a required IP address or DNS name. */
  Optional<String> host() {
    String expected = "an IP address or a host name, without a port or brackets, such as 10.0.0.1";
    Optional<String> host = text(expected);
    if (host.isPresent() && !isHost(host.get())) {
      reject(expected);
      return Optional.empty();
    }
    return host;
  }

  private static boolean isHost(String text) {
    try {
      return CertificateKeeper.isHost(new HostPort(text, 1).host());
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /** Reports a relative path, which would depend on a directory of the host. */
  Path absolutePath(String label, String text) {
    if (!text.startsWith("/") || text.chars().anyMatch(Character::isISOControl)) {
      addProblem(label + ": " + TextNode.valueOf(text) + " (expected an absolute path)");
      return Path.of("/");
    }
    return Path.of(text).normalize();
  }
}
