package bindery.query;

import bindery.model.DhcpTime;
import bindery.model.LeaseKey;
import bindery.store.BindingCursor;
import bindery.store.BindingKey;
import bindery.store.HistoryCursor;
import bindery.store.HistoryEntry;
import bindery.store.Selector;
import bindery.store.StoreView;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the changes of a subscription since a given time, in bounded turns. It reads the history
 * for leases that left the subscription, then the bindings that changed or have an expired lease.
 *
 * <p>Pins a snapshot until closed. One thread at a time.
 */
final class ChangeScan implements AutoCloseable {
  private static final int ROWS_PER_TURN = 4_096;
  private static final int FORMER_OWNERS_MAX = 16_384;
  // An expiry is reported a few seconds late, so base-time may already have passed it.
  private static final long EXPIRY_DELAY_SECONDS = 15;

  private final StoreView view;
  private final Subscription subscription;
  private final long since;
  private final long sinceMillis;
  private final BindingCursor rows;
  // By address, the answer has all leases of the owner, also those that ended before the owner lost
  // the address. So the history is read twice: first for the owners, then for their leases.
  private final Set<BindingKey> owners = new HashSet<>();
  private boolean isFindingOwners;
  private @Nullable HistoryCursor history;
  private @Nullable String missing;

  /**
   * Starts a scan.
   *
   * @param view closed by this scan
   * @param since seconds since 2000, inclusive
   */
  ChangeScan(StoreView view, Subscription subscription, long since) {
    this.view = view;
    this.subscription = subscription;
    this.since = since;
    sinceMillis = DhcpTime.toUnixSeconds(since) * 1_000;
    Selector selector = subscription.trigger();
    isFindingOwners = selector instanceof Selector.ByAddress;
    try {
      owners.addAll(subscription.owners(view));
      openHistory();
      // By address, this finds the owner as of that time.
      rows = view.scan(selector, !isFindingOwners, since);
    } catch (RuntimeException e) {
      closeHistory();
      view.close();
      throw e;
    }
  }

  private void openHistory() {
    long now = DhcpTime.ofUnixMillis(view.clusterTimeMillis());
    if (since >= now - view.settingsInForce().getRetainEndedSeconds()) {
      history = view.historySince(since).orElse(null);
    }
    if (history == null) {
      missing = "the history does not reach back to that time";
    }
  }

  /** Returns why the scan cannot find every change, as far as it has come; empty if it can. */
  Optional<String> missing() {
    return Optional.ofNullable(missing);
  }

  /**
   * Adds the next changes to the pending bindings.
   *
   * @return false when the scan is finished
   */
  boolean next(PendingBindings found) {
    long expiredUntil = RunOuts.knownUntil(view);
    for (int turn = 0; turn < ROWS_PER_TURN && found.hasRoom(); turn++) {
      if (history != null) {
        readHistory(history.next(), found);
      } else if (missing != null || !rows.next()) {
        return false;
      } else {
        List<LeaseKey> expired =
            rows.row().endedBetween(since - EXPIRY_DELAY_SECONDS, expiredUntil);
        if (rows.row().lastChange() >= since || !expired.isEmpty()) {
          BindingKey key = new BindingKey(rows.linkId(), rows.row().client());
          found.addFound(key, view.revision(), expired, rows.row().cltt(), sinceMillis);
        }
      }
    }
    return true;
  }

  private void readHistory(@Nullable HistoryEntry entry, PendingBindings found) {
    if (entry == null) {
      closeHistory();
      if (isFindingOwners) {
        isFindingOwners = false;
        addExcludedOwners(found);
        openHistory();
      }
      return;
    }
    Selector.Traits former = entry.formerBinding().orElse(null);
    if (former == null) {
      if (entry.formerLink().filter(subscription::selectsDifferently).isPresent()) {
        giveUp("the query selected other links at that time");
      }
    } else if (isFindingOwners) {
      addOwner(former);
    } else if (owners.contains(former.key()) || subscription.trigger().finds(former)) {
      Set<LeaseKey> lost = new HashSet<>(former.leases());
      if (owners.contains(former.key())) {
        // The subscriber gets no later change of a former owner, so take its leases from here.
        view.binding(former.key()).ifPresent(held -> lost.addAll(held.state().leases()));
      }
      found.addFound(former.key(), view.revision(), lost, entry.cltt(), sinceMillis);
    }
  }

  // An owner leaves the answer without a change when its lease expires.
  private void addExcludedOwners(PendingBindings found) {
    for (BindingKey key : subscription.owners(view)) {
      if (view.binding(key).filter(held -> subscription.includes(held, view)).isEmpty()) {
        found.addFound(key, view.revision(), List.of(), 0, sinceMillis);
      }
    }
  }

  private void addOwner(Selector.Traits former) {
    if (subscription.trigger().finds(former)) {
      owners.add(former.key());
      if (owners.size() > FORMER_OWNERS_MAX) {
        giveUp("the address had more than " + FORMER_OWNERS_MAX + " owners since that time");
      }
    }
  }

  private void giveUp(String reason) {
    missing = reason;
    closeHistory();
  }

  private void closeHistory() {
    if (history != null) {
      history.close();
      history = null;
    }
  }

  @Override
  public void close() {
    try (view;
        rows) {
      closeHistory();
    }
  }
}
