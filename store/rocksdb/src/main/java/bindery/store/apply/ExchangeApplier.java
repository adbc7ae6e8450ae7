package bindery.store.apply;

import bindery.log.v1.ItemResult;
import bindery.model.DhcpTime;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.model.EntryLimits;
import bindery.store.model.ItemOrigin;
import bindery.store.model.LeaseTimes;
import bindery.store.model.LinkHint;
import bindery.store.model.RejectedItemException;
import bindery.store.model.StoreException;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.DecodedExchange;
import bindery.store.row.DecodedExchange.DecodedLease;
import bindery.store.row.FormerBinding;
import bindery.store.row.HoldingSource;
import bindery.store.row.LeaseOwnerRow;
import bindery.store.row.LeaseRecord;
import bindery.store.row.Tombstone;
import bindery.v1.RejectReason;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Applies one client exchange to the bindings. For each address or prefix the newest update wins;
 * the binding's CLT, relay data, ids and options come from the newest exchange.
 *
 * <p>All lookups and checks run before the first change, so a rejected item changes nothing.
 */
final class ExchangeApplier {
  private final Overlay overlay;
  private final LinkResolver links;
  private final @Nullable LeaseRehomer rehomer;
  private final Observer observer;
  private final @Nullable Marker marker;
  private final EntryLimits limits;
  private final long now;
  private final LeaseTimes times = new LeaseTimes();

  /** Receives every exchange that is not rejected; see {@link SourceObserver#recordExchange}. */
  interface Observer {
    void recordExchange(
        DecodedExchange exchange,
        LinkHint hint,
        OptionalInt subnet,
        List<LeaseDecision> decisions,
        ItemOrigin origin,
        long now);
  }

  /** Receives every live lease that a source reports and holds; see {@link SyncMarks}. */
  interface Marker {
    void mark(ItemOrigin origin, LeaseKey lease);
  }

  /**
   * Creates the applier for one entry.
   *
   * @param rehomer first moves the leases that an exchange touches, while a re-homing job is
   *     pending; otherwise null
   * @param marker null at levels that keep all marks in the bindings
   * @param now cluster time, in seconds since 2000
   */
  ExchangeApplier(
      Overlay overlay,
      LinkResolver links,
      @Nullable LeaseRehomer rehomer,
      Observer observer,
      @Nullable Marker marker,
      EntryLimits limits,
      long now) {
    this.overlay = overlay;
    this.links = links;
    this.rehomer = rehomer;
    this.observer = observer;
    this.marker = marker;
    this.limits = limits;
    this.now = now;
  }

  /**
   * Applies an exchange.
   *
   * @return null if it was accepted in full
   */
  ItemResult.@Nullable Builder apply(ExchangePrefetcher prefetcher, int item, ItemOrigin origin) {
    try {
      return apply(prefetcher.get(item, overlay), origin);
    } catch (RejectedItemException e) {
      return ItemResult.newBuilder()
          .setOutcome(ItemResult.Outcome.REJECTED)
          .setReason(e.reason().getNumber())
          .setMessage(String.valueOf(e.getMessage()));
    }
  }

  private ItemResult.@Nullable Builder apply(DecodedExchange exchange, ItemOrigin origin)
      throws RejectedItemException {
    if (!exchange.linkName().isEmpty() && links.topology().byName(exchange.linkName()).isEmpty()) {
      throw new RejectedItemException(
          RejectReason.UNKNOWN_LINK,
          "no link named "
              + exchange.linkName()
              + " (expected a name that bindery link list shows)");
    }
    if (rehomer != null) {
      rehomer.rehomeForExchange(exchange);
    }
    ExchangeSizeCheck sizeCheck = new ExchangeSizeCheck(overlay, limits, origin.source());
    LinkHint hint = exchange.hint(origin.source());
    OptionalInt link = links.byHint(hint);
    ConflictResolver resolver = new ConflictResolver(exchange.cltt(), exchange.copy(), origin, now);
    if (exchange.leases().isEmpty()) {
      return applyWithoutLeases(exchange, link, resolver, sizeCheck);
    }
    List<LeaseDecision> decisions = lookUpLeases(exchange, hint, link, sizeCheck);
    resolveConflicts(exchange, decisions, resolver);
    sizeCheck.check(exchange, decisions);
    observer.recordExchange(exchange, hint, links.bySubnet(hint), decisions, origin, now);
    return applyDecisions(exchange, decisions, origin, hint, resolver, sizeCheck);
  }

