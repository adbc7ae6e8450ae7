package bindery.kea.lease;

import bindery.kea.lease.KeaLease.RelaySupplier;
import bindery.kea.syntax.JsonText;
import bindery.kea.syntax.KeaPrefixParser;
import bindery.kea.syntax.KeaText;
import bindery.model.DhcpTime;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import bindery.model.UpdateLimits;
import bindery.v1.RelayHop;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/**
 * Parses a lease in the JSON format of Kea's commands. Updates between servers carry the expiry
 * time, {@code expire}; query responses carry {@code cltt} instead.
 *
 * <pre>{@code
 * { "ip-address": "2001:db8:cafe:4200::", "type": "IA_PD", "prefix-len": 56, "iaid": 1,
 *   "duid": "00:03:00:01:00:11:22:33:44:55", "subnet-id": 1024, "expire": 1788007200,
 *   "preferred-lft": 4500, "valid-lft": 7200, "hostname": "", "state": 0,
 *   "user-context": { "ISC": { "relay-info": [ ... ] } } }
 * }</pre>
 */
public final class LeaseJsonParser {
  private record ContextRelays(JsonNode context, RelayVariables variables)
      implements RelaySupplier {
    @Override
    public List<RelayHop> read() throws MalformedLeaseException {
      return RelayInfoParser.relays(context, variables);
    }

    @Override
    public boolean areChangedByVariables() throws MalformedLeaseException {
      return !read().equals(RelayInfoParser.relays(context, RelayVariables.NONE));
    }
  }

  private LeaseJsonParser() {}

  public static KeaLease parse(JsonNode lease, RelayVariables variables)
      throws MalformedLeaseException {
    if (!lease.isObject()) {
      throw new MalformedLeaseException("the lease is not a JSON object");
    }
    long valid = number(lease, "valid-lft", 0, DhcpTime.INFINITY);
    return new KeaLease(
        key(lease),
        (int) number(lease, "state", KeaLease.STATE_HELD, KeaLease.STATE_REGISTERED),
        valid,
        number(lease, "preferred-lft", 0, DhcpTime.INFINITY),
        cltt(lease, valid),
        number(lease, "subnet-id", 0, UpdateLimits.SUBNET_ID_MAX),
        number(lease, "iaid", Integer.MIN_VALUE, 0xffff_ffffL),
        lease.has("pool-id") ? number(lease, "pool-id", 0, 0xffff_ffffL) : 0,
        text(lease, "duid"),
        lease.path("hw-address").asText(""),
        KeaText.decodeJsonString(lease.path("hostname").asText("")),
        new ContextRelays(lease.path("user-context"), variables));
  }

  private static long cltt(JsonNode lease, long valid) throws MalformedLeaseException {
    if (lease.has("cltt")) {
      return number(lease, "cltt", 0, Long.MAX_VALUE);
    }
    return KeaLease.cltt(number(lease, "expire", 0, Long.MAX_VALUE), valid, "valid-lft");
  }

  private static LeaseKey key(JsonNode lease) throws MalformedLeaseException {
    String type = text(lease, "type");
    try {
      Ipv6Address address = Ipv6Address.parse(text(lease, "ip-address"));
      return switch (type) {
        case "IA_NA" -> LeaseKey.ofAddress(address);
        case "IA_PD" ->
            LeaseKey.ofPrefix(
                KeaPrefixParser.of(address, (int) number(lease, "prefix-len", 1, 128)));
        default ->
            throw new MalformedLeaseException("type is \"" + type + "\" (expected IA_NA or IA_PD)");
      };
    } catch (IllegalArgumentException e) {
      throw new MalformedLeaseException("ip-address: " + e.getMessage(), e);
    }
  }

  private static String text(JsonNode lease, String key) throws MalformedLeaseException {
    JsonNode value = lease.path(key);
    if (!value.isTextual()) {
      throw new MalformedLeaseException(
          key + " is " + JsonText.abbreviate(value) + " (expected a string)");
    }
    return value.textValue();
  }

  private static long number(JsonNode lease, String key, long min, long max)
      throws MalformedLeaseException {
    JsonNode value = lease.path(key);
    if (!value.canConvertToLong() || value.longValue() < min || value.longValue() > max) {
      throw new MalformedLeaseException(
          "%s is %s (expected a number in %s..%s)"
              .formatted(key, JsonText.abbreviate(value), min, max));
    }
    return value.longValue();
  }
}
