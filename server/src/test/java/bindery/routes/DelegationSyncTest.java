package bindery.routes;

import static bindery.query.QueryStoreFixture.NOW;
import static bindery.query.QueryStoreFixture.delegated;
import static bindery.query.QueryStoreFixture.exchange;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.cli.StubLeasequeryServer;
import bindery.leasequery.ActiveServersFixture;
import bindery.log.v1.Lease;
import bindery.model.Duid;
import bindery.query.QueryStoreFixture;
import bindery.routes.kernel.HostInterface;
import bindery.routes.kernel.InterfaceSnapshot;
import bindery.tls.CapturedLog;
import bindery.wire.MessageBuilder;
import bindery.wire.WireVectors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests subscriptions against real leasequery listeners, and polling against a server without
 * active leasequery.
 */
final class DelegationSyncTest {
  private static final Duid REQUESTOR = Duid.parse("000300010a0b");
  private static final HostInterface UPLINK = RouteSamples.port("eth0", 1, "2001:db8:ff::9/64");
  private static final HostInterface PORT = RouteSamples.port("eth1", 2, "2001:db8:a::1/64");

  private final RecordingDelegationReceiver receiver = new RecordingDelegationReceiver();
  private final List<String> calls = receiver.lines;
  private final RelayScope scope = new RelayScope(REQUESTOR, List.of(), List.of());
  private LongSupplier nanos = () -> System.nanoTime() * 10;
  private volatile InterfaceSnapshot host = RouteSamples.host(UPLINK, PORT);

  /** A sync that runs on its own thread until it is closed. */
  private record RunningSync(DelegationSync sync, Thread thread) implements AutoCloseable {
    @Override
    public void close() {
      sync.close();
      await().until(() -> !thread.isAlive());
    }
  }

