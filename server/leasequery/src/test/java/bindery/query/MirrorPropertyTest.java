package bindery.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.GeneratedCases;
import bindery.model.Bytes;
import bindery.model.DhcpTime;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.RemoteId;
import bindery.wire.LeaseQuery;
import bindery.wire.QueryKey;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that a mirror built from a bulk answer and active messages equals a fresh bulk answer, for
 * every query type, under random changes, slow reads, disconnects and restarts. {@code
 * -Dmirror.seeds=N} runs more seeds.
 */
@Tag("slow")
final class MirrorPropertyTest {
  private static final Duid REQUESTOR = Duid.parse("0003000102005e10000a");
  private static final int ROUNDS = 25;

  static IntStream seeds() {
    // With seed 91, a lease moves to its client's other line and expires before it is reported.
    return IntStream.concat(
        IntStream.range(0, Integer.getInteger("mirror.seeds", GeneratedCases.count(18))),
        IntStream.of(91));
  }

  private static List<RequestorMirror> mirrors(boolean isLarge) {
    Ipv6Address linkOne = Ipv6Address.parse("2001:db8:1::1");
    List<QueryKey> keys =
        List.of(
            new QueryKey.ByAddress(Ipv6Address.parse("3fff:0:1:100::1")),
            new QueryKey.ByAddress(Ipv6Address.parse("2001:db8:1::10")),
            new QueryKey.ByClientId(QueryStoreFixture.client(1)),
            new QueryKey.ByRelayId(Duid.parse(RandomChangeGenerator.RELAYS.get(0))),
            new QueryKey.ByRemoteId(
                new RemoteId(
                    Bytes.wrap(HexFormat.of().parseHex(RandomChangeGenerator.REMOTES.get(0))))));
    List<LeaseQuery> queries = new ArrayList<>();
    for (QueryKey key : keys) {
      queries.add(LeaseQuery.of(1, REQUESTOR, key));
      queries.add(LeaseQuery.of(1, REQUESTOR, key).onLink(linkOne));
    }
    queries.add(LeaseQuery.byLink(1, REQUESTOR, linkOne));
    queries.add(LeaseQuery.byLink(1, REQUESTOR, Ipv6Address.parse("2001:db8:2::1")));
    List<Integer> options = isLarge ? List.of(39, 47, 100) : List.of(47, 100);
    QueryScope linkTwo = new QueryScope(Set.of(), List.of("two"), Set.of(), Set.of());
    List<RequestorMirror> mirrors = new ArrayList<>();
    queries.forEach(
        query -> mirrors.add(new RequestorMirror(query.requesting(options), QueryScope.ALL)));
    mirrors.add(
        new RequestorMirror(LeaseQuery.of(1, REQUESTOR, keys.get(3)).requesting(options), linkTwo));
    return mirrors;
  }

  /** Every other seed has large bindings. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void mirror_equalsAFreshBulkAnswer(int seed, @TempDir Path directory) {
    Random random = new Random(seed);
    List<RequestorMirror> mirrors = mirrors(seed % 2 == 1);
    try (QueryStoreFixture store = QueryStoreFixture.open(directory)) {
      RandomChangeGenerator changes = new RandomChangeGenerator(store, random, seed % 2 == 1);
      changes.advance(1);
      RequestorMirror.Node node = RequestorMirror.Node.on(store);
      int compared = 0;
      try {
        for (int round = 0; round < ROUNDS; round++) {
          disturb(changes, mirrors, node, random);
          if (random.nextInt(10) == 0) {
            stop(node, mirrors);
            store.restart(directory);
            node = RequestorMirror.Node.on(store);
          }
          compared += compare(changes, mirrors, node, "round " + round);
        }
      } finally {
        stop(node, mirrors);
      }
      assertThat(compared).as("compared leases").isGreaterThan(ROUNDS * 2);
    }
    // A server that always answered DataMissing would pass the comparisons too.
    assertThat(mirrors.stream().flatMap(mirror -> mirror.dataMissingReasons().stream()))
        .allMatch(reason -> reason.contains("the links that this query selects have changed"));
  }

  private static void disturb(
      RandomChangeGenerator changes,
      List<RequestorMirror> mirrors,
      RequestorMirror.Node node,
      Random random) {
    int readPercent = random.nextInt(4) * 30;
    int disconnectPercent = random.nextInt(3) * 10;
    for (int steps = 1 + random.nextInt(12); steps > 0; steps--) {
      changes.step();
      for (RequestorMirror mirror : mirrors) {
        if (random.nextInt(100) < readPercent) {
          var unused = mirror.read(node, 0);
        }
        if (random.nextInt(100) < disconnectPercent) {
          mirror.disconnect();
        }
      }
    }
  }

  /** Returns the number of leases in the compared answers. */
  private static int compare(
      RandomChangeGenerator changes,
      List<RequestorMirror> mirrors,
      RequestorMirror.Node node,
      String round) {
    changes.advance(1);
    long now = DhcpTime.ofUnixSeconds(changes.now());
    node.active().runPeriodicCheck();
    int compared = 0;
    for (RequestorMirror mirror : mirrors) {
      await()
          .pollInSameThread()
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(1))
          .until(() -> mirror.read(node, now));
      var answer = mirror.freshAnswer(node, now);
      if (answer.isPresent()) {
        assertThat(mirror.leases(now)).as("%s, %s", round, mirror).isEqualTo(answer.get());
        compared += answer.get().size();
      }
    }
    return compared;
  }

  private static void stop(RequestorMirror.Node node, List<RequestorMirror> mirrors) {
    mirrors.forEach(RequestorMirror::disconnect);
    node.active().close();
  }
}
