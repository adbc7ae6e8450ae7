package bindery.store.scan;

import bindery.log.v1.Feeder;
import bindery.log.v1.Source;
import bindery.model.DhcpTime;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RangeScan;
import bindery.store.row.AnswerClocks;
import bindery.store.row.BindingCodec;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.ColumnFamily;
import bindery.store.row.LeaseRecord;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Finds the feeders that wrote the stored leases of one source last. No index has them, so it scans
 * all bindings, in steps of {@value #STEP_BINDINGS}. Each step can use a newer snapshot, and the
 * result may then lack what was written since the first. Not thread-safe.
 */
public final class LeaseWriters {
  private static final int STEP_BINDINGS = 10_000;

  private final int source;
  private final Set<Integer> ofAnyLease = new HashSet<>();
  private final Set<Integer> ofLiveLease = new HashSet<>();
  private final Map<Integer, Arrival> arrivalsByGuest = new HashMap<>();
  private byte[] nextKey = new byte[0];
  private boolean isComplete;

  /** Compares a guest's grants with its arrival, which is in seconds since 2000. */
  private static final class Arrival {
    final long time;
    boolean hasEarlierGrant;
    int laterClients;

    Arrival(long time) {
      this.time = time;
    }
  }

  public LeaseWriters(Source source) {
    this.source = source.getId();
    for (Feeder feeder : source.getFeedersList()) {
      if (feeder.hasGuest()) {
        long since = DhcpTime.ofUnixSeconds(feeder.getGuest().getSince());
        arrivalsByGuest.put(feeder.getId(), new Arrival(since));
      }
    }
  }

  /** Reads the next bindings at cluster time {@code now}, in seconds since 2000. */
  public void step(PinnedSnapshot pinned, AnswerClocks clocks, long now) {
    try (RangeScan scan = RangeScan.scanAll(pinned, ColumnFamily.BINDING)) {
      boolean hasRow = nextKey.length == 0 ? scan.next() : scan.seek(nextKey);
      for (int count = 0; hasRow && count < STEP_BINDINGS; count++) {
        BindingKey key = BindingKey.parse(scan.copyKey(), 0);
        add(clocks.toClusterTime(BindingCodec.decode(key, scan.copyValue())), now);
        hasRow = scan.next();
      }
      isComplete = !hasRow;
      if (hasRow) {
        nextKey = scan.copyKey();
      }
    }
  }

  private void add(BindingRecord binding, long now) {
    boolean isCounted = false;
    for (LeaseRecord lease : binding.leases().values()) {
      if (lease.hasSource(source)) {
        ofAnyLease.add(lease.feeder());
        if (lease.isLive(now)) {
          ofLiveLease.add(lease.feeder());
        }
        Arrival arrival = arrivalsByGuest.get(lease.feeder());
        if (arrival != null && lease.granted() <= arrival.time) {
          arrival.hasEarlierGrant = true;
        } else if (arrival != null && !isCounted) {
          arrival.laterClients++;
          isCounted = true;
        }
      }
    }
  }

  public boolean isComplete() {
    return isComplete;
  }

  /** Returns the ids of the feeders found so far, with a live or an expired lease. */
  public Set<Integer> all() {
    return Collections.unmodifiableSet(ofAnyLease);
  }

  /**
   * Returns how many clients a guest has served since its arrival; 0 unless it also has a lease
   * from before.
   */
  public int clientsOfEstablishedGuest(int guest) {
    Arrival arrival = arrivalsByGuest.get(guest);
    return arrival != null && arrival.hasEarlierGrant ? arrival.laterClients : 0;
  }

  public boolean hasLiveLease(int feeder) {
    return ofLiveLease.contains(feeder);
  }
}