  private ItemResult.@Nullable Builder applyWithoutLeases(
      DecodedExchange exchange,
      OptionalInt link,
      ConflictResolver resolver,
      ExchangeSizeCheck sizeCheck)
      throws RejectedItemException {
    Duid client = exchange.client();
    if (link.isPresent() && client != null) {
      BindingRecord binding = overlay.binding(new BindingKey(link.getAsInt(), client));
      if (!binding.leases().isEmpty() && resolver.attributesBeat(binding.cltt())) {
        sizeCheck.check(exchange, binding);
        updateAttributes(binding, exchange, new LeasePeriodTracker(overlay, exchange.cltt(), now));
        overlay.history().finishChange();
        return null;
      }
    }
    return ItemResult.newBuilder().setOutcome(ItemResult.Outcome.STALE);
  }

  private List<LeaseDecision> lookUpLeases(
      DecodedExchange exchange, LinkHint hint, OptionalInt likelyLink, ExchangeSizeCheck sizeCheck)
      throws RejectedItemException {
    List<LeaseDecision> decisions = new ArrayList<>(exchange.leases().size());
    for (DecodedLease lease : exchange.leases()) {
      LeaseDecision decision = new LeaseDecision(lease);
      findHolder(decision, exchange.client(), likelyLink);
      decisions.add(decision);
      sizeCheck.checkLoaded(decision);
    }
    links.resolve(decisions, hint);
    return decisions;
  }

  /**
   * Finds the lease's holder. Usually that is the binding the hint points to, which saves a read.
   */
  private void findHolder(LeaseDecision decision, @Nullable Duid client, OptionalInt link) {
    LeaseKey key = decision.update.key();
    if (client != null && link.isPresent()) {
      BindingRecord likely = overlay.binding(new BindingKey(link.getAsInt(), client));
      LeaseRecord existing = likely.leases().get(key);
      if (existing != null) {
        decision.holder = likely;
        decision.existing = existing;
        return;
      }
    }
    LeaseOwnerRow row = overlay.lease(key);
    if (row == null) {
      return;
    }
    decision.tombstone = row.tombstone();
    BindingKey owner = row.owner();
    if (owner != null) {
      BindingRecord holder = overlay.binding(owner);
      LeaseRecord existing = holder.leases().get(key);
      if (existing == null) {
        throw new StoreException(
            "corrupt lease index: "
                + key
                + " is recorded as owned by "
                + owner
                + ", but that binding does not contain it; "
                + StoreException.REMEDY);
      }
      decision.holder = holder;
      decision.existing = existing;
    }
  }

  private static void resolveConflicts(
      DecodedExchange exchange, List<LeaseDecision> decisions, ConflictResolver resolver) {
    for (LeaseDecision decision : decisions) {
      decision.applies =
          switch (decision.update.operation()) {
            case PUT -> shouldApplyPut(decision, exchange.client(), resolver);
            case END -> shouldApplyEnd(decision, exchange.client(), resolver);
            case SEEN ->
                belongsTo(exchange.client(), decision.holder)
                    && resolver.attributesBeat(clttOf(decision.holder));
            case UNRECOGNIZED -> false;
          };
    }
  }

  private static boolean shouldApplyPut(
      LeaseDecision decision, @Nullable Duid client, ConflictResolver resolver) {
    if (client == null) {
      return false;
    }
    if (decision.existing != null) {
      return resolver.putBeats(decision.existing);
    }
    return decision.tombstone == null || resolver.putBeats(decision.tombstone, client);
  }

  private static boolean shouldApplyEnd(
      LeaseDecision decision, @Nullable Duid client, ConflictResolver resolver) {
    if (decision.existing != null && decision.holder != null) {
      return resolver.endBeats(
          decision.existing, client, decision.holder.client(), decision.update.isDecline());
    }
    return decision.tombstone == null ? !resolver.copy() : resolver.endBeats(decision.tombstone);
  }

  private static long clttOf(@Nullable BindingRecord binding) {
    return binding == null ? Long.MAX_VALUE : binding.cltt();
  }

