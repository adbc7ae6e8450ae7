package bindery.store;

import bindery.log.v1.ItemResult;
import bindery.model.DhcpTime;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.ToldExchange.ToldLease;
import bindery.v1.RejectReason;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What an exchange does to the bindings: for each address or prefix the newest telling wins, and
 * the binding's own CLT, relay data, ids and options follow the newest exchange.
 *
 * <p>First everything is looked up and judged, then everything is changed, so that an item that is
 * rejected has changed nothing.
 */
final class ExchangeRules {
  private final Overlay overlay;
  private final LinkDecider links;
  private final @Nullable Rehoming rehoming;
  private final Observations observations;
  private final EntryLimits limits;
  private final long now;
  private final LeaseTimes times = new LeaseTimes();

  /**
   * The rules for one entry.
   *
   * @param rehoming moves what an exchange meets to where it belongs first, while the job that does
   *     so for all is not done; null if there is none
   * @param observations shown every exchange that is not rejected
   * @param limits what one exchange may make
   * @param now cluster time, seconds since 2000
   */
  ExchangeRules(
      Overlay overlay,
      LinkDecider links,
      @Nullable Rehoming rehoming,
      Observations observations,
      EntryLimits limits,
      long now) {
    this.overlay = overlay;
    this.links = links;
    this.rehoming = rehoming;
    this.observations = observations;
    this.limits = limits;
    this.now = now;
  }

  /**
   * Applies an exchange.
   *
   * @return null if it was accepted as it stood
   */
  ItemResult.@Nullable Builder apply(ToldExchanges exchanges, int item, Teller teller) {
    try {
      return apply(exchanges.get(item, overlay), teller);
    } catch (RejectedException e) {
      return ItemResult.newBuilder()
          .setOutcome(ItemResult.Outcome.REJECTED)
          .setReason(e.reason().getNumber())
          .setMessage(String.valueOf(e.getMessage()));
    }
  }

  private ItemResult.@Nullable Builder apply(ToldExchange told, Teller teller)
      throws RejectedException {
    if (!told.linkName().isEmpty() && links.topology().byName(told.linkName()).isEmpty()) {
      throw new RejectedException(
          RejectReason.UNKNOWN_LINK,
          "no link named " + told.linkName() + " (expected one that bindery link list shows)");
    }
    if (rehoming != null) {
      rehoming.ofExchange(told);
    }
    ExchangeRoom room = new ExchangeRoom(overlay, limits, teller.source());
    LinkHint hint = told.hint(teller.source());
    OptionalInt link = links.byHint(hint);
    Freshness freshness = new Freshness(told.cltt(), told.copy(), teller, now);
    if (told.leases().isEmpty()) {
      return seen(told, link, freshness, room);
    }
    List<LeaseStep> steps = look(told, hint, link, room);
    judge(told, steps, freshness);
    room.check(told, steps);
    observations.exchange(told, hint, links.bySubnet(hint), steps, teller, now);
    return change(told, steps, teller, hint, freshness, room);
  }

  /** An exchange that names no lease moves what is the binding's own. */
  private ItemResult.@Nullable Builder seen(
      ToldExchange told, OptionalInt link, Freshness freshness, ExchangeRoom room)
      throws RejectedException {
    Duid client = told.client();
    if (link.isPresent() && client != null) {
      BindingRecord binding = overlay.binding(new BindingKey(link.getAsInt(), client));
      if (!binding.leases().isEmpty() && freshness.beats(binding.cltt())) {
        room.check(told, binding);
        takeOwn(binding, told, new ExchangePeriods(overlay, told.cltt(), now));
        overlay.history().finishChange();
        return null;
      }
    }
    return ItemResult.newBuilder().setOutcome(ItemResult.Outcome.STALE);
  }

  private List<LeaseStep> look(
      ToldExchange told, LinkHint hint, OptionalInt likely, ExchangeRoom room)
      throws RejectedException {
    List<LeaseStep> steps = new ArrayList<>(told.leases().size());
    for (ToldLease lease : told.leases()) {
      LeaseStep step = new LeaseStep(lease);
      find(step, told.client(), likely);
      steps.add(step);
      room.checkMet(step);
    }
    links.decide(steps, hint);
    return steps;
  }

