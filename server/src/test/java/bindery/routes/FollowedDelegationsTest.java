package bindery.routes;

import static bindery.query.FedStore.NOW;
import static bindery.query.FedStore.delegated;
import static bindery.query.FedStore.exchange;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.cli.LastingServer;
import bindery.leasequery.ActiveFronts;
import bindery.log.v1.Lease;
import bindery.model.Duid;
import bindery.query.FedStore;
import bindery.tls.LogLines;
import bindery.wire.MessageBuilder;
import bindery.wire.Vectors;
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

/** Real fronts that tell of changes by themselves, and a server that does not. */
final class FollowedDelegationsTest {
  private static final Duid ME = Duid.parse("000300010a0b");
  private static final Device UPLINK = Samples.port("eth0", 1, "2001:db8:ff::9/64");
  private static final Device PORT = Samples.port("eth1", 2, "2001:db8:a::1/64");

  private final RecordingReceiver told = new RecordingReceiver();
  private final List<String> said = told.lines;
  private final RelayScope scope = new RelayScope(ME, List.of(), List.of());
  private LongSupplier nanos = () -> System.nanoTime() * 10;
  private volatile HostInterfaces host = Samples.host(UPLINK, PORT);

  /** One that tells, until it is closed. */
  private record Telling(FollowedDelegations source, Thread thread) implements AutoCloseable {
    @Override
    public void close() {
      source.close();
      await().until(() -> !thread.isAlive());
    }
  }

