package bindery.routes;

import static bindery.query.FedStore.NOW;
import static bindery.query.FedStore.delegated;
import static bindery.query.FedStore.exchange;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.cli.LastingServer;
import bindery.client.ClientOptions;
import bindery.client.ExchangeObserver;
import bindery.client.Requestor;
import bindery.client.RetryOptions;
import bindery.leasequery.ActiveFronts;
import bindery.log.v1.Lease;
import bindery.model.Duid;
import bindery.model.HostPort;
import bindery.model.Ipv6Address;
import bindery.query.FedStore;
import bindery.routes.HostInterfaces.Network;
import bindery.wire.ClientData;
import bindery.wire.MessageBuilder;
import bindery.wire.QueryKey;
import bindery.wire.Vectors;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real fronts that tell of changes by themselves, and a server that does not. */
final class FollowedDelegationsTest {
  private static final Duid ME = Duid.parse("000300010a0b");
  private static final ClientOptions OPTIONS = ClientOptions.DEFAULTS;

  private final List<String> said = new CopyOnWriteArrayList<>();
  private RelayScope scope = new RelayScope(ME, List.of(), List.of());
  private LongSupplier nanos = System::nanoTime;
  private final LiveInterfaces interfaces =
      new LiveInterfaces(
          Optional.empty(),
          () ->
              new HostInterfaces(
                  List.of(
                      Network.of("eth0", Ipv6Address.parse("2001:db8:ff::9"), 64),
                      Network.of("eth1", Ipv6Address.parse("2001:db8:a::1"), 64))),
          System::nanoTime);
  private final DelegationSource.Receiver told =
      new DelegationSource.Receiver() {
        @Override
        public void begins() {
          said.add("begins");
        }

        @Override
        public void told(QueryKey asked, ClientData data) {
          data.leases().forEach(lease -> said.add(lease.key() + " " + lease.validLifetime()));
        }

        @Override
        public void complete(Predicate<String> isTold) {
          said.add("complete");
        }

        @Override
        public void away(String reason) {
          said.add("away");
        }
      };

  /** One that tells, until it is closed. */
  private record Telling(FollowedDelegations source, Thread thread) implements AutoCloseable {
    @Override
    public void close() {
      source.close();
      await().until(() -> !thread.isAlive());
    }
  }

  private Telling tell(List<String> addresses) {
    return tell(addresses, interfaces);
  }

  private Telling tell(List<String> addresses, LiveInterfaces interfaces) {
    List<HostPort> servers = addresses.stream().map(HostPort::parse).toList();
    Duration every = Duration.ofMillis(50);
    BulkDelegations bulk =
        new BulkDelegations(
            new Requestor(
                servers, OPTIONS, RetryOptions.DEFAULTS.withAttempts(1), ExchangeObserver.NONE),
            scope,
            interfaces,
            every);
    FollowedDelegations source =
        new FollowedDelegations(servers, OPTIONS, bulk, scope, interfaces, every, nanos);
    Thread thread =
        new Thread(
            () -> {
              try {
                source.tell(told);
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
      await().until(() -> said.contains("complete"));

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
    List<Network> up = new CopyOnWriteArrayList<>();
    up.add(Network.of("eth1", Ipv6Address.parse("2001:db8:a::1"), 64));
    LiveInterfaces growing =
        new LiveInterfaces(
            Optional.empty(),
            () -> new HostInterfaces(List.copyOf(up)),
            () -> System.nanoTime() * 1_000); // read again and again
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
        Telling telling = tell(fronts.addresses(), growing)) {
      await().until(() -> telling.source().followed() == 1);
      assertThat(said).anyMatch(isLive("3fff::/56")).noneMatch(isLive("3fff:0:1::/56"));

      up.add(Network.of("eth2", Ipv6Address.parse("2001:db8:b::1"), 64));

      await().untilAsserted(() -> assertThat(said).anyMatch(isLive("3fff:0:1::/56")));
      // At once, not when it is time to ask for everything anyway, which is each tenth round.
      assertThat(said.stream().filter(isLive("3fff::/56"))).hasSizeLessThan(8);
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

  // What is told of a link that was named can be led nowhere before its interface is there.
  @Test
  void interface_thatComesUpLater_hasAllToldAnew_alsoWhereTheLinkIsNamed(@TempDir Path folder)
      throws IOException {
    scope = new RelayScope(ME, List.of(), List.of(Ipv6Address.parse("2001:db8:a::1")));
    List<Network> up = new CopyOnWriteArrayList<>();
    up.add(Network.of("eth0", Ipv6Address.parse("2001:db8:ff::9"), 64));
    LiveInterfaces growing =
        new LiveInterfaces(
            Optional.empty(),
            () -> new HostInterfaces(List.copyOf(up)),
            () -> System.nanoTime() * 1_000); // read again and again
    try (FedStore store = oneLink(folder);
        ActiveFronts fronts = new ActiveFronts(store, 1);
        Telling telling = tell(fronts.addresses(), growing)) {
      await().until(() -> telling.source().followed() == 1);
      long answers = wholeAnswers();

      up.add(Network.of("eth1", Ipv6Address.parse("2001:db8:a::1"), 64));

      await().until(() -> wholeAnswers() > answers);
    }
  }

  private long wholeAnswers() {
    return said.stream().filter(word -> word.equals("complete")).count();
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
        Telling telling = tell(List.of(server.address()))) {
      await().until(() -> said.stream().filter(word -> word.equals("complete")).count() > 3);
      assertThat(telling.source().followed()).isZero();
    }
  }
}
