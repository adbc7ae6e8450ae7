package bindery.simulator.judge;

import bindery.simulator.kea.KeaModel;
import bindery.simulator.kea.Lease;
import java.util.ArrayList;
import java.util.List;

/** Describes one client's unbroken use of a prefix, as its Replies have granted it. */
public final class Promise {

  final int prefix;
  final int client;

  /** False for a test client, which needs no route. */
  final boolean isCustomer;

  final int since;

  /** The client needs its route until then. */
  int usedUntil;

  /**
   * No server knows of an earlier end. A client that has vanished may hold the prefix until then.
   */
  int validUntil;

  /** The last Reply, and the server that has sent it. */
  Lease lease;

  KeaModel server;

  /** The port through which the client got that Reply. */
  int port;

  // What a feeder could read, whether or not it did.
  boolean isLastReplyReadable;
  boolean isEndReadable = true;
  private final List<Span> readable = new ArrayList<>();

  private record Span(int from, int until) {}

  Promise(Lease lease, KeaModel server, boolean isCustomer, int now) {
    prefix = lease.prefix();
    client = lease.client();
    since = now;
    this.isCustomer = isCustomer;
    this.lease = lease;
    this.server = server;
  }

  public int prefix() {
    return prefix;
  }

  public boolean isUsedAt(int time) {
    return time < usedUntil;
  }

  /** Records that the client no longer uses the prefix. */
  public void abandon(int now) {
    usedUntil = Math.min(usedUntil, now);
  }

  /**
   * Kea keeps the old relay data at a Request, and Bindery can only pass on what Kea has stored.
   */
  boolean acceptsPort(int candidate) {
    return candidate == port || candidate == lease.port() || lease.port() == Lease.NO_PORT;
  }

  void release(int now) {
    validUntil = now;
    isEndReadable = false;
  }

  /** Records that a feeder could read a Reply for this time. */
  void markReadable(int from, int until) {
    readable.add(new Span(from, until));
  }

  boolean isReadableAt(int time) {
    return readable.stream().anyMatch(span -> span.from() <= time && time < span.until());
  }
}
