package bindery.store.apply;

import static bindery.store.apply.ApplyFixture.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.BeginSync;
import bindery.log.v1.EndSync;
import bindery.log.v1.Item;
import bindery.log.v1.ItemResult;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import bindery.store.ChangeListener;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.apply.job.JobStepRunner;
import bindery.store.row.BindingChange;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which changes the store reports to listeners. */
final class ChangeListenerTest implements ChangeListener {
  private static final LeaseKey FIRST = LeaseKey.ofAddress(Ipv6Address.parse("2001:db8:a::1"));

  private static final Duid CLIENT = StoreSamples.client(1);
  private static final Duid OTHER = StoreSamples.client(2);
  private static final Duid RELAY = Duid.parse("0003000102005e1000aa");

  private final List<BindingChange> received = new ArrayList<>();
  private ApplyFixture cluster;
  private ApplyFixture.Feed kea;

  @BeforeEach
  void start(@TempDir Path directory) {
    cluster = new ApplyFixture(directory);
    cluster.addLink("a", "2001:db8:a::/64");
    kea = cluster.feed("kea", "one");
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private static ExchangeBuilder exchange(Duid client, long clt) {
    return ExchangeBuilder.of(client, clt).relayed("").relay(RELAY);
  }

  private void subscribe() {
    var unused = kea.send(exchange(CLIENT, NOW - 100).put(FIRST));
    cluster.store().addListener(this);
    cluster.setNow(NOW + 10);
  }

  @Override
  public void onApplied(long revision, long clusterTimeMillis, List<BindingChange> changes) {
    assertThat(revision).isEqualTo(cluster.index());
    received.addAll(changes);
  }

  @Override
  public void onReplaced(long revision) {
    throw new AssertionError("no checkpoint was installed");
  }

  @Test
  void renewal_isReportedWithLeasesAndIds() {
    subscribe();
    var unused = kea.send(exchange(CLIENT, NOW - 5).put(FIRST));

    assertThat(received).hasSize(1);
    assertThat(received.get(0).key().client()).isEqualTo(CLIENT);
    assertThat(received.get(0).after().leaseKeys()).containsExactly(FIRST);
    assertThat(received.get(0).removedLeases()).isEmpty();
    assertThat(received.get(0).relayIds()).containsExactly(RELAY);
  }

  @Test
  void listenerThrows_entryIsAppliedAndListenerIsNotifiedOfGap() {
    List<Long> missed = new ArrayList<>();
    cluster
        .store()
        .addListener(
            new ChangeListener() {
              @Override
              public void onApplied(long revision, long timeMillis, List<BindingChange> changes) {
                throw new IllegalStateException("simulated subscriber failure");
              }

              @Override
              public void onReplaced(long revision) {
                missed.add(revision);
              }
            });

    subscribe(); // feeds an exchange

    assertThat(missed).containsExactly(cluster.index());
    try (StoreView view = cluster.store().view()) {
      assertThat(view.revision()).isEqualTo(cluster.index());
    }
  }

  @Test
  void release_isReportedWithRemovedLeaseAndClt() {
    subscribe();
    var unused = kea.send(exchange(CLIENT, NOW - 5).end(FIRST));

    assertThat(received).hasSize(1);
    assertThat(received.get(0).after().leaseKeys()).isEmpty();
    assertThat(received.get(0).removedLeases()).containsExactly(FIRST);
    assertThat(received.get(0).relayIds()).containsExactly(RELAY);
    assertThat(received.get(0).cltt()).isEqualTo(ApplyFixture.storeTime(NOW - 5));
  }

  @Test
  void reassignedLease_isReportedForBothClients() {
    subscribe();
    var unused = kea.send(exchange(OTHER, NOW - 5).put(FIRST));

    assertThat(received).hasSize(2);
    assertThat(received)
        .anySatisfy(
            change -> {
              assertThat(change.key().client()).isEqualTo(CLIENT);
              assertThat(change.removedLeases()).containsExactly(FIRST);
            })
        .anySatisfy(
            change -> {
              assertThat(change.key().client()).isEqualTo(OTHER);
              assertThat(change.after().leaseKeys()).containsExactly(FIRST);
            });
  }

  @Test
  void copy_thatOnlyAddsHolder_isNotReported() {
    subscribe();
    ApplyFixture.Feed partner = cluster.feed("other", "two");
    var unused = partner.send(exchange(CLIENT, NOW - 100).put(FIRST).copy());

    assertThat(received).isEmpty();
  }

  @Test
  void purge_ofLongExpiredLease_isNotReported() {
    subscribe();
    cluster.setNow(NOW + ExchangeBuilder.VALID + 10 * 86_400);
    var unused = cluster.step(JobStepRunner.PURGE, ByteString.EMPTY);

    assertThat(received).isEmpty();
    try (StoreView view = cluster.view()) {
      assertThat(view.bindingOf(FIRST)).isEmpty();
    }
  }

  // dhcpd repeats every lease when it rewrites its file.
  @Test
  void identicalUpdate_isNoChange() {
    subscribe();

    ItemResult put = kea.send(exchange(CLIENT, NOW - 100).put(FIRST));

    assertThat(put).isEqualTo(ItemResult.getDefaultInstance());
    assertThat(received).isEmpty();
    assertThat(cluster.binding(1, CLIENT).orElseThrow().lastChange())
        .isEqualTo(ApplyFixture.storeTime(NOW));
  }

  @Test
  void update_withTheSameCltButOtherContent_isAChange() {
    subscribe();

    var unused1 = kea.send(exchange(CLIENT, NOW - 100).put(FIRST, 100, 900_000));
    var unused2 = kea.send(exchange(CLIENT, NOW - 100).put(FIRST, 100, 900_000).options("name"));
    var unused3 = kea.send(exchange(CLIENT, NOW - 100).seen(FIRST).options("name").relay(OTHER));

    assertThat(received).hasSize(3);
  }

  @Test
  void identicalUpdate_duringAResync_stillProtectsTheLeaseFromTheSweep() {
    subscribe();

    var unused1 = kea.send(Item.newBuilder().setBeginSync(BeginSync.getDefaultInstance()).build());
    var unused2 = kea.send(exchange(CLIENT, NOW - 100).put(FIRST));
    var unused3 = kea.send(Item.newBuilder().setEndSync(EndSync.getDefaultInstance()).build());
    var unused4 = cluster.stepAll();

    assertThat(received).isEmpty();
    assertThat(cluster.holder("2001:db8:a::1")).hasValue(CLIENT);
  }
}
