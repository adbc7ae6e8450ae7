package bindery.lookup;

import static bindery.lookup.LookupFixture.ascii;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.GeneratedCases;
import bindery.log.v1.Command;
import bindery.log.v1.Exchange;
import bindery.log.v1.Item;
import bindery.log.v1.Lease;
import bindery.log.v1.SetCluster;
import bindery.log.v1.Settings;
import bindery.log.v1.Step;
import bindery.lookup.LookupFixture.Hop;
import bindery.query.QueryStoreFixture;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.store.tool.StoreVerifier;
import bindery.v1.FindLeasesRequest;
import bindery.v1.LeaseHistoryRequest;
import bindery.v1.LeaseHistoryResponse;
import bindery.v1.LeasesResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Feeds random exchanges to a store that scans, and to one that gets its search index at a random
 * time. Every search must find the same in both: before, during and after the job that fills it.
 */
@Tag("slow")
final class SearchIndexPropertyTest {
  private static final int STEPS = 90;
  private static final int STEPS_PER_COMPARISON = 30;

  // Values overlap between fields, and between the forms in which a text can be read.
  private static final List<String> MACS = List.of("02005e000001", "02005e000002", "02005e000003");
  private static final List<String> CLIENTS =
      List.of(
          "00030001" + MACS.get(0),
          "000100012a2b2c2d" + MACS.get(1),
          "000100012a2b2c2e" + MACS.get(1),
          "000200007ed9aabbcc",
          "2001000d00080001");
  private static final List<String> HOSTNAMES =
      List.of("", "", "pc7", "PC7.example.net.", "pc7.example.org", "port-7", "b\u00fcro.example");
  private static final List<String> LINE_IDS =
      List.of(ascii("port-7"), ascii("pc7"), "2a", MACS.get(2));
  private static final List<String> REMOTE_IDS =
      List.of(
          "00007ed9" + ascii("port-7"),
          "00000de9" + ascii("port-7"),
          ascii("userport-7"),
          ascii("pc7"),
          MACS.get(2));
  private static final List<String> LEASES =
      List.of(
          "2001:db8:a::1",
          "2001:db8:a::2",
          "2001:db8:a::3",
          "20:1:0:d:0:8:0:1",
          "3fff:0:0:100::/56",
          "3fff:0:0:200::/56");
  private static final List<String> TEXTS =
      Stream.of(
              MACS,
              CLIENTS,
              List.of("pc7", "Pc7.Example.NET", "pc7.example", "b\u00fcro", "port-7", "0x2a"),
              List.of("32473:port-7", "userport-7", "20:01:00:0d:00:08:00:01", "absent"))
          .flatMap(List::stream)
          .toList();

  private final LookupFixture scanning;
  private final LookupFixture indexed;
  private long now = QueryStoreFixture.NOW;
  private int found;

  SearchIndexPropertyTest(@TempDir Path one, @TempDir Path other) {
    scanning = LookupFixture.withoutSearchIndex(one);
    indexed = LookupFixture.withoutSearchIndex(other);
  }

