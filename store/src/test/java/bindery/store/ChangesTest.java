package bindery.store;

import static bindery.store.ApplyFixture.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.BeginSync;
import bindery.log.v1.EndSync;
import bindery.log.v1.Item;
import bindery.log.v1.ItemResult;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which changes the store reports to listeners. */
final class ChangesTest implements ChangeListener {
  private static final LeaseKey FIRST = LeaseKey.ofAddress(Ipv6Address.parse("2001:db8:a::1"));

  private static final Duid CLIENT = Samples.client(1);
  private static final Duid OTHER = Samples.client(2);
  private static final Duid RELAY = Duid.parse("0003000102005e1000aa");

  private final List<BindingChange> told = new ArrayList<>();
  private ApplyFixture cluster;
  private ApplyFixture.Feed kea;

  @BeforeEach
  void start(@TempDir Path folder) {
    cluster = new ApplyFixture(folder);
    cluster.addLink("a", "2001:db8:a::/64");
    kea = cluster.feed("kea", "one");
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private static ApplyExchange exchange(Duid client, long clt) {
    return ApplyExchange.of(client, clt).relayed("").relay(RELAY);
  }

  private void follow() {
    var unused = kea.send(exchange(CLIENT, NOW - 100).put(FIRST));
    cluster.store().follow(this);
    cluster.setNow(NOW + 10);
  }

  @Override
  public void applied(long revision, long clusterTimeMillis, List<BindingChange> changes) {
    assertThat(revision).isEqualTo(cluster.index());
    told.addAll(changes);
  }

  @Override
  public void replaced(long revision) {
    throw new AssertionError("no copy was installed");
  }

  @Test
  void renewal_isToldWithWhatFindsWhoFollows() {
    follow();
    var unused = kea.send(exchange(CLIENT, NOW - 5).put(FIRST));

    assertThat(told).hasSize(1);
    assertThat(told.get(0).key().client()).isEqualTo(CLIENT);
    assertThat(told.get(0).after().leases()).containsExactly(FIRST);
    assertThat(told.get(0).lost()).isEmpty();
    assertThat(told.get(0).relayIds()).containsExactly(RELAY);
  }

  @Test
  void change_atWhichAFollowerFails_isApplied_andItIsToldThatItMissedSomething() {
    List<Long> missed = new ArrayList<>();
    cluster
        .store()
        .follow(
            new ChangeListener() {
              @Override
              public void applied(long revision, long timeMillis, List<BindingChange> changes) {
                throw new IllegalStateException("a fault of who follows");
              }

              @Override
              public void replaced(long revision) {
                missed.add(revision);
              }
            });

    follow(); // feeds an exchange

    assertThat(missed).containsExactly(cluster.index());
    try (StoreView view = cluster.store().view()) {
      assertThat(view.revision()).isEqualTo(cluster.index());
    }
  }

  @Test
  void release_isToldWithTheLeaseAndTheExchangeThatEndedIt() {
    follow();
    var unused = kea.send(exchange(CLIENT, NOW - 5).end(FIRST));

    assertThat(told).hasSize(1);
    assertThat(told.get(0).after().leases()).isEmpty();
    assertThat(told.get(0).lost()).containsExactly(FIRST);
    assertThat(told.get(0).relayIds()).containsExactly(RELAY);
    assertThat(told.get(0).cltt()).isEqualTo(ApplyFixture.instant(NOW - 5));
  }

  @Test
  void lease_thatGoesToAnotherClient_isToldOfBoth() {
    follow();
    var unused = kea.send(exchange(OTHER, NOW - 5).put(FIRST));

    assertThat(told).hasSize(2);
    assertThat(told)
        .anySatisfy(
            change -> {
              assertThat(change.key().client()).isEqualTo(CLIENT);
              assertThat(change.lost()).containsExactly(FIRST);
            })
        .anySatisfy(
            change -> {
              assertThat(change.key().client()).isEqualTo(OTHER);
              assertThat(change.after().leases()).containsExactly(FIRST);
            });
  }

  @Test
  void copy_thatMarksALeaseAlone_isNotTold() {
    follow();
    ApplyFixture.Feed partner = cluster.feed("other", "two");
    var unused = partner.send(exchange(CLIENT, NOW - 100).put(FIRST).copy());

    assertThat(told).isEmpty();
  }

  @Test
  void purge_ofWhatRanOutLongAgo_isNotTold() {
    follow();
    cluster.setNow(NOW + ApplyExchange.VALID + 10 * 86_400);
    var unused = cluster.step(JobSteps.PURGE, ByteString.EMPTY);

    assertThat(told).isEmpty();
    try (StoreView view = cluster.view()) {
      assertThat(view.holder(FIRST)).isEmpty();
    }
  }

  // dhcpd repeats every lease when it rewrites its file. Level 3 must keep its rule.
  @ParameterizedTest(name = "level {0}")
  @CsvSource({"3, 1", "4, 0"})
  void identicalUpdate_fromLevelFourOn_isNoChange(int level, int changes) {
    var unused = cluster.apply(ApplyFixture.level(level));
    follow();

    ItemResult put = kea.send(exchange(CLIENT, NOW - 100).put(FIRST));

    assertThat(put).isEqualTo(ItemResult.getDefaultInstance());
    assertThat(told).hasSize(changes);
    assertThat(cluster.binding(1, CLIENT).orElseThrow().lastChange())
        .isEqualTo(ApplyFixture.instant(changes == 0 ? NOW : NOW + 10));
  }

  @Test
  void update_withTheSameCltButOtherContent_isAChange() {
    var unused = cluster.apply(ApplyFixture.level(4));
    follow();

    var unused1 = kea.send(exchange(CLIENT, NOW - 100).put(FIRST, 100, 900_000));
    var unused2 = kea.send(exchange(CLIENT, NOW - 100).put(FIRST, 100, 900_000).options("name"));
    var unused3 = kea.send(exchange(CLIENT, NOW - 100).seen(FIRST).options("name").relay(OTHER));

    assertThat(told).hasSize(3);
  }

  @Test
  void identicalUpdate_duringAResync_stillProtectsTheLeaseFromTheSweep() {
    var unused = cluster.apply(ApplyFixture.level(4));
    follow();

    var unused1 = kea.send(Item.newBuilder().setBeginSync(BeginSync.getDefaultInstance()).build());
    var unused2 = kea.send(exchange(CLIENT, NOW - 100).put(FIRST));
    var unused3 = kea.send(Item.newBuilder().setEndSync(EndSync.getDefaultInstance()).build());
    var unused4 = cluster.stepAll();

    assertThat(told).isEmpty();
    assertThat(cluster.holder("2001:db8:a::1")).hasValue(CLIENT);
  }
}
