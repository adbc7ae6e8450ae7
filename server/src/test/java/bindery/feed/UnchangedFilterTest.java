package bindery.feed;

import static bindery.store.apply.ApplyFixture.BEGIN_SYNC;
import static bindery.store.apply.ApplyFixture.END_SYNC;
import static bindery.store.apply.ApplyFixture.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.GeneratedCases;
import bindery.log.v1.GroupResult;
import bindery.log.v1.Item;
import bindery.log.v1.Refusal;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that keeping unchanged exchanges out of the log changes no result and no stored row. */
final class UnchangedFilterTest {
  private static final int CLIENTS = 40;

  /** A store, and one session whose batches are filtered at once but applied later. */
  private static final class Session implements AutoCloseable {
    final ApplyFixture store;
    final ApplyFixture.Feed feed;
    final UnchangedFilter filter;
    final Deque<List<Item>> inFlight = new ArrayDeque<>();
    long sent;
    long applied;

    Session(Path directory) {
      this(directory, UnchangedFilter.TRACKED_MAX);
    }

    Session(Path directory, int capacity) {
      store = new ApplyFixture(directory);
      assertThat(store.addLink("one", "2001:db8:1::/64")).isEqualTo(1);
      feed = store.feed("kea", "a");
      filter = new UnchangedFilter(store::view, "kea", "a", feed.session(), capacity);
    }

    void sendInFull(List<Item> items) {
      inFlight.add(filter.pass(sent + 1, items));
      sent += items.size();
    }

    /** Returns the number of exchanges that go into the log. */
    long send(List<Item> items) {
      List<Item> filtered = filter.filter(sent + 1, items);
      inFlight.add(filtered);
      sent += items.size();
      return filtered.stream().filter(Item::hasExchange).count();
    }

    GroupResult applyOldest() {
      List<Item> items = inFlight.remove();
      GroupResult result = store.group(feed.group(applied + 1, items.toArray(Item[]::new)));
      applied += items.size();
      return result;
    }

    void applyAll() {
      while (!inFlight.isEmpty()) {
        assertThat(applyOldest().hasRefusal()).isFalse();
      }
      var unused = store.stepAll();
    }

    long leases() {
      return store.verify().leases();
    }

    @Override
    public void close() {
      store.close();
    }
  }

  private final Path directory;
  private final Session session;

  UnchangedFilterTest(@TempDir Path directory) {
    this.directory = directory;
    session = new Session(directory.resolve("filtered"));
  }

  @AfterEach
  void close() {
    session.close();
  }

  private static LeaseKey lease(int number) {
    return StoreSamples.address("2001:db8:1::" + Integer.toHexString(number + 1));
  }

  private static ExchangeBuilder of(int client, long time) {
    return ExchangeBuilder.of(StoreSamples.client(client), time).linkAddress("2001:db8:1::");
  }

  private static List<Item> puts(int count) {
    return IntStream.range(0, count)
        .mapToObj(number -> of(number, 10).put(lease(number)).item())
        .toList();
  }

  private static List<Item> resync(List<Item> exchanges) {
    return Stream.of(List.of(BEGIN_SYNC), exchanges, List.of(END_SYNC))
        .flatMap(List::stream)
        .toList();
  }

  private static void importAll(Session into) {
    assertThat(into.send(resync(puts(CLIENTS)))).isEqualTo(CLIENTS);
    into.applyAll();
  }

  @Test
  void unchangedResync_sendsOneSample_andKeepsEveryLease() {
    importAll(session);

    assertThat(session.send(resync(puts(CLIENTS)))).isEqualTo(1);
    session.applyAll();
    assertThat(session.leases()).isEqualTo(CLIENTS);

    assertThat(session.send(resync(puts(CLIENTS - 2)))).isEqualTo(1);
    session.applyAll();
    assertThat(session.leases()).isEqualTo(CLIENTS - 2);
  }

  @Test
  void consecutiveAddresses_areNotMistakenForTheChangedOne() {
    int count = 600;
    assertThat(session.send(resync(puts(count)))).isEqualTo(count);
    session.applyAll();
    List<Item> items = new ArrayList<>(puts(count));
    items.set(40, of(40, 20).put(lease(40)).item());

    assertThat(session.send(resync(items))).isEqualTo(2);
  }

  @Test
  void putAfterAnEndThatIsStillInFlight_isSent() {
    importAll(session);

    assertThat(session.send(List.of(BEGIN_SYNC, of(5, 10).end(lease(5)).item()))).isEqualTo(1);
    assertThat(session.send(puts(CLIENTS))).isEqualTo(2);
    session.applyAll();

    assertThat(session.leases()).isEqualTo(CLIENTS);
  }

