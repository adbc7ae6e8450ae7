package bindery.store.apply.lease;

import bindery.log.v1.Conflict;
import bindery.log.v1.ItemResult;
import bindery.log.v1.Lease.Operation;
import bindery.model.DhcpTime;
import bindery.model.LeaseKey;
import bindery.store.history.ClientLine;
import bindery.store.model.ItemOrigin;
import bindery.store.model.RejectedItemException;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.DecodedExchange;
import bindery.store.row.DecodedExchange.DecodedLease;
import bindery.store.row.LeaseOwnerRow;
import bindery.store.row.LeaseRecord;
import bindery.store.row.Tombstone;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reports the stored leases that one exchange puts in doubt, and applies the feeder's corrections
 * of them, from level 8 on. A correction is a compare-and-set: it wins with any CLT, but only over
 * the {@link LeaseVersion} that the feeder knew before it asked its server.
 *
 * <p>A feeder cannot ask another source's server, so that source's leases and ends are neither
 * reported nor corrected. {@link CurrentStateRule} counts them.
 */
final class CorrectionRule {
  // Kea's release keeps the CLT. One that arrives this soon may have been overtaken by a new grant.
  private static final long REORDER_SECONDS = 30;
  private static final long CLOCK_ERROR_SECONDS = 5;

  // These bound the work for a client with thousands of leases. A resync still compares each one.
  private static final int PREDECESSORS_MAX = 8;
  private static final int SUCCESSORS_MAX = 4;
  private static final int GRANTS_MAX = 16;
  private static final int LINES_MAX = 16;

  private final Overlay overlay;
  private final DecodedExchange exchange;
  private final CurrentStateRule current;
  private final ExchangeSizeCheck sizeCheck;
  private final ItemOrigin origin;
  private final long now;
  private final long slowerNow;
  private final List<LeaseDecision> doubted = new ArrayList<>();

  CorrectionRule(
      Overlay overlay,
      DecodedExchange exchange,
      ConflictResolver resolver,
      CurrentStateRule current,
      ExchangeSizeCheck sizeCheck) {
    this.sizeCheck = sizeCheck;
    this.overlay = overlay;
    this.exchange = exchange;
    this.current = current;
    origin = resolver.origin();
    now = resolver.now();
    slowerNow = resolver.slowerNow();
  }

  /**
   * Decides the corrections and notes the doubts. Call it after the other rules, before any change.
   */
  void check(List<LeaseDecision> decisions) throws RejectedItemException {
    if (!overlay.rules().acceptsCorrections()) {
      return;
    }
    for (LeaseDecision decision : decisions) {
      DecodedLease update = decision.update;
      boolean isPut = update.operation() == Operation.PUT;
      decision.isCorrection =
          update.expectedVersion().isPresent()
              && (isPut || (update.operation() == Operation.END && decision.existing != null));
      if (!decision.isCorrection
          && !(exchange.reportsConflicts() && (!decision.applies || mayBeOutOfOrder(decision)))) {
        continue;
      }
      if (isPut
          && decision.existing == null
          && exchange.hasOneLeasePerAddress()
          && update.key().kind() == LeaseKey.Kind.PREFIX) {
        decision.replaced =
            ReplacedPrefixFinder.otherLengths(update.key(), origin.source(), overlay, sizeCheck);
      }
      boolean isCorrectable = differs(decision) && current.isFromThisSource(decision);
      if (decision.isCorrection) {
        // If the put is the newest anyway, history knows its time.
        decision.overrules |= !decision.applies || !isPut;
        decision.applies =
            isCorrectable
                && update.expectedVersion().getAsLong()
                    == LeaseVersion.of(decision.rivals(), decision.tombstone);
      }
      if (isCorrectable && !(decision.isCorrection && decision.applies)) {
        doubted.add(decision);
      }
    }
  }

  /** Returns true if the update wins although the stored state may be the later one. */
  private boolean mayBeOutOfOrder(LeaseDecision decision) {
    long storedCltt = storedCltt(decision.existing, decision.tombstone);
    long age = now + origin.state().clockAhead() - exchange.cltt();
    if (exchange.copy()) {
      // The clock was set back, so a renewal since the copy was read has an older CLT.
      return storedCltt > 0 && age < -CLOCK_ERROR_SECONDS;
    }
    return exchange.cltt() < storedCltt
        || (exchange.cltt() == storedCltt
            && (decision.update.operation() == Operation.PUT || age <= REORDER_SECONDS));
  }

  private static long storedCltt(@Nullable LeaseRecord lease, @Nullable Tombstone tombstone) {
    return lease != null ? lease.cltt() : tombstone != null ? tombstone.cltt() : 0;
  }

  private boolean differs(LeaseDecision decision) {
    if (CurrentStateRule.differsUntil(decision, exchange) > slowerNow) {
      return true;
    }
    DecodedLease update = decision.update;
    LeaseRecord stored = decision.existing;
    BindingRecord holder = decision.holder;
    return update.operation() == Operation.PUT
        && stored != null
        && holder != null
        && stored.isLive(slowerNow)
        && (stored.iaid() != update.iaid()
            || !stored.hostname().equals(update.hostname())
            || (exchange.relayed()
                && !holder.hasRelaysOf(exchange)
                && !ClientLine.of(holder).isSamePath(ClientLine.of(exchange))));
  }

