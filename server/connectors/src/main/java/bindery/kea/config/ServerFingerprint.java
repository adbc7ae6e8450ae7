package bindery.kea.config;

import bindery.model.Ipv6Prefix;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Holds the parts of a configuration that identify a Kea server. Kea does not report which file it
 * has loaded, and a container's file can name the socket path of a Kea on the host.
 *
 * @param subnets empty if they are not all known
 * @param settings the values of each identifying setting, by its name; empty if it is not set
 */
record ServerFingerprint(Optional<Set<Ipv6Prefix>> subnets, Map<String, Set<String>> settings) {
  // A single difference is more likely an edit that Kea has not loaded yet.
  private static final int DIFFERENCES_MIN = 2;

  static ServerFingerprint of(KeaConfig config) {
    Set<Ipv6Prefix> subnets = new HashSet<>();
    config
        .allSubnets()
        .flatMap(subnet -> Optional.ofNullable(subnet.prefix()).stream())
        .forEach(written -> subnets.add(written.prefix()));
    JsonNode global = config.global();
    Map<String, Set<String>> settings = new TreeMap<>();
    settings.put("interfaces", texts(global.at("/interfaces-config/interfaces")));
    settings.put("lease-database", texts(List.of(global.at("/lease-database/name"))));
    settings.put("server-id", texts(List.of(global.at("/server-id/identifier"))));
    settings.put("this-server-name", texts(global.findValues("this-server-name")));
    return new ServerFingerprint(
        config.isTruncated() ? Optional.empty() : Optional.of(Set.copyOf(subnets)), settings);
  }

  private static Set<String> texts(Iterable<JsonNode> values) {
    Set<String> texts = new HashSet<>();
    values.forEach(value -> texts.add(value.asText().toLowerCase(Locale.ROOT)));
    texts.remove("");
    return texts;
  }

  /** Returns why a running server is not the one of this file; empty if it may be. */
  Optional<String> findMismatch(ServerFingerprint server) {
    Set<Ipv6Prefix> own = subnets.orElse(Set.of());
    if (!own.isEmpty() && Collections.disjoint(own, server.subnets.orElse(own))) {
      return Optional.of("it has none of the file's subnets");
    }
    List<String> differing = new ArrayList<>();
    settings.forEach(
        (name, values) -> {
          Set<String> others = server.settings.getOrDefault(name, Set.of());
          if (!values.isEmpty() && !others.isEmpty() && Collections.disjoint(values, others)) {
            differing.add(name);
          }
        });
    return differing.size() < DIFFERENCES_MIN
        ? Optional.empty()
        : Optional.of("it differs from the file in " + String.join(", ", differing));
  }
}
