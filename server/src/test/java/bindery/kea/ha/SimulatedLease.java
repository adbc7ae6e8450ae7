package bindery.kea.ha;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HexFormat;

/**
 * Describes one version of a delegated prefix in the simulation. All leases have the same IAID.
 *
 * @param number selects the prefix; 1..255
 * @param cltt seconds since 1970
 * @param line selects the remote-ID
 * @param variableLine selects the remote-ID in the binding variable {@code line}; 0 if there is
 *     none
 */
record SimulatedLease(int number, int client, long cltt, int line, State state, int variableLine) {
  static final int LIFETIME_SECONDS = 86_400;

  SimulatedLease(int number, int client, long cltt, int line, State state) {
    this(number, client, cltt, line, state, 0);
  }

  enum State {
    HELD(0),
    DECLINED(1),
    RECLAIMED(2),
    RELEASED(3);

    private final int code;

    State(int code) {
      this.code = code;
    }
  }

  static LeaseKey key(int number) {
    return LeaseKey.ofPrefix(Ipv6Prefix.parse("3fff:" + Integer.toHexString(number) + "::/56"));
  }

  static int numberOf(Ipv6Address address) {
    return address.toArray()[3] & 0xff;
  }

  boolean isHeld() {
    return state == State.HELD;
  }

  SimulatedLease withState(State changed) {
    return new SimulatedLease(number, client, cltt, line, changed);
  }

  SimulatedLease withClient(int changed) {
    return new SimulatedLease(number, changed, cltt, line, state);
  }

  SimulatedLease withLine(int changed) {
    return new SimulatedLease(number, client, cltt, changed, state);
  }

  SimulatedLease withVariableLine(int changed) {
    return new SimulatedLease(number, client, cltt, line, state, changed);
  }

  /** Returns the line of a lease file. */
  String toRow() {
    JsonNode json = toJson();
    int lifetime = json.path("valid-lft").asInt();
    return "%s,%s,%s,%s,1,%s,2,1,56,0,0,,,%s,%s,,,0\n"
        .formatted(
            json.path("ip-address").asText(),
            json.path("duid").asText(),
            lifetime,
            cltt + lifetime,
            lifetime,
            state.code,
            json.path("user-context").toString().replace(",", "&#x2c"));
  }

  JsonNode toJson() {
    HexFormat hex = HexFormat.of();
    int lifetime = state == State.RELEASED ? 0 : LIFETIME_SECONDS;
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put("ip-address", key(number).prefix().address().toString())
            .put("type", "IA_PD")
            .put("prefix-len", 56)
            .put("iaid", 1)
            .put(
                "duid",
                state == State.DECLINED
                    ? "00:00:00"
                    : "00:03:00:01:02:00:00:00:00:" + hex.toHexDigits((byte) client))
            .put("subnet-id", 1)
            .put("cltt", cltt)
            .put("preferred-lft", lifetime)
            .put("valid-lft", lifetime)
            .put("state", state.code);
    json.putObject("user-context")
        .putObject("ISC")
        .putArray("relay-info")
        .addObject()
        .put("hop", 0)
        .put("link", "2001:db8::1")
        .put("peer", "fe80::1")
        .put("options", "0x0025000500007ED9" + hex.toHexDigits((byte) line));
    if (variableLine != 0) {
      json.withObject("/user-context/ISC/binding-variables")
          .put("line", "00007ED9" + hex.toHexDigits((byte) variableLine));
    }
    return json;
  }
}
