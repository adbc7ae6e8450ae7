package bindery.cli.query;

import bindery.model.Bytes;
import bindery.model.DhcpTime;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.wire.ClientData;
import bindery.wire.LeaseOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Remembers the leases received by {@code query --follow} to classify each update as added, changed
 * or ended. Also finds the leases missing from a repeated full answer. Uses about 200 bytes per
 * lease, for at most {@value #LEASES_MAX} leases.
 */
final class LeaseChangeTracker {
  static final int LEASES_MAX = 1_000_000;

  enum ChangeType {
    /** The lease is new, or moved to another client. */
    ADDED("+"),
    CHANGED("~"),
    ENDED("-");

    private final String sign;

    ChangeType(String sign) {
      this.sign = sign;
    }

    String sign() {
      return sign;
    }
  }

  record Change(ChangeType type, Duid client, LeaseOption lease) {}

  // Expiry times are derived from remaining lifetimes in whole seconds, so they may be off by one.
  private static final long TOLERANCE_SECONDS = 1;

  private record TrackedLease(Duid client, long expiry, long generation) {}

  private final Map<LeaseKey, TrackedLease> leases = new HashMap<>();
  private long generation;

  void beginFullAnswer() {
    generation++;
  }

  /**
   * Applies a message and returns the resulting changes.
   *
   * @param baseTime the reference for lifetimes, in seconds since 2000; empty if not sent
   * @throws IllegalArgumentException if the lease limit is exceeded
   */
  List<Change> apply(OptionalLong baseTime, ClientData data) {
    List<Change> changes = new ArrayList<>();
    for (LeaseOption lease : data.leases()) {
      TrackedLease tracked = leases.get(lease.key());
      TrackedLease previous =
          tracked != null && tracked.client().equals(data.client()) ? tracked : null;
      if (lease.validLifetime() > 0) {
        long expiry = DhcpTime.end(baseTime.orElse(0), lease.validLifetime());
        leases.put(lease.key(), new TrackedLease(data.client(), expiry, generation));
        if (previous == null) {
          changes.add(new Change(ChangeType.ADDED, data.client(), lease));
        } else if (Math.abs(expiry - previous.expiry()) > TOLERANCE_SECONDS) {
          changes.add(new Change(ChangeType.CHANGED, data.client(), lease));
        }
      } else if (previous != null) {
        leases.remove(lease.key());
        changes.add(new Change(ChangeType.ENDED, data.client(), lease));
      }
    }
    if (leases.size() > LEASES_MAX) {
      throw new IllegalArgumentException(
          "--follow cannot track more than "
              + LEASES_MAX
              + " leases (expected a narrower query, such as by relay or with --link)");
    }
    return changes;
  }

  /** Marks the end of a full answer; removes and returns the leases that it omitted. */
  List<Change> endFullAnswer() {
    List<Change> removed = new ArrayList<>();
    leases
        .entrySet()
        .removeIf(
            entry -> {
              boolean isMissing = entry.getValue().generation() < generation;
              if (isMissing) {
                LeaseOption ended = new LeaseOption(entry.getKey(), 0, 0, Bytes.EMPTY);
                removed.add(new Change(ChangeType.ENDED, entry.getValue().client(), ended));
              }
              return isMissing;
            });
    return removed;
  }
}
