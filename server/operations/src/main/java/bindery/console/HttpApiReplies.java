package bindery.console;

import bindery.lookup.LeaseColumns;
import bindery.lookup.LookupJson;
import bindery.v1.HoldingPeriod;
import bindery.v1.LeaseHistoryResponse;
import bindery.v1.LeasesResponse;
import bindery.v1.LookupSummary;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.stream.Stream;

/**
 * Builds the HTTP API's replies. Each starts with a {@code result}, which is {@code nobody} only if
 * there is no reason for doubt, and otherwise {@code unknown}.
 */
final class HttpApiReplies {
  private HttpApiReplies() {}

  static JsonReply leases(LeasesResponse found) {
    LookupSummary summary = found.getSummary();
    boolean isComplete = !summary.getTruncated() && LeaseColumns.warnings(summary).isEmpty();
    ObjectNode reply = start(found.getLeasesCount() > 0 ? "found" : absent(isComplete), isComplete);
    return new JsonReply(
        reply,
        "leases",
        found.getLeasesList().stream().map(LookupJson::lease).iterator(),
        tail(found.getInterpretationsList(), found.getMatchedList(), summary));
  }

  static JsonReply history(LeaseHistoryResponse history) {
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
    Stream<ObjectNode> timeline =
        LookupJson.timeline(history).map(entry -> mayLackLeases ? doubtNobody(entry) : entry);
    return new JsonReply(reply, "timeline", timeline.iterator(), historyTail(history));
  }

  // The released commands keep such a row and print a warning, but a script reads no warning.
  private static ObjectNode doubtNobody(ObjectNode entry) {
    if (!entry.path("type").asText().equals("nobody")) {
      return entry;
    }
    return entry
        .put("type", "unknown")
        .put("reason", "no_relay_data")
        .put("source", "")
        .put("description", "a lease without relay data may have been on this line");
  }

  private static ObjectNode historyTail(LeaseHistoryResponse history) {
    LookupSummary summary = history.getSummary();
    if (history.getAddress().isEmpty()) {
      return tail(history.getInterpretationsList(), history.getMatchedList(), summary);
    }
    List<String> searched =
        List.of(
            (history.getAddress().contains("/") ? "prefix " : "address ") + history.getAddress());
    return tail(searched, history.getPeriodsCount() == 0 ? List.of() : searched, summary);
  }

  private static String absent(boolean isComplete) {
    return isComplete ? "nobody" : "unknown";
  }

  private static ObjectNode start(String result, boolean isComplete) {
    return JsonNodeFactory.instance.objectNode().put("result", result).put("complete", isComplete);
  }

  private static ObjectNode tail(
      List<String> searched, List<String> matched, LookupSummary summary) {
    ObjectNode reply =
        JsonNodeFactory.instance.objectNode().put("truncated", summary.getTruncated());
    LeaseColumns.warnings(summary).forEach(reply.putArray("warnings")::add);
    searched.forEach(reply.putArray("searched")::add);
    matched.forEach(reply.putArray("matched")::add);
    return reply.put("node", summary.getNode()).put("time", LeaseColumns.time(summary.getTime()));
  }
}
