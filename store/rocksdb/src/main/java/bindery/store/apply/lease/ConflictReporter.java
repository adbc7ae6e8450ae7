package bindery.store.apply.lease;

import bindery.log.v1.Conflict;
import bindery.log.v1.Lease.Operation;
import bindery.model.DhcpTime;
import bindery.model.LeaseKey;
import bindery.store.model.ItemOrigin;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.DecodedExchange;
import bindery.store.row.LeaseRecord;
import bindery.store.row.LeaseRow;
import bindery.store.row.Tombstone;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reports the stored leases that may be wrong because one exchange conflicts with them, so that the
 * feeder can ask its server and send a correction.
 *
 * <p>A feeder cannot ask another source's server, so that source's leases and ends are not
 * reported. {@link CurrentStateRule} counts them.
 */
final class ConflictReporter {
  // Kea's release keeps the CLT. One that arrives this soon may have been overtaken by a new grant.
  private static final long REORDER_SECONDS = 30;
  private static final long CLOCK_ERROR_SECONDS = 5;

  // These bound the work for a client with thousands of leases. A resync still compares each one.
  private static final int PREDECESSORS_MAX = 8;
  private static final int SUCCESSORS_MAX = 4;
  private static final int GRANTS_MAX = 16;

  private final Overlay overlay;
  private final DecodedExchange exchange;
  private final SiblingLeaseFinder siblings;
  private final ItemOrigin origin;
  private final long now;
  private final List<LeaseDecision> decisions;
  private final List<LeaseDecision> doubted = new ArrayList<>();

  /** Compares the updates with the stored leases, so create it before any change. */
  ConflictReporter(
      Overlay overlay,
      LeaseArbiter arbiter,
      SiblingLeaseFinder siblings,
      List<LeaseDecision> decisions) {
    this.overlay = overlay;
    this.siblings = siblings;
    this.decisions = decisions;
    exchange = arbiter.exchange();
    origin = arbiter.order().origin();
    now = arbiter.order().now();
    for (LeaseDecision decision : decisions) {
      if (isInDoubt(decision) && arbiter.isCorrectable(decision.candidate())) {
        doubted.add(decision);
      }
    }
  }

  private boolean isInDoubt(LeaseDecision decision) {
    return switch (decision.verdict()) {
      case CORRECTION, NEWEST_CORRECTION, SUPERSEDED, REFUSED_GUEST, OLDER_THAN_UNSEEN -> false;
      case NEWEST, CURRENT_STATE, OWNER_FIRST -> mayBeOutOfOrder(decision);
      case REFUSED_CORRECTION, EARLY_EXPIRY, STALE -> true;
    };
  }

  /** Returns true if an update that has won may really be older than the state that it replaces. */
  private boolean mayBeOutOfOrder(LeaseDecision decision) {
    long storedCltt = storedCltt(decision.existing(), decision.tombstone());
    long age = now + origin.state().clockAhead() - exchange.cltt();
    if (exchange.copy()) {
      // A CLT in the future shows that the server's clock was set back. A renewal that came after
      // this copy was read can then have an older CLT.
      return storedCltt > 0 && age < -CLOCK_ERROR_SECONDS;
    }
    return exchange.cltt() < storedCltt
        || (exchange.cltt() == storedCltt
            && (decision.update().operation() == Operation.PUT || age <= REORDER_SECONDS));
  }

  private static long storedCltt(@Nullable LeaseRecord lease, @Nullable Tombstone tombstone) {
    return lease != null ? lease.cltt() : tombstone != null ? tombstone.cltt() : 0;
  }

