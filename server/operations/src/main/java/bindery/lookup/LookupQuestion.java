package bindery.lookup;

import bindery.v1.FindLeasesRequest;
import bindery.v1.HoldingPeriod;
import bindery.v1.LeaseHistoryRequest;
import bindery.v1.LeaseHistoryResponse;
import bindery.v1.LookupSummary;
import java.util.List;

/** Describes what a lookup asked, and how certain its answer is, for a saved spreadsheet. */
record LookupQuestion(String subject, String time, String certainty, LookupSummary summary) {
  static LookupQuestion of(FindLeasesRequest request, LookupSummary summary) {
    return new LookupQuestion(
        "Current or last leases of " + searched(request),
        LeaseColumns.time(summary.getTime()),
        !LeaseColumns.warnings(summary).isEmpty() || summary.getTruncated()
            ? "leases may be missing"
            : "certain",
        summary);
  }

  static LookupQuestion of(LeaseHistoryRequest request, LeaseHistoryResponse history) {
    return new LookupQuestion(
        history.getAddress().isEmpty()
            ? "Leases of " + searched(request.getSearch())
            : "Holders of " + history.getAddress(),
        LeaseColumns.time(history.getFrom())
            + (history.getFrom() == history.getTo()
                ? ""
                : " to " + LeaseColumns.time(history.getTo())),
        certaintyOf(history),
        history.getSummary());
  }

  private static String searched(FindLeasesRequest request) {
    return LookupAudit.describe(request).replaceFirst("^any ", "");
  }

  private static String certaintyOf(LeaseHistoryResponse history) {
    List<HoldingPeriod> periods = history.getPeriodsList();
    if (history.getSummary().getRelayDataWarningsCount() > 0) {
      return "leases without relay data may be missing";
    }
    if (history.getUnknownCount() == 0 && !history.getSummary().getTruncated()) {
      long clients =
          periods.stream().map(period -> period.getHolder().getClient()).distinct().count();
      if (clients > 1) {
        return "certain, but " + clients + " clients are listed";
      }
      return clients == 1 && history.getVacantCount() > 0
          ? "certain, but there was no lease for a part of this time"
          : "certain";
    }
    return history.getVacantCount() == 0 && periods.stream().allMatch(HoldingPeriod::getUncertain)
        ? "unknown"
        : "partly certain: the records of this time are incomplete";
  }

  /** Returns one label and one value for each row. */
  List<List<String>> rows() {
    return List.of(
        List.of("Question", subject),
        List.of("Time (UTC)", time),
        List.of("Certainty", certainty),
        List.of("Asked at (UTC)", LeaseColumns.time(summary.getTime())),
        List.of("Answered by", "node " + summary.getNode()));
  }
}
