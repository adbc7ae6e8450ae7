package bindery.lookup;

import bindery.v1.FoundLease;
import bindery.v1.HoldingPeriod;
import bindery.v1.LeaseHistoryResponse;
import bindery.v1.LeaseHolder;
import bindery.v1.NextHop;
import bindery.v1.UnknownInterval;
import bindery.v1.VacantInterval;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts leases and history to the JSON objects that the commands print and the HTTP API sends.
 * The fields are stable, and docs/api/openapi.yaml describes them.
 */
public final class LookupJson {
  private LookupJson() {}

  private record Entry(long from, Supplier<ObjectNode> json) {}

  public static ObjectNode lease(FoundLease lease) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object.put("lease", lease.getLease()).put("kind", LeaseColumns.kind(lease.getKind()));
    put(object, lease.getHolder());
    object
        .put("iaid", Integer.toUnsignedLong(lease.getIaid()))
        .put("cltt", LeaseColumns.time(lease.getCltt()))
        .put(
            "preferred_until",
            lease.hasPreferredEnd() ? LeaseColumns.time(lease.getPreferredEnd()) : null)
        .put("valid_until", lease.hasValidEnd() ? LeaseColumns.time(lease.getValidEnd()) : null)
        .put("expired", lease.getExpired());
    putList(object, "sources", lease.getSourcesList());
    object.put("registered", lease.getRegistered());
    if (lease.hasNextHop()) {
      NextHop hop = lease.getNextHop();
      object
          .putObject("next_hop")
          .put("address", hop.getAddress().isEmpty() ? null : hop.getAddress())
          .put("reason", name(hop.getReason()))
          .put("description", hop.getDescription());
    }
    return object;
  }

  private static void put(ObjectNode object, LeaseHolder holder) {
    object
        .put("client", holder.getClient())
        .put("hardware_address", holder.getHardwareAddress())
        .put("hostname", holder.getHostname())
        .put("link", holder.getLink())
        .put("link_address", holder.getLinkAddress());
    putList(object, "relay_ids", holder.getRelayIdsList());
    putList(object, "remote_ids", holder.getRemoteIdsList());
    putList(object, "interface_ids", holder.getInterfaceIdsList());
    putList(object, "subscriber_ids", holder.getSubscriberIdsList());
    object.put("modem_address", holder.getModemAddress());
  }

  private static void putList(ObjectNode object, String key, List<String> values) {
    values.forEach(object.putArray(key)::add);
  }

  private static String name(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  /**
   * Returns one object for each period, unknown time and vacant time, oldest first. Each is built
   * only when it is consumed.
   */
  public static Stream<ObjectNode> timeline(LeaseHistoryResponse history) {
    List<Entry> entries = new ArrayList<>();
    for (HoldingPeriod period : history.getPeriodsList()) {
      entries.add(new Entry(period.getSince(), () -> entry(period)));
    }
    for (UnknownInterval unknown : history.getUnknownList()) {
      entries.add(new Entry(unknown.getFrom(), () -> entry(unknown)));
    }
    for (VacantInterval vacant : history.getVacantList()) {
      Supplier<ObjectNode> json =
          () -> entry("nobody", vacant.getFrom(), LeaseColumns.time(vacant.getUntil()));
      entries.add(new Entry(vacant.getFrom(), json));
    }
    entries.sort(Comparator.comparingLong(Entry::from));
    return entries.stream().map(entry -> entry.json().get());
  }

  private static ObjectNode entry(HoldingPeriod period) {
    ObjectNode json =
        entry(
                "held",
                period.getSince(),
                period.hasUntil() ? LeaseColumns.time(period.getUntil()) : null)
            .put("may_start_earlier", period.getMayStartEarlier())
            .put("may_end_earlier", period.getMayEndEarlier())
            .put("end", name(period.getEnd()))
            .put("lease", period.getLease())
            .put("kind", LeaseColumns.kind(period.getKind()));
    put(json, period.getHolder());
    putList(json, "sources", period.getSourcesList());
    return json.put("uncertain", period.getUncertain())
        .put("line_assumed", period.getLineAssumed());
  }

  private static ObjectNode entry(UnknownInterval unknown) {
    return entry("unknown", unknown.getFrom(), LeaseColumns.time(unknown.getUntil()))
        .put("reason", name(unknown.getReason()))
        .put("source", unknown.getSource())
        .put("description", unknown.getDescription());
  }

  private static ObjectNode entry(String type, long from, @Nullable String until) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("type", type)
        .put("from", LeaseColumns.time(from))
        .put("until", until);
  }
}