  private static boolean belongsTo(@Nullable Duid client, @Nullable BindingRecord binding) {
    return binding != null && binding.client().equals(client);
  }

  private ItemResult.@Nullable Builder applyDecisions(
      DecodedExchange exchange,
      List<LeaseDecision> decisions,
      ItemOrigin origin,
      LinkHint hint,
      ConflictResolver resolver,
      ExchangeSizeCheck sizeCheck) {
    ItemResult.Builder stale = ItemResult.newBuilder().setOutcome(ItemResult.Outcome.STALE);
    Set<BindingRecord> clientBindings = new LinkedHashSet<>();
    LeasePeriodTracker periods = new LeasePeriodTracker(overlay, exchange.cltt(), now);
    for (int i = 0; i < decisions.size(); i++) {
      LeaseDecision decision = decisions.get(i);
      if (!decision.applies) {
        stale.addStaleLeases(i);
        markHolder(decision, exchange.client(), origin);
        continue;
      }
      switch (decision.update.operation()) {
        case PUT -> clientBindings.add(applyPut(exchange, decision, origin, hint, periods));
        case END -> {
          applyEnd(exchange, decision, origin, periods);
          addClientBinding(clientBindings, exchange, decision);
        }
        case SEEN -> {
          markHolder(decision, exchange.client(), origin);
          addClientBinding(clientBindings, exchange, decision);
        }
        case UNRECOGNIZED ->
            throw new IllegalStateException(
                "bug: a lease update with an unrecognized operation was accepted");
      }
    }
    for (BindingRecord binding : clientBindings) {
      if (resolver.attributesBeat(binding.cltt())) {
        if (sizeCheck.attributesFit(exchange, binding)) {
          updateAttributes(binding, exchange, periods);
        } else { // ending leases must succeed even if the attributes do not fit
          binding.setCltt(exchange.cltt());
          overlay.markChanged(binding);
        }
      }
    }
    for (LeaseDecision decision : decisions) {
      // A later exchange in this entry must see what one in a later entry would: no binding.
      if (decision.holder != null && decision.holder.leases().isEmpty()) {
        decision.holder.clearAttributes();
      }
    }
    overlay.history().finishChange();
    return stale.getStaleLeasesCount() == 0 ? null : stale;
  }

  private static void addClientBinding(
      Set<BindingRecord> clientBindings, DecodedExchange exchange, LeaseDecision decision) {
    if (decision.holder != null
        && belongsTo(exchange.client(), decision.holder)
        && decision.update.involvesClient()) {
      clientBindings.add(decision.holder);
    }
  }

  private BindingRecord applyPut(
      DecodedExchange exchange,
      LeaseDecision decision,
      ItemOrigin origin,
      LinkHint hint,
      LeasePeriodTracker periods) {
    DecodedLease lease = decision.update;
    BindingRecord target = decision.target(exchange, overlay);
    LinkHint mergedHint = hint;
    List<HoldingSource> holders = List.of(new HoldingSource(origin.source(), origin.generation()));
    BindingRecord holder = decision.holder;
    if (decision.existing != null && holder != null) {
      mergedHint = links.chooseHint(decision.existing.hint(), hint);
      if (holder.client().equals(target.client())) {
        holders = withHolder(decision.existing.holders(), origin);
      }
    }
    boolean isNew = !target.leases().containsKey(lease.key());
    // If the source's clock is ahead, count from now so that the lifetime is not extended.
    long from = Math.min(lease.granted(), now);
    times.granted = lease.granted();
    times.preferredEnd = DhcpTime.end(from, lease.preferred());
    times.validEnd = DhcpTime.end(from, lease.valid());
    times.cltt = exchange.cltt();
    times.since = exchange.cltt();
    LeaseRecord granted = LeaseRecord.fromUpdate(lease, times, mergedHint, origin, holders);
    if (!isNew && isRepeated(decision.existing, granted)) {
      markHolder(decision, exchange.client(), origin);
      return target;
    }
    granted = periods.put(decision, target.key(), granted);
    if (holder != null && !holder.key().equals(target.key())) {
      overlay.remove(holder, lease.key());
      holder.setLastChange(now);
    }
    overlay.put(target, granted, isNew);
    if (marker != null && granted.isLive(now)) {
      marker.mark(origin, lease.key()); // saves the sweep from reading the binding
    }
    target.setLastChange(now);
    if (decision.createsBinding) {
      updateAttributes(target, exchange, periods);
    }
    return target;
  }

