package bindery.store;

import bindery.log.v1.Source;
import bindery.model.DhcpTime;
import java.util.List;

/**
 * Describes unexpired leases of which the cluster kept a newer version than a feeder's last resync
 * had.
 */
public record DifferingLeases(String feeder, long count, String example) {
  public static List<DifferingLeases> findAll(StoreView view, Source source) {
    long now = view.clusterTime().second();
    long serverNow = DhcpTime.toUnixSeconds(view.clocks().earliestServerTime(now));
    return source.getFeedersList().stream()
        .filter(
            feeder ->
                feeder.getDifferences().getCount() > 0
                    && feeder.getDifferences().getUntil() > serverNow)
        .map(
            feeder ->
                new DifferingLeases(
                    feeder.getName(),
                    feeder.getDifferences().getCount(),
                    feeder.getDifferences().getExample()))
        .toList();
  }
}
