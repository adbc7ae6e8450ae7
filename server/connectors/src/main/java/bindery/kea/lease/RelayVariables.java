package bindery.kea.lease;

import bindery.v1.RelayHop;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Corrects a lease's relay data with the {@code binding-variables} of Kea's {@code lease_cmds}
 * hook. Kea updates them at every exchange, but the relay data only at a Renew or Rebind.
 *
 * <p>A variable counts only if the configuration defines it, because a lease keeps the last values
 * of removed variables. Its meaning comes from its expression ({@link RelayField}), so it can have
 * any name. Thread-safe.
 */
public final class RelayVariables {
  /** Leaves all relay data unchanged. */
  public static final RelayVariables NONE =
      new RelayVariables(Map.of(), /* hasSingleWriter= */ false);

  private static final Logger LOG = LoggerFactory.getLogger(RelayVariables.class);

  private final Map<String, List<RelayField>> fieldsByName;
  private final boolean hasSingleWriter;

  private RelayVariables(Map<String, List<RelayField>> fieldsByName, boolean hasSingleWriter) {
    this.fieldsByName = fieldsByName;
    this.hasSingleWriter = hasSingleWriter;
  }

  /** Selects the variables that record relay data from the hook's list of definitions. */
  public static RelayVariables of(JsonNode definitions) {
    Map<String, List<RelayField>> fieldsByName = new LinkedHashMap<>();
    for (JsonNode definition : definitions) {
      // Of two variables with one name, Kea keeps the first.
      fieldsByName.putIfAbsent(
          definition.path("name").asText(),
          definition.path("source").asText().equals("query")
              ? RelayField.parseExpression(definition.path("expression").asText())
              : List.of());
    }
    fieldsByName.values().removeIf(List::isEmpty);
    return new RelayVariables(fieldsByName, /* hasSingleWriter= */ false);
  }

  /** Returns these variables for a server whose leases no other server writes. */
  public RelayVariables withSingleWriter() {
    return new RelayVariables(fieldsByName, /* hasSingleWriter= */ true);
  }

  /** Returns false if a server without these variables may have left old values in a lease. */
  public boolean hasSingleWriter() {
    return hasSingleWriter;
  }

  public boolean isEmpty() {
    return fieldsByName.isEmpty();
  }

  /**
   * Returns the relays of the client's last message, as far as a lease's variables show them. An
   * invalid value is logged and leaves the relays unchanged, so that the lease is still fed.
   */
  List<RelayHop> correct(List<RelayHop> stored, Map<String, String> values) {
    if (values.isEmpty()) {
      return stored;
    }
    RelayCorrection correction = new RelayCorrection();
    for (Map.Entry<String, List<RelayField>> variable : fieldsByName.entrySet()) {
      String value = values.get(variable.getKey());
      try {
        if (value != null) {
          addFields(variable.getValue(), value, correction);
        }
      } catch (IllegalArgumentException e) {
        LOG.warn(
            "event=kea_variable_ignored binding variable {} of a lease: {}; the lease keeps Kea's relay data;"
                + " if you changed the variable's expression, also change its name",
            variable.getKey(),
            e.getMessage());
        return stored;
      }
    }
    return correction.applyTo(stored);
  }

  private static void addFields(List<RelayField> fields, String value, RelayCorrection correction) {
    String[] parts = value.split("/", fields.size() + 1);
    if (parts.length != fields.size()) {
      throw new IllegalArgumentException(
          "wrong number of parts (expected " + fields.size() + ", separated by slashes)");
    }
    for (int i = 0; i < parts.length; i++) {
      correction.add(fields.get(i), fields.get(i).parseValue(parts[i]));
    }
  }
}