  static LongStream seeds() {
    long first = Long.getLong("property.seed", 1);
    return LongStream.range(first, first + GeneratedCases.count(20));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void index_findsWhatAScanFinds(long seed) {
    Random random = new Random(seed);
    int finalizeAt = 1 + random.nextInt(STEPS / 2);
    try (scanning;
        indexed) {
      inBoth(store -> store.apply(retention(600)));
      for (int step = 1; step <= STEPS; step++) {
        if (step == finalizeAt) {
          indexed.store.setLevel(BindingStore.LEVEL_SUPPORTED);
        }
        play(random);
        if (step > finalizeAt && !hasIndex() && random.nextInt(5) == 0) {
          indexed.store.step();
          verify();
        }
        if (step % STEPS_PER_COMPARISON == 0) {
          compare(random);
        }
      }
      inBoth(QueryStoreFixture::finishJobs);
      assertThat(hasIndex()).isTrue();
      compare(random);
      assertThat(found).isPositive();
    }
  }

  private static Command.Builder retention(int seconds) {
    Settings.Builder settings =
        Settings.newBuilder().setRetainEndedSeconds(seconds / 2).setRetainHistorySeconds(seconds);
    return Command.newBuilder().setSetCluster(SetCluster.newBuilder().setSettings(settings));
  }

  private void inBoth(Consumer<QueryStoreFixture> action) {
    action.accept(scanning.store);
    action.accept(indexed.store);
  }

  private void play(Random random) {
    now += 1 + random.nextInt(25);
    inBoth(store -> store.runUntil(now));
    List<Item> items = new ArrayList<>();
    for (int count = random.nextInt(3); count >= 0; count--) {
      items.add(Item.newBuilder().setExchange(exchange(random)).build());
    }
    inBoth(store -> store.send(items).reportCoverage());
    if (random.nextInt(10) == 0) {
      inBoth(store -> store.apply(Command.newBuilder().setStep(Step.getDefaultInstance())));
    }
  }

  private Exchange.Builder exchange(Random random) {
    long cltt = random.nextInt(6) == 0 ? now - random.nextInt(100) : now;
    Exchange.Builder exchange =
        LookupFixture.grant(pick(random, CLIENTS), pick(random, LEASES)).setCltt(cltt);
    exchange
        .getLeasesBuilder(0)
        .setOperation(random.nextInt(5) == 0 ? Lease.Operation.END : Lease.Operation.PUT)
        .setGranted(cltt)
        .setPreferred(30)
        .setValid(30 + random.nextInt(400))
        .setHostname(pick(random, HOSTNAMES));
    if (random.nextBoolean()) {
      exchange.setHardwareAddress(QueryStoreFixture.hex(pick(random, MACS)));
    }
    Hop[] hops = Stream.generate(() -> hop(random)).limit(random.nextInt(3)).toArray(Hop[]::new);
    return hops.length == 0 ? exchange : LookupFixture.relayed(exchange, hops);
  }

  private static Hop hop(Random random) {
    Map<Integer, String> options =
        new TreeMap<>(
            Map.of(
                18, pick(random, LINE_IDS),
                38, pick(random, LINE_IDS),
                37, pick(random, REMOTE_IDS),
                79, "0001" + pick(random, MACS),
                17, "0000118b04020006" + pick(random, MACS)));
    options.keySet().removeIf(code -> random.nextInt(3) > 0);
    return new Hop("2001:db8:a::1", options);
  }

  private static String pick(Random random, List<String> values) {
    return values.get(random.nextInt(values.size()));
  }

  private boolean hasIndex() {
    try (StoreView view = indexed.store.view()) {
      return view.hasSearchIndex();
    }
  }

  private void verify() {
    try (StoreView view = indexed.store.view()) {
      assertThat(StoreVerifier.verify(view).errors()).isEmpty();
    }
  }

  private void compare(Random random) {
    verify();
    for (String text : TEXTS) {
      SearchField option =
          SearchField.TEXT_FIELDS.get(random.nextInt(SearchField.TEXT_FIELDS.size()));
      for (SearchField field : List.of(SearchField.ANY, option)) {
        FindLeasesRequest.Builder search = FindLeasesRequest.newBuilder().setIncludeLast(true);
        field.set(search.setIncludeExpired(random.nextBoolean()), text);
        long from = now - random.nextInt(900);
        long to = Math.min(now, from + random.nextInt(600));

        assertThat(leases(indexed, search)).as("%s", search).isEqualTo(leases(scanning, search));
        assertThat(history(indexed, search, from, to))
            .as("history of %s", search)
            .isEqualTo(history(scanning, search, from, to));
      }
    }
  }

  private List<String> leases(LookupFixture fixture, FindLeasesRequest.Builder search) {
    LeasesResponse response = fixture.find(search);
    found += response.getLeasesCount();
    return sorted(response.getLeasesList(), response.getLastPeriodsList());
  }

  private static List<String> history(
      LookupFixture fixture, FindLeasesRequest.Builder search, long from, long to) {
    LeaseHistoryResponse response =
        fixture.history(
            LeaseHistoryRequest.newBuilder()
                .setSearch(search)
                .setFrom("@" + from)
                .setTo("@" + to)
                .build());
    return sorted(
        response.getPeriodsList(),
        response.getUnknownList(),
        response.getVacantList(),
        response.getMatchedList());
  }

  private static List<String> sorted(List<?>... lists) {
    return Stream.of(lists).flatMap(List::stream).map(Object::toString).sorted().toList();
  }
}
