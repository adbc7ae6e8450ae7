package bindery.store.apply;

import bindery.log.v1.Settings;
import bindery.log.v1.Source;
import bindery.store.model.ClusterTime;
import bindery.store.rocks.StoreSettings;
import java.util.List;
import java.util.OptionalLong;

/**
 * Determines which sources are silent: those that continuously follow a server but have sent
 * nothing for longer than {@code source-silent-after}. A one-time import is never silent.
 *
 * <p>A silent source's server may have renewed its leases, so an empty answer is withheld if the
 * scan skipped a lease that was live when a source went silent. Pre-encoded rows do not name their
 * source, so another source's expired lease also counts.
 */
public final class SourceLiveness {
  private SourceLiveness() {}

  public static boolean isSilent(Source source, Settings settings, ClusterTime time) {
    return source.getFollows() && isIdle(source, settings, time);
  }

  /** Returns true if the source has sent nothing for too long, even if it follows no server. */
  public static boolean isIdle(Source source, Settings settings, ClusterTime time) {
    return StoreSettings.isSilentSince(ClusterTime.ofLastItem(source), settings, time);
  }

  /**
   * Returns the time of the longest silent source's last item, in seconds since 2000; empty if none
   * is silent.
   */
  public static OptionalLong silentSince(
      List<Source> sources, Settings settings, ClusterTime time) {
    return sources.stream()
        .filter(source -> isSilent(source, settings, time))
        .mapToLong(source -> ClusterTime.ofLastItem(source).second())
        .min();
  }
}
