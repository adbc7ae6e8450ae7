package bindery.store.history;

import bindery.log.v1.Alive;
import bindery.log.v1.Feeder;
import bindery.log.v1.Item;
import bindery.log.v1.Settings;
import bindery.log.v1.Source;
import bindery.log.v1.SourceGap;
import bindery.log.v1.SourceGap.Reason;
import bindery.log.v1.SourceGaps;
import bindery.log.v1.SourceOrBuilder;
import bindery.store.model.ClusterTime;
import bindery.store.model.LevelRules;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.RowBatch;
import bindery.store.rocks.RowReader;
import bindery.store.rocks.StoreSettings;
import bindery.store.row.ColumnFamily;
import bindery.store.row.MetaKey;
import bindery.store.row.Schema;
import java.util.ArrayList;
import java.util.List;

/**
 * Records the times in which a source's server may have changed leases that the history lacks, so
 * that a lookup can report them instead of "nobody". Records nothing below {@link
 * Schema#LEVEL_OF_TIMELINE}.
 *
 * <p>An open gap follows from the source's row. It moves to one row of {@code meta} when it closes.
 * Above {@value #GAPS_MAX} gaps, the nearest two of a source are joined, which only makes lookups
 * more cautious. Times are seconds since 1970. Serves one log entry or one lookup.
 */
public final class SourceGapLog {
  static final int GAPS_MAX = 1_000;

  // An import that runs every few minutes then leaves one gap instead of one for each run.
  private static final long JOIN_SECONDS = 60;

  private final RowReader reader;
  private final ClusterTime time;
  private final long now;
  private final boolean isEnabled;
  private final Settings settings;
  private final List<SourceGap> closed = new ArrayList<>();

  public SourceGapLog(RowReader reader, LevelRules rules, ClusterTime time) {
    this.reader = reader;
    this.time = time;
    now = time.unixMillis() / 1_000;
    isEnabled = rules.storesTimeline();
    settings = isEnabled ? StoreSettings.read(reader) : Settings.getDefaultInstance();
  }

  /** Opens and closes the gaps that a new item affects. Call it before the item is applied. */
  public void beforeItem(Source.Builder source, Feeder.Builder feeder, Item item) {
    if (!isEnabled) {
      return;
    }
    if (isSilent(source)) {
      closed.add(gap(source, Reason.SILENT, source.getLastItemMillis() / 1_000));
    } else if (source.getFed() && item.hasBeginSync() && feeder.getLastSequence() == 0) {
      // The feeder could not resume, so it sends only the leases that exist now.
      closed.add(gap(source, Reason.MISSED, source.getLastItemMillis() / 1_000));
    }
    if (item.hasAlive()) {
      onHeartbeat(source, feeder, item.getAlive());
    } else if (item.hasEndSync() && !item.getEndSync().getIncomplete() && feeder.getSyncOpen()) {
      // A dead feeder never closes its gap, but this resync has repaired it.
      for (Feeder.Builder other : source.getFeedersBuilderList()) {
        if (StoreSettings.isSilentSince(other.getLastItemMillis(), settings, time)) {
          closeReported(source, other);
        }
      }
    }
  }

  private void onHeartbeat(Source.Builder source, Feeder.Builder feeder, Alive heartbeat) {
    if (heartbeat.getMissingSince() == 0 && !heartbeat.getUnreported()) {
      closeReported(source, feeder);
      return;
    }
    long reported = heartbeat.getMissingSince();
    long since = reported <= 0 ? now : Math.min(now, reported);
    if (feeder.getMissingSince() == 0 || since < feeder.getMissingSince()) {
      feeder.setMissingSince(since);
    }
  }

  private void closeReported(Source.Builder source, Feeder.Builder feeder) {
    if (feeder.getMissingSince() != 0) {
      closed.add(gap(source, Reason.MISSED, feeder.getMissingSince()));
      feeder.clearMissingSince();
    }
  }

  /** Closes the gap before the first complete resync. Call it before the source is marked fed. */
  public void onFed(Source.Builder source) {
    if (isEnabled && !source.getFed()) {
      closed.add(gap(source, Reason.NOT_FED, source.getRestoredUntil()));
      source.clearRestoredUntil();
    }
  }

