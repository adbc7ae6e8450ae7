package bindery.store.scan;

import bindery.model.Duid;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RangeScan;
import bindery.store.row.AnswerClocks;
import bindery.store.row.BindingCodec;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.ColumnFamily;
import bindery.store.row.KeyRange;
import bindery.store.row.Keys;
import bindery.store.row.LeaseRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reads the last grants of a sample of each source's clients. Each source has its own {@link
 * BindingSample} from its own links, so a small site is sampled however large the others are.
 *
 * <p>Only a client's newest lease counts, on whichever link, because a client that has moved no
 * longer renews the old one. If that lease is another source's, the client has moved to that
 * server. Its old source gets that grant too, which explains why no renewal arrives there.
 */
public final class LastGrantSampler {
  // The sources share the size of one sample, but each gets at least this many bindings.
  private static final int BINDINGS_MIN = 1_000;

  // A DUID with more bindings is shared by many devices, and says nothing about one of them.
  private static final int BINDINGS_PER_CLIENT_MAX = 32;

  private final PinnedSnapshot pinned;
  private final AnswerClocks clocks;
  private final Map<Integer, List<Integer>> linksBySource;

  /** Takes the ids of the links on which each source has held a lease, by source id. */
  public LastGrantSampler(
      PinnedSnapshot pinned, AnswerClocks clocks, Map<Integer, List<Integer>> linksBySource) {
    this.pinned = pinned;
    this.clocks = clocks;
    this.linksBySource = linksBySource;
  }

  /** Returns one grant for each sampled client, by source id. A source without any has no entry. */
  public Map<Integer, List<LastGrant>> sample(List<Integer> sources) {
    List<Integer> all = BindingSample.allLinks(pinned);
    Set<Integer> existing = new HashSet<>(all);
    Map<Integer, List<LastGrant>> bySource = new HashMap<>();
    for (int source : sources) {
      // Data of version 0.x may not say which links a source has.
      List<Integer> links =
          linksBySource.getOrDefault(source, all).stream().filter(existing::contains).toList();
      int bindingsMax = Math.max(BINDINGS_MIN, BindingSample.BINDINGS_MAX / sources.size());
      List<LastGrant> grants = sample(source, links, bindingsMax);
      if (!grants.isEmpty()) {
        bySource.put(source, grants);
      }
    }
    return bySource;
  }

  private List<LastGrant> sample(int source, List<Integer> links, int bindingsMax) {
    Map<Duid, BindingRecord> clients = new HashMap<>();
    BindingSample.forEach(
        pinned,
        links,
        bindingsMax,
        binding -> {
          if (binding.leases().values().stream().anyMatch(lease -> lease.hasSource(source))) {
            clients.put(binding.client(), binding);
          }
        });
    List<LastGrant> grants = new ArrayList<>();
    for (BindingRecord sampled : clients.values()) {
      List<BindingKey> keys = bindingsOf(sampled.client());
      if (keys.size() <= BINDINGS_PER_CLIENT_MAX) {
        LeaseRecord newest = newestLease(sampled, keys);
        long validEnd = newest.hasSource(source) ? newest.validEnd() : Long.MAX_VALUE;
        grants.add(new LastGrant(newest.granted(), validEnd));
      }
    }
    return grants;
  }

  // Stops one key after the limit. Unlike RowReader, it keeps its blocks out of the cache.
  private List<BindingKey> bindingsOf(Duid client) {
    List<KeyRange> range = KeyRange.of(Keys.clientPrefix(Keys.GLOBAL_SPACE, client), List.of());
    List<BindingKey> keys = new ArrayList<>();
    try (RangeScan index = new RangeScan(pinned, ColumnFamily.CLIENT, true, 0, range)) {
      while (keys.size() <= BINDINGS_PER_CLIENT_MAX && index.next()) {
        keys.add(Keys.parseClient(index.copyKey()).binding());
      }
    }
    return keys;
  }

  private LeaseRecord newestLease(BindingRecord sampled, List<BindingKey> keys) {
    List<LeaseRecord> leases = new ArrayList<>(clocks.toClusterTime(sampled).leases().values());
    for (BindingKey key : keys) {
      byte[] row =
          key.equals(sampled.key())
              ? null
              : pinned.reader().get(ColumnFamily.BINDING, key.toBytes());
      if (row != null) {
        leases.addAll(clocks.toClusterTime(BindingCodec.decode(key, row)).leases().values());
      }
    }
    return Collections.max(leases, Comparator.comparingLong(LeaseRecord::granted));
  }
}
