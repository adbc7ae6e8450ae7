package bindery.released;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * Removes from this version's JSON output the keys that a released version did not print, because
 * added keys are compatible.
 */
public final class JsonKeyFilter {
  private JsonKeyFilter() {}

  /**
   * Returns a filtered copy of {@code current}.
   *
   * @param recorded the released version's output
   */
  public static JsonNode retainKnownKeys(JsonNode current, JsonNode recorded) {
    if (current instanceof ObjectNode object && recorded instanceof ObjectNode before) {
      ObjectNode filtered = object.objectNode();
      before
          .fieldNames()
          .forEachRemaining(
              key -> {
                if (object.has(key)) {
                  filtered.set(key, retainKnownKeys(object.get(key), before.get(key)));
                }
              });
      return filtered;
    }
    if (current instanceof ArrayNode list && list.size() == recorded.size()) {
      ArrayNode filtered = list.arrayNode();
      for (int i = 0; i < list.size(); i++) {
        filtered.add(retainKnownKeys(list.get(i), recorded.get(i)));
      }
      return filtered;
    }
    return current;
  }
}
