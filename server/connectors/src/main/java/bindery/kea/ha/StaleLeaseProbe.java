package bindery.kea.ha;

import bindery.base.DurableFiles;
import bindery.model.LeaseKey;
import bindery.v1.Exchange;
import bindery.v1.Item;
import bindery.v1.LeaseUpdate;
import bindery.v1.LeaseUpdate.Operation;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds leases that Kea holds but the cluster ignores as stale, because an earlier run fed newer
 * data that {@link LeaseRollbackDetector} no longer remembers. The result of a copy reveals only a
 * later grant, and only from level 7 on. Otherwise it equals that of an already stored lease.
 *
 * <p>Each copy is therefore followed by a SEEN with the same CLT. The cluster accepts it if the
 * client holds the lease and has no newer exchange. A client with several leases may have one, so a
 * stale SEEN is repeated with the client's newest exchange. If that is stale too, the lease is
 * passed to {@link LeaseRollbackDetector}, which has it rechecked.
 *
 * <p>The first SEEN is skipped if a server's clock is ahead: a future CLT outranks nothing, so the
 * cluster would take an older exchange as the client's newest.
 *
 * <p>Each server is probed once, when it is first read; a file lists the probed URLs, one per line.
 * Leases beyond the capacity are left to the next reconciliation. Thread-safe.
 */
final class StaleLeaseProbe {
  private static final Logger LOG = LoggerFactory.getLogger(StaleLeaseProbe.class);

  // Margin for the time since the server's clock was last polled.
  private static final long POLL_MARGIN_SECONDS = 15;

  private final Path file;
  private final int capacity;

  @GuardedBy("this") private final Set<String> probedServers = new TreeSet<>();

  // The client of each suspect lease, and the newest exchange of each such client (CLT 0 until
  // known).
  @GuardedBy("this") private final Map<LeaseKey, ByteString> suspects = new LinkedHashMap<>();

  @GuardedBy("this") private final Map<ByteString, Exchange> newestByClient = new HashMap<>();

  @GuardedBy("this") private boolean hasOverflowed;

  // The time until which the cluster may hold CLTs that lie in the future.
  @GuardedBy("this") private long aheadUntil;

  @GuardedBy("this") private boolean isClockAhead;

  /** Loads an earlier run's file, if readable. The capacity is in leases per reconciliation. */
  StaleLeaseProbe(Path directory, int capacity) {
    this.capacity = capacity;
    file = directory.resolve("looked-into");
    if (Files.exists(file)) {
      try {
        probedServers.addAll(Files.readAllLines(file, StandardCharsets.UTF_8));
      } catch (IOException e) {
        LOG.warn(
            "event=kea_alone_unreadable cannot read {}: {}; ignoring this list of Kea"
                + " servers that were already checked for leases older than the cluster's, so"
                + " the next reconciliation repeats that check; no leases are lost",
            file,
            e.toString());
      }
    }
  }

  /** Starts a reconciliation at a time in Unix seconds, with a server's clock that far ahead. */
  synchronized void begin(long aheadSeconds, long now) {
    aheadUntil = aheadSeconds > 0 ? now + aheadSeconds + POLL_MARGIN_SECONDS : aheadUntil;
    isClockAhead = now < aheadUntil;
    suspects.clear();
    newestByClient.clear();
    hasOverflowed = false;
  }

  synchronized boolean needsProbe(KeaServer kea) {
    return !probedServers.contains(kea.uri().toString());
  }

  /** Returns whether to skip the first SEEN and treat every lease as suspect. */
  synchronized boolean isClockAhead() {
    return isClockAhead;
  }

  /** Returns a SEEN item for the lease, with the CLT of the exchange. */
  static Item seenItem(Exchange exchange, LeaseKey key) {
    LeaseUpdate.Builder lease =
        LeaseRollbackDetector.toLeaseUpdate(key).setOperation(Operation.SEEN);
    return Item.newBuilder()
        .setExchange(exchange.toBuilder().setCopy(false).clearLeases().addLeases(lease))
        .build();
  }

  /** Records a lease whose copy lost to a later grant, or whose first SEEN was stale or skipped. */
  synchronized void addSuspect(LeaseKey key, ByteString client) {
    if (suspects.size() < capacity) {
      suspects.put(key, client);
      newestByClient.put(client, Exchange.getDefaultInstance());
    } else {
      hasOverflowed = true;
    }
  }

  /** Returns whether the caller must reread all leases and pass each to {@link #recordActive}. */
  synchronized boolean hasSuspects() {
    return !suspects.isEmpty();
  }

  synchronized void recordActive(Exchange held) {
    newestByClient.computeIfPresent(
        held.getClient(),
        (client, previous) -> held.getCltt() > previous.getCltt() ? held : previous);
  }

  synchronized Map<LeaseKey, Item> secondProbes() {
    Map<LeaseKey, Item> items = new LinkedHashMap<>();
    suspects.forEach(
        (key, client) -> {
          Exchange exchange = newestByClient.getOrDefault(client, Exchange.getDefaultInstance());
          if (exchange.getCltt() > 0) {
            items.put(key, seenItem(exchange, key));
          }
        });
    return items;
  }

  /** Marks the servers as probed after a complete reconciliation that fit the capacity. */
  synchronized void end(Collection<KeaServer> servers) {
    boolean isChanged = false;
    for (KeaServer kea : servers) {
      isChanged |= !hasOverflowed && probedServers.add(kea.uri().toString());
    }
    if (isChanged) {
      try {
        DurableFiles.write(file, String.join("\n", probedServers) + "\n");
      } catch (IOException e) {
        LOG.warn(
            "event=kea_alone_unwritten cannot write {}: {}; this file lists the Kea"
                + " servers that were already checked for leases older than the cluster's; no"
                + " leases are lost, but a restart repeats that check; check its directory's"
                + " space and permissions",
            file,
            e.toString());
      }
    }
  }
}
