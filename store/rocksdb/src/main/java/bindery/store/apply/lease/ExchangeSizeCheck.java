package bindery.store.apply.lease;

import bindery.log.v1.Lease.Operation;
import bindery.store.model.EntryLimits;
import bindery.store.model.RejectedItemException;
import bindery.store.row.BindingRecord;
import bindery.store.row.DecodedExchange;
import bindery.store.row.DecodedExchange.DecodedLease;
import bindery.store.row.LeaseRecord;
import bindery.v1.RejectReason;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Rejects an exchange that would exceed the size limits in {@link EntryLimits}. The limits exist
 * because a binding is stored as one row plus its copies, and all bindings that an exchange touches
 * go into one write.
 */
final class ExchangeSizeCheck {
  private final Overlay overlay;
  private final EntryLimits limits;
  private final int source;
  private final long initialBytes;
  private long largestBytes;

  /** Creates the check for one exchange. Call this before looking up any of its leases. */
  ExchangeSizeCheck(Overlay overlay, int source) {
    this.overlay = overlay;
    this.source = source;
    limits = overlay.limits();
    initialBytes = overlay.bytes();
  }

  private static final class Growth {
    boolean isPut;
    int leases;
    long bytes;
  }

  /**
   * Checks the bindings loaded so far, to stop before more are loaded. The largest may have any
   * size.
   *
   * @param last the binding that was looked up last; null if that lease has no binding
   */
  void checkLoaded(@Nullable BindingRecord last) throws RejectedItemException {
    if (last != null) {
      largestBytes = Math.max(largestBytes, last.rowBytes());
      checkTotal(loadedBytes());
    }
  }

  /** Returns whether an optional search may load another binding. */
  boolean hasRoom() {
    return loadedBytes() <= limits.exchangeBytes();
  }

  private long loadedBytes() {
    return overlay.bytes() - initialBytes - largestBytes;
  }

  void check(DecodedExchange exchange, BindingRecord binding) throws RejectedItemException {
    Growth attributesOnly = new Growth();
    attributesOnly.isPut = true;
    var unused = checkBinding(exchange, binding, attributesOnly);
  }

  /**
   * Checks the planned changes before they are made. Ending a lease is never rejected for size,
   * unless the exchange touches too many bindings.
   */
  void check(DecodedExchange exchange, List<LeaseDecision> decisions) throws RejectedItemException {
    Map<BindingRecord, Growth> touched = new LinkedHashMap<>();
    for (LeaseDecision decision : decisions) {
      if (decision.binding() != null) {
        Growth growth = touched.computeIfAbsent(decision.binding(), key -> new Growth());
        boolean isMarked =
            !decision.applies() && decision.binding().client().equals(exchange.client());
        if (decision.existing() != null
            && isMarked
            && decision.update().operation() != Operation.END) {
          growth.bytes += LeaseRecord.SOURCE_BYTES * newSources(decision.existing());
        }
      }
      BindingRecord target = decision.target();
      if (target != null) {
        addGrowth(decision, exchange, target, touched.computeIfAbsent(target, key -> new Growth()));
      }
    }
    long total = 0;
    long largest = 0;
    for (Map.Entry<BindingRecord, Growth> binding : touched.entrySet()) {
      long bytes = checkBinding(exchange, binding.getKey(), binding.getValue());
      total += bytes;
      largest = Math.max(largest, bytes);
    }
    checkTotal(total - largest);
  }

  private int newSources(LeaseRecord existing) {
    return existing.hasSource(source) ? 0 : 1;
  }

  private void addGrowth(
      LeaseDecision decision, DecodedExchange exchange, BindingRecord target, Growth growth) {
    DecodedLease lease = decision.update();
    LeaseRecord existing = target.leases().get(lease.key());
    int sources =
        decision.existing() == null
            ? 1
            : decision.existing().sources().size() + newSources(decision.existing());
    long bytes =
        LeaseRecord.maxEncodedSize(
            lease.options(), lease.description(), exchange.linkName(), sources);
    growth.isPut = true;
    growth.leases += existing == null ? 1 : 0;
    growth.bytes += Math.max(0, bytes - (existing == null ? 0 : existing.maxEncodedSize()));
  }

  /** Returns an upper bound for the size of all rows of the binding after the change. */
  private long checkBinding(DecodedExchange exchange, BindingRecord binding, Growth growth)
      throws RejectedItemException {
    if (growth.leases > 0 && binding.leases().size() + growth.leases > BindingRecord.LEASES_MAX) {
      throw new RejectedItemException(
          RejectReason.TOO_MANY_LEASES,
          "the binding of %s would have too many leases (expected at most %s)"
              .formatted(binding.key(), BindingRecord.LEASES_MAX));
    }
    long before = binding.rowBytes();
    long bytes =
        growth.isPut
            ? projectedBytes(exchange, binding, growth.bytes)
            : BindingRecord.rowBytes(
                binding.attributeBytes() + binding.leaseBytes() + growth.bytes,
                binding.relayIds().size());
    if (bytes > limits.bindingBytes() && bytes > before) {
      throw new RejectedItemException(
          RejectReason.TOO_LARGE,
          String.format(
              "the binding of %s would use %s bytes in the store, including one copy per relay-ID"
                  + " (expected at most %s); send fewer leases, options or relay-IDs",
              binding.key(), bytes, limits.bindingBytes()));
    }
    return bytes;
  }

  private static long projectedBytes(DecodedExchange exchange, BindingRecord binding, long growth) {
    long attributeBytes = Math.max(binding.attributeBytes(), exchange.attributeBytes());
    int relayIds = Math.max(binding.relayIds().size(), exchange.relayIds().size());
    return BindingRecord.rowBytes(attributeBytes + binding.leaseBytes() + growth, relayIds);
  }

  boolean attributesFit(DecodedExchange exchange, BindingRecord binding) {
    long bytes = projectedBytes(exchange, binding, 0);
    return bytes <= limits.bindingBytes() || bytes <= binding.rowBytes();
  }

  boolean mergeFits(DecodedExchange exchange, BindingRecord to, BindingRecord from) {
    return to.leases().size() + from.leases().size() <= BindingRecord.LEASES_MAX
        && projectedBytes(exchange, from, to.leaseBytes()) <= limits.bindingBytes();
  }

  private void checkTotal(long bytes) throws RejectedItemException {
    if (bytes > limits.exchangeBytes()) {
      throw new RejectedItemException(
          RejectReason.TOO_LARGE,
          "the exchange touches too much data: the bindings that hold its leases use "
              + bytes
              + " bytes in the store, not counting the largest (expected at most "
              + limits.exchangeBytes()
              + "); send fewer leases per exchange");
    }
  }
}
