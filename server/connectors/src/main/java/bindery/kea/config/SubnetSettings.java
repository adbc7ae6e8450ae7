package bindery.kea.config;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.List;

/**
 * Holds the checked settings of a subnet, a shared network or the whole server. A missing node
 * means that the setting is inherited.
 *
 * @param requiresClass whether only clients of some class are served
 * @param hasOpenPool whether a pool requires no client class
 */
public record SubnetSettings(
    JsonNode storeExtendedInfo,
    JsonNode cacheThreshold,
    JsonNode cacheMaxAge,
    boolean requiresClass,
    boolean hasOpenPool) {
  static SubnetSettings of(JsonNode node) {
    boolean hasOpenPool = false;
    for (String key : List.of("pools", "pd-pools")) {
      for (JsonNode pool : node.path(key)) {
        hasOpenPool |= !namesClass(pool);
      }
    }
    return new SubnetSettings(
        scalar(node, "store-extended-info"),
        scalar(node, "cache-threshold"),
        scalar(node, "cache-max-age"),
        namesClass(node),
        hasOpenPool);
  }

  private static JsonNode scalar(JsonNode node, String key) {
    return node.path(key).isValueNode() ? node.path(key) : MissingNode.getInstance();
  }

  // Any class counts, because it can depend on an HA class. The global list has objects, not names.
  private static boolean namesClass(JsonNode node) {
    return !node.path("client-class").asText().isEmpty()
        || node.path("client-classes").path(0).isTextual();
  }

  SubnetSettings inheriting(SubnetSettings parent) {
    return new SubnetSettings(
        orElse(storeExtendedInfo, parent.storeExtendedInfo),
        orElse(cacheThreshold, parent.cacheThreshold),
        orElse(cacheMaxAge, parent.cacheMaxAge),
        requiresClass || parent.requiresClass,
        hasOpenPool);
  }

  private static JsonNode orElse(JsonNode own, JsonNode inherited) {
    return own.isMissingNode() ? inherited : own;
  }
}
