package bindery.store.apply.story;

import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.row.BindingRecord;
import bindery.store.row.LeaseRecord;
import bindery.store.scan.BindingCursor;
import bindery.store.scan.BindingSelector;
import bindery.store.source.SweepHolds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Gives the clients of a story their DUIDs, and lists their live leases under their names. */
final class StoryClients {
  private final Map<String, Duid> duids = new HashMap<>();
  private final Map<Duid, String> names = new HashMap<>();
  private int count;

  /** Returns null for {@code nobody}. */
  @Nullable Duid named(String name) {
    if (name.equals("nobody")) {
      return null;
    }
    Duid duid = duids.computeIfAbsent(name, unused -> StoreSamples.client(++count));
    names.put(duid, name);
    return duid;
  }

  /** Returns a grant of a new prefix in 3fff:fff::/32 to a client that the lists only count. */
  StoryUpdate grantToUnnamed(long serverTime) {
    Duid duid = StoreSamples.client(++count);
    return new StoryUpdate(
        "grant", duid, "3fff:fff:%x::/56".formatted(count), List.of(), serverTime);
  }

  List<String> routes(ApplyFixture store) {
    return list(
        store,
        lease -> true,
        (name, lease) ->
            describe(name, lease) + " until " + StoryTimes.formatStored(lease.validEnd()));
  }

  List<String> disputed(ApplyFixture store) {
    return list(store, LeaseRecord::isEndDisputed, StoryClients::describe);
  }

  List<String> onHold(ApplyFixture store) {
    try (StoreView view = store.view()) {
      PinnedSnapshot pinned = view.pin();
      try {
        SweepHolds holds = new SweepHolds(pinned.reader());
        return list(
            store,
            lease -> lease.sources().stream().anyMatch(each -> holds.isOnHold(each.id(), lease)),
            StoryClients::describe);
      } finally {
        pinned.release();
      }
    }
  }

  private static String describe(String name, LeaseRecord lease) {
    LeaseKey key = lease.key();
    return name
        + " "
        + (key.kind() == LeaseKey.Kind.PREFIX ? key.prefix() : key.prefix().address());
  }

  // Converts each lease by the clocks that answers use.
  private List<String> list(
      ApplyFixture store,
      Predicate<LeaseRecord> filter,
      BiFunction<String, LeaseRecord, String> format) {
    SortedMap<LeaseKey, String> named = new TreeMap<>();
    int unnamed = 0;
    try (StoreView view = store.view();
        BindingCursor cursor =
            view.scan(new BindingSelector.All(List.of()), false, view.clusterTime().second())) {
      while (cursor.next()) {
        BindingRecord binding = ApplyFixture.binding(view, cursor.key()).orElseThrow();
        String name = names.get(binding.client());
        for (LeaseRecord lease : view.clocks().toClusterTime(binding).leases().values()) {
          if (lease.isLive(view.clusterTime().second()) && filter.test(lease)) {
            if (name == null) {
              unnamed++;
            } else {
              named.put(lease.key(), format.apply(name, lease));
            }
          }
        }
      }
    }
    List<String> lines = new ArrayList<>(named.values());
    if (unnamed > 0) {
      lines.add(unnamed + " more clients");
    }
    return lines.isEmpty() ? List.of("nothing") : lines;
  }
}
