package bindery.simulator.judge;

import bindery.simulator.kea.KeaModel;
import bindery.simulator.kea.Lease;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Records the truth of a day: each Reply, each Release, and whether a feeder could read them. */
public final class Promises {
  private final Map<Integer, List<Promise>> byPrefix = new TreeMap<>();
  // For each of Kea's rows, what to record once a feeder can read it.
  private final Map<Lease, List<Runnable>> unread = new HashMap<>();

  /** Records a Reply with a prefix that the client did not use. */
  public Promise begin(Lease lease, KeaModel server, int port, boolean isCustomer, int now) {
    Promise promise = new Promise(lease, server, isCustomer, now);
    byPrefix.computeIfAbsent(lease.prefix(), unused -> new ArrayList<>()).add(promise);
    extend(promise, lease, server, port, now);
    return promise;
  }

  /** Records a Reply that extends a promise. */
  public void extend(Promise promise, Lease lease, KeaModel server, int port, int now) {
    int until = now + (int) lease.valid();
    promise.usedUntil = until;
    promise.validUntil = until;
    promise.lease = lease;
    promise.server = server;
    promise.port = port;
    promise.isLastReplyReadable = false;
    whenReadable(
        lease,
        () -> {
          promise.isLastReplyReadable |= promise.lease.equals(lease);
          promise.markReadable(now, until);
        });
  }

  /** Records a Release for which a server has written this row. */
  public void release(Lease row, int now) {
    for (Promise promise : of(row.prefix())) {
      if (promise.client == row.client() && promise.validUntil > now) {
        promise.release(now);
        whenReadable(row, () -> promise.isEndReadable = true);
      }
    }
  }

  private void whenReadable(Lease row, Runnable record) {
    unread.computeIfAbsent(row, unused -> new ArrayList<>()).add(record);
  }

  /** Records that a running feeder has had the chance to send this row to the cluster. */
  public void markReadable(Lease row) {
    Objects.requireNonNullElse(unread.remove(row), List.<Runnable>of()).forEach(Runnable::run);
  }

  Set<Integer> prefixes() {
    return byPrefix.keySet();
  }

  List<Promise> of(int prefix) {
    return byPrefix.getOrDefault(prefix, List.of());
  }

  /** Returns the promise under which a client may hold a prefix, within one sample of tolerance. */
  Optional<Promise> find(int prefix, int client, int time) {
    for (Promise promise : of(prefix)) {
      if (promise.client == client
          && promise.since - Judge.SAMPLE_SECONDS <= time
          && time <= promise.validUntil + Judge.SAMPLE_SECONDS) {
        return Optional.of(promise);
      }
    }
    return Optional.empty();
  }
}
