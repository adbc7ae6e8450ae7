package bindery.cli.lookup;

import bindery.command.TableWriter;
import bindery.lookup.LeaseColumns;
import bindery.v1.HoldingPeriod;
import bindery.v1.LeaseHistoryResponse;
import bindery.v1.UnknownInterval;
import bindery.v1.VacantInterval;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * Formats a lease's history as a table, oldest first. An unknown time within a holder's period is a
 * note below that holder, and adjacent unknown times share a row.
 */
final class HistoryOutput {
  private HistoryOutput() {}

  private record Line<T>(long from, T content) {}

  /** An unknown time outside all periods, with its reasons. */
  private record UnknownRow(long from, long until, List<String> reasons) {}

  static void printTable(LeaseHistoryResponse history, TableWriter table) {
    List<Line<Runnable>> lines = new ArrayList<>();
    for (HoldingPeriod period : history.getPeriodsList()) {
      lines.add(new Line<>(period.getSince(), () -> printPeriod(period, history, table)));
    }
    for (UnknownRow row : unknownRows(history)) {
      lines.add(
          new Line<>(
              row.from(),
              () -> {
                table.row(cells("unknown", row.from(), row.until()));
                row.reasons().stream().distinct().forEach(reason -> table.detail(List.of(reason)));
              }));
    }
    String nobody = history.getInterpretationsCount() > 0 ? "no lease" : "nobody";
    for (VacantInterval vacant : history.getVacantList()) {
      List<String> cells = cells(nobody, vacant.getFrom(), vacant.getUntil());
      lines.add(new Line<>(vacant.getFrom(), () -> table.row(cells)));
    }
    sorted(lines).forEach(Runnable::run);
  }

  private static <T> List<T> sorted(List<Line<T>> lines) {
    return lines.stream().sorted(Comparator.comparingLong(Line::from)).map(Line::content).toList();
  }

  private static List<UnknownRow> unknownRows(LeaseHistoryResponse history) {
    List<UnknownRow> rows = new ArrayList<>();
    for (UnknownInterval unknown : history.getUnknownList()) {
      long next = unknown.getFrom();
      for (HoldingPeriod period : history.getPeriodsList()) {
        if (period.getSince() <= unknown.getUntil() && end(period) >= next) {
          addUnknown(rows, next, period.getSince() - 1, unknown.getDescription());
          next = Math.min(end(period), unknown.getUntil()) + 1;
        }
      }
      addUnknown(rows, next, unknown.getUntil(), unknown.getDescription());
    }
    return rows;
  }

  private static void addUnknown(List<UnknownRow> rows, long from, long until, String reason) {
    if (from > until) {
      return;
    }
    boolean isAdjacent = !rows.isEmpty() && rows.get(rows.size() - 1).until() + 1 == from;
    UnknownRow start =
        isAdjacent ? rows.remove(rows.size() - 1) : new UnknownRow(from, until, new ArrayList<>());
    start.reasons().add(reason);
    rows.add(new UnknownRow(start.from(), until, start.reasons()));
  }

  private static long end(HoldingPeriod period) {
    return period.hasUntil() ? period.getUntil() : Long.MAX_VALUE;
  }

  private static String endReason(HoldingPeriod period) {
    return period.getEnd().name().toLowerCase(Locale.ROOT);
  }

  private static void printPeriod(
      HoldingPeriod period, LeaseHistoryResponse history, TableWriter table) {
    String client = period.getHolder().getClient();
    String since =
        LeaseColumns.time(period.getSince()) + (period.getMayStartEarlier() ? " or earlier" : "");
    List<UnknownInterval> unknownTimes = unknownWithin(period, history);
    if (!period.getUncertain()) {
      table.row(List.of(since, until(period), client, endReason(period).replace('_', ' ')));
    } else if (unknownTimes.isEmpty()) {
      table.row(List.of(since, until(period), "unknown", "-"));
    } else {
      // The rest of the period was not asked for, and may be certain.
      table.row(
          cells(
              "unknown",
              unknownTimes.stream().mapToLong(UnknownInterval::getFrom).min().orElseThrow(),
              unknownTimes.stream().mapToLong(UnknownInterval::getUntil).max().orElseThrow()));
    }
    for (UnknownInterval unknown : unknownTimes) {
      String when =
          (unknown.getFrom() == unknown.getUntil()
                  ? "at "
                  : "from " + LeaseColumns.time(unknown.getFrom()) + " to ")
              + LeaseColumns.time(unknown.getUntil());
      table.detail(List.of("unknown " + when + ":", unknown.getDescription()));
    }
    if (period.getUncertain()) {
      table.detail(
          List.of("last known holder " + client, "from " + since, "until " + until(period)));
    }
    List<String> about =
        List.of(
            LeaseColumns.kind(period.getKind()) + " " + period.getLease(),
            "link " + LeaseFields.orDash(period.getHolder().getLink()));
    printHolder(period, about, table);
  }

  /** Returns the parts of the unknown intervals that lie in the period. */
  private static List<UnknownInterval> unknownWithin(
      HoldingPeriod period, LeaseHistoryResponse history) {
    return history.getUnknownList().stream()
        .map(
            unknown ->
                unknown.toBuilder()
                    .setFrom(Math.max(unknown.getFrom(), period.getSince()))
                    .setUntil(Math.min(unknown.getUntil(), end(period)))
                    .build())
        .filter(unknown -> unknown.getFrom() <= unknown.getUntil())
        .toList();
  }

  /** Prints the leases that ended last, with the details once for those that share them. */
  static void printLast(List<HoldingPeriod> periods, TableWriter table) {
    for (int i = 0; i < periods.size(); i++) {
      HoldingPeriod period = periods.get(i);
      table.row(
          List.of(
              period.getLease(),
              period.getHolder().getClient(),
              until(period),
              endReason(period).replace('_', ' ')));
      if (i + 1 == periods.size()
          || period.getLineAssumed()
          || !periods.get(i + 1).getHolder().equals(period.getHolder())) {
        printHolder(
            period, List.of("link " + LeaseFields.orDash(period.getHolder().getLink())), table);
      }
    }
  }

  private static String until(HoldingPeriod period) {
    return period.hasUntil()
        ? LeaseColumns.time(period.getUntil()) + (period.getMayEndEarlier() ? " or earlier" : "")
        : "forever";
  }

  private static void printHolder(HoldingPeriod period, List<String> about, TableWriter table) {
    LeaseFields.printDetails(table, about, period.getHolder(), period.getSourcesList());
    if (period.getLineAssumed()) {
      table.detail(List.of("the server reported no line; this is the client's last known one"));
    }
  }

  private static List<String> cells(String client, long from, long until) {
    return List.of(LeaseColumns.time(from), LeaseColumns.time(until), client, "-");
  }
}
