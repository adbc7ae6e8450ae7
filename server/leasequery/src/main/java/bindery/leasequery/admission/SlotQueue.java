package bindery.leasequery.admission;

import bindery.leasequery.stats.LeasequeryStats;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Grants the {@code max-connections} slots to connections that have an answer to send. The slots
 * bound the snapshots and the memory that answers use.
 *
 * <p>A free slot goes round-robin to the entries of the access list, within an entry round-robin to
 * its addresses ({@link AddressQueue}), and within an address to the oldest request. So a requestor
 * gains nothing from opening many connections. Each connection has at most one request, so {@link
 * ConnectionRegistry} bounds the queue. A grant skips only entries and addresses that hold a slot:
 * its cost grows only with the logarithm of the length of the queue.
 *
 * <p>Thread-safe. Callbacks run outside the lock.
 */
public final class SlotQueue {
  /** One request for a slot, from {@link #request} to {@link #release}. */
  public static final class Ticket {
    private final InetAddress address;
    private final String entry;
    private final Consumer<Ticket> onGrant;
    private int addressLimit; // under the queue's lock

    /**
     * Creates a request.
     *
     * @param entry the network of the access list entry that matches the address
     * @param addressLimit how many slots the address may hold
     * @param onGrant called on any thread when the request gets its slot after waiting
     */
    Ticket(InetAddress address, String entry, int addressLimit, Consumer<Ticket> onGrant) {
      this.address = address;
      this.entry = entry;
      this.addressLimit = addressLimit;
      this.onGrant = onGrant;
    }
  }

  private final int slots;
  private final LeasequeryStats stats;

  // By entry; the one that was served last is at the end.
  @GuardedBy("this") private final Map<String, AddressQueue<Ticket>> waiting = new LinkedHashMap<>();

  @GuardedBy("this") private final Set<Ticket> holders = new HashSet<>();

  @GuardedBy("this") private final Map<InetAddress, Integer> heldByAddress = new HashMap<>();

  @GuardedBy("this") private final Map<String, Integer> heldByEntry = new HashMap<>();

  @GuardedBy("this") private ConnectionRegistry.ReservedFor reservedFor;

  SlotQueue(int slots, ConnectionRegistry.ReservedFor reservedFor, LeasequeryStats stats) {
    this.slots = slots;
    this.reservedFor = reservedFor;
    this.stats = stats;
  }

  /**
   * Takes a slot and returns true, or queues the request and returns false.
   *
   * @param arrivalNanos when the oldest query that needs the slot arrived
   */
  public synchronized boolean request(Ticket ticket, long arrivalNanos) {
    // No queued request can use a slot that is free now, so this overtakes none.
    if (holders.size() < slots && mayTake(ticket.entry) && mayTake(ticket)) {
      hold(ticket);
      return true;
    }
    waiting
        .computeIfAbsent(ticket.entry, entry -> new AddressQueue<>())
        .add(ticket.address, arrivalNanos, ticket);
    stats.connectionsWaiting.incrementAndGet();
    return false;
  }

  /** Frees the ticket's slot, or removes the ticket from the queue. */
  public void release(Ticket ticket) {
    List<Ticket> granted;
    synchronized (this) {
      if (holders.remove(ticket)) {
        ConnectionRegistry.decrement(heldByAddress, ticket.address);
        ConnectionRegistry.decrement(heldByEntry, ticket.entry);
        stats.slotsUsed.decrementAndGet();
      } else {
        dequeue(ticket);
      }
      granted = grant();
    }
    granted.forEach(next -> next.onGrant.accept(next));
  }

  public synchronized boolean hasWaiters() {
    return !waiting.isEmpty();
  }

  /** Applies the limits of a new access list to the queued requests. */
  void limitsChanged(
      ConnectionRegistry.ReservedFor newReservedFor, ToIntFunction<InetAddress> addressLimit) {
    List<Ticket> granted;
    synchronized (this) {
      reservedFor = newReservedFor;
      for (AddressQueue<Ticket> addresses : waiting.values()) {
        for (Set<Ticket> tickets : addresses.inOrder()) {
          int limit = addressLimit.applyAsInt(tickets.iterator().next().address);
          tickets.forEach(ticket -> ticket.addressLimit = limit);
        }
      }
      granted = grant();
    }
    granted.forEach(next -> next.onGrant.accept(next));
  }

  @GuardedBy("this") private List<Ticket> grant() {
    List<Ticket> granted = new ArrayList<>();
    while (holders.size() < slots) {
      Ticket ticket = next();
      if (ticket == null) {
        break;
      }
      dequeue(ticket);
      AddressQueue<Ticket> addresses = waiting.remove(ticket.entry);
      if (addresses != null) {
        waiting.put(ticket.entry, addresses); // at the end
        addresses.moveToEnd(ticket.address);
      }
      hold(ticket);
      granted.add(ticket);
    }
    return granted;
  }

  @GuardedBy("this") private @Nullable Ticket next() {
    for (Map.Entry<String, AddressQueue<Ticket>> entry : waiting.entrySet()) {
      if (mayTake(entry.getKey())) {
        for (Set<Ticket> tickets : entry.getValue().inOrder()) {
          Ticket oldest = tickets.iterator().next();
          if (mayTake(oldest)) {
            return oldest;
          }
        }
      }
    }
    return null;
  }

  @GuardedBy("this") private boolean mayTake(String entry) {
    return !(isLastSlotReservedFor(ConnectionRegistry.ReservedFor.ANOTHER_ENTRY)
        && heldByEntry.containsKey(entry));
  }

  @GuardedBy("this") private boolean mayTake(Ticket ticket) {
    int heldCount = heldByAddress.getOrDefault(ticket.address, 0);
    return heldCount < ticket.addressLimit
        && !(isLastSlotReservedFor(ConnectionRegistry.ReservedFor.ANOTHER_ADDRESS)
            && heldCount > 0);
  }

  @GuardedBy("this") private boolean isLastSlotReservedFor(ConnectionRegistry.ReservedFor beneficiary) {
    return reservedFor == beneficiary && holders.size() == slots - 1;
  }

  @GuardedBy("this") private void hold(Ticket ticket) {
    holders.add(ticket);
    heldByAddress.merge(ticket.address, 1, Integer::sum);
    heldByEntry.merge(ticket.entry, 1, Integer::sum);
    stats.slotsUsed.incrementAndGet();
  }

  @GuardedBy("this") private void dequeue(Ticket ticket) {
    AddressQueue<Ticket> addresses = waiting.get(ticket.entry);
    if (addresses == null || !addresses.remove(ticket.address, ticket)) {
      return;
    }
    stats.connectionsWaiting.decrementAndGet();
    if (addresses.isEmpty()) {
      waiting.remove(ticket.entry);
    }
  }
}