  // dhcpd repeats every lease when it rewrites its file. Subscribers must not get them all again.
  private boolean isRepeated(@Nullable LeaseRecord existing, LeaseRecord granted) {
    return overlay.history().isStored() && existing != null && existing.hasSameContent(granted);
  }

  private boolean isRepeated(BindingRecord binding, DecodedExchange exchange) {
    return overlay.history().isStored()
        && binding.cltt() == exchange.cltt()
        && binding.relayData().equals(exchange.relayData())
        && binding.options().equals(exchange.options())
        && (exchange.hardwareAddress().isEmpty()
            || binding.hardwareAddress().equals(exchange.hardwareAddress()));
  }

  private void applyEnd(
      DecodedExchange exchange,
      LeaseDecision decision,
      ItemOrigin origin,
      LeasePeriodTracker periods) {
    LeaseKey key = decision.update.key();
    Duid client = exchange.client();
    FormerBinding former =
        decision.tombstone == null ? FormerBinding.NONE : decision.tombstone.former();
    if (decision.holder != null && decision.existing != null) {
      periods.end(decision.holder, decision.existing, decision.update);
      client = decision.holder.client();
      former = FormerBinding.of(decision.holder);
      overlay.remove(decision.holder, key);
      decision.holder.setLastChange(now);
    }
    overlay.putTombstone(
        key,
        new Tombstone(
            client, exchange.cltt(), origin.feeder(), origin.sequence(), now, null, former));
  }

  /** Records the source as a holder of the lease, even if its update is stale. */
  private void markHolder(LeaseDecision decision, @Nullable Duid client, ItemOrigin origin) {
    if (decision.existing == null
        || decision.holder == null
        || !belongsTo(client, decision.holder)
        || decision.update.operation() == bindery.log.v1.Lease.Operation.END) {
      return;
    }
    List<HoldingSource> holders = withHolder(decision.existing.holders(), origin);
    if (marker != null && decision.existing.isLive(now)) {
      marker.mark(origin, decision.existing.key());
      if (holders.size() == decision.existing.holders().size()) {
        return; // only the generation would change, and the mark has that
      }
    }
    if (!holders.equals(decision.existing.holders())) {
      overlay.put(decision.holder, decision.existing.withHolders(holders), false);
    }
  }

  private static List<HoldingSource> withHolder(List<HoldingSource> holders, ItemOrigin origin) {
    List<HoldingSource> result = new ArrayList<>(holders.size() + 1);
    HoldingSource self = new HoldingSource(origin.source(), origin.generation());
    boolean placed = false;
    for (HoldingSource holder : holders) {
      if (!placed && holder.source() >= self.source()) {
        result.add(self);
        placed = true;
      }
      if (holder.source() != self.source()) {
        result.add(holder);
      }
    }
    if (!placed) {
      result.add(self);
    }
    return result;
  }

  /**
   * Updates the binding's attributes from the newest exchange. A relayed exchange replaces relay
   * data, relay-IDs and remote-IDs. A direct one drops the relay data but keeps the ids, which are
   * those of the most recent Relay-Forward (RFC 5460 5.3.3).
   */
  private void updateAttributes(
      BindingRecord binding, DecodedExchange exchange, LeasePeriodTracker periods) {
    if (exchange.relayed()
        && (!binding.hasIds(exchange.relayIds(), exchange.remoteIds())
            || overlay.history().isOtherLine(binding, exchange.relayData()))) {
      periods.move(binding);
    } else if (isRepeated(binding, exchange)) {
      return;
    }
    binding.setCltt(exchange.cltt());
    binding.setRelayData(exchange.relayData());
    binding.setOptions(exchange.options());
    if (exchange.relayed()) {
      binding.relayIds().clear();
      binding.relayIds().addAll(exchange.relayIds());
      binding.remoteIds().clear();
      binding.remoteIds().addAll(exchange.remoteIds());
    }
    if (!exchange.hardwareAddress().isEmpty()) {
      binding.setHardwareAddress(exchange.hardwareAddress());
    }
    binding.setLastChange(now);
    overlay.markChanged(binding);
  }
}
