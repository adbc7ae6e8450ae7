package bindery.simulator.judge;

import bindery.model.DhcpTime;
import bindery.model.Ipv6Prefix;
import bindery.simulator.kea.Lease;
import bindery.simulator.time.EventLoop;
import bindery.simulator.world.Judge;
import bindery.simulator.world.Sighting;
import bindery.store.StoreView;
import bindery.store.history.LeaseTimeline;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Scores who history says held each prefix, in the middle of each sample since the start of the
 * day. History may be unknown. Where it is certain, it must be right whenever it is asked.
 */
final class HistoryScorer {
  private static final int STEP = DayScorer.SAMPLE_SECONDS;
  private static final long DAY_START = DhcpTime.ofUnixSeconds(EventLoop.START_SECONDS);
  // Besides these two, a holder is a client's number.
  private static final int NOBODY = 0;
  private static final int UNKNOWN = -1;

  private final Promises promises;
  private final ScoreCounter counter;
  // By prefix, the samples for which an answer has been right, or wrong.
  private final Map<Integer, BitSet> wasRight = new HashMap<>();
  private final Map<Integer, Map<Integer, Score>> wasWrong = new HashMap<>();
  private int askedSamples;

  HistoryScorer(Promises promises, ScoreCounter counter) {
    this.promises = promises;
    this.counter = counter;
  }

  int askedSamples() {
    return askedSamples;
  }

  /**
   * Scores all prefixes. Unknown times count only at the end of the day, because they can shrink.
   */
  void score(StoreView view, int now, boolean isEndOfDay) {
    for (List<Promise> grants : promises.ledger().byAddress()) {
      int prefix = grants.get(0).prefix();
      LeaseTimeline timeline =
          view.timeline(
              Ipv6Prefix.parse(Lease.address(prefix) + "/56"), DAY_START, DAY_START + now);
      int[] holders = readHolders(timeline, now);
      scoreCertain(grants, holders);
      if (isEndOfDay) {
        countUnknown(prefix, holders, timeline);
        askedSamples += holders.length;
      }
    }
  }

  private static int timeOf(int sample) {
    return sample * STEP + STEP / 2;
  }

  private static int[] readHolders(LeaseTimeline timeline, int now) {
    int[] holders = new int[now / STEP];
    for (LeaseTimeline.Period period : timeline.periods()) {
      int client = Lease.numberOf(period.binding().client().octets().toArray());
      fill(holders, period.since() - DAY_START, period.until() - DAY_START, client);
    }
    timeline
        .unknown()
        .forEach(
            span -> fill(holders, span.since() - DAY_START, span.until() - DAY_START, UNKNOWN));
    return holders;
  }

  private static void fill(int[] holders, long since, long until, int holder) {
    for (int sample = 0; sample < holders.length && timeOf(sample) <= until; sample++) {
      if (timeOf(sample) >= since) {
        holders[sample] = holder;
      }
    }
  }

  private void scoreCertain(List<Promise> grants, int[] holders) {
    int prefix = grants.get(0).prefix();
    BitSet right = wasRight.computeIfAbsent(prefix, unused -> new BitSet());
    Map<Integer, Score> wrong = wasWrong.computeIfAbsent(prefix, unused -> new HashMap<>());
    for (int sample = 0; sample < holders.length; sample++) {
      int holder = holders[sample];
      int time = timeOf(sample);
      if (holder == UNKNOWN) {
        continue;
      }
      List<Sighting> named =
          holder == NOBODY
              ? List.of()
              : List.of(new Sighting(grants.get(0).lease(), "" + holder, null));
      Optional<Score> error =
          Judge.judgeHistory(grants, named, time - STEP, time + STEP)
              .map(unused -> classify(grants, holder, time));
      if (error.isEmpty()) {
        right.set(sample);
        continue;
      }
      // An answer loses its excuse if it stays wrong after a feeder could read the lease.
      if (error.get() != Score.WRONG_UNFED && wrong.remove(sample, Score.WRONG_UNFED)) {
        counter.retract(Score.WRONG_UNFED, prefix);
      }
      if (wrong.putIfAbsent(sample, error.get()) == null) {
        counter.count(error.get(), prefix, () -> describeError(prefix, holder, time));
      }
    }
  }

  private Score classify(List<Promise> grants, int holder, int time) {
    if (holder == NOBODY) {
      Promise used = Judge.findUnbrokenUse(grants, time - STEP, time + STEP).orElseThrow();
      return promises.isReadableAt(used, time) ? Score.WRONG_NOBODY : Score.WRONG_UNFED;
    }
    boolean wasEndReadable = true;
    for (Promise promise : grants) {
      if (promise.row.client() == holder && promise.from() <= time) {
        wasEndReadable = promise.isEndReadable;
      }
    }
    return wasEndReadable ? Score.WRONG_HOLDER : Score.WRONG_UNFED;
  }

  private String describeError(int prefix, int holder, int time) {
    return "History says that %s held %s/56 at %s. Kea had granted it to %s"
        .formatted(
            holder == NOBODY ? "nobody" : "client " + holder,
            Lease.address(prefix),
            Story.time(time),
            promises.of(prefix).stream()
                .filter(each -> !each.isReplaced())
                .map(
                    each ->
                        "client %s from %s to %s"
                            .formatted(
                                each.client(),
                                Story.time(each.usedSince()),
                                Story.time(each.validUntil())))
                .collect(Collectors.joining(", and to ")));
  }

  private void countUnknown(int prefix, int[] holders, LeaseTimeline timeline) {
    BitSet right = wasRight.computeIfAbsent(prefix, unused -> new BitSet());
    for (int sample = 0; sample < holders.length; sample++) {
      if (holders[sample] == UNKNOWN) {
        var unused = counter.count(Score.UNKNOWN, prefix);
        int time = timeOf(sample);
        if (right.get(sample)) {
          counter.count(Score.FORGOTTEN, prefix, () -> describeForgotten(prefix, time, timeline));
        }
      }
    }
  }

  private static String describeForgotten(int prefix, int time, LeaseTimeline timeline) {
    return "History knew who held %s/56 at %s. Now it is unknown %s"
        .formatted(
            Lease.address(prefix),
            Story.time(time),
            timeline.unknown().stream()
                .filter(
                    span -> span.since() <= DAY_START + time && DAY_START + time <= span.until())
                .map(
                    span ->
                        "from %s to %s, for the reason %s"
                            .formatted(
                                Story.time(span.since() - DAY_START),
                                Story.time(span.until() - DAY_START),
                                span.reason()))
                .collect(Collectors.joining(", and ")));
  }
}
