package bindery.store.apply.lease;

import bindery.log.v1.ItemResult;
import bindery.log.v1.Lease.Operation;
import bindery.model.DhcpTime;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.model.ItemOrigin;
import bindery.store.model.LeaseTimes;
import bindery.store.model.LevelRules;
import bindery.store.model.LinkHint;
import bindery.store.model.RejectedItemException;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.DecodedExchange;
import bindery.store.row.DecodedExchange.DecodedLease;
import bindery.store.row.FormerBinding;
import bindery.store.row.LeaseRecord;
import bindery.store.row.LeaseSource;
import bindery.store.row.Tombstone;
import bindery.store.source.FeederRecord;
import bindery.v1.RejectReason;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Applies one client exchange to the bindings. For each address or prefix the newest update wins;
 * the binding's CLT, relay data, ids and options come from the newest exchange.
 *
 * <p>{@link ExchangePlanner} runs all lookups and checks before the first change, so a rejected
 * item changes nothing.
 */
public final class ExchangeApplier {
  private final Overlay overlay;
  private final LinkResolver links;
  private final @Nullable LeaseRehomer rehomer;
  private final Observer observer;
  private final Marker marker;
  private final LevelRules rules;
  private final long now;
  private final LeaseTimes times = new LeaseTimes();

  /** Receives every exchange that is not rejected; see {@code SourceObserver#recordExchange}. */
  public interface Observer {
    void recordExchange(
        DecodedExchange exchange,
        LinkHint hint,
        OptionalInt subnet,
        List<LeaseDecision> decisions,
        ItemOrigin origin,
        Overlay overlay,
        long now);
  }

  /** Receives every live lease that a source reports and holds; see {@code ResyncMarks}. */
  public interface Marker {
    void mark(ItemOrigin origin, LeaseKey lease);
  }

  /**
   * Creates the applier for one entry at cluster time {@code now}, in seconds since 2000. While a
   * re-homing job is pending, {@code rehomer} first moves the leases that an exchange touches.
   */
  public ExchangeApplier(
      Overlay overlay,
      LinkResolver links,
      @Nullable LeaseRehomer rehomer,
      Observer observer,
      Marker marker,
      long now) {
    this.overlay = overlay;
    this.links = links;
    this.rehomer = rehomer;
    this.observer = observer;
    this.marker = marker;
    rules = overlay.rules();
    this.now = now;
  }

  /** Applies an exchange, and returns null if it was accepted in full and has no conflicts. */
  public ItemResult.@Nullable Builder apply(
      ExchangePrefetcher prefetcher, int item, ItemOrigin origin, FeederRecord sender) {
    try {
      return apply(GuestTimes.toOwnerClock(prefetcher.get(item, overlay), sender), origin, sender);
    } catch (RejectedItemException e) {
      return ItemResult.newBuilder()
          .setOutcome(ItemResult.Outcome.REJECTED)
          .setReason(e.reason().getNumber())
          .setMessage(String.valueOf(e.getMessage()));
    }
  }

  private ItemResult.@Nullable Builder apply(
      DecodedExchange exchange, ItemOrigin origin, FeederRecord sender)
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
    ExchangeSizeCheck sizeCheck = new ExchangeSizeCheck(overlay, rules.limits(), origin.source());
    LinkHint hint = exchange.hint(origin.source());

