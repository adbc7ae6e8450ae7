package bindery.cli.query;

import bindery.argument.ArgumentConverters;
import bindery.argument.RequestorDuid;
import bindery.command.CommandException;
import bindery.command.Invocation;
import bindery.model.Bytes;
import bindery.model.DhcpTime;
import bindery.model.Duid;
import bindery.model.OptionCode;
import bindery.wire.LeaseQuery;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Holds the options that refine a leasequery, such as its time range and VPN. */
final class QueryArguments {
  @Option(
      names = "--relay-data",
      description = "Also requests the relay data of each client's last exchange.")
  private boolean relayData;

  @Option(
      names = "--options",
      paramLabel = "NAME|CODE",
      split = ",",
      description = "Also requests these client options, such as client-fqdn,dns-servers or 39,23.")
  private List<ArgumentConverters.OptionNumber> options = new ArrayList<>();

  @Option(
      names = "--base-time",
      description = "Also requests the time from which ages and lifetimes are counted (RFC 7653).")
  private boolean baseTime;

  @Option(
      names = "--start-time",
      paramLabel = "TIME",
      description =
          "Returns only current bindings whose last change was at or after TIME (RFC 7653). This is"
              + " a filter, not a history query. TIME is 2026-11-28T10:00:00Z, Unix seconds, or an"
              + " age such as 10m.")
  private @Nullable Instant startTime;

  @Option(
      names = "--end-time",
      paramLabel = "TIME",
      description =
          "Returns only current bindings whose last change was at or before TIME. This is a filter,"
              + " not a history query.")
  private @Nullable Instant endTime;

  @Option(
      names = "--vss",
      paramLabel = "VPN",
      description =
          "Restricts the query to a VPN (RFC 6607): name:TEXT, id:HEX (7 octets, RFC 2685) or"
              + " global.")
  private ArgumentConverters.@Nullable Vpn vpn;

  @Option(
      names = "--duid",
      paramLabel = "DUID",
      description = "DUID of this requestor. Default: generated once and stored for the user.")
  private @Nullable Duid duid;

  /**
   * Returns the query with these options applied.
   *
   * @param extraCodes additional option codes to request
   * @throws IllegalArgumentException if the times are out of range or out of order
   */
  LeaseQuery applyTo(LeaseQuery query, Set<Integer> extraCodes) {
    Set<Integer> codes = new TreeSet<>(extraCodes);
    options.forEach(option -> codes.add(option.code()));
    if (relayData) {
      codes.add(OptionCode.LQ_RELAY_DATA);
    }
    if (baseTime) {
      codes.add(OptionCode.LQ_BASE_TIME);
    }
    if (startTime != null
        && endTime != null
        && startTime.getEpochSecond() > endTime.getEpochSecond()) {
      throw new IllegalArgumentException(
          "--start-time %s is after --end-time %s (expected a start time at or before the end time)"
              .formatted(startTime, endTime));
    }
    LeaseQuery refined =
        query
            .requesting(codes)
            .changedWithin(
                toDhcpTime("--start-time", startTime), toDhcpTime("--end-time", endTime));
    Bytes vpnData = vpn == null ? Bytes.EMPTY : vpn.octets();
    return vpnData.isEmpty() ? refined : refined.within(vpnData);
  }

  boolean hasTimeRange() {
    return startTime != null || endTime != null;
  }

  private static OptionalLong toDhcpTime(String option, @Nullable Instant time) {
    if (time == null) {
      return OptionalLong.empty();
    }
    long seconds = DhcpTime.ofUnixSeconds(time.getEpochSecond());
    if (seconds < 0 || seconds > DhcpTime.INFINITY) {
      throw new IllegalArgumentException(
          option + ": " + time + " (expected a time between 2000-01-01 and 2136-02-07)");
    }
    return OptionalLong.of(seconds);
  }

  /** Returns the given requestor DUID, or else the stored one; throws if that is corrupt. */
  Duid requestor(Invocation invocation, PrintWriter err) throws CommandException {
    return duid != null ? duid : RequestorDuid.loadOrCreate(invocation.stateDirectory(), err);
  }
}
