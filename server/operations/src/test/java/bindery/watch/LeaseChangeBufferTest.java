package bindery.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.model.Bytes;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import bindery.query.QueryStoreFixture;
import bindery.store.row.BindingChange;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingState;
import bindery.store.row.LeaseDescription;
import bindery.store.row.StoredLease;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class LeaseChangeBufferTest {
  private static final LeaseKey LEASE = LeaseKey.ofAddress(Ipv6Address.parse("2001:db8::1"));
  private static final StoredLease FIRST =
      new StoredLease(LEASE, 100, 200, 1, LeaseDescription.EMPTY);
  private static final StoredLease LATER =
      new StoredLease(LEASE, 150, 250, 51, LeaseDescription.EMPTY);

  private final LeaseChangeBuffer history = new LeaseChangeBuffer(4);

  private static BindingState state(List<StoredLease> leases) {
    return new BindingState(Set.of(), Set.of(), Bytes.EMPTY, leases);
  }

  private static BindingChange change(
      int client, List<StoredLease> before, List<StoredLease> after) {
    BindingKey key = new BindingKey(1, QueryStoreFixture.client(client));
    return new BindingChange(key, state(before), state(after), 1, 1);
  }

  private LeaseChangeBuffer.Batch read(long afterRevision) throws Exception {
    return history.read(history.positionAfter(afterRevision), afterRevision, 10, 0, () -> false);
  }

  @Test
  void read_leaseMovedToOtherClient_isOneChange() throws Exception {
    history.begin(9, 1_000);
    history.onApplied(
        10,
        2_000,
        List.of(change(2, List.of(), List.of(LATER)), change(1, List.of(FIRST), List.of())));

    LeaseChangeBuffer.Batch batch = read(9);

    assertThat(batch.changes()).hasSize(1);
    LeaseChangeBuffer.Change only = batch.changes().get(0);
    assertThat(Objects.requireNonNull(only.before()).key().client())
        .isEqualTo(QueryStoreFixture.client(1));
    assertThat(Objects.requireNonNull(only.after()).key().client())
        .isEqualTo(QueryStoreFixture.client(2));
    assertThat(batch.revision()).isEqualTo(10);
    assertThat(batch.timeMillis()).isEqualTo(2_000);
    assertThat(read(10).changes()).isEmpty();
  }

  @Test
  void read_partialBatch_reportsTimeReached() throws Exception {
    history.begin(9, 1_000);
    history.onApplied(10, 2_000, List.of(change(1, List.of(), List.of(FIRST))));
    history.onApplied(11, 3_000, List.of());
    history.onApplied(12, 4_000, List.of(change(1, List.of(FIRST), List.of(LATER))));
    history.onApplied(13, 5_000, List.of());

    LeaseChangeBuffer.Batch part = history.read(history.positionAfter(9), 9, 1, 0, () -> false);

    assertThat(part.revision()).isEqualTo(11);
    assertThat(part.timeMillis()).isEqualTo(3_000);
    assertThat(part.newestMillis()).isEqualTo(5_000);
    assertThat(read(11).timeMillis()).isEqualTo(5_000);
  }

  @Test
  void overflow_compactsWholeEntries() throws Exception {
    history.begin(0, 0);
    LeaseKey second = LeaseKey.ofAddress(Ipv6Address.parse("2001:db8::2"));
    StoredLease other = new StoredLease(second, 100, 200, 1, LeaseDescription.EMPTY);
    history.onApplied(1, 1, List.of(change(1, List.of(), List.of(FIRST, other))));
    for (int revision = 2; revision <= 4; revision++) {
      history.onApplied(revision, revision, List.of(change(revision, List.of(), List.of(FIRST))));
    }

    assertThatThrownBy(() -> history.positionAfter(0))
        .isInstanceOf(LeaseChangeBuffer.CompactedException.class)
        .hasMessageContaining("compacted")
        .hasMessageContaining("expected revision 1 or later");
    assertThat(read(1).changes())
        .extracting(LeaseChangeBuffer.Change::revision)
        .containsExactly(2L, 3L, 4L);
    assertThatThrownBy(() -> history.read(0, 0, 10, 0, () -> false))
        .isInstanceOf(LeaseChangeBuffer.CompactedException.class);
  }

  @Test
  void checkpointInstall_discardsEarlierChanges() throws Exception {
    history.begin(0, 0);
    history.onApplied(1, 1, List.of(change(1, List.of(), List.of(FIRST))));
    history.onReplaced(49);
    assertThatThrownBy(() -> history.positionAfter(1))
        .isInstanceOf(LeaseChangeBuffer.CompactedException.class)
        .hasMessageContaining("expected revision 49 or later");
    assertThat(read(49).changes()).isEmpty();

    history.onApplied(50, 2, List.of(change(1, List.of(FIRST), List.of(LATER))));

    assertThat(read(49).changes()).hasSize(1);
    assertThatThrownBy(() -> history.positionAfter(48))
        .isInstanceOf(LeaseChangeBuffer.CompactedException.class);
  }

  @Test
  void checkpointInstall_whileReaderWaits_throwsCompacted() throws Exception {
    history.begin(0, 0);
    history.onApplied(1, 1, List.of(change(1, List.of(), List.of(FIRST))));
    long next = history.positionAfter(1);
    ExecutorService caller = Executors.newSingleThreadExecutor();
    try {
      Future<LeaseChangeBuffer.Batch> waiting =
          caller.submit(() -> history.read(next, 1, 10, 60_000, () -> false));
      history.onReplaced(49);

      assertThatThrownBy(() -> waiting.get(30, TimeUnit.SECONDS))
          .hasCauseInstanceOf(LeaseChangeBuffer.CompactedException.class);
    } finally {
      caller.shutdownNow();
    }
  }

  @Test
  void wake_cancelledReader_endsItsWait() throws Exception {
    history.begin(5, 0);
    AtomicBoolean isCancelled = new AtomicBoolean();
    ExecutorService caller = Executors.newSingleThreadExecutor();
    try {
      Future<LeaseChangeBuffer.Batch> waiting =
          caller.submit(() -> history.read(0, 5, 10, 60_000, isCancelled::get));
      isCancelled.set(true);
      history.wake();

      assertThat(waiting.get(30, TimeUnit.SECONDS).changes()).isEmpty();
    } finally {
      caller.shutdownNow();
    }
  }
}
