package bindery.store.source;

import bindery.log.v1.Feeder;
import bindery.log.v1.Settings;
import bindery.log.v1.Source;
import bindery.store.model.ClusterTime;
import bindery.store.model.Guests;
import bindery.store.model.SourceMode;
import bindery.store.rocks.StoreSettings;
import bindery.store.row.LeaseRecord;
import java.util.List;
import java.util.OptionalLong;

/**
 * Determines which sources are silent: those that continuously follow a server but have sent
 * nothing for longer than {@code source-silent-after}. A one-time import is never silent.
 *
 * <p>A silent source's server may have renewed its leases, so an empty answer is withheld if the
 * scan skipped a lease that was live when a source went silent.
 *
 * <p>An answer with live leases succeeds, because a node cannot distinguish a stopped feeder from a
 * stopped server, and must answer while the server is down. The cost is that a successful answer
 * can lack leases while a feeder is stopped (docs/reference/failover.md#when-a-feeder-stops).
 *
 * <p>The pre-encoded rows do not name their sources. So the node first compares the times, and only
 * then reads the binding, to see whether a source that was still being fed confirms the expiry.
 */
public final class SourceSilence {
  private SourceSilence() {}

  public static boolean isSilent(Source source, Settings settings, ClusterTime time) {
    return SourceMode.isLongRunning(source)
        && StoreSettings.isSilentSince(lastContact(source), settings, time);
  }

  /**
   * Returns when the source was last known to be fed. If it sends no heartbeats, an idle server
   * cannot be distinguished from a stopped one, so a feeder's coverage reports also count as
   * contact.
   */
  public static ClusterTime lastContact(Source source) {
    long millis = source.getLastItemMillis();
    if (!source.getFollows()) {
      for (Feeder feeder : Guests.excludeFrom(source)) {
        // Prefer the time of the last clock report. The feeder's last-item time also advances when
        // it only opens a session.
        long sampled = feeder.getClock().getSampledMillis();
        millis = Math.max(millis, sampled != 0 ? sampled : feeder.getLastItemMillis());
      }
    }
    return new ClusterTime(millis);
  }

  /** Returns true if a source would have reported a renewal. The lease is in cluster time. */
  public static boolean wasFedUntilExpiry(LeaseRecord lease, List<Source> sources) {
    return sources.stream()
        .filter(source -> lease.hasSource(source.getId()) && SourceMode.isLongRunning(source))
        .anyMatch(source -> !lease.isLive(lastContact(source).second()));
  }

  /** Returns true if the source has sent nothing for too long, even if it follows no server. */
  public static boolean isIdle(Source source, Settings settings, ClusterTime time) {
    return StoreSettings.isSilentSince(ClusterTime.ofLastItem(source), settings, time);
  }

  /**
   * Returns the time of the longest silent source's last contact, in seconds since 2000; empty if
   * none is silent.
   */
  public static OptionalLong silentSince(
      List<Source> sources, Settings settings, ClusterTime time) {
    return sources.stream()
        .filter(source -> isSilent(source, settings, time))
        .mapToLong(source -> lastContact(source).second())
        .min();
  }
}
