package bindery.store.scan;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.DhcpTime;
import bindery.model.Duid;
import bindery.store.RocksDbFixture;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests counting bindings by link and by relay-ID. */
final class BindingCensusTest {
  private static final Duid OTHER_RELAY = Duid.parse("00:02:00:00:ab:cd:02");
  private static final long ALL = 1_000_000;

  private final Path temp;

  BindingCensusTest(@TempDir Path temp) {
    this.temp = temp;
  }

  private static ExchangeBuilder exchange(int client, long clt, String address) {
    return ExchangeBuilder.of(StoreSamples.client(client), clt).put(StoreSamples.address(address));
  }

  private static BindingCensus census(StoreView view, long rowsMax) {
    return view.search(() -> {})
        .census(view.revision(), DhcpTime.ofUnixMillis(view.clusterTimeMillis()), rowsMax);
  }

  @Test
  void census_emptyStore_isZero() {
    try (ApplyFixture store = new ApplyFixture(temp);
        StoreView view = store.view()) {
      assertThat(census(view, ALL))
          .isEqualTo(
              new BindingCensus(view.revision(), 0, 0, 0, 0, false, Map.of(), Map.of(), Map.of()));
    }
  }

  @Test
  void census_eachBinding_countsForItsLinkAndNewestRelay() {
    try (ApplyFixture store = new ApplyFixture(temp)) {
      int a = store.addLink("a", "2001:db8:a::/64");
      int b = store.addLink("b", "2001:db8:b::/64");
      ApplyFixture.Feed feed = store.feed("kea", "f");
      feed.send(exchange(1, 1, "2001:db8:a::1").relayed("x").relay(StoreSamples.RELAY));
      feed.send(exchange(2, 1, "2001:db8:a::2").relayed("x").relay(StoreSamples.RELAY));
      feed.send(exchange(3, 1, "2001:db8:b::3").relayed("x").relay(OTHER_RELAY));
      feed.send(exchange(4, 1, "2001:db8:b::4")); // without a relay
      feed.send(
          exchange(5, 1, "2001:db8:c::5").relayed("x").relay(StoreSamples.RELAY)); // on no link
      feed.send(exchange(2, 2, "2001:db8:a::2").relayed("y").relay(OTHER_RELAY)); // has moved

      try (StoreView view = store.view()) {
        BindingCensus counted = census(view, ALL);
        assertThat(counted.revision()).isEqualTo(store.index());
        assertThat(counted.bindings()).isEqualTo(5);
        assertThat(counted.isPartial()).isFalse();
        assertThat(counted.byLink()).isEqualTo(Map.of(a, 2L, b, 2L, 0, 1L));
        assertThat(counted.byRelay()).isEqualTo(Map.of(StoreSamples.RELAY, 2L, OTHER_RELAY, 2L));
      }
    }
  }

  @Test
  void census_afterLaterWrite_usesSnapshot() {
    try (RocksDbFixture fixture = new RocksDbFixture(temp)) {
      fixture.write(
          batch -> StoreSamples.put(batch, StoreSamples.binding(1, StoreSamples.client(1))));
      try (StoreView view = fixture.view()) {
        fixture.write(
            batch -> StoreSamples.put(batch, StoreSamples.binding(1, StoreSamples.client(2))));
        assertThat(census(view, ALL).bindings()).isEqualTo(1);
      }
      try (StoreView view = fixture.view()) {
        assertThat(census(view, ALL).bindings()).isEqualTo(2);
      }
    }
  }

  @Test
  void census_overRowLimit_isPartial() {
    try (RocksDbFixture fixture = new RocksDbFixture(temp)) {
      fixture.write(
          batch -> {
            for (int i = 0; i < 10; i++) {
              StoreSamples.put(batch, StoreSamples.binding(1, StoreSamples.client(i)));
            }
          });
      try (StoreView view = fixture.view()) {
        assertThat(census(view, 11).isPartial()).isFalse();
        BindingCensus counted = census(view, 9);
        assertThat(counted.isPartial()).isTrue();
        assertThat(counted.bindings()).isEqualTo(9);
        assertThat(counted.byLink()).isEqualTo(Map.of(1, 9L));
      }
    }
  }

  @Test
  void census_overLinkLimit_isPartialAndBounded() {
    try (RocksDbFixture fixture = new RocksDbFixture(temp)) {
      fixture.write(
          batch -> {
            for (int link = 1; link <= BindingCensus.GROUPS_MAX + 1; link++) {
              StoreSamples.put(batch, StoreSamples.binding(link, StoreSamples.CLIENT));
            }
          });
      try (StoreView view = fixture.view()) {
        BindingCensus counted = census(view, ALL);
        assertThat(counted.isPartial()).isTrue();
        assertThat(counted.byLink()).hasSize(BindingCensus.GROUPS_MAX);
      }
    }
  }
}
