package bindery.cli.lookup;

import bindery.base.Plural;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.command.Invocation;
import bindery.command.TableWriter;
import bindery.v1.FindLeasesRequest;
import bindery.v1.FoundLease;
import bindery.v1.LeasesResponse;
import bindery.v1.LookupSummary;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code bindery lease find}, which prints the leases that match one identifier. */
@Command(
    name = "find",
    description = {
      "Finds leases by address, prefix, DUID, MAC address, line identifier or host name.",
      "If a value can be read in several ways, all are searched. A search by MAC address,"
          + " interface-id, subscriber-id or host name scans all bindings at low priority."
    },
    footer = {
      "",
      "Exit codes: 0 found, 4 nothing found, 6 leases may be missing: the limit was reached, or"
          + " nothing was found while a source is silent, in its first resync, or has a warning about missing leases.",
      "",
      "Example: bindery lease find 02:00:5e:20:00:0b",
      "Example: bindery lease find --interface-id ge-0/0/7 -o json"
    })
final class LeaseFindCommand extends LookupCommand {
  enum Format {
    table,
    json,
    csv
  }

  // Several words, because a MAC address or DUID is often pasted with spaces and without quotes.
  @Parameters(
      paramLabel = "VALUE",
      arity = "0..*",
      description =
          "An address (also inside a delegated prefix), a prefix, a client's DUID or a MAC"
              + " address.")
  private List<String> words = new ArrayList<>();

  @Option(
      names = "--remote-id",
      paramLabel = "[ENTERPRISE:]ID",
      description = "Searches by remote-ID (option 37), as text or hexadecimal.")
  private @Nullable String remoteId;

  @Option(
      names = "--interface-id",
      paramLabel = "ID",
      description = "Searches by interface-id (option 18), as text or hexadecimal.")
  private @Nullable String interfaceId;

  @Option(
      names = "--subscriber-id",
      paramLabel = "ID",
      description = "Searches by subscriber-id (option 38), as text or hexadecimal.")
  private @Nullable String subscriberId;

  @Option(
      names = "--hostname",
      paramLabel = "NAME",
      description =
          "Searches by host name, ignoring case and a trailing dot. A name without dots also"
              + " matches a first label.")
  private @Nullable String hostname;

  @Option(names = "--expired", description = "Also shows expired leases that are still stored.")
  private boolean includesExpired;

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "1000",
      description = "Maximum number of leases, up to 10000. Default: ${DEFAULT-VALUE}.")
  private int limit;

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
  ExitCode run() throws CommandException, InterruptedException {
    FindLeasesRequest request = toRequest();
    LeasesResponse found = request(true, (client, onProgress) -> client.find(request, onProgress));
    List<FoundLease> leases = found.getLeasesList();
    switch (format) {
      case table -> printTable(leases);
      case json -> leases.forEach(lease -> out().println(LeaseFields.json(lease)));
      case csv -> {
        out().println(LeaseFields.CSV_HEADER);
        leases.forEach(lease -> out().println(LeaseFields.csv(lease)));
      }
    }
    out().flush();
    return report(found);
  }

  private FindLeasesRequest toRequest() {
    String value = words.isEmpty() ? null : String.join(" ", words);
    long keys =
        Stream.of(value, remoteId, interfaceId, subscriberId, hostname)
            .filter(Objects::nonNull)
            .count();
    if (keys != 1) {
      throw usageError(
          (keys == 0 ? "nothing to search for" : "more than one thing to search for")
              + " (expected one of VALUE, --remote-id, --interface-id, --subscriber-id and"
              + " --hostname; quote a value that contains spaces)");
    }
    if (limit < 1) {
      throw usageError("--limit " + limit + " (expected 1 or more)");
    }
    FindLeasesRequest.Builder request =
        FindLeasesRequest.newBuilder().setLimit(limit).setIncludeExpired(includesExpired);
    Optional.ofNullable(value).ifPresent(request::setValue);
    Optional.ofNullable(remoteId).ifPresent(request::setRemoteId);
    Optional.ofNullable(interfaceId).ifPresent(request::setInterfaceId);
    Optional.ofNullable(subscriberId).ifPresent(request::setSubscriberId);
    Optional.ofNullable(hostname).ifPresent(request::setHostname);
    return request.build();
  }

  private void printTable(List<FoundLease> leases) {
    try (TableWriter table = table("LEASE", "CLIENT", "LINK", "VALID UNTIL")) {
      // Host names belong to leases, but the details are printed once for each client.
      Set<String> hostnames = new LinkedHashSet<>();
      long lastSeen = Long.MIN_VALUE;
      for (int i = 0; i < leases.size(); i++) {
        FoundLease lease = leases.get(i);
        lastSeen = Math.max(lastSeen, lease.getCltt());
        hostnames.add(lease.getHolder().getHostname());
        table.row(
            List.of(
                lease.getLease(),
                lease.getHolder().getClient(),
                LeaseFields.orDash(lease.getHolder().getLink()),
                (lease.hasValidEnd() ? LeaseFields.time(lease.getValidEnd()) : "forever")
                    + (lease.getExpired() ? " (expired)" : "")
                    + (lease.getRegistered() ? " (registered)" : "")));
        if (i + 1 == leases.size() || !hasSameDetails(lease, leases.get(i + 1))) {
          hostnames.remove("");
          LeaseFields.printDetails(
              table,
              List.of("last seen " + LeaseFields.time(lastSeen)),
              lease.getHolder().toBuilder().setHostname(String.join(", ", hostnames)).build(),
              lease.getSourcesList());
          hostnames.clear();
          lastSeen = Long.MIN_VALUE;
        }
      }
    }
  }

  private static boolean hasSameDetails(FoundLease one, FoundLease other) {
    return one.getHolder().getClient().equals(other.getHolder().getClient())
        && one.getHolder().getLink().equals(other.getHolder().getLink())
        && one.getSourcesList().equals(other.getSourcesList());
  }

  private ExitCode report(LeasesResponse found) {
    LookupSummary summary = found.getSummary();
    boolean isEmpty = summary.getResults() == 0;
    boolean isUncertain = isEmpty && summary.getWarningsCount() > 0;
    err()
        .println(
            (isEmpty ? "nothing" : Plural.of(summary.getResults(), "lease"))
                + " found for "
                + String.join(" or ", found.getInterpretationsList())
                + (isUncertain ? ", but the cluster's data is incomplete" : ""));
    if (summary.getExpiredOmitted() > 0) {
      err()
          .println(
              "omitted "
                  + Plural.of(summary.getExpiredOmitted(), "expired lease")
                  + "; add --expired to show expired leases");
    }
    printWarnings(summary);
    if (summary.getTruncated()) {
      err().println("Warning: more leases match; raise --limit, or use bindery lease export");
    }
    if (isUncertain || summary.getTruncated()) {
      return ExitCode.INCOMPLETE;
    }
    return isEmpty ? ExitCode.NOTHING_FOUND : ExitCode.OK;
  }
}
