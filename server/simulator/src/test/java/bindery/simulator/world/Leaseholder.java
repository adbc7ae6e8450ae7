package bindery.simulator.world;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks the leases of one DHCPv6 client and the time of its next request, and enters the server's
 * replies in the {@link Ledger}. It starts switched off. The test sends its messages.
 */
public class Leaseholder<G extends Grant> {
  private static final long NEVER = Long.MAX_VALUE;

  private final int number;
  private final Ledger<G> ledger;
  private final Map<String, G> held = new HashMap<>();
  private long due = NEVER;

  public Leaseholder(int number, Ledger<G> ledger) {
    this.number = number;
    this.ledger = ledger;
  }

  /** Returns the link on which a customer starts: 1 for even numbers, and 2 for odd ones. */
  public static int linkOf(int number) {
    return 1 + number % 2;
  }

  public int number() {
    return number;
  }

  /** Returns the last grant of each lease that it has not given up, even if that has expired. */
  public List<G> grants() {
    return List.copyOf(held.values());
  }

  /** Returns the time of its next request. */
  public long due() {
    return due;
  }

  /** Returns whether it will ask again. */
  public boolean isPresent() {
    return due != NEVER;
  }

  public void askAt(long time) {
    due = time;
  }

  /** Records a new lease or a renewal. The next request is due after half of the lifetime. */
  public void accept(G grant) {
    ledger.add(grant, held.put(grant.lease(), grant));
    due = grant.from() + (grant.expiry() - grant.from()) / 2;
  }

  /** Stops asking. Its leases need their routes until they expire. */
  public void stopRenewing() {
    due = NEVER;
  }

  /** Stops asking, and stops using its leases. The server can keep them until they expire. */
  public void abandon(long now) {
    held.values().forEach(grant -> grant.abandon(now));
    held.clear();
    stopRenewing();
  }

  /** Records that the server has accepted the Release of all its leases. */
  public void release(long now) {
    held.values().forEach(grant -> ledger.end(grant.lease(), grant.client(), now));
    abandon(now);
  }
}
