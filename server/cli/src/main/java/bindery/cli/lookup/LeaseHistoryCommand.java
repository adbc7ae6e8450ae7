package bindery.cli.lookup;

import bindery.cli.print.FormatArguments;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.command.Invocation;
import bindery.command.TableWriter;
import bindery.lookup.LeaseColumns;
import bindery.lookup.LookupJson;
import bindery.util.Plural;
import bindery.v1.LeaseHistoryRequest;
import bindery.v1.LeaseHistoryResponse;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Implements {@code bindery lease history}, which prints a timeline of an address or a subscriber:
 * the holders, the times without one, and the times that the cluster does not know.
 */
@Command(
    name = "history",
    description = {
      "Shows who held an address, or the delegated prefix that contains it. For any other"
          + " value that lease find takes, shows that subscriber's leases. Without a time, shows"
          + " all records. The cluster setting retain-history limits how far back they go.",
      "A TIME needs a zone: 2026-03-17T14:00Z, '2026-03-17 14:00 +01:00' or '2026-03-17 14:00"
          + " Europe/Berlin'. It can also be the date of an e-mail or a web server's log line,"
          + " '5m ago', @ and Unix seconds, or now. The output is in UTC.",
      "VALUE can include the time, or be a log line with one IPv6 address and one time."
    },
    footer = {
      "",
      "Exit codes: 0 a holder is certain for at least part of the time,"
          + " 4 nobody held it, 6 no holder is certain and the cluster"
          + " does not know all or part of that time.",
      "",
      "Example: bindery lease history 2001:db8:a::17 --at 2026-03-17T14:00Z",
      "Example: bindery lease history 02:00:5e:20:00:0b --from '2 hours ago'"
    })
final class LeaseHistoryCommand extends SearchCommand {

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description =
          "Shows the holders at this time. A time without seconds is that whole minute. Also takes a range, such as '2026-03-17 14:00-15:00 UTC'.")
  private @Nullable String at;

  @Option(
      names = "--from",
      paramLabel = "TIME",
      description = "Start of the range. Default: the oldest records.")
  private @Nullable String from;

  @Option(
      names = "--to",
      paramLabel = "TIME",
      description = "End of the range. Default: the last second that the feeders have confirmed.")
  private @Nullable String to;

  @Mixin private FormatArguments output = new FormatArguments();

  LeaseHistoryCommand(Invocation invocation) {
    super(invocation);
  }

  @Override
  ExitCode run() throws CommandException, InterruptedException {
    LeaseHistoryRequest request =
        LeaseHistoryRequest.newBuilder()
            .setSearch(toSearch())
            .setAt(time("--at", at))
            .setFrom(time("--from", from))
            .setTo(time("--to", to))
            .build();
    LeaseHistoryResponse history =
        request(true, (client, onProgress) -> client.history(request, onProgress));
    switch (output.format()) {
      case table -> {
        try (TableWriter table = table("FROM", "UNTIL", "CLIENT", "END")) {
          HistoryOutput.printTable(history, table);
        }
      }
      case json -> LookupJson.timeline(history).forEach(out()::println);
    }
    out().flush();
    return report(history);
  }

  // An unset shell variable must not silently widen the range.
  private String time(String option, @Nullable String value) {
    if (value != null && value.isBlank()) {
      throw usageError(option + " is empty (expected a time such as 2026-03-17T14:00Z)");
    }
    return value == null ? "" : value;
  }

  private ExitCode report(LeaseHistoryResponse history) {
    printInterpretations(history.getInterpretationsList());
    boolean isSubscriber = history.getInterpretationsCount() > 0;
    String subject =
        (isSubscriber
                ? subject(history.getInterpretationsList(), history.getMatchedList())
                : history.getAddress())
            + (history.getFrom() == history.getTo()
                ? " at "
                : " from " + LeaseColumns.time(history.getFrom()) + " to ")
            + LeaseColumns.time(history.getTo());
    boolean hasUnknown = history.getUnknownCount() > 0;
    ExitCode exitCode;
    if (history.getPeriodsList().stream().anyMatch(period -> !period.getUncertain())) {
      printMessage(
          Plural.of(history.getPeriodsCount(), "period")
              + " found for "
              + subject
              + (hasUnknown ? "; the records are incomplete where marked unknown" : ""));
      exitCode = ExitCode.OK;
    } else if (hasUnknown || history.getSummary().getTruncated()) {
      printMessage(
          "the cluster does not know "
              + (isSubscriber ? "the leases of " : "who held ")
              + subject
              + (history.getVacantCount() > 0 ? " where marked unknown" : "")
              + (history.getPeriodsCount() > 0 ? "; only the last known holder is shown" : ""));
      exitCode = ExitCode.INCOMPLETE;
    } else {
      printMessage((isSubscriber ? "no lease for " : "nobody held ") + subject);
      exitCode = ExitCode.NOTHING_FOUND;
    }
    printWarnings(history.getSummary());
    if (history.getSummary().getTruncated()) {
      printMessage(
          "Warning: periods are missing, because there are too many; narrow the range with --from and --to");
      return ExitCode.INCOMPLETE;
    }
    return exitCode;
  }
}