  private Telling tell(List<String> addresses) {
    FollowedDelegations source =
        new FollowedDelegations(Samples.options(addresses, scope), () -> host, told, nanos);
    Thread thread =
        new Thread(
            () -> {
              try {
                source.run();
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            });
    thread.start();
    return new Telling(source, thread);
  }

  private static Predicate<String> isLive(String prefix) {
    return word -> word.startsWith(prefix + " ") && !word.endsWith(" 0");
  }

  private static Lease ended(String prefix) {
    return delegated(prefix, 60, 120).toBuilder()
        .setOperation(Lease.Operation.END)
        .setEndReason(Lease.EndReason.RELEASED)
        .build();
  }

  @Test
  void changes_areToldAsTheyHappen_alsoByTheNextServer(@TempDir Path folder) throws IOException {
    try (FedStore store =
            FedStore.open(folder)
                .level(3)
                .link("a", List.of("2001:db8:a::/64"), List.of("3fff::/32"))
                .feed(exchange(1, "a").addLeases(delegated("3fff:0:100::/56", 3_600, 7_200)));
        ActiveFronts fronts = new ActiveFronts(store, 2);
        Telling telling = tell(fronts.addresses())) {
      // The link to the servers is none of theirs.
      await().until(() -> telling.source().followed() == 1);
      await().until(() -> wholeAnswers() > 0);

      store.at(NOW + 10).feed(exchange(2, "a").addLeases(delegated("3fff:0:200::/56", 60, 120)));
      await().untilAsserted(() -> assertThat(said).anyMatch(isLive("3fff:0:200::/56")));
      fronts.closeFirst();
      await().until(() -> telling.source().followed() == 1);
      store
          .at(NOW + 20)
          .feed(exchange(2, "a").setCltt(NOW + 15).addLeases(ended("3fff:0:200::/56")));
      await().untilAsserted(() -> assertThat(said).contains("3fff:0:200::/56 0"));
    }
  }

  @Test
  void interface_thatComesUpLater_hasWhatWasDelegatedBefore(@TempDir Path folder)
      throws IOException {
    host = Samples.host(PORT);
    try (FedStore store =
            FedStore.open(folder)
                .level(3)
                .link("a", List.of("2001:db8:a::/64"), List.of("3fff::/48"))
                .link("b", List.of("2001:db8:b::/64"), List.of("3fff:0:1::/48"))
                .feed(exchange(1, "a").addLeases(delegated("3fff::/56", 3_600, 7_200)))
                .feed(exchange(2, "b").addLeases(delegated("3fff:0:1::/56", 3_600, 7_200)))
                .at(NOW + 600) // no change of the last minutes
                .feed(
                    exchange(1, "a")
                        .setCltt(NOW + 600)
                        .addLeases(delegated("3fff::/56", 3_600, 7_200)));
        ActiveFronts fronts = new ActiveFronts(store, 1);
        Telling telling = tell(fronts.addresses())) {
      await().until(() -> telling.source().followed() == 1);
      assertThat(said).anyMatch(isLive("3fff::/56")).noneMatch(isLive("3fff:0:1::/56"));

      host = Samples.host(PORT, Samples.port("eth2", 3, "2001:db8:b::1/64"));

      await().untilAsserted(() -> assertThat(said).anyMatch(isLive("3fff:0:1::/56")));
      // Only the new link is queried: the other came in its answer and in its catch-up.
      assertThat(said.stream().filter(isLive("3fff::/56"))).hasSizeLessThan(3);
    }
  }

  /** The link of eth1 with a client; that to the servers, on eth0, is none of theirs. */
  private static FedStore oneLink(Path folder) {
    return FedStore.open(folder)
        .level(3)
        .link("a", List.of("2001:db8:a::/64"), List.of("3fff::/48"))
        .feed(exchange(1, "a").addLeases(delegated("3fff::/56", 3_600, 7_200)));
  }

  // An operator may add a customer's network to the servers while the relay runs.
  @Test
  void link_thatTheServersHaveLater_hasItsDelegations(@TempDir Path folder) throws IOException {
    nanos = () -> System.nanoTime() * 100; // a minute is over soon, and an hour is not
    try (FedStore store = oneLink(folder);
        ActiveFronts fronts = new ActiveFronts(store, 1);
        Telling telling = tell(fronts.addresses())) {
      await().until(() -> telling.source().followed() == 1);

      store
          .link("servers", List.of("2001:db8:ff::/64"), List.of("3fff:0:1::/48"))
          .feed(exchange(2, "servers").addLeases(delegated("3fff:0:1::/56", 3_600, 7_200)));

      await().untilAsserted(() -> assertThat(said).anyMatch(isLive("3fff:0:1::/56")));
    }
  }

  @Test
  void manyLinks_shareOneSubscription_thatDropsTheChangesOfOthers(@TempDir Path folder)
      throws IOException {
    int count = ChangeStreams.SEPARATE_MAX + 1;
    host =
        new HostInterfaces(
            IntStream.rangeClosed(1, count)
                .mapToObj(i -> Samples.port("v" + i, i, "2001:db8:1:" + i + "::1/64"))
                .toList());
    try (FedStore store = oneLink(folder)) {
      for (int i = 1; i <= count; i++) {
        store.link("v" + i, List.of("2001:db8:1:" + i + "::/64"), List.of());
      }
      try (ActiveFronts fronts = new ActiveFronts(store, 1);
          Telling telling = tell(fronts.addresses())) {
        await().until(() -> telling.source().followed() == count);
        assertThat(fronts.activeQueries()).isEqualTo(1);

        store
            .at(NOW + 10)
            .feed(exchange(2, "a").addLeases(delegated("3fff:0:0:100::/56", 60, 120)))
            .feed(
                exchange(3, "v7")
                    .addLeases(FedStore.address("2001:db8:1:7::5", 60, 120))
                    .addLeases(delegated("3fff:7::/56", 60, 120)));

        await().untilAsserted(() -> assertThat(said).anyMatch(isLive("3fff:7::/56")));
        assertThat(said).noneMatch(isLive("3fff:0:0:100::/56"));
      }
    }
  }

  // The second server's clock is ahead by more than retain-ended.
  @Test
  void dataMissing_isFollowedByABulkQuery(@TempDir Path folder) throws IOException {
    nanos = System::nanoTime; // No poll or retry is due during this test.
    try (FedStore store = oneLink(folder);
        FedStore later = oneLink(folder.resolve("later"));
        ActiveFronts first = new ActiveFronts(store, 1);
        ActiveFronts second = new ActiveFronts(later, 1);
        LogLines log = LogLines.of("bindery.routes.ChangeStreams");
        Telling telling = tell(List.of(first.addresses().get(0), second.addresses().get(0)))) {
      await().until(() -> telling.source().followed() == 1);
      long answers = wholeAnswers();

      later.at(NOW + 2 * 86_400).alive();
      first.closeFirst();

      await().until(() -> wholeAnswers() > answers);
      assertThat(log.lines()).anyMatch(line -> line.contains("event=changes_missing"));
      assertThat(second.activeQueries()).isEqualTo(1);
    }
  }

  private long wholeAnswers() {
    return said.stream().filter(word -> word.startsWith("complete")).count();
  }

  // Older nodes count a subscription against the connections of bulk queries.
  @ParameterizedTest(name = "older node: {0}")
  @ValueSource(booleans = {false, true})
  void servers_withFewerConnectionsThanThereAreLinks_areAskedInstead(
      boolean isOlder, @TempDir Path folder) throws IOException {
    try (FedStore store =
            oneLink(folder).link("servers", List.of("2001:db8:ff::/64"), List.of("3fff:0:1::/48"));
        ActiveFronts fronts = new ActiveFronts(store, 1, 1);
        OneConnectionProxy proxy = new OneConnectionProxy(fronts.addresses().get(0));
        Telling telling = tell(isOlder ? List.of(proxy.address()) : fronts.addresses())) {
      await().until(() -> telling.source().followed() == 1);

      store
          .at(NOW + 10)
          .feed(exchange(2, "a").addLeases(delegated("3fff:0:0:100::/56", 60, 120)))
          .feed(exchange(3, "servers").addLeases(delegated("3fff:0:1:100::/56", 60, 120)));

      await()
          .untilAsserted(
              () ->
                  assertThat(said)
                      .anyMatch(isLive("3fff:0:0:100::/56"))
                      .anyMatch(isLive("3fff:0:1:100::/56")));
    }
  }

  @Test
  void server_thatTellsNoChanges_isAskedAgainAndAgain() throws IOException {
    try (LastingServer server =
            LastingServer.start(
                query ->
                    List.of(
                        MessageBuilder.message(15, query.transactionId())
                            .serverId(Vectors.SERVER)
                            .clientId(query.requestor())));
        LogLines log = LogLines.of("bindery.routes.FollowedDelegations");
        Telling telling = tell(List.of(server.address()))) {
      await().until(() -> said.stream().filter(word -> word.startsWith("complete")).count() > 3);
      assertThat(telling.source().followed()).isZero();
      assertThat(log.lines()).singleElement().asString().contains("event=routes_polling");
    }
  }
}
