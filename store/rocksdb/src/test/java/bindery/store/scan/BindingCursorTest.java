package bindery.store.scan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.GeneratedCases;
import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.model.RemoteId;
import bindery.store.RocksDbFixture;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.model.ClusterTime;
import bindery.store.model.StoreException;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.ColumnFamily;
import bindery.store.row.Keys;
import bindery.store.row.LeaseRecord;
import bindery.store.row.LeaseRow;
import bindery.store.row.MetaKey;
import bindery.store.row.Tombstone;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class BindingCursorTest {
  private static final int[] LINKS = {0, 1, 2, 255, 256, 0x7fff_ffff, 0xffff_ffff};
  private static final Duid[] RELAYS = {
    Duid.parse("000201"), Duid.parse("00020100"), Duid.parse("ffffff")
  };
  private static final RemoteId[] REMOTES = {
    RemoteId.parse("1:01"), RemoteId.parse("1:0100"), RemoteId.parse("4294967295:ff")
  };
  private static final long NOW = 1_000;

  private final Path temp;

  BindingCursorTest(@TempDir Path temp) {
    this.temp = temp;
  }

  // The reference model: a sorted map that is scanned in full for each query.
  private static final class Model {
    private final TreeMap<BindingKey, BindingRecord> bindings = new TreeMap<>();
    private final TreeMap<LeaseKey, Owned> owners = new TreeMap<>();

    private record Owned(BindingKey binding, LeaseRecord lease) {}

    List<BindingKey> keys(List<Integer> links, Predicate<BindingRecord> wanted) {
      return bindings.values().stream()
          .filter(b -> links.isEmpty() || links.contains(b.link()))
          .filter(wanted)
          .map(BindingRecord::key)
          .toList();
    }

    List<BindingKey> holder(Ipv6Address address, List<Integer> links) {
      Comparator<Owned> byPrecision =
          Comparator.<Owned, Boolean>comparing(o -> o.lease().key().kind() == LeaseKey.Kind.ADDRESS)
              .thenComparing(o -> o.lease().key().prefix().length());
      return owners.values().stream()
          .filter(owned -> owned.lease().key().prefix().contains(address))
          .filter(owned -> owned.lease().validEnd() > NOW)
          .max(byPrecision)
          .map(Owned::binding)
          .filter(key -> links.isEmpty() || links.contains(key.link()))
          .stream()
          .toList();
    }
  }

  private static Ipv6Address address(Random random) {
    // A few bits at each depth, so that prefixes nest and addresses fall inside.
    long high = 0x2001_0db8_0000_0000L | (long) random.nextInt(4) << 24 | random.nextInt(4) << 8;
    return new Ipv6Address(high, (long) random.nextInt(2) << 60 | random.nextInt(4));
  }

  private static LeaseKey leaseKey(Random random) {
    Ipv6Address address = address(random);
    int[] lengths = {32, 40, 48, 56, 60, 64, 68, 128};
    int length = lengths[random.nextInt(lengths.length)];
    return random.nextBoolean()
        ? LeaseKey.ofAddress(address)
        : LeaseKey.ofPrefix(new Ipv6Prefix(address.masked(length), length));
  }

  // Answers move a grant that is later than cluster time back, so the store needs that time.
  private RocksDbFixture openDatabase() {
    RocksDbFixture fixture = new RocksDbFixture(temp);
    fixture.write(batch -> batch.put(MetaKey.CLUSTER_TIME, ClusterTime.ofSecond(NOW).unixMillis()));
    return fixture;
  }

  private static Model fill(RocksDbFixture fixture, Random random, int count) {
    Model model = new Model();
    for (int i = 0; i < count; i++) {
      BindingKey key =
          new BindingKey(
              LINKS[random.nextInt(LINKS.length)], StoreSamples.client(random.nextInt(90)));
      BindingRecord binding = model.bindings.computeIfAbsent(key, BindingRecord::new);
      for (int j = random.nextInt(3); j > 0; j--) {
        LeaseKey lease = leaseKey(random);
        LeaseRecord stored = StoreSamples.lease(lease, NOW, NOW + random.nextInt(7) - 3);
        if (model.owners.putIfAbsent(lease, new Model.Owned(key, stored)) == null) {
          binding.put(stored);
        }
      }
      if (random.nextInt(3) > 0) {
        binding.setIds(List.of(RELAYS[random.nextInt(RELAYS.length)]), binding.remoteIds());
      }
      if (random.nextInt(3) > 0) {
        binding.setIds(binding.relayIds(), List.of(REMOTES[random.nextInt(REMOTES.length)]));
      }
    }
    fixture.write(batch -> model.bindings.values().forEach(b -> StoreSamples.put(batch, b)));
    return model;
  }

  /** Returns the matching keys, and checks that suspending the cursor does not change them. */
  private static List<BindingKey> scanKeys(StoreView view, BindingSelector selector, boolean bulk) {
    List<BindingKey> found = scanKeys(view, selector, bulk, Integer.MAX_VALUE);
    assertThat(scanKeys(view, selector, bulk, 3)).isEqualTo(found);
    return found;
  }

  private static List<BindingKey> scanKeys(
      StoreView view, BindingSelector selector, boolean bulk, int suspendEvery) {
    List<BindingKey> found = new ArrayList<>();
    try (BindingCursor cursor = view.scan(selector, bulk, NOW)) {
      while (cursor.next()) {
        if ((found.size() + 1) % suspendEvery == 0) {
          cursor.suspend();
          cursor.suspend();
        }
        found.add(new BindingKey(cursor.linkId(), cursor.row().client()));
      }
      assertThat(cursor.next()).isFalse();
    }
    return found;
  }

  private static List<Integer> someLinks(Random random) {
    List<Integer> links = new ArrayList<>();
    for (int link : LINKS) {
      if (random.nextInt(3) == 0) {
        links.add(link);
      }
    }
    links.add(77); // a link that does not exist
    return links;
  }

  static LongStream seeds() {
    return LongStream.rangeClosed(1, GeneratedCases.count(8));
  }

  // S-60, S-63, S-64, S-66, S-69, S-70, S-71: what each query type selects.
  @ParameterizedTest
  @MethodSource("seeds")
  void scan_anySelector_findsWhatTheModelFinds(long seed) {
    Random random = new Random(seed);
    try (RocksDbFixture fixture = openDatabase()) {
      Model model = fill(fixture, random, 60 * (int) seed);
      if (seed % 2 == 0) {
        fixture.flush();
      }
      try (StoreView view = fixture.view()) {
        fixture.write(
            batch -> batch.delete(ColumnFamily.BINDING, model.bindings.firstKey().toBytes()));
        for (boolean bulk : new boolean[] {false, true}) {
          for (List<Integer> links : List.of(List.<Integer>of(), someLinks(random))) {
            compareAll(view, model, random, links, bulk);
          }
        }
      }
    }
  }

  private static void compareAll(
      StoreView view, Model model, Random random, List<Integer> links, boolean bulk) {
    if (!links.isEmpty()) {
      assertThat(scanKeys(view, new BindingSelector.ByLink(links), bulk))
          .isEqualTo(model.keys(links, b -> true));
    }
    for (Duid relay : RELAYS) {
      assertThat(scanKeys(view, new BindingSelector.ByRelay(relay, links), bulk))
          .isEqualTo(model.keys(links, b -> b.relayIds().contains(relay)));
    }
    for (RemoteId remote : REMOTES) {
      assertThat(scanKeys(view, new BindingSelector.ByRemote(remote, links), bulk))
          .isEqualTo(model.keys(links, b -> b.remoteIds().contains(remote)));
    }
    for (int i = 0; i < 100; i++) {
      Duid client = StoreSamples.client(i);
      assertThat(scanKeys(view, new BindingSelector.ByClient(client, links), bulk))
          .isEqualTo(model.keys(links, b -> b.client().equals(client)));
      Ipv6Address address = address(random);
      assertThat(scanKeys(view, new BindingSelector.ByAddress(address, links), bulk))
          .as("holder of %s on %s", address, links)
          .isEqualTo(model.holder(address, links));
    }
  }

  @Test
  void scan_emptyStore_findsNothing() {
    try (RocksDbFixture fixture = openDatabase();
        StoreView view = fixture.view()) {
      List<Integer> any = List.of();
      assertThat(scanKeys(view, new BindingSelector.ByLink(List.of(7)), true)).isEmpty();
      assertThat(scanKeys(view, new BindingSelector.ByLink(any), true)).isEmpty();
      assertThat(scanKeys(view, new BindingSelector.ByRelay(StoreSamples.RELAY, any), true))
          .isEmpty();
      assertThat(scanKeys(view, new BindingSelector.ByRemote(StoreSamples.REMOTE, any), true))
          .isEmpty();
      assertThat(scanKeys(view, new BindingSelector.ByClient(StoreSamples.CLIENT, any), true))
          .isEmpty();
      assertThat(scanKeys(view, new BindingSelector.ByAddress(Ipv6Address.UNSPECIFIED, any), true))
          .isEmpty();
    }
  }

  @Test
  void suspend_midScan_releasesMemtablesAndResumesInSameSnapshot() {
    try (RocksDbFixture fixture = openDatabase()) {
      List<BindingRecord> bindings = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        bindings.add(StoreSamples.binding(1, StoreSamples.client(i)));
      }
      fixture.write(batch -> bindings.forEach(binding -> StoreSamples.put(batch, binding)));
      try (StoreView view = fixture.view();
          BindingCursor cursor = view.scan(new BindingSelector.ByLink(List.of(1)), true, NOW)) {
        assertThat(cursor.next()).isTrue();
        fixture.write(
            batch ->
                bindings.forEach(
                    binding -> batch.delete(ColumnFamily.BINDING, binding.key().toBytes())));
        fixture.flush();
        assertThat(view.stats().memtablePinnedBytes()).isPositive();
        cursor.suspend();
        assertThat(view.stats().memtablePinnedBytes()).isZero();
        assertThat(cursor.row().client()).isEqualTo(StoreSamples.client(0));
        for (int i = 1; i < 100; i++) {
          assertThat(cursor.next()).isTrue();
          assertThat(cursor.row().client()).isEqualTo(StoreSamples.client(i));
        }
        assertThat(cursor.next()).isFalse();
      }
    }
  }

  // Varies the density, so that the binding iterator switches between stepping and seeking.
  @Test
  void scan_byRemoteWithSparseAndDenseMatches_findsAll() {
    try (RocksDbFixture fixture = openDatabase()) {
      List<BindingKey> expected = new ArrayList<>();
      fixture.write(
          batch -> {
            for (int i = 0; i < 6_000; i++) {
              BindingRecord binding = StoreSamples.binding(1, StoreSamples.client(i));
              int every = i < 2_000 ? 100 : i < 4_000 ? 1 : 10;
              if (i % every == 0) {
                binding.setIds(binding.relayIds(), List.of(StoreSamples.REMOTE));
                expected.add(binding.key());
              }
              StoreSamples.put(batch, binding);
            }
          });
      try (StoreView view = fixture.view()) {
        assertThat(
                scanKeys(view, new BindingSelector.ByRemote(StoreSamples.REMOTE, List.of()), true))
            .isEqualTo(expected);
      }
    }
  }

  // S-61, S-63: an expired or ended lease does not match, but the enclosing prefix does.
  @Test
  void scan_byAddressOfEndedLease_findsEnclosingPrefix() {
    try (RocksDbFixture fixture = openDatabase()) {
      LeaseKey ended = StoreSamples.address("2001:db8::1");
      LeaseKey tombstoned = StoreSamples.address("2001:db8::2");
      LeaseKey inner = StoreSamples.prefix("2001:db8::/64");
      LeaseKey outer = StoreSamples.prefix("2001:db8::/56");
      BindingRecord first = StoreSamples.binding(1, StoreSamples.client(1));
      first.put(StoreSamples.lease(ended, NOW, NOW));
      first.put(StoreSamples.lease(inner, 0, NOW - 1));
      first.put(StoreSamples.lease(StoreSamples.address("2001:db8::3"), NOW, NOW + 1));
      BindingRecord second = StoreSamples.binding(2, StoreSamples.client(2));
      second.put(StoreSamples.lease(outer, NOW, NOW + 1));
      fixture.write(
          batch -> {
            StoreSamples.put(batch, first);
            StoreSamples.put(batch, second);
            batch.put(
                ColumnFamily.LEASE,
                Keys.lease(0, tombstoned),
                LeaseRow.ended(new Tombstone(StoreSamples.client(1), 1, 1, 1, 1)).encode());
          });
      try (StoreView view = fixture.view()) {
        for (String text : List.of("2001:db8::1", "2001:db8::2", "2001:db8::4")) {
          assertThat(byAddress(view, text)).containsExactly(second.key());
        }
        assertThat(byAddress(view, "2001:db8::3")).containsExactly(first.key());
        assertThat(byAddress(view, "2001:db9::")).isEmpty();
      }
    }
  }

  private static List<BindingKey> byAddress(StoreView view, String address) {
    return scanKeys(
        view, new BindingSelector.ByAddress(Ipv6Address.parse(address), List.of()), false);
  }

  // V-28: no query finds the rows of another VPN.
  @Test
  void scan_rowsOfAnotherSpace_areNotFound() {
    try (RocksDbFixture fixture = openDatabase()) {
      BindingRecord other =
          StoreSamples.binding(
              9,
              StoreSamples.CLIENT,
              StoreSamples.lease(StoreSamples.address("2001:db8::1"), NOW, NOW + 9));
      other.setSpace(1);
      other.setIds(List.of(StoreSamples.RELAY), List.of(StoreSamples.REMOTE));
      fixture.write(batch -> StoreSamples.put(batch, other));
      try (StoreView view = fixture.view()) {
        List<Integer> any = List.of();
        assertThat(byAddress(view, "2001:db8::1")).isEmpty();
        assertThat(scanKeys(view, new BindingSelector.ByRelay(StoreSamples.RELAY, any), true))
            .isEmpty();
        assertThat(scanKeys(view, new BindingSelector.ByRemote(StoreSamples.REMOTE, any), true))
            .isEmpty();
        assertThat(scanKeys(view, new BindingSelector.ByClient(StoreSamples.CLIENT, any), true))
            .isEmpty();
      }
    }
  }

  @Test
  void scan_rowLargerThanTheBuffer_isReadWhole() {
    try (RocksDbFixture fixture = openDatabase()) {
      BindingRecord large = StoreSamples.binding(1, StoreSamples.CLIENT);
      large.setRelayData(Bytes.wrap(new byte[60_000]));
      large.setIds(List.of(StoreSamples.RELAY), large.remoteIds());
      fixture.write(batch -> StoreSamples.put(batch, large));
      try (StoreView view = fixture.view();
          BindingCursor cursor =
              view.scan(new BindingSelector.ByRelay(StoreSamples.RELAY, List.of()), true, NOW)) {
        assertThat(cursor.next()).isTrue();
        assertThat(cursor.row().relayDataSize()).isEqualTo(60_000);
      }
    }
  }

  @Test
  void cursor_inWrongState_throwsIllegalState() {
    try (RocksDbFixture fixture = openDatabase()) {
      StoreView view = fixture.view();
      BindingCursor cursor = view.scan(new BindingSelector.ByLink(List.of(1)), false, NOW);
      assertThatIllegalStateException().isThrownBy(cursor::row);
      assertThatIllegalStateException().isThrownBy(cursor::linkId);
      assertThat(cursor.next()).isFalse();
      assertThatIllegalStateException().isThrownBy(cursor::row);
      cursor.close();
      cursor.close();
      assertThatIllegalStateException().isThrownBy(cursor::next);
      view.close();
      assertThatIllegalStateException()
          .isThrownBy(() -> view.scan(new BindingSelector.ByLink(List.of(1)), false, NOW));
    }
  }

  @Test
  void scan_indexRowWithoutBinding_isAStoreException() {
    try (RocksDbFixture fixture = openDatabase()) {
      BindingKey gone = new BindingKey(1, StoreSamples.CLIENT);
      LeaseKey lease = StoreSamples.address("2001:db8::1");
      fixture.write(
          batch -> {
            batch.put(ColumnFamily.REMOTE, Keys.remote(0, StoreSamples.REMOTE, gone));
            batch.put(ColumnFamily.LEASE, Keys.lease(0, lease), LeaseRow.boundTo(gone, 0).encode());
          });
      try (StoreView view = fixture.view();
          BindingCursor cursor =
              view.scan(new BindingSelector.ByRemote(StoreSamples.REMOTE, List.of()), true, NOW)) {
        assertThatThrownBy(cursor::next)
            .isInstanceOf(StoreException.class)
            .hasMessageContaining("no binding");
        assertThatThrownBy(() -> byAddress(view, "2001:db8::1")).isInstanceOf(StoreException.class);
      }
    }
  }
}
