package bindery.cli.lookup;

import bindery.base.Plural;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.command.Invocation;
import bindery.command.TableWriter;
import bindery.v1.HoldingPeriod;
import bindery.v1.LeaseHistoryRequest;
import bindery.v1.LeaseHistoryResponse;
import bindery.v1.UnknownInterval;
import bindery.v1.VacantInterval;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code bindery lease history}, which prints a timeline of who held an address: the
 * holders, the times without one, and the times that the cluster does not know.
 */
@Command(
    name = "history",
    description = {
      "Shows who held an address, or the delegated prefix that contains it. Without a time, shows"
          + " all records. The cluster setting retain-history limits how far back they go.",
      "A TIME needs a zone: 2026-03-17T14:00Z, '2026-03-17 14:00 +01:00' or '2026-03-17 14:00"
          + " Europe/Berlin'. It can also be @ and Unix seconds, or now. The output is in UTC."
    },
    footer = {
      "",
      "Exit codes: 0 a holder was found, 4 nobody held it, 6 no holder was found and the cluster"
          + " does not know all or part of that time.",
      "",
      "Example: bindery lease history 2001:db8:a::17 --at 2026-03-17T14:00Z"
    })
final class LeaseHistoryCommand extends LookupCommand {
  @Parameters(paramLabel = "ADDRESS", description = "An IPv6 address or a delegated prefix.")
  private String address = "";

  @Option(names = "--at", paramLabel = "TIME", description = "Shows the holder at this time.")
  private @Nullable String at;

  @Option(
      names = "--from",
      paramLabel = "TIME",
      description = "Start of the range. Default: the oldest records.")
  private @Nullable String from;

  @Option(names = "--to", paramLabel = "TIME", description = "End of the range. Default: now.")
  private @Nullable String to;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "table|json",
      defaultValue = "table",
      description = "Output format. Default: ${DEFAULT-VALUE}.")
  private ReportFormat format = ReportFormat.table;

  /** One line of the timeline, in both formats. */
  private record Entry(long from, Consumer<TableWriter> rows, ObjectNode json) {}

  LeaseHistoryCommand(Invocation invocation) {
    super(invocation);
  }

  @Override
  ExitCode run() throws CommandException, InterruptedException {
    LeaseHistoryRequest request =
        LeaseHistoryRequest.newBuilder()
            .setAddress(address)
            .setAt(time("--at", at))
            .setFrom(time("--from", from))
            .setTo(time("--to", to))
            .build();
    LeaseHistoryResponse history = request(false, (client, onProgress) -> client.history(request));
    List<Entry> timeline = new ArrayList<>();
    history.getPeriodsList().forEach(period -> timeline.add(entry(period)));
    history.getUnknownList().forEach(interval -> timeline.add(entry(interval)));
    history.getVacantList().forEach(interval -> timeline.add(entry(interval)));
    timeline.sort(Comparator.comparingLong(Entry::from));
    switch (format) {
      case table -> {
        try (TableWriter table = table("FROM", "UNTIL", "CLIENT", "END")) {
          timeline.forEach(entry -> entry.rows().accept(table));
        }
      }
      case json -> timeline.forEach(entry -> out().println(entry.json()));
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

  private static Entry entry(HoldingPeriod period) {
    String end = period.getEnd().name().toLowerCase(Locale.ROOT);
    String until = period.hasUntil() ? LeaseFields.time(period.getUntil()) : null;
    ObjectNode json =
        json("held", period.getSince(), until)
            .put("may_start_earlier", period.getMayStartEarlier())
            .put("may_end_earlier", period.getMayEndEarlier())
            .put("end", end)
            .put("lease", period.getLease())
            .put("kind", LeaseFields.kind(period.getKind()));
    LeaseFields.put(json, period.getHolder());
    LeaseFields.putList(json, "sources", period.getSourcesList());
    List<String> row =
        List.of(
            LeaseFields.time(period.getSince())
                + (period.getMayStartEarlier() ? " or earlier" : ""),
            until == null ? "forever" : until + (period.getMayEndEarlier() ? " or earlier" : ""),
            period.getHolder().getClient(),
            end.replace('_', ' '));
    List<String> about =
        List.of(
            LeaseFields.kind(period.getKind()) + " " + period.getLease(),
            "link " + LeaseFields.orDash(period.getHolder().getLink()));
    return new Entry(
        period.getSince(),
        table -> {
          table.row(row);
          LeaseFields.printDetails(table, about, period.getHolder(), period.getSourcesList());
        },
        json);
  }

  private static Entry entry(UnknownInterval interval) {
    return new Entry(
        interval.getFrom(),
        table -> {
          table.row(row("unknown", interval.getFrom(), interval.getUntil()));
          table.detail(List.of(interval.getDescription()));
        },
        json("unknown", interval.getFrom(), LeaseFields.time(interval.getUntil()))
            .put("reason", interval.getReason().name().toLowerCase(Locale.ROOT))
            .put("source", interval.getSource())
            .put("description", interval.getDescription()));
  }

  private static Entry entry(VacantInterval interval) {
    return new Entry(
        interval.getFrom(),
        table -> table.row(row("nobody", interval.getFrom(), interval.getUntil())),
        json("nobody", interval.getFrom(), LeaseFields.time(interval.getUntil())));
  }

  private static List<String> row(String client, long from, long until) {
    return List.of(LeaseFields.time(from), LeaseFields.time(until), client, "-");
  }

  private static ObjectNode json(String type, long from, @Nullable String until) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("type", type)
        .put("from", LeaseFields.time(from))
        .put("until", until);
  }

  private ExitCode report(LeaseHistoryResponse history) {
    String subject =
        history.getAddress()
            + (history.getFrom() == history.getTo()
                ? " at "
                : " from " + LeaseFields.time(history.getFrom()) + " to ")
            + LeaseFields.time(history.getTo());
    boolean hasUnknown = history.getUnknownCount() > 0;
    ExitCode exitCode;
    if (history.getPeriodsCount() > 0) {
      err()
          .println(
              Plural.of(history.getPeriodsCount(), "period")
                  + " found for "
                  + subject
                  + (hasUnknown ? "; the records are incomplete where marked unknown" : ""));
      exitCode = ExitCode.OK;
    } else if (hasUnknown || history.getSummary().getTruncated()) {
      err()
          .println(
              "the cluster does not know who held "
                  + subject
                  + (history.getVacantCount() > 0 ? " where marked unknown" : ""));
      exitCode = ExitCode.INCOMPLETE;
    } else {
      err().println("nobody held " + subject);
      exitCode = ExitCode.NOTHING_FOUND;
    }
    printWarnings(history.getSummary());
    if (history.getSummary().getTruncated()) {
      err()
          .println(
              "Warning: later periods are missing, because there are too many; narrow the range with --from");
      return ExitCode.INCOMPLETE;
    }
    return exitCode;
  }
}
