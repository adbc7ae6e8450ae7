package bindery.store.history;

import bindery.log.v1.EndedPeriods;
import bindery.log.v1.LeasePeriod;
import bindery.log.v1.Source;
import bindery.log.v1.SourceGap;
import bindery.model.Bytes;
import bindery.model.DhcpTime;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.store.history.LeaseTimeline.Period;
import bindery.store.history.LeaseTimeline.Unknown;
import bindery.store.model.ClusterTime;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.RowIterator;
import bindery.store.rocks.RowReader;
import bindery.store.rocks.StoreSettings;
import bindery.store.row.BindingCodec;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.ColumnFamily;
import bindery.store.row.HistoryKeys;
import bindery.store.row.Keys;
import bindery.store.row.LeaseOwnerRow;
import bindery.store.row.LeaseRecord;
import bindery.store.scan.BindingSelector;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Builds one {@link LeaseTimeline} from the history records and current bindings of a snapshot.
 *
 * <p>Seeks the index twice for each prefix length that occurs, and reads only the records of the
 * matching leases. Times are seconds since 2000. Methods throw {@code StoreException} if a row is
 * corrupt.
 */
public final class TimelineReader {
  /** Allows a lease that changes hands every hour for a year. */
  static final int PERIODS_MAX = 10_000;

  private static final int RECORDS_MAX = 200_000;
  private static final long BYTES_MAX = 64 << 20;
  private static final int ADDRESS_LENGTH = 128;

  private final RowReader reader;
  private final List<Source> sources;
  private final ClusterTime time;
  private final long now;
  private final List<Period> periods = new ArrayList<>();
  private int recordsRead;
  private long periodBytes;
  private boolean isTruncated;

  /** Reads from a snapshot that the caller holds, with that snapshot's sources and cluster time. */
  public TimelineReader(RowReader reader, List<Source> sources, ClusterTime time) {
    this.reader = reader;
    this.sources = sources;
    this.time = time;
    now = time.second();
  }

  /** Returns the timeline of all leases that contain the target. Call it once. */
  public LeaseTimeline read(Ipv6Prefix target, long from, long to) {
    // The purge may not have run yet, and an expired lease stays in its binding for retain-ended.
    long first =
        Math.max(from, now - StoreSettings.retainHistorySeconds(StoreSettings.read(reader)));
    for (LeaseKey lease : containing(target)) {
      if (first <= to) {
        readRecords(lease, first, to);
        current(lease).filter(period -> overlaps(period, first, to)).ifPresent(periods::add);
      }
    }
    periods.sort(Comparator.comparingLong(Period::since));
    return new LeaseTimeline(periods, unknownTimes(from, to), isTruncated);
  }

  /** Returns the leases that contain the target and may be stored, most specific first. */
  private List<LeaseKey> containing(Ipv6Prefix target) {
    List<LeaseKey> leases = new ArrayList<>();
    if (target.length() == ADDRESS_LENGTH) {
      leases.add(LeaseKey.ofAddress(target.address()));
    }
    NavigableSet<Integer> lengths = new TreeSet<>(reader.database().bounds().prefixLengths());
    for (int length = nextRecordedLength(0); length > 0; length = nextRecordedLength(length)) {
      lengths.add(length);
    }
    for (int length : lengths.headSet(target.length(), true).descendingSet()) {
      leases.add(LeaseKey.ofPrefix(new Ipv6Prefix(target.address().masked(length), length)));
    }
    return leases;
  }

  /** Returns the next longer prefix length that a record has; 0 if there is none. */
  private int nextRecordedLength(int after) {
    try (RowIterator index =
        reader.range(
            ColumnFamily.HISTORY,
            HistoryKeys.indexFromLength(after + 1),
            HistoryKeys.INDEX_ROWS.to())) {
      return index.next() ? HistoryKeys.prefixLength(index.key()) : 0;
    }
  }

  private static boolean overlaps(Period period, long from, long to) {
    return period.since() <= to && period.until() >= from;
  }

  // A record is never older than the end of its periods. But a late update can make it much newer
  // than their start, so the scan cannot stop at the end of the range.
  private void readRecords(LeaseKey lease, long from, long to) {
    try (RowIterator index =
        reader.range(
            ColumnFamily.HISTORY,
            HistoryKeys.index(lease, HistoryKeys.record(from, 0)),
            Keys.upperBound(HistoryKeys.indexPrefix(lease)))) {
      while (index.next()) {
        if (++recordsRead > RECORDS_MAX
            || periods.size() >= PERIODS_MAX
            || periodBytes > BYTES_MAX) {
          isTruncated = true;
          return;
        }
        byte[] row = reader.get(ColumnFamily.HISTORY, HistoryKeys.recordOf(index.key()));
        if (row == null) {
          throw Keys.corrupt("history index row", index.key(), "a history record for it");
        }
        for (Period period : recorded(HistoryEntry.decode(row), lease)) {
          if (overlaps(period, from, to)) {
            periods.add(period);
            periodBytes += row.length;
          }
        }
      }
    }
  }