  private RunningSync startSync(List<String> addresses) {
    DelegationSync sync =
        new DelegationSync(RouteSamples.options(addresses, scope), () -> host, receiver, nanos);
    Thread thread =
        new Thread(
            () -> {
              try {
                sync.run();
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            });
    thread.start();
    return new RunningSync(sync, thread);
  }

  private static Predicate<String> isLive(String prefix) {
    return call -> call.startsWith(prefix + " ") && !call.endsWith(" 0");
  }

  private static Lease ended(String prefix) {
    return delegated(prefix, 60, 120).toBuilder()
        .setOperation(Lease.Operation.END)
        .setEndReason(Lease.EndReason.RELEASED)
        .build();
  }

  @Test
  void changes_areDeliveredLive_alsoAfterFailover(@TempDir Path directory) throws IOException {
    try (QueryStoreFixture store =
            QueryStoreFixture.open(directory)
                .link("a", List.of("2001:db8:a::/64"), List.of("3fff::/32"))
                .feed(exchange(1, "a").addLeases(delegated("3fff:0:100::/56", 3_600, 7_200)));
        ActiveServersFixture servers = new ActiveServersFixture(store, 2);
        RunningSync running = startSync(servers.addresses())) {
      // The servers do not know the uplink.
      await().until(() -> running.sync().subscribedCount() == 1);
      await().until(() -> fullAnswerCount() > 0);

      store.at(NOW + 10).feed(exchange(2, "a").addLeases(delegated("3fff:0:200::/56", 60, 120)));
      await().untilAsserted(() -> assertThat(calls).anyMatch(isLive("3fff:0:200::/56")));
      servers.closeFirst();
      await().until(() -> running.sync().subscribedCount() == 1);
      store
          .at(NOW + 20)
          .feed(exchange(2, "a").setCltt(NOW + 15).addLeases(ended("3fff:0:200::/56")));
      await().untilAsserted(() -> assertThat(calls).contains("3fff:0:200::/56 0"));
    }
  }

  @Test
  void requestResync_whileSubscribed_queriesAgain(@TempDir Path directory) throws IOException {
    host = RouteSamples.host(PORT);
    try (QueryStoreFixture store =
            QueryStoreFixture.open(directory)
                .link("a", List.of("2001:db8:a::/64"), List.of("3fff::/32"))
                .feed(exchange(1, "a").addLeases(delegated("3fff:0:100::/56", 3_600, 7_200)));
        ActiveServersFixture servers = new ActiveServersFixture(store, 1);
        RunningSync running = startSync(servers.addresses())) {
      await().until(() -> running.sync().subscribedCount() == 1 && fullAnswerCount() > 0);
      long before = fullAnswerCount();

      running.sync().requestResync();

      await().until(() -> fullAnswerCount() > before);
    }
  }

  @Test
  void interface_addedLater_getsExistingDelegations(@TempDir Path directory) throws IOException {
    host = RouteSamples.host(PORT);
    try (QueryStoreFixture store =
            QueryStoreFixture.open(directory)
                .link("a", List.of("2001:db8:a::/64"), List.of("3fff::/48"))
                .link("b", List.of("2001:db8:b::/64"), List.of("3fff:0:1::/48"))
                .feed(exchange(1, "a").addLeases(delegated("3fff::/56", 3_600, 7_200)))
                .feed(exchange(2, "b").addLeases(delegated("3fff:0:1::/56", 3_600, 7_200)))
                .at(NOW + 600) // no change in the last minutes
                .feed(
                    exchange(1, "a")
                        .setCltt(NOW + 600)
                        .addLeases(delegated("3fff::/56", 3_600, 7_200)));
        ActiveServersFixture servers = new ActiveServersFixture(store, 1);
        RunningSync running = startSync(servers.addresses())) {
      await().until(() -> running.sync().subscribedCount() == 1);
      assertThat(calls).anyMatch(isLive("3fff::/56")).noneMatch(isLive("3fff:0:1::/56"));

      host = RouteSamples.host(PORT, RouteSamples.port("eth2", 3, "2001:db8:b::1/64"));

      await().untilAsserted(() -> assertThat(calls).anyMatch(isLive("3fff:0:1::/56")));
      // Only the new link is queried; the other prefix came in its own answer and catch-up.
      assertThat(calls.stream().filter(isLive("3fff::/56"))).hasSizeLessThan(3);
    }
  }

  /** Returns a store with the link of eth1 and one client. It does not know the uplink eth0. */
  private static QueryStoreFixture oneLink(Path directory) {
    return QueryStoreFixture.open(directory)
        .link("a", List.of("2001:db8:a::/64"), List.of("3fff::/48"))
        .feed(exchange(1, "a").addLeases(delegated("3fff::/56", 3_600, 7_200)));
  }

  // An operator may add a customer's network to the servers while the relay runs.
  @Test
  void link_addedToServersLater_getsItsDelegations(@TempDir Path directory) throws IOException {
    nanos = () -> System.nanoTime() * 100; // a minute passes during the test, but not an hour
    try (QueryStoreFixture store = oneLink(directory);
        ActiveServersFixture servers = new ActiveServersFixture(store, 1);
        RunningSync running = startSync(servers.addresses())) {
      await().until(() -> running.sync().subscribedCount() == 1);

      store
          .link("servers", List.of("2001:db8:ff::/64"), List.of("3fff:0:1::/48"))
          .feed(exchange(2, "servers").addLeases(delegated("3fff:0:1::/56", 3_600, 7_200)));

      await().untilAsserted(() -> assertThat(calls).anyMatch(isLive("3fff:0:1::/56")));
    }
  }

  @Test
  void manyLinks_shareOneSubscription_thatDropsTheChangesOfOthers(@TempDir Path directory)
      throws IOException {
    int count = RelaySubscriptions.SEPARATE_MAX + 1;
    host =
        new InterfaceSnapshot(
            IntStream.rangeClosed(1, count)
                .mapToObj(i -> RouteSamples.port("v" + i, i, "2001:db8:1:" + i + "::1/64"))
                .toList());
    try (QueryStoreFixture store = oneLink(directory)) {
      for (int i = 1; i <= count; i++) {
        store.link("v" + i, List.of("2001:db8:1:" + i + "::/64"), List.of());
      }
      try (ActiveServersFixture servers = new ActiveServersFixture(store, 1);
          RunningSync running = startSync(servers.addresses())) {
        await().until(() -> running.sync().subscribedCount() == count);
        assertThat(servers.activeQueries()).isEqualTo(1);

        store
            .at(NOW + 10)
            .feed(exchange(2, "a").addLeases(delegated("3fff:0:0:100::/56", 60, 120)))
            .feed(
                exchange(3, "v7")
                    .addLeases(QueryStoreFixture.address("2001:db8:1:7::5", 60, 120))
                    .addLeases(delegated("3fff:7::/56", 60, 120)));

        await().untilAsserted(() -> assertThat(calls).anyMatch(isLive("3fff:7::/56")));
        assertThat(calls).noneMatch(isLive("3fff:0:0:100::/56"));

        // A layer 2 access node sends no link-address, so only a bulk query shows the link.
        long answers = fullAnswerCount();
        String unspecified = "00".repeat(16);
        String relayForward = "0c00" + unspecified + "fe80" + "00".repeat(13) + "01";
        store.feed(
            exchange(4, "v8")
                .setRelayed(true)
                .setRelayData(QueryStoreFixture.hex(unspecified + relayForward))
                .addLeases(delegated("3fff:8::/56", 60, 120)));
        await().until(() -> fullAnswerCount() > answers);
        assertThat(calls).anyMatch(isLive("3fff:8::/56"));
      }
    }
  }

  // A node closes the connection after each error. With 40 links, the queries are pipelined.
  @ParameterizedTest(name = "{0} links")
  @ValueSource(ints = {4, 40})
  void emptyLinksOfASilentSource_doNotBlockTheOtherLinks(int count, @TempDir Path directory)
      throws IOException {
    host =
        new InterfaceSnapshot(
            IntStream.rangeClosed(1, count)
                .mapToObj(i -> RouteSamples.port("v" + i, i, "2001:db8:1:" + i + "::1/64"))
                .toList());
    try (QueryStoreFixture store = oneLink(directory)) {
      for (int i = 1; i <= count; i++) {
        int valid = i % 2 == 0 ? 7_200 : 120;
        store
            .link("v" + i, List.of("2001:db8:1:" + i + "::/64"), List.of())
            .feed(exchange(1 + i, "v" + i).addLeases(delegated("3fff:" + i + "::/56", 60, valid)));
      }
      store.heartbeat().at(NOW + 3_600).tick();
      try (ActiveServersFixture servers = new ActiveServersFixture(store, 1);
          CapturedLog log = CapturedLog.of("bindery.routes.DelegationSync");
          RunningSync running = startSync(servers.addresses())) {
        await().until(() -> fullAnswerCount() > 0);

        for (int i = 2; i <= count; i += 2) {
          assertThat(calls).anyMatch(isLive("3fff:" + i + "::/56"));
        }
        assertThat(log.lines())
            .anyMatch(line -> line.contains("event=delegations_partly " + count / 2 + " of"));
        await().until(() -> running.sync().subscribedCount() >= count / 2);
      }
    }
  }

  // The second server's clock is ahead by more than retain-ended.
  @Test
  void dataMissing_isFollowedByABulkQuery(@TempDir Path directory) throws IOException {
    nanos = System::nanoTime; // No poll or retry is due during this test.
    try (QueryStoreFixture store = oneLink(directory);
        QueryStoreFixture later = oneLink(directory.resolve("later"));
        ActiveServersFixture first = new ActiveServersFixture(store, 1);
        ActiveServersFixture second = new ActiveServersFixture(later, 1);
        CapturedLog log = CapturedLog.of("bindery.routes.RelaySubscriptions");
        RunningSync running =
            startSync(List.of(first.addresses().get(0), second.addresses().get(0)))) {
      await().until(() -> running.sync().subscribedCount() == 1);
      long answers = fullAnswerCount();

      later.runUntil(NOW + 2 * 86_400).heartbeat();
      first.closeFirst();

      await().until(() -> fullAnswerCount() > answers);
      assertThat(log.lines()).anyMatch(line -> line.contains("event=changes_missing"));
      assertThat(second.activeQueries()).isEqualTo(1);
    }
  }

  private long fullAnswerCount() {
    return calls.stream().filter(call -> call.startsWith("complete")).count();
  }

  @Test
  void servers_withTooFewConnections_arePolled(@TempDir Path directory) throws IOException {
    try (QueryStoreFixture store =
            oneLink(directory)
                .link("servers", List.of("2001:db8:ff::/64"), List.of("3fff:0:1::/48"));
        ActiveServersFixture servers = new ActiveServersFixture(store, 1, 1);
        RunningSync running = startSync(servers.addresses())) {
      await().until(() -> running.sync().subscribedCount() == 1);

      store
          .at(NOW + 10)
          .feed(exchange(2, "a").addLeases(delegated("3fff:0:0:100::/56", 60, 120)))
          .feed(exchange(3, "servers").addLeases(delegated("3fff:0:1:100::/56", 60, 120)));

      await()
          .untilAsserted(
              () ->
                  assertThat(calls)
                      .anyMatch(isLive("3fff:0:0:100::/56"))
                      .anyMatch(isLive("3fff:0:1:100::/56")));
    }
  }

  @Test
  void server_withoutActiveLeasequery_isPolled() throws IOException {
    try (StubLeasequeryServer server =
            StubLeasequeryServer.start(
                query ->
                    List.of(
                        MessageBuilder.message(15, query.transactionId())
                            .serverId(WireVectors.SERVER)
                            .clientId(query.requestor())));
        CapturedLog log = CapturedLog.of("bindery.routes.DelegationSync");
        RunningSync running = startSync(List.of(server.address()))) {
      await().until(() -> calls.stream().filter(call -> call.startsWith("complete")).count() > 3);
      assertThat(running.sync().subscribedCount()).isZero();
      assertThat(log.lines()).singleElement().asString().startsWith("INFO event=routes_polling");
    }
  }
}