  @Test
  void tooManyItemsInFlight_suspendTheFilter() {
    try (Session small = new Session(directory.resolve("small"), 1)) {
      importAll(small);

      assertThat(small.send(List.of(BEGIN_SYNC, of(5, 10).end(lease(5)).item()))).isEqualTo(1);
      assertThat(small.send(puts(CLIENTS))).isEqualTo(CLIENTS);
      small.applyAll();

      assertThat(small.leases()).isEqualTo(CLIENTS);
    }
  }

  @Test
  void liveUpdatesInFlightBeforeTheResync_suspendTheFilterUntilTheyAreApplied() {
    importAll(session);

    session.sendInFull(List.of(of(5, 10).end(lease(5)).item()));
    assertThat(session.send(resync(puts(CLIENTS)))).isEqualTo(CLIENTS);
    session.applyAll();

    assertThat(session.leases()).isEqualTo(CLIENTS);
    assertThat(session.send(resync(puts(CLIENTS)))).isEqualTo(1);
  }

  @Test
  void liveUpdateFromAnotherFeeder_winsOverTheMark() {
    importAll(session);
    assertThat(session.send(resync(puts(CLIENTS)))).isEqualTo(1);

    var unused = session.store.feed("kea", "b").send(of(5, 20).end(lease(5)));
    session.applyAll();

    assertThat(session.leases()).isEqualTo(CLIENTS - 1);
  }

  @Test
  void sweepBetweenComparingAndApplying_refusesTheBatch() {
    importAll(session);
    assertThat(session.send(resync(puts(CLIENTS)))).isEqualTo(1);

    ApplyFixture.Feed partner = session.store.feed("kea", "b");
    resync(puts(CLIENTS - 1)).forEach(partner::send);
    var unused = session.store.stepAll();

    GroupResult result = session.applyOldest();
    assertThat(result.getRefusal().getCode()).isEqualTo(Refusal.Code.GAP);
    assertThat(result.getLastSequence()).isEqualTo(CLIENTS + 2);
  }

  @Test
  void exchangeFromTheFuture_isSent() {
    importAll(session);
    List<Item> ahead = List.of(puts(1).get(0), of(1, NOW + 50).put(lease(1)).item());
    assertThat(session.send(ahead)).isEqualTo(2);
    session.applyAll();

    assertThat(session.send(ahead)).isEqualTo(2);
  }

  @Test
  void leaseWithoutALink_isSentOncePerBatch_soThatItsWarningStays() {
    List<Item> items = new ArrayList<>(puts(3));
    for (int client = 10; client < 15; client++) {
      items.add(
          ExchangeBuilder.of(StoreSamples.client(client), 10)
              .put(StoreSamples.address("2001:db8:9::" + client))
              .item());
    }
    assertThat(session.send(resync(items))).isEqualTo(8);
    session.applyAll();

    assertThat(session.send(resync(items))).isEqualTo(2);
  }

  static IntStream seeds() {
    return IntStream.rangeClosed(1, GeneratedCases.count(6));
  }

  /** Repeats a growing journal, with up to four batches in flight. */
  @ParameterizedTest
  @MethodSource("seeds")
  void anyJournal_givesTheSameResultsAndHashAsWithoutTheFilter(int seed) {
    Random random = new Random(seed);
    List<Item> journal = new ArrayList<>();
    long exchanges = 0;
    long logged = 0;
    try (Session plain = new Session(directory.resolve("plain"))) {
      for (int round = 0; round < 12; round++) {
        for (int i = 0; i < 25; i++) {
          journal.add(randomExchange(random, round / 2));
        }
        journal.remove(random.nextInt(journal.size()));
        exchanges += journal.size();
        List<Item> items = resync(journal);
        for (int from = 0; from < items.size(); from += 15) {
          List<Item> batch = items.subList(from, Math.min(items.size(), from + 15));
          plain.sendInFull(batch);
          logged += session.send(batch);
          int keep = from + 15 < items.size() ? random.nextInt(5) : 0;
          while (session.inFlight.size() > keep) {
            assertThat(session.applyOldest()).isEqualTo(plain.applyOldest());
            assertThat(session.store.verify().contentHash())
                .isEqualTo(plain.store.verify().contentHash());
          }
        }
        session.applyAll();
        plain.applyAll();
      }
    }
    assertThat(logged).as("of %d", exchanges).isLessThan(exchanges * 3 / 4);
  }

  private static Item randomExchange(Random random, int time) {
    int number = random.nextInt(CLIENTS);
    ExchangeBuilder exchange =
        of(random.nextInt(8) == 0 ? random.nextInt(CLIENTS) : number / 2, time);
    return switch (random.nextInt(10)) {
      case 0, 1 -> exchange.end(lease(number)).item();
      case 2 -> exchange.line("port " + random.nextInt(2), "fe80::1").put(lease(number)).item();
      case 3 -> exchange.copy().put(lease(number)).item();
      case 4 -> exchange.put(lease(number)).put(lease(number + CLIENTS), 5, 5).item();
      default -> exchange.put(lease(number)).item();
    };
  }
}