  /**
   * Adds the conflicts to the result of the applied exchange. A lease against which a put has lost
   * is marked, so that no sweep removes it while the feeder asks its server.
   */
  ItemResult.@Nullable Builder addConflicts(
      ItemResult.@Nullable Builder result,
      List<LeaseDecision> decisions,
      ExchangeApplier.Marker marker) {
    if (!exchange.reportsConflicts() || !overlay.rules().acceptsCorrections()) {
      return result;
    }
    Map<LeaseKey, Conflict> conflicts = new LinkedHashMap<>();
    for (LeaseDecision decision : doubted) {
      if (!decision.applies && decision.update.operation() == Operation.PUT) {
        decision.rivals().stream()
            .filter(lease -> lease.isLive(now) && ownerOf(lease.key()) != null)
            .forEach(lease -> marker.mark(origin, lease.key()));
      }
      List<LeaseRecord> successors =
          conflicts.size() < GRANTS_MAX ? successorsOf(decision) : List.of();
      conflicts.put(
          decision.update.key(),
          conflict(
              decision.update.key(), decision.applies ? List.of() : decision.replaced, successors));
    }
    for (LeaseDecision decision : decisions.subList(0, Math.min(GRANTS_MAX, decisions.size()))) {
      // A correction that only confirms a lease must not raise its conflict again.
      if (decision.update.operation() == Operation.PUT
          && (decision.applies || decision.update.expectedVersion().orElse(0) == 0)) {
        addPredecessors(decision, conflicts);
      }
    }
    if (conflicts.isEmpty()) {
      return result;
    }
    return (result == null
            ? ItemResult.newBuilder().setOutcome(ItemResult.Outcome.ACCEPTED)
            : result)
        .addAllConflicts(conflicts.values());
  }

  private @Nullable BindingKey ownerOf(LeaseKey lease) {
    LeaseOwnerRow row = overlay.lease(lease);
    return row == null ? null : row.owner();
  }

  private void addPredecessors(LeaseDecision put, Map<LeaseKey, Conflict> conflicts) {
    BindingRecord binding = put.applies ? put.target : put.holder;
    if (binding == null
        || !binding.client().equals(exchange.client())
        || binding.key().isRegistered()) {
      return;
    }
    BindingKey own = binding.key();
    LeaseKey key = put.update.key();
    // Finding all lines needs an index scan. A live grant and the usual copy search only the
    // bindings that they read anyway.
    boolean searchesAllLines =
        put.isCorrection
            || (exchange.copy()
                && (!own.isPrimary() || (put.applies && !binding.equals(put.holder))));
    List<BindingKey> usual = own.isPrimary() ? List.of(own) : List.of(own, own.primary());
    List<LeaseRecord> leases =
        newestFirst(
            searchesAllLines ? allLines(own.primary()) : usual, key.kind(), put.update.iaid());
    for (int i = 1; i < leases.size(); i++) {
      LeaseRecord older = leases.get(i);
      if (older.cltt() < leases.get(0).cltt()
          && (conflicts.size() < PREDECESSORS_MAX || older.key().equals(key))) {
        conflicts.putIfAbsent(older.key(), conflict(older.key(), List.of(), leases.subList(0, i)));
      }
    }
  }

  private List<BindingKey> allLines(BindingKey primary) {
    return overlay.linesOf(primary).stream()
        .filter(key -> overlay.isLoaded(key) || sizeCheck.hasRoom())
        .filter(key -> !overlay.binding(key).leases().isEmpty())
        .limit(LINES_MAX)
        .toList();
  }

  private List<LeaseRecord> successorsOf(LeaseDecision decision) {
    LeaseKey key = decision.update.key();
    BindingKey primary;
    int iaid;
    if (decision.update.operation() == Operation.PUT) {
      primary = new BindingKey(decision.link, Objects.requireNonNull(exchange.client()));
      iaid = decision.update.iaid();
    } else {
      primary = Objects.requireNonNull(decision.holder).key().primary();
      iaid = Objects.requireNonNull(decision.existing).iaid();
    }
    return newestFirst(allLines(primary), key.kind(), iaid).stream()
        .filter(lease -> !lease.key().equals(key))
        .toList();
  }

  private List<LeaseRecord> newestFirst(List<BindingKey> bindings, LeaseKey.Kind kind, int iaid) {
    List<LeaseRecord> found = new ArrayList<>(2);
    for (BindingKey binding : bindings) {
      for (LeaseRecord lease : overlay.binding(binding).leases().values()) {
        if (lease.key().kind() == kind
            && lease.iaid() == iaid
            && lease.onlySource() == origin.source()
            && lease.isLive(slowerNow)) {
          found.add(lease);
        }
      }
    }
    found.sort((one, other) -> Long.compare(other.cltt(), one.cltt()));
    return found;
  }

  private Conflict conflict(
      LeaseKey key, List<LeaseDecision.Replaced> otherLengths, List<LeaseRecord> successors) {
    LeaseOwnerRow row = overlay.lease(key);
    BindingKey owner = ownerOf(key);
    Tombstone tombstone = row == null ? null : row.tombstone();
    List<LeaseRecord> stored =
        owner == null
            ? otherLengths.stream().map(LeaseDecision.Replaced::lease).toList()
            : List.of(overlay.binding(owner).indexedLease(key));
    long cltt = storedCltt(stored.isEmpty() ? null : stored.get(0), tombstone);
    return Conflict.newBuilder()
        .setKind(key.kind().code())
        .setAddress(addressOf(key))
        .setPrefixLength(key.prefix().length())
        .setVersion(LeaseVersion.of(stored, tombstone))
        .setClient(
            owner == null
                ? ByteString.EMPTY
                : ByteString.copyFrom(owner.client().octets().toArray()))
        .setCltt(cltt == 0 ? 0 : DhcpTime.toUnixSeconds(cltt))
        .addAllSuccessors(
            successors.stream().limit(SUCCESSORS_MAX).map(lease -> addressOf(lease.key())).toList())
        .build();
  }

  private static ByteString addressOf(LeaseKey key) {
    return ByteString.copyFrom(key.prefix().address().toArray());
  }
}
