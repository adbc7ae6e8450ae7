package bindery.query.active;

import static bindery.query.QueryStoreFixture.NOW;
import static bindery.query.QueryStoreFixture.address;
import static bindery.query.QueryStoreFixture.exchange;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.model.DhcpTime;
import bindery.query.QueryStoreFixture;
import bindery.store.StoreView;
import bindery.store.row.BindingChange;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that every expiry is reported once, even when the tracker's queue is too small. */
final class LeaseExpiryTrackerTest {
  private static final int CAPACITY = 2;
  private static final int CLIENTS = 5;

  private final LeaseExpiryTracker tracker = new LeaseExpiryTracker(CAPACITY);
  private final List<BindingChange> reported = new ArrayList<>();
  private QueryStoreFixture store;

  @BeforeEach
  void start(@TempDir Path directory) {
    store = QueryStoreFixture.open(directory).link("a", List.of("2001:db8:a::/64"), List.of());
    for (int client = 1; client <= CLIENTS; client++) {
      store.feed(exchange(client, "a").addLeases(address("2001:db8:a::" + client, 60, 60)));
    }
    try (StoreView view = store.view()) {
      tracker.start(view);
    }
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void reportExpiredAt(long seconds) {
    String address = "2001:db8:a::ff";
    store
        .at(seconds)
        .feed(
            exchange(CLIENTS + 1, "a")
                .setCltt(seconds)
                .addLeases(address(address, 7_200, 7_200).toBuilder().setGranted(seconds)));
    try (StoreView view = store.view()) {
      tracker.reportExpired(view, reported::add);
    }
  }

  @Test
  void reportExpired_moreExpiredThanCapacity_reportsEachOnce() {
    reportExpiredAt(NOW + 100);

    assertThat(reported).hasSize(CLIENTS);
    assertThat(reported)
        .allSatisfy(
            change -> {
              assertThat(change.removedLeases()).hasSize(1);
              assertThat(change.lastChange()).isEqualTo(DhcpTime.ofUnixSeconds(NOW + 100));
            });

    reportExpiredAt(NOW + 200);

    assertThat(reported).hasSize(CLIENTS);
  }

  @Test
  void reportExpired_moreUpcomingThanCapacity_reportsEachAfterExpiry() {
    reportExpiredAt(NOW + 10);
    assertThat(reported).isEmpty();

    reportExpiredAt(NOW + 100);

    assertThat(reported).hasSize(CLIENTS);
  }

  @Test
  void reportExpired_earlyScanWhileTheQueueIsFull_reportsEachOnce() {
    store.feed(exchange(1, "a").addLeases(address("2001:db8:a::1", 40, 40)));
    reportExpiredAt(NOW + 10);
    try (ChangeDispatcher dispatcher = new ChangeDispatcher(new SubscriptionIndex(), tracker)) {
      store.changes().addListener(dispatcher);
      dispatcher.start(0);
      store.feed(exchange(7, "a").addLeases(address("2001:db8:a::7", 15, 15)));
      await().until(() -> dispatcher.reachedMillis() > 0);
    }

    reportExpiredAt(NOW + 20);
    reportExpiredAt(NOW + 50);
    assertThat(reported).hasSize(2);
    reportExpiredAt(NOW + 100);
    assertThat(reported).hasSize(CLIENTS + 1);
  }
}