  /**
   * Returns the conflicts of the applied exchange. A lease against which a put has lost is marked,
   * so that no sweep removes it while the feeder asks its server.
   */
  List<Conflict> report(ExchangeApplier.Marker marker) {
    Map<LeaseKey, Conflict> conflicts = new LinkedHashMap<>();
    for (LeaseDecision decision : doubted) {
      if (!decision.applies() && decision.update().operation() == Operation.PUT) {
        decision.candidate().rivals().stream()
            .filter(lease -> lease.isLive(now) && bindingOf(lease.key()) != null)
            .forEach(
                lease -> {
                  overlay.history().onReported(lease);
                  marker.mark(origin, lease.key());
                });
      }
      List<LeaseRecord> successors =
          conflicts.size() < GRANTS_MAX ? siblings.othersOf(decision) : List.of();
      conflicts.put(
          decision.update().key(),
          conflict(
              decision.update().key(),
              decision.applies() ? List.of() : decision.otherLengths(),
              successors));
    }
    for (LeaseDecision decision : decisions.subList(0, Math.min(GRANTS_MAX, decisions.size()))) {
      // Skip a correction that was not applied, such as one that only confirms the stored lease. It
      // would raise the conflict that it answers again.
      if (decision.update().operation() == Operation.PUT
          && (decision.applies() || decision.update().expectedVersion().orElse(0) == 0)) {
        addPredecessors(decision, conflicts);
      }
    }
    return List.copyOf(conflicts.values());
  }

  private @Nullable BindingKey bindingOf(LeaseKey lease) {
    LeaseRow row = overlay.lease(lease);
    return row == null ? null : row.binding();
  }

  private void addPredecessors(LeaseDecision put, Map<LeaseKey, Conflict> conflicts) {
    BindingRecord binding = put.applies() ? put.target() : put.binding();
    if (binding == null
        || !binding.client().equals(exchange.client())
        || binding.key().isRegistered()) {
      return;
    }
    BindingKey own = binding.key();
    LeaseKey key = put.update().key();
    // Finding the client's bindings on all lines needs an index scan. Real-time updates and most
    // copies
    // avoid it, and search only the lease's binding and the primary one, which are read anyway.
    boolean searchesAllLines =
        put.verdict().isCorrection()
            || (exchange.copy()
                && (!own.isPrimary() || (put.applies() && !binding.equals(put.binding()))));
    List<BindingKey> usual = own.isPrimary() ? List.of(own) : List.of(own, own.primary());
    List<LeaseRecord> leases =
        siblings.newestFirst(
            searchesAllLines ? siblings.allLines(own.primary()) : usual,
            key.kind(),
            put.update().iaid());
    for (int i = 1; i < leases.size(); i++) {
      LeaseRecord older = leases.get(i);
      if (older.cltt() < leases.get(0).cltt()
          && (conflicts.size() < PREDECESSORS_MAX || older.key().equals(key))) {
        conflicts.putIfAbsent(older.key(), conflict(older.key(), List.of(), leases.subList(0, i)));
      }
    }
  }

  private Conflict conflict(
      LeaseKey key, List<LeaseCandidate.OtherLength> otherLengths, List<LeaseRecord> successors) {
    LeaseRow row = overlay.lease(key);
    BindingKey bindingKey = bindingOf(key);
    Tombstone tombstone = row == null ? null : row.tombstone();
    List<LeaseRecord> stored =
        bindingKey == null
            ? otherLengths.stream().map(LeaseCandidate.OtherLength::lease).toList()
            : List.of(overlay.binding(bindingKey).indexedLease(key));
    long cltt = storedCltt(stored.isEmpty() ? null : stored.get(0), tombstone);
    return Conflict.newBuilder()
        .setKind(key.kind().code())
        .setAddress(addressOf(key))
        .setPrefixLength(key.prefix().length())
        .setVersion(LeaseVersion.of(stored, tombstone))
        .setClient(
            bindingKey == null
                ? ByteString.EMPTY
                : ByteString.copyFrom(bindingKey.client().octets().toArray()))
        .setCltt(cltt == 0 ? 0 : DhcpTime.toUnixSeconds(cltt))
        .addAllSuccessors(
            successors.stream().limit(SUCCESSORS_MAX).map(lease -> addressOf(lease.key())).toList())
        .build();
  }

  private static ByteString addressOf(LeaseKey key) {
    return ByteString.copyFrom(key.prefix().address().toArray());
  }
}
