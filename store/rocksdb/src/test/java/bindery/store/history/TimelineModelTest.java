package bindery.store.history;

import static bindery.store.apply.ApplyFixture.NOW;
import static bindery.store.apply.ApplyFixture.storeTime;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.GeneratedCases;
import bindery.log.v1.Barrier;
import bindery.log.v1.Command;
import bindery.log.v1.Item;
import bindery.log.v1.LeasePeriod.Reason;
import bindery.log.v1.Settings;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that the timeline equals a plain list of what a simulated server did, under random grants,
 * renewals, moves, releases, expiries, late updates, resyncs, purges and restarts.
 */
final class TimelineModelTest {
  private static final int STEPS = 250;
  private static final long RETAIN_ENDED = 60;
  private static final long RETAIN_HISTORY = 400;
  private static final List<LeaseKey> LEASES =
      List.of(
          StoreSamples.address("2001:db8:1::1"),
          StoreSamples.address("2001:db8:1::2"),
          StoreSamples.prefix("3fff:0:100::/56"),
          StoreSamples.prefix("3fff:0:200::/48"));

  /** One line of the list. Its end is {@code REASON_UNSPECIFIED} while the lease is held. */
  private record Held(
      LeaseKey lease, Duid client, int link, String line, long since, long until, Reason end) {
    Held endedAt(long time, Reason reason) {
      return new Held(lease, client, link, line, since, time, reason);
    }
  }

  private final ApplyFixture cluster;
  private final ApplyFixture.Feed feed;
  private final List<Held> list = new ArrayList<>();
  private final List<ExchangeBuilder> journal = new ArrayList<>();
  private Random random = new Random(0);
  private long now = NOW;

