package bindery.cli.admin;

import bindery.apiclient.ApiException;
import bindery.base.Quantity;
import bindery.command.CommandException;
import bindery.util.DurationText;
import bindery.util.Plural;
import bindery.v1.CountHistoryResponse;
import bindery.v1.SetSettingsRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Shows what a shorter retention would delete, and asks the operator to confirm. */
record RetentionPrompt(PromptContext context) {
  /** Asks only if the request lowers {@code retain-ended} or {@code retain-history}. */
  void confirm(SetSettingsRequest request)
      throws ApiException, CommandException, InterruptedException {
    Map<String, String> settings = context.admin().status().getSettingsMap();
    long ended = seconds(settings, "retain-ended");
    long history = seconds(settings, "retain-history");
    List<String> lines = new ArrayList<>();
    if (request.hasRetainEndedSeconds() && request.getRetainEndedSeconds() < ended) {
      lines.add(describeChange("retain-ended", ended, request.getRetainEndedSeconds()));
      lines.add(
          "It deletes older ended leases, so a late update or an old file can bring them back.");
      // The status shows only the effective value, not whether it is inherited.
      if (!request.hasRetainHistorySeconds() && history == ended) {
        lines.add(
            "Unless you have set retain-history, it also deletes "
                + countHistory(request.getRetainEndedSeconds())
                + ".");
      }
    }
    if (request.hasRetainHistorySeconds() && request.getRetainHistorySeconds() < history) {
      lines.add(describeChange("retain-history", history, request.getRetainHistorySeconds()));
      lines.add("It deletes " + countHistory(request.getRetainHistorySeconds()) + ".");
    }
    if (!lines.isEmpty()) {
      lines.add("Raising the setting again restores nothing.");
      context.ask(lines, "Lower the retention?");
    }
  }

  /** Returns 0 for a setting that the node does not report. */
  private static long seconds(Map<String, String> settings, String name) {
    String text = settings.getOrDefault(name, "");
    return Quantity.DURATION.isForm(text) ? Quantity.DURATION.read(text).toSeconds() : 0;
  }

  private static String describeChange(String name, long from, long to) {
    return "This lowers %s from %s to %s."
        .formatted(name, DurationText.spellOut(from), DurationText.spellOut(to));
  }

  private String countHistory(long retainSeconds) throws InterruptedException {
    try {
      CountHistoryResponse count = context.admin().countHistory(retainSeconds);
      return (count.getTruncated() ? "more than " : "")
          + Plural.of(count.getRecords(), "history record");
    } catch (ApiException e) {
      return "all older history, which this node cannot count";
    }
  }
}
