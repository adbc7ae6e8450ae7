package bindery.released;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * Replaces the age and the remaining lifetimes in a binding from {@code bindery query -o json
 * --base-time} with timestamps, so that answers taken years apart compare equal.
 */
public final class AnswerTimeNormalizer {
  private static final JsonMapper MAPPER = JsonMapper.builder().build();
  private static final long INFINITE = 0xffff_ffffL;

  private AnswerTimeNormalizer() {}

  public static JsonNode normalize(String line) {
    ObjectNode binding;
    try {
      binding = (ObjectNode) MAPPER.readTree(line);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(line, e);
    }
    long now = binding.remove("base_time").longValue();
    binding.put("clt", now - binding.remove("clt_age").longValue());
    for (JsonNode lease : binding.get("leases")) {
      for (String lifetime : new String[] {"preferred", "valid"}) {
        long remaining = lease.get(lifetime).longValue();
        ((ObjectNode) lease)
            .put(lifetime, remaining == 0 || remaining == INFINITE ? remaining : now + remaining);
      }
    }
    return binding;
  }
}