  /**
   * Finds who holds the lease: most often the binding that the hint leads to, at no further read.
   */
  private void find(LeaseStep step, @Nullable Duid client, OptionalInt link) {
    LeaseKey key = step.told.key();
    if (client != null && link.isPresent()) {
      BindingRecord likely = overlay.binding(new BindingKey(link.getAsInt(), client));
      LeaseRecord held = likely.leases().get(key);
      if (held != null) {
        step.holder = likely;
        step.held = held;
        return;
      }
    }
    OwnerRow row = overlay.lease(key);
    if (row == null) {
      return;
    }
    step.ended = row.tombstone();
    BindingKey owner = row.owner();
    if (owner != null) {
      BindingRecord holder = overlay.binding(owner);
      LeaseRecord held = holder.leases().get(key);
      if (held == null) {
        throw new StoreException(
            "the lease row of "
                + key
                + " names "
                + owner
                + ", which does not hold it; "
                + StoreException.REMEDY);
      }
      step.holder = holder;
      step.held = held;
    }
  }

  private static void judge(ToldExchange told, List<LeaseStep> steps, Freshness freshness) {
    for (LeaseStep step : steps) {
      step.applies =
          switch (step.told.operation()) {
            case PUT -> judgePut(step, told.client(), freshness);
            case END -> judgeEnd(step, told.client(), freshness);
            case SEEN -> isOf(told.client(), step.holder) && freshness.beats(clttOf(step.holder));
            case UNRECOGNIZED -> false;
          };
    }
  }

  private static boolean judgePut(LeaseStep step, @Nullable Duid client, Freshness freshness) {
    if (client == null) {
      return false;
    }
    if (step.held != null) {
      return freshness.putBeats(step.held);
    }
    return step.ended == null || freshness.putBeats(step.ended, client);
  }

  private static boolean judgeEnd(LeaseStep step, @Nullable Duid client, Freshness freshness) {
    if (step.held != null && step.holder != null) {
      return freshness.endBeats(step.held, client, step.holder.client(), step.told.isDecline());
    }
    return step.ended == null ? !freshness.copy() : freshness.endBeats(step.ended);
  }

  private static long clttOf(@Nullable BindingRecord binding) {
    return binding == null ? Long.MAX_VALUE : binding.cltt();
  }

  private static boolean isOf(@Nullable Duid client, @Nullable BindingRecord binding) {
    return binding != null && binding.client().equals(client);
  }

  private ItemResult.@Nullable Builder change(
      ToldExchange told,
      List<LeaseStep> steps,
      Teller teller,
      LinkHint hint,
      Freshness freshness,
      ExchangeRoom room) {
    ItemResult.Builder stale = ItemResult.newBuilder().setOutcome(ItemResult.Outcome.STALE);
    Set<BindingRecord> spoken = new LinkedHashSet<>();
    ExchangePeriods periods = new ExchangePeriods(overlay, told.cltt(), now);
    for (int i = 0; i < steps.size(); i++) {
      LeaseStep step = steps.get(i);
      if (!step.applies) {
        stale.addStaleLeases(i);
        mark(step, told.client(), teller);
        continue;
      }
      switch (step.told.operation()) {
        case PUT -> spoken.add(put(told, step, teller, hint, periods));
        case END -> {
          end(told, step, teller, periods);
          addSpoken(spoken, told, step);
        }
        case SEEN -> {
          mark(step, told.client(), teller);
          addSpoken(spoken, told, step);
        }
        case UNRECOGNIZED -> throw new IllegalStateException("judged to apply");
      }
    }
    for (BindingRecord binding : spoken) {
      if (freshness.beats(binding.cltt())) {
        if (room.isForOwn(told, binding)) {
          takeOwn(binding, told, periods);
        } else { // leases ended, and are not to stay for want of room
          binding.setCltt(told.cltt());
          overlay.changed(binding);
        }
      }
    }
    for (LeaseStep step : steps) {
      // Another exchange of the same entry must find what one of a later entry would: nothing.
      if (step.holder != null && step.holder.leases().isEmpty()) {
        step.holder.forget();
      }
    }
    overlay.history().finishChange();
    return stale.getStaleLeasesCount() == 0 ? null : stale;
  }

  private static void addSpoken(Set<BindingRecord> spoken, ToldExchange told, LeaseStep step) {
    if (step.holder != null && isOf(told.client(), step.holder) && step.told.isExchange()) {
      spoken.add(step.holder);
    }
  }

