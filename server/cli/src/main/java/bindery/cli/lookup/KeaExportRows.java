package bindery.cli.lookup;

import bindery.base.Plural;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.kea.config.SubnetFinder;
import bindery.kea.csv.LeaseRowFormatter;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.v1.FoundLease;
import bindery.v1.LeaseKind;
import bindery.wire.RelayData;
import bindery.wire.RelayHop;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Converts exported leases to a Kea lease file, and reports those that Kea cannot load. */
final class KeaExportRows implements ExportRows {
  private static final int OMITTED_SHOWN = 100;

  private final String source;
  private final Path config;
  private final SubnetFinder subnets;
  private final List<String> firstOmitted = new ArrayList<>();
  private long omitted;
  private boolean hasRows;
  private boolean lacksServerData;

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
    if (!lease.hasServerData()) {
      lacksServerData = true;
      return;
    }
    LeaseKey key =
        lease.getKind() == LeaseKind.PREFIX
            ? LeaseKey.ofPrefix(Ipv6Prefix.parse(lease.getLease()))
            : LeaseKey.ofAddress(Ipv6Address.parse(lease.getLease()));
    byte[] relayData = lease.getServerData().getRelayData().toByteArray();
    List<RelayHop> relays = RelayData.hopsOf(relayData, relayData.length);
    Optional<Long> subnet = subnets.find(key, relays, lease.getServerData().getSubnetId());
    if (subnet.isEmpty()) {
      omit(lease, "no subnet matches");
    } else if (lease.getServerData().getSupersededInList().contains(source)) {
      omit(lease, "a newer lease has the same address");
    } else {
      text.append(LeaseRowFormatter.format(lease, key, relays, subnet.get())).append('\n');
      hasRows = true;
    }
  }

  private void omit(FoundLease lease, String reason) {
    if (++omitted <= OMITTED_SHOWN) {
      firstOmitted.add(
          lease.getLease() + " of client " + lease.getHolder().getClient() + ": " + reason);
    }
  }

  @Override
  public void finish() throws CommandException {
    if (lacksServerData) {
      throw new CommandException(
          ExitCode.ERROR,
          "the node does not export relay data (expected a version after 0.5.0); upgrade one node, and name it in --server");
    }
    if (!hasRows && omitted > 0) {
      throw new CommandException(
          ExitCode.ERROR,
          "no lease matches a subnet in %s (expected the configuration of the server that granted them); check --kea-config and --source"
              .formatted(config));
    }
  }

  @Override
  public long omitted() {
    return omitted;
  }

  @Override
  public List<String> messages() {
    List<String> messages = new ArrayList<>();
    messages.add(
        "The export lacks what the cluster does not store: " + LeaseRowFormatter.LOST_FIELDS + ".");
    if (omitted > 0) {
      messages.add(
          "Warning: omitted %s that Kea cannot load; if %s lacks subnets or pools, add them and export again"
              .formatted(Plural.of(omitted, "lease"), config));
      firstOmitted.forEach(lease -> messages.add("  " + lease));
    }
    if (omitted > OMITTED_SHOWN) {
      messages.add("  and " + (omitted - OMITTED_SHOWN) + " more");
    }
    return messages;
  }
}
