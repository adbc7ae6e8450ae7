package bindery.console;

import bindery.lookup.LeaseColumns;
import bindery.lookup.LookupJson;
import bindery.v1.HoldingPeriod;
import bindery.v1.LeaseHistoryResponse;
import bindery.v1.LeasesResponse;
import bindery.v1.LookupSummary;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/**
 * Builds the HTTP API's replies. Each starts with a {@code result}, which is {@code nobody} only if
 * there is no reason for doubt, and otherwise {@code unknown}.
 */
final class HttpApiReplies {
  private HttpApiReplies() {}

  static ObjectNode leases(LeasesResponse found) {
    LookupSummary summary = found.getSummary();
    boolean isComplete = !summary.getTruncated() && LeaseColumns.warnings(summary).isEmpty();
    ObjectNode reply = start(found.getLeasesCount() > 0 ? "found" : absent(isComplete), isComplete);
    ArrayNode leases = reply.putArray("leases");
    found.getLeasesList().forEach(lease -> leases.add(LookupJson.lease(lease)));
    return finish(reply, found.getInterpretationsList(), found.getMatchedList(), summary);
  }

  static ObjectNode history(LeaseHistoryResponse history) {
    LookupSummary summary = history.getSummary();
    boolean mayLackLeases = summary.getRelayDataWarningsCount() > 0;
    boolean isComplete =
        !summary.getTruncated() && history.getUnknownCount() == 0 && !mayLackLeases;
    List<HoldingPeriod> periods = history.getPeriodsList();
    boolean isHeld = periods.stream().anyMatch(period -> !period.getUncertain());
    List<String> clients =
        periods.stream().map(period -> period.getHolder().getClient()).distinct().toList();
    boolean hasSoleHolder = isComplete && history.getVacantCount() == 0 && clients.size() == 1;

    ObjectNode reply =
        start(isHeld ? "held" : absent(isComplete), isComplete)
            .put("sole_holder", hasSoleHolder ? clients.get(0) : null)
            .put("from", LeaseColumns.time(history.getFrom()))
            .put("until", LeaseColumns.time(history.getTo()));
    ArrayNode timeline = reply.putArray("timeline");
    for (ObjectNode entry : LookupJson.timeline(history)) {
      // The released commands keep such a row and print a warning, but a script reads no warning.
      if (mayLackLeases && entry.path("type").asText().equals("nobody")) {
        entry
            .put("type", "unknown")
            .put("reason", "no_relay_data")
            .put("source", "")
            .put("description", "a lease without relay data may have been on this line");
      }
      timeline.add(entry);
    }
    if (history.getAddress().isEmpty()) {
      return finish(reply, history.getInterpretationsList(), history.getMatchedList(), summary);
    }
    List<String> searched =
        List.of(
            (history.getAddress().contains("/") ? "prefix " : "address ") + history.getAddress());
    return finish(reply, searched, periods.isEmpty() ? List.of() : searched, summary);
  }

  private static String absent(boolean isComplete) {
    return isComplete ? "nobody" : "unknown";
  }

  private static ObjectNode start(String result, boolean isComplete) {
    return JsonNodeFactory.instance.objectNode().put("result", result).put("complete", isComplete);
  }

  private static ObjectNode finish(
      ObjectNode reply, List<String> searched, List<String> matched, LookupSummary summary) {
    reply.put("truncated", summary.getTruncated());
    LeaseColumns.warnings(summary).forEach(reply.putArray("warnings")::add);
    searched.forEach(reply.putArray("searched")::add);
    matched.forEach(reply.putArray("matched")::add);
    return reply.put("node", summary.getNode()).put("time", LeaseColumns.time(summary.getTime()));
  }
}
