package bindery.cli.lookup;

import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.kea.config.SubnetFinder;
import bindery.kea.csv.LeaseRowFormatter;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.util.Plural;
import bindery.v1.FoundLease;
import bindery.v1.LeaseKind;
import bindery.wire.RelayData;
import bindery.wire.RelayHop;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Converts exported leases to a Kea lease file. It reports those that Kea cannot load, and the
 * prefixes whose subnet ID differs from the stored one.
 */
final class KeaExportRows implements ExportRows {
  /** Counts the leases that a warning is about, and describes the first ones. */
  private static final class LeaseList {
    private static final int SHOWN_MAX = 100;

    private final List<String> lines = new ArrayList<>();
    private long count;

    void add(FoundLease lease, String detail) {
      if (++count <= SHOWN_MAX) {
        lines.add(
            "  "
                + lease.getLease()
                + " of client "
                + lease.getHolder().getClient()
                + ": "
                + detail);
      }
    }

    void appendTo(List<String> messages, String warning) {
      if (count > 0) {
        messages.add("Warning: " + warning);
        messages.addAll(lines);
      }
      if (count > SHOWN_MAX) {
        messages.add("  and " + (count - SHOWN_MAX) + " more");
      }
    }
  }

  private final String source;
  private final Path config;
  private final SubnetFinder subnets;
  private final LeaseList omitted = new LeaseList();
  private final LeaseList renumbered = new LeaseList();
  private boolean hasRows;

  KeaExportRows(String source, Path config, SubnetFinder subnets) {
    this.source = source;
    this.config = config;
    this.subnets = subnets;
  }

  @Override
  public String header() {
    return LeaseRowFormatter.HEADER + "\n";
  }

  @Override
  public void append(FoundLease lease, StringBuilder text) {
    LeaseKey key =
        lease.getKind() == LeaseKind.PREFIX
            ? LeaseKey.ofPrefix(Ipv6Prefix.parse(lease.getLease()))
            : LeaseKey.ofAddress(Ipv6Address.parse(lease.getLease()));
    byte[] relayData = lease.getServerData().getRelayData().toByteArray();
    List<RelayHop> relays = RelayData.hopsOf(relayData, relayData.length);
    long storedId = lease.getServerData().getSubnetId();
    Optional<Long> subnet = subnets.find(key, relays, storedId);
    if (subnet.isEmpty()) {
      omitted.add(lease, "no subnet matches");
    } else if (lease.getServerData().getSupersededInList().contains(source)) {
      omitted.add(lease, "a newer lease has the same address");
    } else {
      text.append(LeaseRowFormatter.format(lease, key, relays, subnet.get())).append('\n');
      hasRows = true;
      if (key.kind() == LeaseKey.Kind.PREFIX && storedId != 0 && storedId != subnet.get()) {
        renumbered.add(lease, "from " + storedId + " to " + subnet.get());
      }
    }
  }

  @Override
  public void finish() throws CommandException {
    if (!hasRows && omitted.count > 0) {
      throw new CommandException(
          ExitCode.ERROR,
          "no lease matches a subnet in %s (expected the configuration of the server that granted them); check --kea-config and --source"
              .formatted(config));
    }
  }

  @Override
  public long omitted() {
    return omitted.count;
  }

  @Override
  public List<String> messages() {
    List<String> messages = new ArrayList<>();
    messages.add(
        "The export lacks what the cluster does not store: " + LeaseRowFormatter.LOST_FIELDS + ".");
    omitted.appendTo(
        messages,
        "omitted %s that Kea cannot load; if %s lacks subnets or pools, add them and export again"
            .formatted(Plural.of(omitted.count, "lease"), config));
    renumbered.appendTo(
        messages,
        "changed the subnet ID of %s to fit %s; Kea withdraws a reserved prefix that has the wrong ID, so check the column subnet_id of reserved prefixes"
            .formatted(
                Plural.of(renumbered.count, "delegated prefix", "delegated prefixes"), config));
    return messages;
  }
}