  /** Closes all gaps of a source that is being removed. */
  public void onRemoved(Source source) {
    if (isEnabled) {
      closed.addAll(open(source));
    }
  }

  /** Returns the stored gaps, and the open gaps of these sources as if they closed now. */
  List<SourceGap> closedAndOpen(List<Source> sources) {
    List<SourceGap> gaps = read();
    sources.forEach(source -> gaps.addAll(open(source)));
    return gaps;
  }

  private List<SourceGap> open(Source source) {
    List<SourceGap> gaps = new ArrayList<>();
    if (isSilent(source)) {
      gaps.add(gap(source, Reason.SILENT, source.getLastItemMillis() / 1_000));
    } else if (!source.getFed() && source.getLastItemMillis() != 0) {
      gaps.add(gap(source, Reason.NOT_FED, source.getRestoredUntil()));
    }
    for (Feeder feeder : source.getFeedersList()) {
      if (feeder.getMissingSince() != 0) {
        gaps.add(gap(source, Reason.MISSED, feeder.getMissingSince()));
      }
    }
    return gaps;
  }

  // Unlike for answers, a one-time import counts too: its server has continued to grant leases.
  private boolean isSilent(SourceOrBuilder source) {
    return source.getFed()
        && StoreSettings.isSilentSince(source.getLastItemMillis(), settings, time);
  }

  private SourceGap gap(SourceOrBuilder source, Reason reason, long since) {
    return SourceGap.newBuilder()
        .setSource(source.getName())
        .setReason(reason)
        .setSince(since)
        .setUntil(now)
        .build();
  }

  private List<SourceGap> read() {
    byte[] row = reader.get(MetaKey.SOURCE_GAPS);
    return row == null
        ? new ArrayList<>()
        : new ArrayList<>(
            MetaRowCodec.parse("meta row source-gaps", SourceGaps.parser(), row).getGapsList());
  }

  /** Adds the gaps that closed since the last call to the batch, and drops those past retention. */
  public void writeTo(RowBatch batch) {
    if (closed.isEmpty()) {
      return;
    }
    List<SourceGap> gaps = read();
    gaps.removeIf(gap -> gap.getUntil() < now - StoreSettings.retainHistorySeconds(settings));
    for (SourceGap gap : closed) {
      gaps.add(gap);
      int last = gaps.size() - 1;
      int previous = previousOfSource(gaps, last);
      if (previous >= 0
          && gaps.get(previous).getReason() == gap.getReason()
          && distance(gaps, previous, last) <= JOIN_SECONDS) {
        join(gaps, previous, last);
      } else if (gaps.size() > GAPS_MAX) {
        joinNearest(gaps);
      }
    }
    closed.clear();
    batch.put(
        ColumnFamily.META,
        MetaKey.SOURCE_GAPS.toBytes(),
        MetaRowCodec.encodeMessage(SourceGaps.newBuilder().addAllGaps(gaps).build()));
  }

  /** Returns the index of the previous gap of the same source, or -1. */
  private static int previousOfSource(List<SourceGap> gaps, int index) {
    int previous = index - 1;
    while (previous >= 0 && !gaps.get(previous).getSource().equals(gaps.get(index).getSource())) {
      previous--;
    }
    return previous;
  }

  private static long distance(List<SourceGap> gaps, int earlier, int later) {
    return gaps.get(later).getSince() - gaps.get(earlier).getUntil();
  }

  // Joins the oldest two if every gap has another source.
  private static void joinNearest(List<SourceGap> gaps) {
    int earlier = 0;
    int later = 1;
    long nearest = Long.MAX_VALUE;
    for (int i = 1; i < gaps.size(); i++) {
      int previous = previousOfSource(gaps, i);
      if (previous >= 0 && distance(gaps, previous, i) < nearest) {
        nearest = distance(gaps, previous, i);
        earlier = previous;
        later = i;
      }
    }
    join(gaps, earlier, later);
  }

  private static void join(List<SourceGap> gaps, int earlier, int later) {
    SourceGap first = gaps.get(earlier);
    SourceGap second = gaps.get(later);
    gaps.set(
        later,
        second.toBuilder()
            .setSince(Math.min(first.getSince(), second.getSince()))
            .setReason(first.getReason() == second.getReason() ? second.getReason() : Reason.MISSED)
            .build());
    gaps.remove(earlier);
  }
}
