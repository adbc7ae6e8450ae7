package bindery.feed;

import bindery.base.NodeApi;
import bindery.log.v1.Item;
import bindery.model.LeaseKey;
import bindery.store.StoreView;
import bindery.store.model.StoreException;
import bindery.v1.Open;
import io.grpc.Status;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Counts the live leases that one session's resync would set back to an earlier grant. With
 * several, the server has lost leases that its clients still use. The session then ends, and its
 * feeder repeats the resync so that they go on hold. The apply rules are released, and can start
 * such a hold only in a new epoch.
 *
 * <p>The batches before the one that reaches the limit are applied, so up to four leases can still
 * go back. Not thread-safe.
 */
final class OlderVersionCounter {
  /** An administrator backdates single leases. A server with an older lease file has many. */
  static final int LEASES_MIN = 5;

  private final Supplier<StoreView> views;
  private final Open open;
  private final long session;
  private final Set<LeaseKey> leases = new LinkedHashSet<>();
  private long beginSequence;
  // This node's store may not show yet that the session's first resync starts a hold.
  private boolean isHolding;

  OlderVersionCounter(Supplier<StoreView> views, Open open, long session) {
    this.views = views;
    this.open = open;
    this.session = session;
    isHolding = (open.getServerWentBack() || open.getTakesOver()) && !open.getReconnect();
  }

  /** Counts a resync's batch, whose unchanged exchanges are replaced. Blocks while it reads. */
  void count(long firstSequence, List<Item> items) {
    int from = 0;
    boolean isCompleted = false;
    for (int i = 0; i < items.size(); i++) {
      Item item = items.get(i);
      isCompleted |= item.hasEndSync() && !item.getEndSync().getIncomplete();
      if (item.hasBeginSync()) {
        leases.clear();
        beginSequence = firstSequence + i;
        from = i;
      }
    }
    if (open.getCanRepeatResync() && !isHolding) {
      find(items.subList(from, items.size()));
    }
    isHolding &= !isCompleted;
  }

  private void find(List<Item> items) {
    if (items.stream().noneMatch(item -> item.getExchange().getCurrent())) {
      return;
    }
    try (StoreView view = views.get()) {
      view.olderVersionFinder(open.getSource(), open.getFeeder())
          .ifPresent(finder -> leases.addAll(finder.find(items, session, beginSequence)));
    } catch (StoreException | IllegalStateException e) {
      // The store is closed or damaged. Applying the exchanges reports that.
    }
  }

  /** Returns the status that must end the session, if the server has gone back. */
  Optional<Status> refusal() {
    if (leases.size() < LEASES_MIN) {
      return Optional.empty();
    }
    return Optional.of(
        Status.FAILED_PRECONDITION.withDescription(
            "%s: it has older versions of at least %s leases than it has reported, such as %s"
                .formatted(NodeApi.SERVER_WENT_BACK, leases.size(), leases.iterator().next())));
  }
}
