package bindery.cli.lookup;

import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.command.Invocation;
import bindery.command.TableWriter;
import bindery.lookup.LeaseColumns;
import bindery.util.Plural;
import bindery.v1.FindLeasesRequest;
import bindery.v1.FoundLease;
import bindery.v1.HoldingPeriod;
import bindery.v1.LeasesResponse;
import bindery.v1.LookupSummary;
import bindery.v1.NextHop;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code bindery lease find}, which prints the leases that match one identifier. */
@Command(
    name = "find",
    description = {
      "Finds leases by address, prefix, DUID, MAC address, line identifier or host name, and shows their next hop. If none is current, the table shows the last one.",
      "If a value can be read in several ways, all are searched. A search by link-address or --match scans all bindings at low priority."
    },
    footer = {
      "",
      "Exit codes: 0 found, 4 nothing found, 6 leases may be missing: the limit was reached, or"
          + " nothing was found while a source is silent, in its first resync, or has a warning about missing leases.",
      "",
      "Example: bindery lease find 02:00:5e:20:00:0b",
      "Example: bindery lease find --interface-id ge-0/0/7 -o json",
      "Example: bindery lease find --match fritz"
    })
final class LeaseFindCommand extends SearchCommand {
  enum Format {
    table,
    json,
    csv
  }

  @Option(
      names = "--match",
      paramLabel = "TEXT",
      description =
          "Searches for a part of a line identifier, host name or MAC address, in any letter case.")
  private @Nullable String match;

  @Option(
      names = "--relay",
      paramLabel = "RELAY",
      description = "Lists the leases of a relay, by its relay-ID or link-address.")
  private @Nullable String relay;

  @Option(names = "--expired", description = "Also shows expired leases that are still stored.")
  private boolean includesExpired;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "table|json|csv",
      defaultValue = "table",
      description = "Output format. Default: ${DEFAULT-VALUE}.")
  private Format format = Format.table;

  LeaseFindCommand(Invocation invocation) {
    super(invocation);
  }

  @Override
  Map<String, Optional<String>> arguments() {
    Map<String, Optional<String>> arguments = super.arguments();
    arguments.put("--match", Optional.ofNullable(match));
    arguments.put("--relay", Optional.ofNullable(relay));
    return arguments;
  }

  @Override
  ExitCode run() throws CommandException, InterruptedException {
    FindLeasesRequest.Builder request =
        toSearch().setIncludeExpired(includesExpired).setIncludeLast(format == Format.table);
    Optional.ofNullable(match).ifPresent(request::setMatch);
    Optional.ofNullable(relay).ifPresent(request::setRelay);
    LeasesResponse found =
        request(true, (client, onProgress) -> client.find(request.build(), onProgress));
    List<FoundLease> leases = found.getLeasesList();
    switch (format) {
      case table -> {
        printTable(leases);
        printLast(found.getLastPeriodsList());
      }
      case json -> leases.forEach(lease -> out().println(LeaseFields.json(lease)));
      case csv -> {
        out().println(LeaseFields.CSV_HEADER);
        leases.forEach(lease -> out().println(LeaseFields.csv(lease)));
      }
    }
    out().flush();
    return report(found);
  }

  private void printTable(List<FoundLease> leases) {
    try (TableWriter table = table("LEASE", "CLIENT", "LINK", "VALID UNTIL")) {
      // Host names belong to leases, but the details are printed once for each client.
      Set<String> hostnames = new LinkedHashSet<>();
      long lastSeen = Long.MIN_VALUE;
      int first = 0;
      for (int i = 0; i < leases.size(); i++) {
        FoundLease lease = leases.get(i);
        lastSeen = Math.max(lastSeen, lease.getCltt());
        hostnames.add(lease.getHolder().getHostname());
        table.row(
            List.of(
                lease.getLease(),
                lease.getHolder().getClient(),
                LeaseFields.orDash(lease.getHolder().getLink()),
                (lease.hasValidEnd() ? LeaseColumns.time(lease.getValidEnd()) : "forever")
                    + (lease.getExpired() ? " (expired)" : "")
                    + (lease.getRegistered() ? " (registered)" : "")));
        if (i + 1 == leases.size() || !hasSameDetails(lease, leases.get(i + 1))) {
          hostnames.remove("");
          LeaseFields.printDetails(
              table,
              List.of("last seen " + LeaseColumns.time(lastSeen)),
              lease.getHolder().toBuilder().setHostname(String.join(", ", hostnames)).build(),
              lease.getSourcesList());
          printNextHops(leases.subList(first, i + 1), table);
          first = i + 1;
          hostnames.clear();
          lastSeen = Long.MIN_VALUE;
        }
      }
    }
  }

  // One line is enough if a client's leases agree. Otherwise each line names its lease.
  private static void printNextHops(List<FoundLease> leases, TableWriter table) {
    boolean isShared = leases.stream().map(FoundLease::getNextHop).distinct().count() == 1;
    for (FoundLease lease : isShared ? leases.subList(0, 1) : leases) {
      NextHop hop = lease.getNextHop();
      String subject = isShared ? "" : " for " + lease.getLease();
      if (lease.hasNextHop()) {
        table.detail(
            List.of(
                hop.getAddress().isEmpty()
                    ? "no next hop" + subject + ": " + hop.getDescription()
                    : "next hop "
                        + hop.getAddress()
                        + subject
                        + " ("
                        + hop.getDescription()
                        + ")"));
      }
    }
  }

  private void printLast(List<HoldingPeriod> periods) {
    try (TableWriter table = table("LAST LEASE", "CLIENT", "ENDED", "REASON")) {
      HistoryOutput.printLast(periods, table);
    }
  }

  private static boolean hasSameDetails(FoundLease one, FoundLease other) {
    return one.getHolder().toBuilder()
            .setHostname(other.getHolder().getHostname())
            .build()
            .equals(other.getHolder())
        && one.getSourcesList().equals(other.getSourcesList());
  }

  // No part of an address can be searched for, and a value that matched is not a part.
  private boolean mayBePartial(LeasesResponse found) {
    return match == null
        && relay == null
        && found.getMatchedCount() == 0
        && !found.getInterpretationsList().stream()
            .allMatch(text -> text.startsWith("address ") || text.startsWith("prefix "));
  }

  private ExitCode report(LeasesResponse found) {
    LookupSummary summary = found.getSummary();
    printInterpretations(found.getInterpretationsList());
    String none = found.getLastPeriodsCount() > 0 ? "no current lease" : "nothing";
    boolean isEmpty = summary.getResults() == 0;
    boolean isUncertain = isEmpty && summary.getWarningsCount() > 0;
    printMessage(
        (isEmpty ? none : Plural.of(summary.getResults(), "lease"))
            + " found for "
            + subject(found.getInterpretationsList(), found.getMatchedList())
            + (isUncertain ? ", but the cluster's data is incomplete" : ""));
    if (summary.getExpiredOmitted() > found.getLastPeriodsCount()) {
      printMessage(
          "omitted "
              + Plural.of(summary.getExpiredOmitted(), "expired lease")
              + "; add --expired to show expired leases");
    }
    if (isEmpty && mayBePartial(found)) {
      printMessage("to search for a part of a line, host name or MAC address, use --match TEXT");
    }
    printWarnings(summary);
    if (summary.getTruncated()) {
      printMessage("Warning: more leases match; raise --limit, or use bindery lease export");
    }
    if (isUncertain || summary.getTruncated()) {
      return ExitCode.INCOMPLETE;
    }
    return isEmpty ? ExitCode.NOTHING_FOUND : ExitCode.OK;
  }
}
