package bindery.cli.lookup;

import bindery.base.VisibleText;
import bindery.cli.print.BindingCsvWriter;
import bindery.command.TableWriter;
import bindery.lookup.LeaseColumns;
import bindery.lookup.LookupJson;
import bindery.v1.FoundLease;
import bindery.v1.LeaseHolder;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Formats leases and their holders as CSV, JSON and table details. The fields are stable. */
final class LeaseFields {
  static final String CSV_HEADER = LeaseColumns.LEASE_HEADER;

  private LeaseFields() {}

  static String orDash(String text) {
    return text.isEmpty() ? "-" : text;
  }

  /** Returns one line without control characters, in which no field is a spreadsheet formula. */
  static String csv(FoundLease lease) {
    return BindingCsvWriter.formatLine(
        LeaseColumns.cells(lease, text -> BindingCsvWriter.escapeFormulas(VisibleText.of(text))));
  }

  /** Returns one line without control characters. */
  static String json(FoundLease lease) {
    return VisibleText.of(LookupJson.lease(lease).toString());
  }

  /**
   * Writes the known details below the last row: one line each about the lease, the client and the
   * relays.
   *
   * @param about the start of the line about the lease
   */
  static void printDetails(
      TableWriter table, List<String> about, LeaseHolder holder, List<String> sources) {
    List<String> lease = new ArrayList<>(about);
    label(lease, "source", sources);
    List<String> client = new ArrayList<>();
    label(client, "MAC", List.of(holder.getHardwareAddress()));
    label(client, "host name", List.of(holder.getHostname()));
    List<String> relay = new ArrayList<>();
    label(relay, "relay-ID", holder.getRelayIdsList());
    label(relay, "link-address", List.of(holder.getLinkAddress()));
    label(relay, "remote-ID", holder.getRemoteIdsList());
    label(relay, "interface-id", holder.getInterfaceIdsList());
    label(relay, "subscriber-id", holder.getSubscriberIdsList());
    label(relay, "modem", List.of(holder.getModemAddress()));
    Stream.of(lease, client, relay).filter(cells -> !cells.isEmpty()).forEach(table::detail);
  }

  private static void label(List<String> cells, String name, List<String> values) {
    values.stream()
        .filter(value -> !value.isEmpty())
        .forEach(value -> cells.add(name + " " + value));
  }
}