  private BindingRecord put(
      ToldExchange told, LeaseStep step, Teller teller, LinkHint hint, ExchangePeriods periods) {
    ToldLease lease = step.told;
    BindingRecord target = step.target(told, overlay);
    LinkHint kept = hint;
    List<HoldingSource> holders = List.of(new HoldingSource(teller.source(), teller.generation()));
    BindingRecord holder = step.holder;
    if (step.held != null && holder != null) {
      kept = links.kept(step.held.hint(), hint);
      if (holder.client().equals(target.client())) {
        holders = marked(step.held.holders(), teller);
      }
    }
    boolean isNew = !target.leases().containsKey(lease.key());
    // A source whose clock is ahead grants from now, not for longer than it said.
    long from = Math.min(lease.granted(), now);
    times.granted = lease.granted();
    times.preferredEnd = DhcpTime.end(from, lease.preferred());
    times.validEnd = DhcpTime.end(from, lease.valid());
    times.cltt = told.cltt();
    times.since = told.cltt();
    LeaseRecord granted = LeaseRecord.told(lease, times, kept, teller, holders);
    if (!isNew && isRepeated(step.held, granted)) {
      mark(step, told.client(), teller);
      return target;
    }
    granted = periods.put(step, target.key(), granted);
    if (holder != null && !holder.key().equals(target.key())) {
      overlay.remove(holder, lease.key());
      holder.setLastChange(now);
    }
    overlay.put(target, granted, isNew);
    target.setLastChange(now);
    if (step.startsBinding) {
      takeOwn(target, told, periods);
    }
    return target;
  }

  // dhcpd repeats every lease when it rewrites its file. Subscribers must not get them all again.
  private boolean isRepeated(@Nullable LeaseRecord held, LeaseRecord granted) {
    return overlay.history().isStored() && held != null && held.hasSameContent(granted);
  }

  private boolean isRepeated(BindingRecord binding, ToldExchange told) {
    return overlay.history().isStored()
        && binding.cltt() == told.cltt()
        && binding.relayData().equals(told.relayData())
        && binding.options().equals(told.options())
        && (told.hardwareAddress().isEmpty()
            || binding.hardwareAddress().equals(told.hardwareAddress()));
  }

  private void end(ToldExchange told, LeaseStep step, Teller teller, ExchangePeriods periods) {
    LeaseKey key = step.told.key();
    Duid client = told.client();
    FormerBinding former = step.ended == null ? FormerBinding.NONE : step.ended.former();
    if (step.holder != null && step.held != null) {
      periods.end(step.holder, step.held, step.told);
      client = step.holder.client();
      former = FormerBinding.of(step.holder);
      overlay.remove(step.holder, key);
      step.holder.setLastChange(now);
    }
    overlay.bury(
        key,
        new Tombstone(client, told.cltt(), teller.feeder(), teller.sequence(), now, null, former));
  }

  /** A source that tells of a lease holds it, also where what it tells is not newer. */
  private void mark(LeaseStep step, @Nullable Duid client, Teller teller) {
    if (step.held == null
        || step.holder == null
        || !isOf(client, step.holder)
        || step.told.operation() == bindery.log.v1.Lease.Operation.END) {
      return;
    }
    List<HoldingSource> holders = marked(step.held.holders(), teller);
    if (!holders.equals(step.held.holders())) {
      overlay.put(step.holder, step.held.withHolders(holders), false);
    }
  }

  private static List<HoldingSource> marked(List<HoldingSource> holders, Teller teller) {
    List<HoldingSource> marked = new ArrayList<>(holders.size() + 1);
    HoldingSource self = new HoldingSource(teller.source(), teller.generation());
    boolean placed = false;
    for (HoldingSource holder : holders) {
      if (!placed && holder.source() >= self.source()) {
        marked.add(self);
        placed = true;
      }
      if (holder.source() != self.source()) {
        marked.add(holder);
      }
    }
    if (!placed) {
      marked.add(self);
    }
    return marked;
  }

  /**
   * What the newest exchange says of the client as a whole. A relayed one replaces relay data,
   * relay-IDs and remote-IDs; a direct one drops relay data and leaves the ids, which are those of
   * the most recent Relay-Forward (RFC 5460 5.3.3).
   */
  private void takeOwn(BindingRecord binding, ToldExchange told, ExchangePeriods periods) {
    if (told.relayed() && !binding.hasIds(told.relayIds(), told.remoteIds())) {
      periods.move(binding);
    } else if (isRepeated(binding, told)) {
      return;
    }
    binding.setCltt(told.cltt());
    binding.setRelayData(told.relayData());
    binding.setOptions(told.options());
    if (told.relayed()) {
      binding.relayIds().clear();
      binding.relayIds().addAll(told.relayIds());
      binding.remoteIds().clear();
      binding.remoteIds().addAll(told.remoteIds());
    }
    if (!told.hardwareAddress().isEmpty()) {
      binding.setHardwareAddress(told.hardwareAddress());
    }
    binding.setLastChange(now);
    overlay.changed(binding);
  }
}
