package bindery.kea;

import bindery.base.Plural;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Holds the settings of one Kea server, with the inheritance and the defaults that Kea applies. */
final class KeaSettings {
  private static final Pattern VERSION = Pattern.compile("(\\d{1,3})\\.(\\d{1,3})\\.\\d+");
  private static final int EXAMPLES_MAX = 3;
  // These can be most of a large configuration, and no check needs them.
  private static final List<String> UNUSED = List.of("reservations", "option-data", "user-context");

  private final JsonNode global;
  private final String version;
  private final boolean isFromServer;
  private final List<Scope> subnets = new ArrayList<>();

  /** A subnet, its shared network and the global settings, in Kea's order of precedence. */
  record Scope(List<JsonNode> levels) {
    JsonNode get(String key) {
      return levels.stream()
          .filter(level -> level.has(key))
          .findFirst()
          .orElse(levels.get(0))
          .path(key);
    }
  }

  /**
   * Takes ownership of a {@code Dhcp6} object.
   *
   * @param version such as 3.0.4; empty if it is unknown
   * @param isFromServer whether the running server returned the configuration
   */
  KeaSettings(JsonNode global, String version, boolean isFromServer) {
    this.global = pruned(global);
    this.version = version;
    this.isFromServer = isFromServer;
    global
        .path("subnet6")
        .forEach(subnet -> subnets.add(new Scope(List.of(pruned(subnet), global))));
    for (JsonNode network : global.path("shared-networks")) {
      network
          .path("subnet6")
          .forEach(subnet -> subnets.add(new Scope(List.of(pruned(subnet), network, global))));
    }
  }

  private static JsonNode pruned(JsonNode node) {
    return node instanceof ObjectNode object ? object.remove(UNUSED) : node;
  }

  JsonNode global() {
    return global;
  }

  /** Returns false if the version is unknown, so that the defaults of the newest Kea apply. */
  boolean isOlderThan(int major, int minor) {
    Matcher number = VERSION.matcher(version);
    return number.lookingAt()
        && Integer.parseInt(number.group(1)) * 1_000 + Integer.parseInt(number.group(2))
            < major * 1_000 + minor;
  }

  boolean hasConfigDatabase() {
    return !global.at("/config-control/config-databases").isEmpty();
  }

  /** Returns the entry of a hook library, such as {@code ha}. */
  Optional<JsonNode> hook(String name) {
    for (JsonNode hook : global.path("hooks-libraries")) {
      if (hook.path("library").asText().contains("libdhcp_" + name + ".")) {
        return Optional.of(hook);
      }
    }
    return Optional.empty();
  }

  /** Names the subnets that match. Without any subnet, the global settings are tested. */
  Optional<String> describeSubnets(Predicate<Scope> test) {
    List<Scope> all = subnets.isEmpty() ? List.of(new Scope(List.of(global))) : subnets;
    List<String> names =
        all.stream().filter(test).map(scope -> scope.get("subnet").asText()).sorted().toList();
    if (names.isEmpty()) {
      return Optional.empty();
    }
    if (names.size() == all.size()) {
      return Optional.of("all subnets");
    }
    int more = names.size() - EXAMPLES_MAX;
    return Optional.of(
        names.stream().limit(EXAMPLES_MAX).collect(Collectors.joining(", "))
            + (more > 0 ? " and " + Plural.of(more, "more subnet") : ""));
  }

  /** Checks the settings that both feeders need. */
  void check(Map<KeaRequirement, String> problems) {
    describeSubnets(scope -> !scope.get("store-extended-info").asBoolean())
        .ifPresent(
            where ->
                problems.put(
                    KeaRequirement.STORE_EXTENDED_INFO,
                    "store-extended-info is off in "
                        + where
                        + (global.path("store-extended-info").asBoolean()
                            ? ", where a subnet or shared network overrides it"
                            : "")));
    describeSubnets(this::cachesLeases)
        .ifPresent(
            where ->
                problems.put(
                    KeaRequirement.LEASE_CACHE,
                    "the lease cache is on in "
                        + where
                        + (isFromServer || VERSION.matcher(version).lookingAt()
                            ? ""
                            : " (assuming Kea 3, because the version is unknown)")));
    if (hasConfigDatabase() && !isFromServer) {
      problems.put(
          KeaRequirement.CONFIG_DATABASE,
          "Kea uses config-databases, but the feeder has only its file");
    }
  }

  // Either setting enables the cache, and a zero in either disables it.
  private boolean cachesLeases(Scope scope) {
    JsonNode threshold = scope.get("cache-threshold");
    JsonNode maxAge = scope.get("cache-max-age");
    if (threshold.isMissingNode() && maxAge.isMissingNode()) {
      return !isFromServer && !isOlderThan(2, 7); // config-get includes the default
    }
    return threshold.asDouble(1) > 0 && maxAge.asLong(1) > 0;
  }
}