  TimelineModelTest(@TempDir Path directory) {
    cluster = new ApplyFixture(directory);
    cluster.settings(
        Settings.newBuilder()
            .setRetainEndedSeconds(RETAIN_ENDED)
            .setRetainHistorySeconds(RETAIN_HISTORY));
    assertThat(cluster.addLink("one", "2001:db8:1::/64")).isEqualTo(1);
    assertThat(cluster.addLink("two", "2001:db8:2::/64")).isEqualTo(2);
    feed = cluster.feed("kea", "one");
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  static IntStream seeds() {
    return IntStream.rangeClosed(1, Integer.getInteger("timeline.seeds", GeneratedCases.count(12)));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void timeline_matchesTheList(int seed) {
    random = new Random(seed);
    for (int step = 0; step < STEPS; step++) {
      advance(2 * random.nextInt(1, 6));
      LeaseKey lease = LEASES.get(random.nextInt(LEASES.size()));
      int choice = random.nextInt(100);
      if (choice < 45) {
        grant(lease);
      } else if (choice < 60) {
        release(lease);
      } else if (choice < 75) {
        repeatLate();
      } else if (choice < 83) {
        resync();
      } else if (choice < 98) {
        assertThat(cluster.purge().getDone()).isTrue();
      } else {
        cluster.restart();
      }
      long from = now - random.nextInt(500);
      assertSame(lease, from, random.nextBoolean() ? from : from + random.nextInt(200));
    }
    LEASES.forEach(lease -> assertSame(lease, NOW, now));
    assertThat(cluster.verify().errors()).isEmpty();
  }

  private void advance(int seconds) {
    now += seconds;
    cluster.setNow(now);
    var unused = cluster.apply(Command.newBuilder().setBarrier(Barrier.getDefaultInstance()));
    // Lifetimes end on odd seconds, and all else happens on even ones, so that no order is open.
    list.replaceAll(
        held ->
            isHeld(held) && held.until() <= now
                ? held.endedAt(held.until(), Reason.EXPIRED)
                : held);
  }

  private static boolean isHeld(Held held) {
    return held.end() == Reason.REASON_UNSPECIFIED;
  }

  private @Nullable Held holder(LeaseKey lease) {
    return list.stream()
        .filter(held -> isHeld(held) && held.lease().equals(lease))
        .findFirst()
        .orElse(null);
  }

  private void end(Held held, long time, Reason reason) {
    list.set(list.indexOf(held), held.endedAt(time, reason));
  }

  private void send(Item item) {
    assertThat(feed.send(item).getMessage()).isEmpty();
  }

  private ExchangeBuilder exchange(Duid client, int link, String line) {
    return ExchangeBuilder.of(client, now)
        .linkAddress("2001:db8:" + link + "::1")
        .line(line, "fe80::" + random.nextInt(1, 3));
  }

  /** Renews the lease, moves its client, or gives it to any client. */
  private void grant(LeaseKey lease) {
    Held before = holder(lease);
    boolean isRenewal = before != null && random.nextBoolean();
    Duid client =
        before != null && isRenewal ? before.client() : StoreSamples.client(random.nextInt(3));
    int link = before != null && isRenewal ? before.link() : random.nextInt(1, 3);
    String line = before != null && isRenewal ? before.line() : "port " + random.nextInt(2);
    int lifetime = 1 + 2 * random.nextInt(5, 60);
    ExchangeBuilder exchange = exchange(client, link, line).put(lease, lifetime, lifetime);
    send(exchange.item());
    journal.add(exchange);

    Held granted =
        new Held(lease, client, link, line, now, now + lifetime, Reason.REASON_UNSPECIFIED);
    if (before == null) {
      list.add(granted);
    } else if (before.client().equals(client)
        && before.link() == link
        && before.line().equals(line)) {
      end(before, now + lifetime, Reason.REASON_UNSPECIFIED);
    } else {
      end(before, now, before.client().equals(client) ? Reason.MOVED : Reason.REASSIGNED);
      list.add(granted);
    }
  }

  private void release(LeaseKey lease) {
    Held held = holder(lease);
    if (held != null) {
      ExchangeBuilder exchange = exchange(held.client(), held.link(), held.line()).end(lease);
      send(exchange.item());
      journal.add(exchange);
      end(held, now, Reason.RELEASED);
    }
  }

  /** Sends an exchange again that is recent enough for its tombstone to exist. */
  private void repeatLate() {
    List<Item> recent =
        journal.stream()
            .map(ExchangeBuilder::item)
            .filter(item -> item.getExchange().getCltt() - ApplyFixture.START > now - RETAIN_ENDED)
            .toList();
    if (!recent.isEmpty()) {
      var unused = cluster.feed("kea", "late").send(recent.get(random.nextInt(recent.size())));
    }
  }

  /** Sends a copy of most leases that are held; the server has lost the others. */
  private void resync() {
    send(ApplyFixture.BEGIN_SYNC);
    for (Held held : List.copyOf(list)) {
      if (isHeld(held) && random.nextInt(4) == 0) {
        end(held, now, Reason.SWEPT);
        journal.clear(); // a later update could restore it
      } else if (isHeld(held)) {
        send(ExchangeBuilder.of(held.client(), NOW).put(held.lease()).copy().item());
      }
    }
    send(ApplyFixture.END_SYNC);
    var unused = cluster.stepAll();
  }

  private void assertSame(LeaseKey lease, long from, long to) {
    long keptFrom = Math.max(from, now - RETAIN_HISTORY);
    List<Held> expected =
        list.stream()
            .filter(
                held ->
                    held.lease().equals(lease)
                        && keptFrom <= to
                        && held.since() <= to
                        && held.until() >= keptFrom)
            .toList();
    try (StoreView view = cluster.view()) {
      LeaseTimeline timeline = view.timeline(lease.prefix(), storeTime(from), storeTime(to));
      assertThat(timeline.periods().stream().map(TimelineModelTest::toHeld))
          .as("%s from %d to %d at %d", lease, from, to, now)
          .containsExactlyElementsOf(expected);
      if (from < keptFrom) {
        assertThat(timeline.unknown().get(0).since()).isEqualTo(storeTime(from));
      }
    }
  }

  private static Held toHeld(LeaseTimeline.Period period) {
    String relayData = new String(period.relayData().toArray(), StandardCharsets.ISO_8859_1);
    return new Held(
        period.lease(),
        period.binding().client(),
        period.binding().link(),
        relayData.substring(relayData.indexOf("port")),
        period.since() - storeTime(0),
        period.until() - storeTime(0),
        period.end());
  }
}
