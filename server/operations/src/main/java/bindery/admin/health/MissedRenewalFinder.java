package bindery.admin.health;

import bindery.log.v1.Feeder;
import bindery.log.v1.Source;
import bindery.model.DhcpTime;
import bindery.peer.v1.MissedRenewals;
import bindery.store.StoreView;
import bindery.store.model.SourceMode;
import bindery.store.scan.LastGrant;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the sources for which {@value #MISSED_MIN} clients should have renewed since the last
 * grant, although a feeder is connected. It needs no known cause. A feeder that reads the wrong
 * file and a server that is down look the same.
 *
 * <p>Only renewals that were due during the silence count. So clients that have left are harmless
 * while others renew, and so is the pause between the waves of renewals after an outage. It cannot
 * see a partial loss, or one of infinite leases.
 *
 * <p>A finding lasts until the next grant, because the missed leases soon expire and leave the
 * store. It is local to this node, and a restart forgets it.
 *
 * <p>The finder reads a sample only while a source grants nothing, and for at most 0.5% of the
 * time. Times are cluster time, in seconds since 2000. Not thread-safe.
 */
final class MissedRenewalFinder {
  private static final int MISSED_MIN = 20;

  // A feeder that has just connected or resynced needs a moment to send what it has missed.
  private static final Duration QUIET_MIN = Duration.ofSeconds(10);

  private static final int PAUSE_FACTOR = 200;
  private static final Duration PAUSE_MIN = Duration.ofSeconds(10);
  // A pause of the process during a sample must not stop the samples for hours.
  private static final Duration PAUSE_MAX = Duration.ofMinutes(5);

  // A renewal is missed a tenth of the lifetime after it was due, but at most two minutes after.
  private static final long GRACE_SECONDS_MAX = 120; // outlasts a restart or failover of a server
  private static final int GRACE_DIVISOR = 10;
  private static final int ROUNDING_SECONDS = 3;
  private static final int DRIFT_DIVISOR = 10_000; // a client's clock may be off by 100 ppm

  // The renewal timers that are assumed until one is learned, as a share of the lifetime.
  private static final int USUAL_TIMER_PERCENT = 50;
  private static final int SLOW_TIMER_PERCENT = 80;
  private static final int WAVE_PERCENT = 90;

  private final LongSupplier nanoClock;
  private Map<Integer, Silence> silences = Map.of();
  private long nextSampleNanos;

  /** Holds what is known about one source since its last grant. */
  private static final class Silence {
    final long grants;
    long lastGrant;
    long watchedSinceNanos;
    @Nullable MissedRenewals finding;

    Silence(long grants, long lastGrant, long nowNanos) {
      this.grants = grants;
      this.lastGrant = lastGrant;
      watchedSinceNanos = nowNanos;
    }
  }

  MissedRenewalFinder(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    nextSampleNanos = nanoClock.getAsLong();
  }

  /**
   * Takes a sample if it is time to, and returns the findings by source id.
   *
   * @param isCurrent false while this node may lack committed updates
   */
  Map<Integer, MissedRenewals> poll(StoreView view, FeederActivity activity, boolean isCurrent) {
    long start = nanoClock.getAsLong();
    Map<Integer, Silence> current = new HashMap<>();
    List<Source> quiet = new ArrayList<>();
    for (Source source : view.sources()) {
      Silence silence = silenceOf(source, start);
      // Cluster time may have been set back.
      silence.lastGrant = Math.min(silence.lastGrant, view.clusterTime().second());
      if (!isCurrent || !isStreaming(source, activity)) {
        silence.watchedSinceNanos = start;
      } else if (start - silence.watchedSinceNanos >= QUIET_MIN.toNanos()) {
        quiet.add(source);
      }
      current.put(source.getId(), silence);
    }
    silences = current;
    if (!quiet.isEmpty() && start - nextSampleNanos >= 0) {
      sample(view, quiet, start);
    }
    Map<Integer, MissedRenewals> findings = new HashMap<>();
    silences.forEach(
        (source, silence) -> {
          if (silence.finding != null) {
            findings.put(source, silence.finding);
          }
        });
    return findings;
  }

  // The row counts each grant of a live feeder, also outside the sample.
  private Silence silenceOf(Source source, long nowNanos) {
    long grants = 0;
    long lastGrant = 0;
    for (Feeder feeder : source.getFeedersList()) {
      grants += feeder.getGrants();
      lastGrant = Math.max(lastGrant, DhcpTime.ofUnixSeconds(feeder.getLastGrant()));
    }
    Silence known = silences.get(source.getId());
    return known != null && known.grants == grants
        ? known
        : new Silence(grants, lastGrant, nowNanos);
  }

  private static boolean isStreaming(Source source, FeederActivity activity) {
    return source.getFed() && !SourceMode.isResyncing(source) && activity.isFollowed(source);
  }

  private void sample(StoreView view, List<Source> sources, long start) {
    // After an error, such as a damaged file, the next try is a long pause later.
    nextSampleNanos = start + PAUSE_MAX.toNanos();
    Map<Integer, List<LastGrant>> sample =
        view.sampleLastGrants(sources.stream().map(Source::getId).toList());
    for (Source source : sources) {
      Silence silence = silences.get(source.getId());
      if (silence != null) {
        judge(
            silence,
            sample.getOrDefault(source.getId(), List.of()),
            view.observation(source).renewalAges(),
            view.clusterTime().second());
      }
    }
    long end = nanoClock.getAsLong();
    long pause = Math.min(PAUSE_FACTOR * (end - start), PAUSE_MAX.toNanos());
    nextSampleNanos = end + Math.max(pause, PAUSE_MIN.toNanos());
  }

  private static void judge(
      Silence silence, List<LastGrant> clients, Map<Long, Long> ages, long now) {
    // A grant in the future would seem new at every sample.
    long newest =
        clients.stream().mapToLong(LastGrant::granted).filter(time -> time < now).max().orElse(0);
    if (newest > silence.lastGrant + ROUNDING_SECONDS) {
      // The row does not count this grant. It is a guest's, another source's, or in converted
      // data.
      silence.lastGrant = newest;
      silence.finding = null;
      return;
    }
    int timerPercent =
        isOneWave(clients, silence.lastGrant) ? SLOW_TIMER_PERCENT : USUAL_TIMER_PERCENT;
    long missed =
        clients.stream()
            .filter(each -> wasDue(each, ages, timerPercent, silence.lastGrant, now))
            .count();
    if (missed >= MISSED_MIN) {
      silence.finding =
          MissedRenewals.newBuilder()
              .setMissed((int) missed)
              .setSampled(clients.size())
              .setLastGrant(DhcpTime.toUnixSeconds(silence.lastGrant))
              .build();
    }
  }

  /**
   * Returns true if nearly all clients got their leases in the quarter of a lifetime before the
   * last grant, as after an outage. Only then can a slow timer explain a long silence. Otherwise
   * the first leases would expire before the slow timer allows a warning.
   */
  private static boolean isOneWave(List<LastGrant> clients, long lastGrant) {
    List<LastGrant> live =
        clients.stream().filter(each -> mustRenew(each) && each.validEnd() > lastGrant).toList();
    long recent =
        live.stream()
            .filter(each -> lastGrant - each.granted() <= (each.validEnd() - each.granted()) / 4)
            .count();
    return 100 * recent >= (long) WAVE_PERCENT * live.size();
  }

  private static boolean mustRenew(LastGrant client) {
    return client.validEnd() != Long.MAX_VALUE && client.validEnd() > client.granted();
  }

  /**
   * Returns true if the client should have renewed between these times, by the slowest common
   * timer. Without a learned one, it may renew between a quarter and {@code timerPercent} of the
   * lifetime. A client with a shorter timer also renews at least once in that time.
   */
  private static boolean wasDue(
      LastGrant client, Map<Long, Long> ages, int timerPercent, long after, long before) {
    if (!mustRenew(client)) {
      return false;
    }
    long lifetime = client.validEnd() - client.granted();
    long earliest = ages.getOrDefault(lifetime, lifetime / 4);
    long latest = ages.getOrDefault(lifetime, lifetime * timerPercent / 100);
    // A learned age can be a little too high. The clients that have left a wave would then seem due
    // after its end.
    long margin = ROUNDING_SECONDS + earliest / DRIFT_DIVISOR;
    long grace = Math.min(GRACE_SECONDS_MAX, lifetime / GRACE_DIVISOR);
    return client.granted() + earliest - margin > after
        && client.granted() + latest + grace < before;
  }
}
