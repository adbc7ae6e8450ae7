package bindery.store.history;

import static bindery.store.apply.ApplyFixture.END_SYNC;
import static bindery.store.apply.ApplyFixture.NOW;
import static bindery.store.apply.ApplyFixture.storeTime;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.GeneratedCases;
import bindery.log.v1.Lease.EndReason;
import bindery.log.v1.Settings;
import bindery.model.Duid;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import bindery.store.apply.HistoryProperties;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the history of a lease whose journal is replayed at random times. As in Kea's lease file, a
 * release keeps the CLT. Clients also decline the lease, and get it twice in one second.
 */
final class RandomReplayTest extends TimelineTestBase {
  private static final int STEPS = 40;

  private final ApplyFixture.Feed kea = start();
  private final List<ExchangeBuilder> journal = new ArrayList<>();
  // The clients that held the lease in each second.
  private final List<Set<Duid>> truth = new ArrayList<>(List.of(new HashSet<>()));
  private @Nullable Duid holder;
  private int now;
  private int cltt;
  private int expiry;

  RandomReplayTest(@TempDir Path directory) {
    super(directory);
    cluster.settings(Settings.newBuilder().setRetainEndedSeconds(5).setRetainHistorySeconds(DAY));
  }

  static IntStream seeds() {
    return IntStream.rangeClosed(1, Integer.getInteger("timeline.seeds", GeneratedCases.count(20)));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void eachSecond_agreesWithTheRangeAndWithTheClients(int seed) {
    Random random = new Random(seed);
    for (int step = 0; step < STEPS; step++) {
      advance(random.nextInt(1, 15));
      if (random.nextInt(4) == 0) {
        replay(random);
      } else {
        IntStream.range(0, random.nextInt(1, 4)).forEach(unused -> exchange(random));
      }
    }
    advance(10);

    LeaseTimeline range = timeline(IN_P, 0, now);
    int known = 0;
    for (int time = 0; time < now; time++) {
      long second = storeTime(NOW + time);
      LeaseTimeline single = timeline(IN_P, time, time);
      HistoryProperties.checkSecond(single, range, second);
      for (LeaseTimeline timeline : List.of(single, range)) {
        if (HistoryProperties.isKnown(timeline, second)) {
          known++;
          assertThat(HistoryProperties.holders(timeline, second))
              .as("second %d of %s", time, periods(0, now))
              .isEqualTo(truth.get(time));
        }
      }
    }
    assertThat(known).as("certain answers, of two for each second").isGreaterThan(now / 2);
  }

  private void advance(int seconds) {
    for (int i = 0; i < seconds; i++) {
      truth.add(new HashSet<>(holder == null ? Set.of() : Set.of(holder)));
      holder = ++now < expiry ? holder : null;
    }
    confirm(kea, 0, now);
  }

  private void exchange(Random random) {
    Duid client = holder != null ? holder : random.nextInt(3) == 0 ? Y : X;
    truth.get(now).add(client);
    if (holder == null || random.nextInt(3) == 0) {
      int lifetime = client.equals(X) ? 60 : 12;
      ExchangeBuilder grant = at(now, client).fromKea().put(P, lifetime, lifetime);
      send(kea, now, grant.item());
      journal.add(grant);
      holder = client;
      cltt = now;
      expiry = now + lifetime;
    } else {
      ExchangeBuilder end =
          random.nextInt(4) == 0
              ? at(now, client).end(P, EndReason.DECLINED)
              : at(cltt, client).end(P);
      send(kea, now, endedAt(now, end.fromKea()));
      journal.add(end);
      holder = null;
    }
  }

  private void replay(Random random) {
    if (random.nextBoolean()) {
      assertThat(cluster.purge().getDone()).isTrue();
    }
    if (!journal.isEmpty() && random.nextInt(3) == 0) { // Kea's cleanup keeps only the last row
      journal.subList(0, journal.size() - 1).clear();
    }
    send(kea, now, BEGIN_REPLAY);
    journal.forEach(row -> send(kea, now, row.item()));
    send(kea, now, END_SYNC);
    var unused = cluster.stepAll();
    confirm(kea, now, now);
  }
}
