package bindery.admin.health;

import bindery.log.v1.Feeder;
import bindery.log.v1.Source;
import bindery.store.StoreView;
import bindery.store.model.ClusterTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Decides when the data is so old, for lack of feeders, that a load balancer should prefer the
 * DHCPv6 server. That server's answers can be incomplete, so a stopped feeder alone is not enough.
 *
 * <p>A source is outdated if it is silent, or if its feeders have been gone for a quarter of its
 * shortest common valid lifetime. Clients normally renew by half of the lifetime, so the stored
 * lease of an active client has not expired by then. A connected feeder may be quiet for longer
 * than that quarter, between two heartbeats.
 *
 * <p>One thread samples the lifetimes, which can take seconds. Any thread checks, with the last
 * sample.
 */
final class OutdatedDataDetector {
  private static final int LIFETIME_DIVISOR = 4;

  private List<Source> sampledSources = List.of();
  private volatile Map<Integer, Duration> sampledLifetimes = Map.of();

  /** Returns true if there are long-running sources, and each of them is outdated. */
  boolean isOutdated(StoreView view, FeederActivity activity) {
    if (!activity.haveAllStopped(view.sources(), view::isSilent)) {
      return false;
    }
    Map<Integer, Duration> lifetimes = sampledLifetimes;
    for (Source source : notYetSilent(view, activity)) {
      Duration lifetime = lifetimes.get(source.getId());
      long limitMillis = 1_000L * view.effectiveSettings().getSourceSilentAfterSeconds();
      if (lifetime != null) {
        limitMillis = Math.min(limitMillis, lifetime.toMillis() / LIFETIME_DIVISOR);
      }
      if (view.clusterTime().millisSince(lastReportMillis(view, source)) <= limitMillis) {
        return false;
      }
    }
    return true;
  }

  /** Samples the stored lifetimes if all feeders have stopped, once for each set of stops. */
  void sampleIfStopped(StoreView view, FeederActivity activity) {
    List<Source> sources = notYetSilent(view, activity);
    if (!sources.isEmpty()
        && !sources.equals(sampledSources)
        && activity.haveAllStopped(view.sources(), view::isSilent)) {
      long firstStop =
          sources.stream().mapToLong(source -> lastReportMillis(view, source)).min().orElseThrow();
      sampledLifetimes = view.shortestCommonLifetimes(new ClusterTime(firstStop));
      sampledSources = sources;
    }
  }

  private static List<Source> notYetSilent(StoreView view, FeederActivity activity) {
    return view.sources().stream()
        .filter(source -> activity.isDisconnected(source) && !view.isSilent(source))
        .toList();
  }

  // A feeder reports its clock much more often than it sends a heartbeat, so on a quiet server
  // that report shows better when the feeder stopped.
  private static long lastReportMillis(StoreView view, Source source) {
    long millis = view.lastContact(source).unixMillis();
    for (Feeder feeder : source.getFeedersList()) {
      millis = Math.max(millis, feeder.getClock().getSampledMillis());
    }
    return millis;
  }
}
