package bindery.simulator.judge;

import bindery.simulator.kea.KeaModel;
import bindery.simulator.kea.Lease;
import bindery.simulator.world.Grant;
import java.util.HexFormat;

/** Adds to a grant the row that Kea has written for it, and whether a feeder could read that. */
public final class Promise extends Grant {
  private static final HexFormat HEX = HexFormat.of();

  final Lease row;
  final KeaModel server;

  /** The port through which the client got the Reply. */
  final int port;

  // What a feeder could read, whether or not it did.
  boolean isReadable;
  boolean isEndReadable = true;

  /** Describes a Reply. A test client is no customer, and needs no route. */
  public Promise(Lease row, KeaModel server, int port, boolean isCustomer, int now) {
    super(keyOf(row.prefix()), "" + row.client(), "" + port, isCustomer, now, now + row.valid());
    this.row = row;
    this.server = server;
    this.port = port;
  }

  static String keyOf(int prefix) {
    // The last byte of the number selects the prefix in its link.
    return "prefix/3fff"
        + HEX.toHexDigits((short) Lease.linkOf(prefix))
        + "0000"
        + HEX.toHexDigits((byte) prefix)
        + "000000000000000000/56";
  }

  public Lease row() {
    return row;
  }

  public int prefix() {
    return row.prefix();
  }

  // Kea keeps the old relay data at a Request, and Bindery can only pass on what Kea has stored.
  @Override
  protected boolean acceptsLine(String candidate) {
    return super.acceptsLine(candidate)
        || candidate.equals("" + row.port())
        || row.port() == Lease.NO_PORT;
  }
}
