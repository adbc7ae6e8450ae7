package bindery.lookup;

import bindery.v1.FoundLease;
import bindery.v1.HoldingPeriod;
import bindery.v1.LeaseHistoryResponse;
import bindery.v1.LeaseHolder;
import bindery.v1.LeaseKind;
import bindery.v1.LookupSummary;
import bindery.v1.UnknownInterval;
import bindery.v1.VacantInterval;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;

/** Converts leases and history to the rows of an export. The columns are stable. */
public final class LeaseColumns {
  public static final String LEASE_HEADER =
      "lease,kind,client,hardware_address,hostname,link,link_address,relay_ids,remote_ids,"
          + "interface_ids,subscriber_ids,iaid,cltt,preferred_until,valid_until,expired,sources,"
          + "modem_address,registered";
  static final String HISTORY_HEADER =
      "type,from,until,note,end,lease,client,hardware_address,hostname,link,link_address,"
          + "relay_ids,remote_ids,interface_ids,subscriber_ids,modem_address,sources";

  private LeaseColumns() {}

  /** Formats seconds since 1970 as RFC 3339 in UTC. */
  public static String time(long unixSeconds) {
    return Instant.ofEpochSecond(unixSeconds).toString();
  }

  public static String kind(LeaseKind kind) {
    return kind == LeaseKind.PREFIX ? "prefix" : "address";
  }

  /** Returns every warning of a lookup. */
  public static List<String> warnings(LookupSummary summary) {
    List<String> warnings = new ArrayList<>(summary.getWarningsList());
    warnings.addAll(summary.getRelayDataWarningsList());
    return warnings;
  }

  /** Returns the fields of {@link #LEASE_HEADER}, and escapes those that can hold any text. */
  public static List<String> cells(FoundLease lease, UnaryOperator<String> escape) {
    LeaseHolder holder = lease.getHolder();
    return List.of(
        lease.getLease(),
        kind(lease.getKind()),
        holder.getClient(),
        holder.getHardwareAddress(),
        escape.apply(holder.getHostname()),
        escape.apply(holder.getLink()),
        holder.getLinkAddress(),
        escape.apply(String.join(";", holder.getRelayIdsList())),
        escape.apply(String.join(";", holder.getRemoteIdsList())),
        escape.apply(String.join(";", holder.getInterfaceIdsList())),
        escape.apply(String.join(";", holder.getSubscriberIdsList())),
        Integer.toUnsignedString(lease.getIaid()),
        time(lease.getCltt()),
        lease.hasPreferredEnd() ? time(lease.getPreferredEnd()) : "",
        lease.hasValidEnd() ? time(lease.getValidEnd()) : "",
        Boolean.toString(lease.getExpired()),
        escape.apply(String.join(";", lease.getSourcesList())),
        holder.getModemAddress(),
        Boolean.toString(lease.getRegistered()));
  }

  /** Returns the rows of {@link #HISTORY_HEADER}, oldest first. Only periods have all columns. */
  static List<List<String>> rows(LeaseHistoryResponse history) {
    List<List<String>> rows = new ArrayList<>();
    history.getPeriodsList().forEach(period -> rows.add(row(period)));
    for (UnknownInterval part : history.getUnknownList()) {
      rows.add(
          List.of("unknown", time(part.getFrom()), time(part.getUntil()), part.getDescription()));
    }
    for (VacantInterval part : history.getVacantList()) {
      rows.add(
          List.of(
              history.getAddress().isEmpty() ? "no lease" : "nobody",
              time(part.getFrom()),
              time(part.getUntil())));
    }
    rows.sort(Comparator.comparing(row -> row.get(1)));
    return rows;
  }

  private static List<String> row(HoldingPeriod period) {
    LeaseHolder holder = period.getHolder();
    return List.of(
        period.getUncertain() ? "last known holder" : "held",
        time(period.getSince()) + (period.getMayStartEarlier() ? " or earlier" : ""),
        period.hasUntil()
            ? time(period.getUntil()) + (period.getMayEndEarlier() ? " or earlier" : "")
            : "",
        period.getLineAssumed() ? "the line is only the last known one" : "",
        period.getEnd().name().toLowerCase(Locale.ROOT),
        period.getLease(),
        holder.getClient(),
        holder.getHardwareAddress(),
        holder.getHostname(),
        holder.getLink(),
        holder.getLinkAddress(),
        String.join(";", holder.getRelayIdsList()),
        String.join(";", holder.getRemoteIdsList()),
        String.join(";", holder.getInterfaceIdsList()),
        String.join(";", holder.getSubscriberIdsList()),
        holder.getModemAddress(),
        String.join(";", period.getSourcesList()));
  }
}
