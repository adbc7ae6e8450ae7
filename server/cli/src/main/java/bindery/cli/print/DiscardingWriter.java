package bindery.cli.print;

import bindery.wire.ClientData;
import java.io.PrintWriter;

/** Discards bindings; used with {@code -o pcap}, where standard output carries the capture. */
public final class DiscardingWriter extends BindingWriter {
  public DiscardingWriter(PrintWriter out) {
    super(out);
  }

  @Override
  void write(Origin origin, ClientData data) {
    // already in the capture
  }

  @Override
  public boolean allowsRestart() {
    return true;
  }
}
