package bindery.lookup;

import bindery.model.DhcpTime;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.history.LeaseTimeline.Period;
import bindery.store.row.ClientLine;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Warns if a small error in the time of an abuse report would change who held the address, or if
 * one DUID may stand for two subscribers. Times are seconds since 2000.
 */
final class HolderChangeWarning {
  private static final long MINUTE = 60;

  private record Holding(LeaseKey lease, Duid client) {}

  private HolderChangeWarning() {}

  /** Checks the minutes before and after a single second, or else a range of up to a minute. */
  static Optional<String> find(HistoryReport.TimelineSource source, long from, long to, long now) {
    if (to - from >= MINUTE || from > now) {
      return Optional.empty();
    }
    boolean isSecond = from == to;
    long first = isSecond ? Math.max(0, from - MINUTE) : from;
    long last = Math.min(now, isSecond ? to + MINUTE : to);
    // The extra second shows whether a period at the edge continues in another.
    return changes(source.read(Math.max(0, first - 1), last + 1).periods()).stream()
        .filter(time -> first <= time && time <= last)
        .sorted()
        .min(Comparator.comparingLong(time -> Math.abs(time - from)))
        .map(
            time ->
                "the holder changed at "
                    + LeaseColumns.time(DhcpTime.toUnixSeconds(time))
                    + (isSecond
                        ? ", within a minute of this time; check the clock that the time comes from"
                        : "; you need the exact second to name a subscriber"));
  }

  /** Warns if a client had one lease on several lines. The periods are sorted by their start. */
  static Optional<String> findLineChange(List<Period> periods) {
    Map<Holding, ClientLine> lines = new HashMap<>();
    for (Period period : periods) {
      if (period.line().isKnown()) {
        ClientLine before =
            lines.put(new Holding(period.lease(), period.binding().client()), period.line());
        if (before != null && !before.isSameLine(period.line())) {
          return Optional.of(
              "the holder's line changed at "
                  + LeaseColumns.time(DhcpTime.toUnixSeconds(period.since()))
                  + "; the same DUID on another line can be another subscriber");
        }
      }
    }
    return Optional.empty();
  }

  /** Returns when clients got or lost a lease. A client that only moves keeps its lease. */
  private static List<Long> changes(List<Period> periods) {
    Map<Holding, List<Period>> holdings =
        periods.stream()
            .sorted(Comparator.comparingLong(Period::since))
            .collect(
                Collectors.groupingBy(
                    period -> new Holding(period.lease(), period.binding().client())));
    List<Long> changes = new ArrayList<>();
    for (List<Period> held : holdings.values()) {
      changes.add(held.get(0).since());
      long until = held.get(0).until();
      for (Period period : held) {
        if (period.since() - 1 > until) {
          changes.add(until);
          changes.add(period.since());
        }
        until = Math.max(until, period.until());
      }
      changes.add(until);
    }
    return changes;
  }
}
