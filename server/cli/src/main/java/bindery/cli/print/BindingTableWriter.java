package bindery.cli.print;

import bindery.command.TableWriter;
import bindery.util.DurationText;
import bindery.wire.ClientData;
import bindery.wire.LeaseOption;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

/** Writes a table with one row per lease, and relay data and options below each binding. */
public final class BindingTableWriter extends BindingWriter {
  private static final int CLIENT = 0;

  private final TableWriter table;
  private final boolean includeQuery;
  private final boolean includeServer;

  public BindingTableWriter(
      PrintWriter out, OptionalInt columns, boolean includeQuery, boolean includeServer) {
    super(out);
    this.includeQuery = includeQuery;
    this.includeServer = includeServer;
    List<String> headings =
        new ArrayList<>(List.of("CLIENT", "LEASE", "PREFERRED", "VALID", "LAST HEARD"));
    if (includeQuery) {
      headings.add("ASKED FOR");
    }
    if (includeServer) {
      headings.add("SERVER");
    }
    table = new TableWriter(out(), headings, columns, CLIENT);
  }

  @Override
  void write(Origin origin, ClientData data) {
    for (LeaseOption lease : data.leases()) {
      List<String> cells = new ArrayList<>();
      cells.add(data.client().toString());
      cells.add(lease.key().toString());
      cells.add(DurationText.formatLifetime(lease.preferredLifetime()));
      cells.add(DurationText.formatLifetime(lease.validLifetime()));
      cells.add(DurationText.format(data.cltAge()) + " ago");
      if (includeQuery) {
        cells.add(origin.query().words());
      }
      if (includeServer) {
        cells.add(origin.server());
      }
      table.row(cells);
    }
    // Most servers send the relay data unrequested, which would add lines after every lease.
    if (origin.query().wantsRelayData()) {
      data.relayData().ifPresent(relay -> RelayDataFormatter.lines(relay).forEach(table::detail));
    }
    if (!data.options().isEmpty()) {
      table.detail(data.options().stream().map(OptionFormatter::formatWithName).toList());
    }
  }

  @Override
  void writePending() {
    table.close();
  }
}