    UpdateOrder resolver =
        new UpdateOrder(exchange.cltt(), exchange.copy(), origin, sender, now, rules);
    if (exchange.leases().isEmpty()) {
      return sender.isGuest()
          ? staleResult()
          : applyWithoutLeases(exchange, hint, resolver, sizeCheck);
    }
    LeaseArbiter arbiter =
        new LeaseArbiter(
            exchange,
            rules,
            resolver,
            sender,
            new CurrentStateRule(sender),
            new UnseenStateRule(exchange, sender, overlay),
            new GuestRule(exchange, sender, overlay, sizeCheck));
    List<LeaseDecision> decisions =
        new ExchangePlanner(overlay, links, arbiter, sizeCheck).plan(hint);
    ConflictReporter conflicts =
        arbiter.reportsConflicts()
            ? new ConflictReporter(
                overlay,
                arbiter,
                new SiblingLeaseFinder(overlay, exchange, resolver, sizeCheck),
                decisions)
            : null;
    observer.recordExchange(exchange, hint, links.bySubnet(hint), decisions, origin, overlay, now);
    if (rules.acceptsGuests()) {
      TakeoverEvidence evidence = new TakeoverEvidence(exchange, sender, overlay, sizeCheck);
      for (LeaseDecision decision : decisions) {
        evidence.record(decision);
      }
    }
    ItemResult.Builder result =
        applyDecisions(exchange, decisions, origin, hint, resolver, sizeCheck);
    if (result != null && rules.acceptsGuests()) {
      decisions.forEach(new DisputedEnds(exchange, sender, overlay)::record);
      decisions.forEach(arbiter.unseen()::recordOlderVersion);
    }
    return conflicts == null ? result : conflicts.addConflicts(result, marker);
  }

  private ItemResult.@Nullable Builder applyWithoutLeases(
      DecodedExchange exchange, LinkHint hint, UpdateOrder resolver, ExchangeSizeCheck sizeCheck)
      throws RejectedItemException {
    Duid client = exchange.client();
    OptionalInt link =
        links.byHint(
            hint,
            exchange.relayData(),
            id ->
                client != null && !overlay.binding(new BindingKey(id, client)).leases().isEmpty());
    if (link.isPresent() && client != null) {
      BindingKey primary = new BindingKey(link.getAsInt(), client);
      BindingMover mover = new BindingMover(overlay, exchange, now);
      BindingRecord binding =
          rules.movesOntoExpiredLeases()
              ? mover.chooseWithoutLease(primary)
              : Level6MoveRule.chooseWithoutLease(overlay, exchange, primary);
      if (!binding.leases().isEmpty() && resolver.attributesBeat(binding.cltt())) {
        sizeCheck.check(exchange, binding);
        LeasePeriodTracker periods =
            new LeasePeriodTracker(overlay, resolver.origin().state(), exchange, now);
        AttributeUpdater attributes = new AttributeUpdater(overlay, links, exchange, periods, now);
        long cltt = resolver.cltAfter(binding);
        if (rules.movesOntoExpiredLeases() && attributes.isFromOtherLine(binding)) {
          if (!mover.move(binding, cltt, attributes, sizeCheck)) {
            return staleResult();
          }
        } else {
          attributes.update(binding, cltt);
        }
        overlay.history().finishChange();
        return null;
      }
    }
    return staleResult();
  }

  private static ItemResult.Builder staleResult() {
    return ItemResult.newBuilder().setOutcome(ItemResult.Outcome.STALE);
  }

  private ItemResult.@Nullable Builder applyDecisions(
      DecodedExchange exchange,
      List<LeaseDecision> decisions,
      ItemOrigin origin,
      LinkHint hint,
      UpdateOrder resolver,
      ExchangeSizeCheck sizeCheck) {
    ItemResult.Builder stale = null;
    Set<BindingRecord> clientBindings = new LinkedHashSet<>();

    LeasePeriodTracker periods = new LeasePeriodTracker(overlay, origin.state(), exchange, now);
    AttributeUpdater attributes = new AttributeUpdater(overlay, links, exchange, periods, now);
    DisputedEnds disputes = new DisputedEnds(exchange, resolver.sender(), overlay);
    for (int i = 0; i < decisions.size(); i++) {
      LeaseDecision decision = decisions.get(i);
      if (!decision.applies()) {
        stale = stale == null ? staleResult() : stale;
        stale.addStaleLeases(i);
        if (rules.reportsNewerClt()) {
          stale.setNewerCltt(
              Math.max(stale.getNewerCltt(), resolver.newerCltt(decision.candidate())));
        }
        if (decision.verdict() != Verdict.SUPERSEDED
            && decision.verdict() != Verdict.REFUSED_GUEST) {
          periods.recordStale(decision, origin.source());
        }
        if (!decision.verdict().isDisregarded()
            && !(rules.sweepsDespiteExpiredCopy()
                && resolver.isExpiredOlderCopy(decision.candidate()))) {
          markSource(decision, exchange.client(), origin);
        }
        continue;
      }
      switch (decision.update().operation()) {
        case PUT ->
            clientBindings.add(
                applyPut(exchange, decision, origin, hint, periods, attributes, disputes));
        case END -> {
          long supersededUntil =
              new SiblingLeaseFinder(overlay, exchange, resolver, sizeCheck)
                  .supersededUntil(decision);
          applyEnd(exchange, decision, origin, periods, supersededUntil);
          addClientBinding(clientBindings, exchange, decision);
        }
        case SEEN -> {
          markSource(decision, exchange.client(), origin);
          addClientBinding(clientBindings, exchange, decision);
        }
        case UNRECOGNIZED ->
            throw new IllegalStateException(
                "bug: a lease update with an unrecognized operation was accepted");
      }
    }
    endReplaced(exchange, decisions, origin, periods);
    for (BindingRecord binding : clientBindings) {
      if (resolver.attributesBeat(binding.cltt())) {
        long cltt = resolver.cltAfter(binding);
        boolean isUpdated = sizeCheck.attributesFit(exchange, binding);
        if (isUpdated && attributes.isFromOtherLine(binding)) {
          isUpdated =
              isSeen(binding, decisions)
                  && (rules.movesOntoExpiredLeases()
                      ? new BindingMover(overlay, exchange, now)
                          .move(binding, cltt, attributes, sizeCheck)
                      : Level6MoveRule.move(overlay, exchange, binding, attributes));
        } else if (isUpdated) {
          attributes.update(binding, cltt);
        }
        if (!isUpdated) { // ending leases must succeed even if the attributes do not fit
          binding.setCltt(cltt);
          overlay.markChanged(binding);
        }
      }
    }
    for (LeaseDecision decision : decisions) {
      clearIfEmpty(decision.binding());
      decision.otherLengths().forEach(replaced -> clearIfEmpty(replaced.binding()));
    }
    for (BindingRecord binding : clientBindings) {
      new BindingChooser(overlay).restorePrimary(binding, now);
    }
    overlay.history().finishChange();
    return stale;
  }

  // A binding without leases is deleted only when the entry is written. Clearing it now gives the
  // next exchange the same result, whether it is in this entry or in a later one.
  private static void clearIfEmpty(@Nullable BindingRecord binding) {
    if (binding != null && binding.leases().isEmpty()) {
      binding.clearAttributes();
    }
  }

  private static boolean isSeen(BindingRecord binding, List<LeaseDecision> decisions) {
    return decisions.stream()
        .anyMatch(
            decision ->
                decision.applies()
                    && decision.update().operation() == Operation.SEEN
                    && binding.equals(decision.binding()));
  }

  private static void addClientBinding(
      Set<BindingRecord> clientBindings, DecodedExchange exchange, LeaseDecision decision) {
    if (decision.binding() != null
        && decision.candidate().belongsTo(exchange.client())
        && decision.update().involvesClient()) {
      clientBindings.add(decision.binding());
    }
  }

  private BindingRecord applyPut(
      DecodedExchange exchange,
      LeaseDecision decision,
      ItemOrigin origin,
      LinkHint hint,
      LeasePeriodTracker periods,
      AttributeUpdater attributes,
      DisputedEnds disputes) {
    DecodedLease lease = decision.update();
    BindingRecord target = Objects.requireNonNull(decision.target());
    LinkHint mergedHint = hint;
    List<LeaseSource> sources = List.of(new LeaseSource(origin.source(), origin.generation()));
    BindingRecord binding = decision.binding();
    if (decision.existing() != null && binding != null) {
      mergedHint = links.chooseHint(decision.existing().hint(), hint);
      if (binding.client().equals(target.client())) {
        sources = withSource(decision.existing().sources(), origin);
      }
    }
    boolean isNew = !target.leases().containsKey(lease.key());
    long from = rules.followsServerClock() ? lease.granted() : Math.min(lease.granted(), now);
    times.granted = lease.granted();
    times.preferredEnd = DhcpTime.end(from, lease.preferred());
    times.validEnd = DhcpTime.end(from, lease.valid());
    times.cltt = decision.rank(exchange);
    times.since = exchange.cltt();
    LeaseRecord granted =
        LeaseRecord.fromUpdate(lease, times, mergedHint, origin, sources)
            .withLineAssumed(isLineAssumed(exchange, decision, target))
            .withEndDisputed(disputes.isDisputedGrant(decision));
    if (!isNew
        && decision.verdict() != Verdict.OWNER_FIRST
        && isRepeated(decision.existing(), granted)) {
      markSource(decision, exchange.client(), origin);
      return target;
    }
    if (decision.existing() != null && decision.candidate().belongsTo(target.client())) {
      overlay.history().onReported(decision.existing());
    }
    granted = periods.put(decision, target.key(), granted);
    if (binding != null && !binding.key().equals(target.key())) {
      overlay.remove(binding, lease.key());
      binding.setLastChange(now);
    }
    overlay.put(target, granted, isNew);
    if (rules.storesMarks() && granted.isLive(now)) {
      marker.mark(origin, lease.key()); // saves the sweep from reading the binding
    }
    target.setLastChange(now);
    attributes.setFirstLine(target, decision.line());
    if (decision.createsBinding()
        || (decision.verdict().overrules() && target.leases().size() == 1)) {
      attributes.update(target);
    }
    if (exchange.relayed() && hint.linkAddress() != null && mergedHint.equals(hint)) {
      // The stored hint already has the link-address of this exchange's relay, so there is no need
      // to parse the relay data for it.
      links.trackRelay(
          hint.linkAddress(), granted, target.link(), target.relayData(), overlay.relayLinks());
    } else {
      links.trackRelays(granted, target.link(), target.relayData(), overlay.relayLinks());
    }
    return target;
  }

  private boolean isLineAssumed(
      DecodedExchange exchange, LeaseDecision decision, BindingRecord target) {
    if (!rules.storesLinePerLease() || exchange.relayed()) {
      return false;
    }
    LeaseRecord before = target.leases().get(decision.update().key());
    // This exchange has no relay data, so the client may have left its last known line. The line
    // stays certain only for an unexpired lease whose line was certain, and not if the server
    // reports a renewal without knowing whether it was relayed.
    return before == null
        || before.isLineAssumed()
        || before.validEnd() < exchange.cltt()
        || (exchange.relaysUnknown() && exchange.cltt() > before.cltt());
  }

  /** Ends the prefixes of other lengths that the accepted puts replace. */
  private void endReplaced(
      DecodedExchange exchange,
      List<LeaseDecision> decisions,
      ItemOrigin origin,
      LeasePeriodTracker periods) {
    Set<LeaseKey> granted = null; // few exchanges need it
    for (LeaseDecision decision : decisions) {
      if (decision.applies() && !decision.otherLengths().isEmpty()) {
        granted = granted == null ? grantedLeases(decisions) : granted;
        endReplaced(exchange, decision, granted, origin, periods);
      }
    }
  }

  private static Set<LeaseKey> grantedLeases(List<LeaseDecision> decisions) {
    return decisions.stream()
        .filter(decision -> decision.applies() && decision.candidate().isPut())
        .map(decision -> decision.update().key())
        .collect(Collectors.toSet());
  }

  private void endReplaced(
      DecodedExchange exchange,
      LeaseDecision put,
      Set<LeaseKey> granted,
      ItemOrigin origin,
      LeasePeriodTracker periods) {
    for (LeaseCandidate.OtherLength replaced : put.otherLengths()) {
      BindingRecord binding = replaced.binding();
      LeaseKey key = replaced.lease().key();
      // The same exchange may have ended or renewed it.
      LeaseRecord stored = binding.leases().get(key);
      if (rules.replacesUnlessGranted()
          ? stored != null && !granted.contains(key)
          : replaced.lease().equals(stored)) {
        periods.replace(binding, replaced.lease(), Objects.requireNonNull(exchange.client()), put);
        overlay.remove(binding, key);
        binding.setLastChange(now);
        overlay.putTombstone(
            key,
            new Tombstone(
                binding.client(), put.rank(exchange), origin.feeder(), origin.sequence(), now));
      }
    }
  }

  // dhcpd repeats every lease when it rewrites its file. Subscribers must not get them all again.
  private boolean isRepeated(@Nullable LeaseRecord existing, LeaseRecord granted) {
    return rules.ignoresRepeatedUpdates() && existing != null && existing.hasSameContent(granted);
  }

  private void applyEnd(
      DecodedExchange exchange,
      LeaseDecision decision,
      ItemOrigin origin,
      LeasePeriodTracker periods,
      long supersededUntil) {
    LeaseKey key = decision.update().key();
    Duid client = exchange.client();
    FormerBinding former =
        decision.tombstone() == null ? FormerBinding.NONE : decision.tombstone().former();
    if (decision.binding() != null && decision.existing() != null) {
      periods.end(decision.binding(), decision.existing(), decision);
      client = decision.binding().client();
      former = FormerBinding.of(decision.binding(), rules);
      overlay.remove(decision.binding(), key);
      decision.binding().setLastChange(now);
    }
    overlay.putTombstone(
        key,
        new Tombstone(
            client,
            decision.rank(exchange),
            origin.feeder(),
            origin.sequence(),
            now,
            null,
            former,
            supersededUntil));
  }

  /** Adds the item's source to the lease and marks the lease, even if its update is stale. */
  private void markSource(LeaseDecision decision, @Nullable Duid client, ItemOrigin origin) {
    if (decision.existing() == null
        || decision.binding() == null
        || !decision.candidate().belongsTo(client)
        || decision.update().operation() == Operation.END) {
      return;
    }
    if (!decision.existing().isEndDisputed()) { // that doubt stays in the lease
      overlay.history().onReported(decision.existing());
    }
    List<LeaseSource> sources = withSource(decision.existing().sources(), origin);
    if (rules.storesMarks() && decision.existing().isLive(now)) {
      marker.mark(origin, decision.existing().key());
      if (sources.size() == decision.existing().sources().size()) {
        // The source already holds the lease, and the mark records its new generation.
        return;
      }
    }
    if (!sources.equals(decision.existing().sources())) {
      // An earlier update in this exchange may have started a new period for this lease. The
      // decision's copy of the lease would undo that.
      LeaseRecord stored =
          rules.endsPeriodOnce()
              ? decision.binding().indexedLease(decision.update().key())
              : decision.existing();
      overlay.put(decision.binding(), stored.withSources(sources), false);
    }
  }

  private static List<LeaseSource> withSource(List<LeaseSource> sources, ItemOrigin origin) {
    LeaseSource self = new LeaseSource(origin.source(), origin.generation());
    if (sources.size() == 1 && sources.get(0).id() == self.id()) {
      return List.of(self);
    }
    List<LeaseSource> result = new ArrayList<>(sources.size() + 1);
    boolean placed = false;
    for (LeaseSource source : sources) {
      if (!placed && source.id() >= self.id()) {
        result.add(self);
        placed = true;
      }
      if (source.id() != self.id()) {
        result.add(source);
      }
    }
    if (!placed) {
      result.add(self);
    }
    return result;
  }
}
