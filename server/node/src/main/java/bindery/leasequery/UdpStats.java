package bindery.leasequery;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/** Counts UDP leasequeries and dropped datagrams. Thread-safe. */
public final class UdpStats {
  private final QueryCounts queries = new QueryCounts();
  private final Map<UdpDropReason, LongAdder> drops = new EnumMap<>(UdpDropReason.class);
  private final AtomicInteger inFlight = new AtomicInteger();

  UdpStats() {
    for (UdpDropReason drop : UdpDropReason.values()) {
      drops.put(drop, new LongAdder());
    }
  }

  void countDrop(UdpDropReason reason) {
    counter(reason).increment();
  }

  void queryStarted() {
    inFlight.incrementAndGet();
  }

  void queryEnded() {
    inFlight.decrementAndGet();
  }

  /** Returns the counts of decoded queries, including those that got no reply. */
  public QueryCounts queries() {
    return queries;
  }

  public long dropped(UdpDropReason reason) {
    return counter(reason).sum();
  }

  public int inFlight() {
    return inFlight.get();
  }

  private LongAdder counter(UdpDropReason reason) {
    LongAdder counter = drops.get(reason);
    if (counter == null) {
      throw new IllegalStateException("no counter for " + reason);
    }
    return counter;
  }
}
