package bindery.query.active;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import bindery.query.QueryStoreFixture;
import bindery.store.row.BindingKey;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests merging, overrun and size accounting in a subscriber's queue of pending bindings. */
final class PendingBindingsTest {
  private static final LeaseKey LEASE = LeaseKey.ofAddress(Ipv6Address.parse("2001:db8::1"));
  private static final LeaseKey OTHER = LeaseKey.ofAddress(Ipv6Address.parse("2001:db8::2"));

  private final AtomicInteger total = new AtomicInteger();
  private final PendingBindings pending = new PendingBindings(total);

  private static BindingKey key(int client) {
    return new BindingKey(1, QueryStoreFixture.client(client));
  }

  @Test
  void add_sameBindingTwice_mergesItems() {
    pending.add(key(1), 10, List.of(LEASE), 100, 5_000);
    pending.add(key(2), 11, List.of(), 100, 6_000);
    pending.add(key(1), 12, List.of(OTHER), 90, 7_000);

    PendingBindings.Item first = Objects.requireNonNull(pending.poll());

    assertThat(first.key()).isEqualTo(key(1));
    assertThat(first.revision()).isEqualTo(12);
    assertThat(first.lost()).containsExactlyInAnyOrder(LEASE, OTHER);
    assertThat(first.cltt()).isEqualTo(100);
    assertThat(first.untilMillis()).isEqualTo(5_000);
    assertThat(pending.count()).isEqualTo(1);
  }

  @Test
  void add_overSizeLimit_dropsAllAndRecordsOverrunTime() {
    for (int i = 1; i <= PendingBindings.SIZE_MAX + 10; i++) {
      pending.add(key(i), i, List.of(), 0, 1_000 + i);
    }

    assertThat(pending.poll()).isNull();
    assertThat(pending.isEmpty()).isFalse();
    assertThat(pending.takeOverrun()).hasValue(1_001);
    assertThat(pending.isEmpty()).isTrue();
    pending.add(key(1), 1, List.of(), 0, 9_000);
    assertThat(pending.count()).isEqualTo(1);
  }

  @Test
  void add_nodeLimitReached_overrunsOnlyAboveGuaranteedSize() {
    total.set(PendingBindings.TOTAL_MAX);
    for (int i = 1; i <= PendingBindings.GUARANTEED_SIZE; i++) {
      pending.add(key(i), i, List.of(), 0, 1_000);
    }
    assertThat(pending.count()).isEqualTo(PendingBindings.GUARANTEED_SIZE);

    pending.add(key(0), 1, List.of(), 0, 1_000);

    assertThat(pending.takeOverrun()).hasValue(1_000);
    assertThat(total).hasValue(PendingBindings.TOTAL_MAX);
  }

  @Test
  void close_subtractsSizeFromTotal() {
    pending.add(key(1), 1, List.of(LEASE), 0, 1_000);
    assertThat(total).hasValue(2);

    pending.close();
    pending.add(key(2), 2, List.of(), 0, 1_000);

    assertThat(total).hasValue(0);
  }
}
