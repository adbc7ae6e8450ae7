package bindery.cli.print;

import bindery.command.ExitCode;
import bindery.wire.ClientData;
import java.io.PrintWriter;

/**
 * Writes only the numbers of bindings, addresses and prefixes, for {@code query --count}. Writes
 * nothing if a query failed, because a script in a pipe would take a partial count for the real
 * one.
 */
public final class CountWriter extends BindingWriter {
  private final QueryFormat format;
  private final QueryTotals totals;

  public CountWriter(PrintWriter out, QueryFormat format, QueryTotals totals) {
    super(out);
    this.format = format;
    this.totals = totals;
  }

  @Override
  void write(Origin origin, ClientData data) {
    // the caller counts the bindings
  }

  @Override
  public boolean allowsRestart() {
    return true;
  }

  @Override
  void writeTrailer(ExitCode exitCode) {
    if (exitCode != ExitCode.OK && exitCode != ExitCode.NOTHING_FOUND) {
      return;
    }
    QueryTotals.Counts counts = totals.counts();
    String template =
        switch (format) {
          case table, routes, pcap -> "bindings %d%naddresses %d%nprefixes %d%n";
          case json -> "{\"bindings\":%d,\"addresses\":%d,\"prefixes\":%d}%n";
          case csv -> "bindings,addresses,prefixes%n%d,%d,%d%n";
        };
    out().printf(template, counts.bindings(), counts.addresses(), counts.prefixes());
  }
}