  private List<Period> recorded(HistoryEntry entry, LeaseKey lease) {
    BindingSelector.MatchFields former = entry.formerBinding().orElse(null);
    EndedPeriods record = entry.record().getPeriods();
    List<LeaseKey> leases = entry.leases();
    List<Period> found = new ArrayList<>(1);
    for (int i = 0; former != null && i < leases.size(); i++) {
      if (leases.get(i).equals(lease)) {
        LeasePeriod period = record.getPeriods(i);
        found.add(
            new Period(
                lease,
                former.key(),
                List.copyOf(former.relayIds()),
                List.copyOf(former.remoteIds()),
                Bytes.wrap(record.getRelayData().toByteArray()),
                Bytes.wrap(record.getHardwareAddress().toByteArray()),
                period.getHostname(),
                sourceName(period.getSource()),
                DhcpTime.ofUnixSeconds(period.getSince()),
                DhcpTime.ofUnixSeconds(period.getUntil()),
                DhcpTime.ofUnixSeconds(period.getCltt()),
                period.getReason()));
      }
    }
    return found;
  }

  /** Returns the period of a lease that is still in a binding, whether live or expired. */
  private Optional<Period> current(LeaseKey key) {
    byte[] ownerRow = reader.get(ColumnFamily.LEASE, Keys.lease(Keys.GLOBAL_SPACE, key));
    BindingKey owner = ownerRow == null ? null : LeaseOwnerRow.decode(ownerRow).owner();
    if (owner == null) {
      return Optional.empty();
    }
    byte[] row = reader.get(ColumnFamily.BINDING, owner.toBytes());
    BindingRecord binding =
        row == null ? new BindingRecord(owner) : BindingCodec.decode(owner, row);
    LeaseRecord lease = binding.leases().get(key);
    if (lease == null) {
      throw Keys.corrupt(
          "lease index: " + key + " points to", owner.toBytes(), "a binding with it");
    }
    if (!lease.hasOpenPeriod(now)) {
      return Optional.empty();
    }
    return Optional.of(
        new Period(
            key,
            owner,
            List.copyOf(binding.relayIds()),
            List.copyOf(binding.remoteIds()),
            binding.relayData(),
            binding.hardwareAddress(),
            lease.hostname(),
            sourceName(lease.firstSource()),
            lease.since(),
            lease.validEnd(),
            lease.cltt(),
            lease.isLive(now)
                ? LeasePeriod.Reason.REASON_UNSPECIFIED
                : LeasePeriod.Reason.EXPIRED));
  }

  private String sourceName(int id) {
    return sources.stream()
        .filter(source -> source.getId() == id)
        .map(Source::getName)
        .findFirst()
        .orElse("");
  }

  private List<Unknown> unknownTimes(long from, long to) {
    List<Unknown> ofCluster = HistoryCoverage.unknownTimes(reader, now);
    List<Unknown> unknown = new ArrayList<>();
    ofCluster.forEach(each -> addClipped(unknown, each, from, to));
    // Before the records begin, the state of a source adds nothing.
    long recordedFrom = Math.max(from, ofCluster.get(0).until() + 1);
    for (SourceGap gap :
        new SourceGapLog(reader, MetaRowCodec.readRules(reader), time).closedAndOpen(sources)) {
      Unknown.Reason reason =
          switch (gap.getReason()) {
            case NOT_FED -> Unknown.Reason.SOURCE_NOT_FED;
            case SILENT -> Unknown.Reason.SOURCE_SILENT;
            case MISSED, REASON_UNSPECIFIED, UNRECOGNIZED -> Unknown.Reason.SOURCE_GAP;
          };
      addClipped(
          unknown,
          new Unknown(
              reason,
              gap.getSource(),
              DhcpTime.ofUnixSeconds(gap.getSince()),
              DhcpTime.ofUnixSeconds(gap.getUntil())),
          recordedFrom,
          to);
    }
    unknown.sort(Comparator.comparingLong(Unknown::since));
    return unknown;
  }

  private static void addClipped(List<Unknown> list, Unknown unknown, long from, long to) {
    long since = Math.max(from, unknown.since());
    long until = Math.min(to, unknown.until());
    if (since <= until) {
      list.add(new Unknown(unknown.reason(), unknown.source(), since, until));
    }
  }
}
