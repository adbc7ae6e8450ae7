package bindery.kea.ha;

import bindery.kea.KeaLease;
import bindery.kea.MalformedLeaseException;
import bindery.v1.Item;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Buffers the released or declined leases found on one HA server during a reconciliation, because
 * its partner may still hold them as active. After all servers have been read, they are sent as
 * updates with their own CLT, so the newest state wins in any order.
 *
 * <p>If the buffer overflows, the caller must read the servers again. Not thread-safe.
 */
final class EndedLeaseBuffer {
  private final int capacity;
  private final List<byte[]> encodedItems = new ArrayList<>();
  private boolean hasOverflowed;

  EndedLeaseBuffer(int capacity) {
    this.capacity = capacity;
  }

  void add(KeaLease lease) {
    Optional<Item> end = hasOverflowed ? Optional.empty() : toEndItem(lease);
    if (end.isPresent() && encodedItems.size() >= capacity) {
      hasOverflowed = true;
    } else {
      end.ifPresent(item -> encodedItems.add(item.toByteArray()));
    }
  }

  boolean hasOverflowed() {
    return hasOverflowed;
  }

  Iterable<Item> items() {
    return () -> encodedItems.stream().map(EndedLeaseBuffer::parse).iterator();
  }

  /**
   * Returns an item that only ends the lease; empty if the lease is held or its client is invalid.
   * It is also empty for a reclaimed lease, because the server's clock may be ahead. The sweep
   * removes that lease once no server holds it.
   */
  static Optional<Item> toEndItem(KeaLease lease) {
    if (lease.isHeld() || lease.isReclaimed()) {
      return Optional.empty();
    }
    try {
      return Optional.of(Item.newBuilder().setExchange(lease.toRemoval()).build());
    } catch (MalformedLeaseException e) {
      return Optional.empty(); // the lease is not held, so nothing is lost
    }
  }

  private static Item parse(byte[] bytes) {
    try {
      return Item.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("cannot parse a feed item that was buffered in memory", e);
    }
  }
}
