package bindery.cli.print;

import bindery.wire.ClientData;
import java.io.PrintWriter;

/** Writes only the numbers of bindings, addresses and prefixes, for {@code query --count}. */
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
  void writeTrailer() {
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
