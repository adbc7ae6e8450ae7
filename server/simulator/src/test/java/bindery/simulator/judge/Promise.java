package bindery.simulator.judge;

import bindery.simulator.kea.KeaModel;
import bindery.simulator.kea.Lease;

/** Describes one client's unbroken use of a prefix, as its Replies have granted it. */
public final class Promise {
  private static final int NEVER = Integer.MAX_VALUE;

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

  // What a feeder could read, whether or not it did.
  boolean isLastReplyReadable;
  int readableSince = NEVER;
  int readableUntil;
  int releaseReadableSince;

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

  void release(int now) {
    validUntil = now;
    releaseReadableSince = NEVER;
  }
}
