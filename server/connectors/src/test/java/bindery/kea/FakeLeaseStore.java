package bindery.kea;

import bindery.v1.Conflict;
import bindery.v1.Exchange;
import bindery.v1.ItemResult.Outcome;
import bindery.v1.LeaseUpdate;
import bindery.v1.LeaseUpdate.Operation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Stores leases for {@link FakeCluster}, keyed by the last 16 bits of the address, with the
 * cluster's rules for one feeder. The newer CLT wins. At equal CLT an update always wins, and a
 * copy wins only over an end inferred by a resync. Lease 0xbad is rejected. Guarded by its cluster.
 */
final class FakeLeaseStore {
  private static final int REJECTED = 0xbad;

  private final Map<Integer, Long> active = new TreeMap<>(); // values are CLTs
  private final Map<Integer, End> ended = new HashMap<>();
  private final Set<Integer> marked = new HashSet<>();

  private record End(long cltt, boolean isInferred) {}

  Set<Integer> activeLeases() {
    return Set.copyOf(active.keySet());
  }

  void clear() {
    active.clear();
    ended.clear();
  }

  void beginSync() {
    marked.clear();
  }

  void endSync(boolean isIncomplete) {
    if (!isIncomplete) {
      Set<Integer> unmarked = new HashSet<>(active.keySet());
      unmarked.removeAll(marked);
      unmarked.forEach(number -> ended.put(number, new End(active.remove(number), true)));
    }
  }

  Outcome apply(Exchange exchange) {
    int number = number(exchange);
    if (number == REJECTED) {
      marked.add(number);
      return Outcome.REJECTED;
    }
    long cltt = exchange.getCltt();
    boolean isCopy = exchange.getCopy();
    Long before = active.get(number);
    End end = ended.get(number);
    boolean isPut = exchange.getLeases(0).getOperation() == Operation.PUT;
    long storedCltt = before != null ? before : end != null ? end.cltt() : -1;
    boolean isInferred = before == null && end != null && end.isInferred();
    boolean applies = cltt > storedCltt || (cltt == storedCltt && (!isCopy || isInferred));
    if (exchange.getLeases(0).getOperation() == Operation.SEEN) {
      return before != null && applies ? Outcome.OUTCOME_UNSPECIFIED : Outcome.STALE;
    }
    if (isPut) {
      marked.add(number);
    }
    if (!applies) {
      return Outcome.STALE;
    }
    if (isPut) {
      active.put(number, cltt);
      ended.remove(number);
    } else {
      active.remove(number);
      ended.put(number, new End(cltt, false));
    }
    return Outcome.OUTCOME_UNSPECIFIED;
  }

  /** Returns the only conflict that this store reports: an end with the CLT of the grant. */
  Optional<Conflict> conflictOf(Exchange exchange) {
    if (!exchange.getReportConflicts()
        || exchange.getLeases(0).getOperation() != Operation.END
        || active.getOrDefault(number(exchange), 0L) != exchange.getCltt()) {
      return Optional.empty();
    }
    LeaseUpdate lease = exchange.getLeases(0);
    return Optional.of(
        Conflict.newBuilder()
            .setKind(lease.getKind())
            .setAddress(lease.getAddress())
            .setVersion(1)
            .setCltt(exchange.getCltt())
            .build());
  }

  private static int number(Exchange exchange) {
    byte[] address = exchange.getLeases(0).getAddress().toByteArray();
    return ((address[14] & 0xff) << 8) + (address[15] & 0xff);
  }
}
