package bindery.kea.ha.listener;

import bindery.kea.lease.KeaLease;
import bindery.kea.lease.LeaseJsonParser;
import bindery.kea.lease.MalformedLeaseException;
import bindery.kea.lease.RelayVariables;
import bindery.v1.Exchange;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds the parsed arguments of Kea's {@code lease6-bulk-apply} command, which reports the deleted
 * and updated leases of one client transaction. A released lease that Kea reserves for its client
 * is an update with a valid lifetime of 0. A deleted lease carries its previous values.
 *
 * <pre>{@code
 * { "origin": "ha-partner", "deleted-leases": [ LEASE... ], "leases": [ LEASE... ] }
 * }</pre>
 *
 * @param exchanges leases with identical client data form one exchange, so that no query sees only
 *     some of them
 * @param leaseCount the number of leases in the command
 */
record BulkApplyRequest(
    List<Exchange> exchanges, List<InvalidLease> invalidLeases, int leaseCount) {
  private static final int DISPLAY_CHARS_MAX = 60;

  BulkApplyRequest {
    exchanges = List.copyOf(exchanges);
    invalidLeases = List.copyOf(invalidLeases);
  }

  int validLeaseCount() {
    return leaseCount - invalidLeases.size();
  }

  /**
   * A lease that could not be parsed.
   *
   * @param isDeleted whether it was listed in {@code deleted-leases}
   * @param address as Kea sent it
   */
  record InvalidLease(boolean isDeleted, String type, String address, String reason) {}

  static BulkApplyRequest parse(JsonNode arguments, RelayVariables variables)
      throws MalformedLeaseException {
    List<Exchange> exchanges = new ArrayList<>();
    List<InvalidLease> invalidLeases = new ArrayList<>();
    int count = 0;
    for (String key : List.of("deleted-leases", "leases")) {
      JsonNode list = arguments.path(key);
      if (!list.isArray() && !list.isMissingNode()) {
        throw new MalformedLeaseException(key + " is not a list (expected [ {...} ])");
      }
      boolean isDeleted = key.equals("deleted-leases");
      for (JsonNode lease : list) {
        count++;
        try {
          KeaLease parsed = LeaseJsonParser.parse(lease, variables);
          if (isDeleted) {
            addOrMerge(exchanges, parsed.toRemoval());
          } else {
            addOrMerge(exchanges, parsed.toExchange());
          }
        } catch (MalformedLeaseException e) {
          invalidLeases.add(
              new InvalidLease(
                  isDeleted,
                  abbreviate(lease.path("type")),
                  abbreviate(lease.path("ip-address")),
                  String.valueOf(e.getMessage())));
        }
      }
    }
    return new BulkApplyRequest(exchanges, invalidLeases, count);
  }

  private static void addOrMerge(List<Exchange> exchanges, Exchange next) {
    int last = exchanges.size() - 1;
    if (last >= 0 && withoutLeases(exchanges.get(last)).equals(withoutLeases(next))) {
      exchanges.set(
          last, exchanges.get(last).toBuilder().addAllLeases(next.getLeasesList()).build());
    } else {
      exchanges.add(next);
    }
  }

  private static String abbreviate(JsonNode value) {
    String text = value.asText("");
    return text.length() <= DISPLAY_CHARS_MAX ? text : text.substring(0, DISPLAY_CHARS_MAX) + "...";
  }

  private static Exchange withoutLeases(Exchange exchange) {
    return exchange.toBuilder().clearLeases().build();
  }
}
