package bindery.query.active;

import static bindery.query.QueryStoreFixture.NOW;
import static bindery.query.QueryStoreFixture.address;
import static bindery.query.QueryStoreFixture.exchange;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.log.v1.Exchange;
import bindery.model.DhcpTime;
import bindery.model.Ipv6Address;
import bindery.query.Answer;
import bindery.query.QueryScope;
import bindery.query.QueryStoreFixture;
import bindery.query.RequestorMirror;
import bindery.store.StoreView;
import bindery.store.row.BindingChange;
import bindery.store.scan.BindingSelector;
import bindery.wire.ActiveQuery;
import bindery.wire.LeaseQuery;
import bindery.wire.QueryKey;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a subscriber misses no change unnoticed when a queue or a scan is at its limit. */
final class ActiveAnswerLimitsTest {
  private static final String ADDRESS = "2001:db8:a::1";

  private final QueryStoreFixture store;
  private final LeaseExpiryTracker expiries = new LeaseExpiryTracker();
  // Has room for one change, so it drops an entry with two.
  private final ChangeDispatcher dispatcher =
      new ChangeDispatcher(new SubscriptionIndex(), expiries, 1);
  private final PendingBindings pending = new PendingBindings(new AtomicInteger());

  ActiveAnswerLimitsTest(@TempDir Path directory) {
    store =
        QueryStoreFixture.open(directory)
            .link("a", List.of("2001:db8:a::/64"), List.of())
            .finishJobs();
    store.feed(exchange(0, "a").addLeases(address("2001:db8:a::ff", 7_200, 7_200)));
    store.at(NOW + 10).tick();
    store.changes().addListener(dispatcher);
    dispatcher.start((NOW + 10) * 1_000);
  }

  @AfterEach
  void close() {
    dispatcher.close();
    store.close();
  }

  private void grantTwoShortLeases() {
    store.feed(
        exchange(1, "a").addLeases(address(ADDRESS, 20, 20)),
        exchange(2, "a").addLeases(address("2001:db8:a::2", 20, 20)));
  }

  @Test
  void droppedChanges_areFoundByAScan() {
    ActiveQuery query =
        ActiveQuery.of(
            LeaseQuery.of(
                1,
                QueryStoreFixture.client(9),
                new QueryKey.ByClientId(QueryStoreFixture.client(2))));
    byte[] page = new byte[Answer.PAGE_BYTES_MIN];
    try (ActiveAnswerService service = RequestorMirror.Node.on(store).active();
        ActiveAnswer answer =
            new ActiveAnswer(service, dispatcher, pending, query, QueryScope.ALL, () -> {})) {
      answer.start();

      grantTwoShortLeases();
      store.tick();
      await().until(() -> !pending.isEmpty());

      assertThat(pending.count()).isZero();
      assertThat(answer.fill(page)).isPositive();
      assertThat(answer.bindings()).isOne();
    }
  }

  @Test
  void droppedChanges_stillHaveTheirExpiryReported() {
    List<BindingChange> reported = new ArrayList<>();
    try (StoreView view = store.view()) {
      expiries.start(view);
      expiries.reportExpired(view, reported::add);
    }

    grantTwoShortLeases();
    try (StoreView view = store.at(NOW + 30).tick().view()) {
      expiries.reportExpired(view, reported::add);
    }

    assertThat(reported).hasSize(2);
  }

  @Test
  void scan_addressWithTooManyFormerOwners_reportsMissingData() {
    store.feed(
        IntStream.rangeClosed(1, ChangeScan.FORMER_OWNERS_MAX + 1)
            .mapToObj(client -> exchange(client, "a").addLeases(address(ADDRESS, 60, 60)))
            .toArray(Exchange.Builder[]::new));
    Subscription byAddress =
        new Subscription(
            new BindingSelector.ByAddress(Ipv6Address.parse(ADDRESS), List.of()),
            Ipv6Address.UNSPECIFIED,
            List.of());

    try (ChangeScan scan =
        new ChangeScan(store.view(), byAddress, DhcpTime.ofUnixSeconds(NOW + 10))) {
      await().pollInSameThread().until(() -> !scan.next(pending));

      assertThat(scan.missingReason().orElseThrow()).contains("clients have held this address");
    }
  }
}
