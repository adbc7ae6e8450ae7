package bindery.store.apply.lease;

import bindery.log.v1.Item;
import bindery.store.model.EntryLimits;
import bindery.store.model.RejectedItemException;
import bindery.store.row.BindingKey;
import bindery.store.row.DecodedExchange;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the exchanges of a feed group a few at a time and prefetches their bindings, because one
 * multi-get is cheaper than separate reads. For missing rows it costs more, so the prefetching
 * stops once a whole window has only new clients, as in a first import. No result depends on it.
 */
public final class ExchangePrefetcher {
  /**
   * Kept small because a row can take 4 MiB, on top of the bindings that the entry already holds. A
   * window of 32 is no faster.
   */
  static final int WINDOW_SIZE = 8;

  private final List<Item> items;
  private final EntryLimits limits;
  private final int source;
  private final LinkResolver links;
  private final List<Slot> window = new ArrayList<>(WINDOW_SIZE);
  private int windowStart;
  private boolean isPrefetching = true;

  private record Slot(
      @Nullable DecodedExchange exchange, @Nullable RejectedItemException rejection) {}

  public ExchangePrefetcher(List<Item> items, int source, EntryLimits limits, LinkResolver links) {
    this.items = items;
    this.source = source;
    this.limits = limits;
    this.links = links;
  }

  /**
   * Returns the exchange of an item, with its predicted binding usually prefetched into the
   * overlay.
   *
   * @throws RejectedItemException if the exchange is invalid
   */
  DecodedExchange get(int item, Overlay overlay) throws RejectedItemException {
    if (item < windowStart || item >= windowStart + window.size()) {
      fillWindow(item, overlay);
    }
    Slot found = window.get(item - windowStart);
    if (found.rejection() != null) {
      throw found.rejection();
    }
    if (found.exchange() == null) {
      throw new IllegalStateException("item " + item + " is not an exchange");
    }
    return found.exchange();
  }

  private void fillWindow(int first, Overlay overlay) {
    window.clear();
    windowStart = first;
    Set<BindingKey> likely = new LinkedHashSet<>();
    for (int i = first; i < Math.min(items.size(), first + WINDOW_SIZE); i++) {
      Slot next = decode(items.get(i));
      window.add(next);
      DecodedExchange exchange = next.exchange();
      if (isPrefetching && exchange != null && exchange.client() != null) {
        OptionalInt link = links.byHint(exchange.hint(source), exchange.relayData());
        if (link.isPresent()) {
          likely.add(new BindingKey(link.getAsInt(), exchange.client()));
        }
      }
    }
    isPrefetching = isPrefetching && overlay.prefetch(likely);
  }

  private Slot decode(Item item) {
    if (!item.hasExchange()) {
      return new Slot(null, null);
    }
    try {
      return new Slot(DecodedExchange.decode(item.getExchange(), limits), null);
    } catch (RejectedItemException e) {
      return new Slot(null, e);
    }
  }
}
