package bindery.feed;

import bindery.log.v1.Exchange;
import bindery.log.v1.Item;
import bindery.model.Bytes;
import bindery.store.StoreView;
import bindery.store.apply.UnchangedDetector;
import bindery.store.model.StoreException;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Keeps the unchanged exchanges of one session's resync out of the Raft log. It compares each batch
 * with this node's store, and sends only the lease keys of an exchange that changes nothing.
 *
 * <p>The store lacks the session's items that are still in flight. So the filter remembers which
 * clients and leases they touch, and passes every later exchange about those in full. Sending an
 * exchange in full is always correct. Not thread-safe.
 *
 * <p>Digests of key ranges would also save the transfer and the reads, but every feeder would have
 * to compute the stored form of a lease. This way, feeders of any version gain.
 */
final class UnchangedFilter {
  /** Several times what a stream can have in flight. */
  static final int TRACKED_MAX = 1 << 17;

  private final Supplier<StoreView> views;
  private final String source;
  private final String feeder;
  private final long session;
  private final int capacity;

  // From a client's DUID or a lease's address to the last item that touches it, oldest first.
  private final Map<Bytes, Long> inFlight = new LinkedHashMap<>();
  private long untrackedThrough;

  UnchangedFilter(Supplier<StoreView> views, String source, String feeder, long session) {
    this(views, source, feeder, session, TRACKED_MAX);
  }

  UnchangedFilter(
      Supplier<StoreView> views, String source, String feeder, long session, int capacity) {
    this.capacity = capacity;
    this.source = source;
    this.feeder = feeder;
    this.views = views;
    this.session = session;
  }

  /** Notes a batch that is outside any resync, and returns its items. */
  List<Item> pass(long firstSequence, List<Item> items) {
    if (items.stream().anyMatch(Item::hasExchange)) {
      forgetThrough(firstSequence + items.size() - 1);
    }
    return items;
  }

  /** Returns the items of a resync's batch as they go into the log. Blocks while it reads. */
  List<Item> filter(long firstSequence, List<Item> items) {
    List<Item> result;
    try (StoreView view = views.get()) {
      UnchangedDetector detector = view.unchangedDetector(source, feeder, session).orElse(null);
      if (detector == null) {
        return pass(firstSequence, items);
      }
      removeApplied(detector.lastSequence());
      result =
          new ArrayList<>(
              detector.lastSequence() < untrackedThrough
                  ? items
                  : detector.replaceUnchanged(items));
    } catch (StoreException | IllegalStateException e) {
      // The store is closed or damaged. Applying the exchanges reports that.
      return pass(firstSequence, items);
    }
    for (int i = 0; i < items.size(); i++) {
      Item item = items.get(i);
      if (item.hasExchange() && (result.get(i).hasExchange() || isInFlight(item.getExchange()))) {
        result.set(i, item);
        track(item.getExchange(), firstSequence + i);
      }
    }
    return result;
  }

  private boolean isInFlight(Exchange exchange) {
    boolean found = inFlight.containsKey(key(exchange.getClient()));
    for (int i = 0; !found && i < exchange.getLeasesCount(); i++) {
      found = inFlight.containsKey(key(exchange.getLeases(i).getAddress()));
    }
    return found;
  }

  // Unlike ByteString, it is comparable, so DUIDs with equal hash codes do not slow the map.
  private static Bytes key(ByteString value) {
    return Bytes.wrap(value.toByteArray());
  }

  private void track(Exchange exchange, long sequence) {
    track(key(exchange.getClient()), sequence);
    exchange.getLeasesList().forEach(lease -> track(key(lease.getAddress()), sequence));
  }

  private void track(Bytes key, long sequence) {
    Long earlier = inFlight.remove(key); // moves it to the end
    inFlight.put(key, earlier == null ? sequence : Math.max(earlier, sequence));
  }

  private void removeApplied(long lastSequence) {
    Iterator<Long> oldestFirst = inFlight.values().iterator();
    while (oldestFirst.hasNext() && oldestFirst.next() <= lastSequence) {
      oldestFirst.remove();
    }
    if (inFlight.size() > capacity) {
      forgetThrough(0);
    }
  }

  private void forgetThrough(long sequence) {
    untrackedThrough =
        inFlight.values().stream().reduce(Math.max(untrackedThrough, sequence), Math::max);
    inFlight.clear();
  }
}
