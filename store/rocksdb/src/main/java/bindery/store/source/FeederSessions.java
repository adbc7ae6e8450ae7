package bindery.store.source;

import bindery.base.Plural;
import bindery.log.v1.Feeder;
import bindery.log.v1.Identity;
import bindery.log.v1.Job;
import bindery.log.v1.OpenResult;
import bindery.log.v1.OpenSession;
import bindery.log.v1.Refusal;
import bindery.log.v1.ReportFindings;
import bindery.log.v1.Source;
import bindery.log.v1.SourceOrBuilder;
import bindery.store.model.ClusterTime;
import bindery.store.model.EntryLimits;
import bindery.store.model.Guests;
import bindery.store.model.LevelRules;
import bindery.store.model.LinkRules.RefusedException;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.RowBatch;
import bindery.store.rocks.RowIterator;
import bindery.store.rocks.RowReader;
import bindery.store.row.ColumnFamily;
import bindery.store.row.Keys;
import bindery.store.row.MetaKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Opens and fences feeder sessions, and holds the source and feeder records that one log entry
 * changes.
 *
 * <p>A feeder's epoch never decreases. Each open starts a session, numbered by its log index, and
 * fences the older ones. Within an epoch, sequence numbers are applied once and without gaps.
 *
 * <p>When a new feeder opens, the source's feeders that have been silent for {@value
 * #SILENT_DAYS_MAX} days are removed. At the feeder limit, the new one replaces the longest silent
 * feeder, if that has been silent for an hour. A removed feeder that returns is treated as new.
 */
public final class FeederSessions {
  private static final long SILENT_DAYS_MAX = 90;
  private static final long SILENT_MILLIS_MAX = TimeUnit.DAYS.toMillis(SILENT_DAYS_MAX);
  private static final long SILENT_MILLIS_MIN = TimeUnit.HOURS.toMillis(1);

  // A server made a change this long before its update was refused, at most, unless it has a
  // backlog.
  private static final long DELIVERY_SECONDS = 5;

  private final RowReader reader;
  private final EntryLimits limits;
  private final LevelRules rules;
  private final ClusterTime time;
  private final Map<String, Source.Builder> sources = new LinkedHashMap<>();
  private final SourceGapLog gaps;
  private final CoverageTracker coverage;
  // The ids that this entry has assigned, or 0. An entry opens at most one session.
  private long sourceId;
  private long feederId;

  public FeederSessions(RowReader reader, LevelRules rules, SourceGapLog gaps, ClusterTime time) {
    this.reader = reader;
    this.rules = rules;
    limits = rules.limits();
    this.time = time;
    this.gaps = gaps;
    coverage = new CoverageTracker(gaps, time);
  }

  /** Reads all stored sources, sorted by name. */
  public static List<Source> readSources(RowReader reader) {
    List<Source> sources = new ArrayList<>();
    try (RowIterator range = reader.all(ColumnFamily.SOURCE)) {
      while (range.next()) {
        sources.add(MetaRowCodec.parseSource(range.value()));
      }
    }
    return sources;
  }

  /**
   * Opens a session. The stored epoch resumes, a higher one restarts the sequence, and a lower one
   * is fenced.
   */
  public OpenResult open(OpenSession request, long index, RowBatch batch) throws RefusedException {
    Source.Builder source = findSource(request.getSource());
    Feeder.Builder feeder = source == null ? null : findFeeder(source, request.getFeeder());
    if (feeder != null && request.getEpoch() < feeder.getEpoch()) {
      throw new RefusedException(
          fenced(
              "the feeder opened a session with epoch "
                  + request.getEpoch()
                  + ", which is lower than its current epoch "
                  + feeder.getEpoch(),
              feeder.getEpoch()));
    }
    boolean isGuest = rules.acceptsGuests() && !request.getGuestOf().isEmpty();
    checkRole(request, isGuest, source, feeder);
    if (source == null) {
      if (isAtSourceLimit()) {
        throw new RefusedException(
            Refusal.Code.TOO_MANY_ROWS,
            "cannot add a source: the cluster has reached the limit of "
                + Plural.of(limits.sources(), "source")
                + "; remove an unused one with bindery source remove");
      }
      source = addSource(request.getSource());
    }
    if (feeder == null) {
      evictSilentFeeders(source);
      if (source.getFeedersCount() >= limits.feeders()) {
        writeTo(batch); // saves when the feeders were last seen
        throw new RefusedException(
            Refusal.Code.TOO_MANY_ROWS,
            String.format(
                "cannot add a feeder: source %s has reached the limit of %s active in the last"
                    + " hour; let a restarted feeder reuse its previous name",
                request.getSource(), Plural.of(limits.feeders(), "feeder")));
      }
      feeder = addFeeder(source, request.getFeeder());
    }
    markSeen(feeder);
    boolean isNewEpoch = request.getEpoch() > feeder.getEpoch();
    if (isNewEpoch) {
      feeder.setEpoch(request.getEpoch()).setLastSequence(0).setSyncOpen(false);
    }
    if (isGuest && !feeder.hasGuest()) {
      feeder.getGuestBuilder().setOwner(request.getGuestOf()).setSince(time.unixSeconds());
    } else if (!isGuest && isNewEpoch && rules.acceptsGuests()) {
      feeder.setAwaitsRepair(request.getAwaitsRepair());
      if (request.getTakesOver()) {
        takeOver(source, feeder, request.getFormerGuest());
      }
    }
    boolean isLive = request.getLongRunning() && !isGuest;
    if (rules.tracksCoverage()) {
      coverage.onOpen(source, feeder, isLive, isNewEpoch);
    }
    feeder.setSession(index);
    if (isLive && rules.recordsLiveSince() && feeder.getLiveSince() == 0) {
      feeder.setLiveSince(time.unixSeconds());
    }
    if (isLive && rules.storesLongRunning()) {
      source.setLongRunning(true);
    }
    OpenResult.Builder result =
        OpenResult.newBuilder()
            .setSession(index)
            .setLastSequence(feeder.getLastSequence())
            .setSyncOpen(feeder.getSyncOpen());
    MetaRowCodec.readIdentity(reader)
        .map(Identity::getIncarnation)
        .ifPresent(result::setIncarnation);
    writeTo(batch);
    return result.build();
  }

  private static void checkRole(
      OpenSession request,
      boolean isGuest,
      Source.@Nullable Builder source,
      Feeder.@Nullable Builder feeder)
      throws RefusedException {
    if (isGuest && source == null) {
      throw new RefusedException(
          Refusal.Code.NOT_FOUND,
          "no source named "
              + request.getSource()
              + "; a guest cannot create it, so start its owner first");
    }
    if (feeder != null && feeder.hasGuest() != isGuest) {
      throw new RefusedException(
          Refusal.Code.CONFLICT,
          "feeder %s of source %s is %s; use another name, or run bindery source remove-feeder"
              .formatted(
                  request.getFeeder(), request.getSource(), isGuest ? "not a guest" : "a guest"));
    }
  }

  /**
   * Gives a feeder's name to another host. The former owner has confirmed history while the clients
   * were already at that host, so the time since its last grant becomes unknown. So does the time
   * since a change that the guest could not make.
   */
  private void takeOver(Source.Builder source, Feeder.Builder feeder, String formerGuest) {
    long now = time.unixSeconds();
    long unknownFrom = feeder.getLastGrant() == 0 ? now : feeder.getLastGrant();
    Feeder.Builder guest = findFeeder(source, formerGuest);
    if (guest != null && guest.hasGuest()) {
      if (feeder.getLastGrant() == 0) { // earlier levels did not record it
        unknownFrom = guest.getGuest().getSince();
      }
      long refused = Guests.firstRefusal(guest.getGuest(), now).orElse(Long.MAX_VALUE);
      unknownFrom = Math.min(unknownFrom, refused - DELIVERY_SECONDS);
      remove(source, guest.build());
    }
    gaps.addMissed(source.build(), Math.min(unknownFrom, now));
    // The other guests must not count the clients that they served before this takeover.
    feeder.setGrants(feeder.getGrants() + 1).setTakeoverGeneration(source.getSyncGeneration() + 1);
  }

  // Sources that are being removed count until their job finishes.
  private boolean isAtSourceLimit() {
    if (!rules.limitsSources()) {
      return false;
    }
    long removals = new PendingJobs(reader).all().stream().filter(Job::hasRemoval).count();
    return readSources(reader).size() + removals >= limits.sources();
  }

  private void evictSilentFeeders(Source.Builder source) {
    if (!rules.evictsSilentFeeders()) {
      return;
    }
    for (Feeder.Builder feeder : source.getFeedersBuilderList()) {
      if (feeder.getLastItemMillis() == 0) {
        markSeen(feeder); // not recorded by earlier levels, so count from now
      }
    }
    List<Feeder> oldestFirst = new ArrayList<>(source.getFeedersList());
    oldestFirst.sort(Comparator.comparingLong(Feeder::getLastItemMillis));
    for (Feeder feeder : oldestFirst) {
      long silence = time.millisSince(feeder.getLastItemMillis());
      boolean mustEvict =
          source.getFeedersCount() >= limits.feeders() && silence >= SILENT_MILLIS_MIN;
      if (mustEvict || silence >= SILENT_MILLIS_MAX) {
        remove(source, feeder);
      }
    }
  }

  public void remove(Source.Builder source, Feeder feeder) {
    source.removeFeeders(source.getFeedersList().indexOf(feeder));
    if (rules.tracksCoverage()) {
      coverage.onFeederRemoved(source, feeder);
    }
  }

  /** Writes a feeder's new findings. */
  public void replaceFindings(ReportFindings report, RowBatch batch) throws RefusedException {
    if (!rules.storesFindings()) {
      throw new RefusedException(
          Refusal.Code.NOT_SUPPORTED,
          "the cluster's level is too low for findings; run bindery upgrade finalize");
    }
    Source.Builder source = findSource(report.getSource());
    Feeder.Builder feeder = source == null ? null : findFeeder(source, report.getFeeder());
    if (source == null || feeder == null) {
      throw new RefusedException(
          Refusal.Code.NOT_FOUND, "feeder " + report.getFeeder() + " has not opened a session yet");
    }
    coverage.beforeFindings(source, feeder, report.getFindingsList());
    feeder.clearFindings().addAllFindings(report.getFindingsList());
    writeTo(batch);
  }

  public void markSeen(Feeder.Builder feeder) {
    if (rules.evictsSilentFeeders()) {
      feeder.setLastItemMillis(time.unixMillis());
    }
  }

  /** Returns the source with this entry's changes, or null if it does not exist. */
  public Source.@Nullable Builder findSource(String name) {
    Source.Builder source = sources.get(name);
    if (source == null) {
      byte[] row = reader.get(ColumnFamily.SOURCE, Keys.source(name));
      if (row == null) {
        return null;
      }
      source = MetaRowCodec.parseSource(row).toBuilder();
      sources.put(name, source);
    }
    return source;
  }

  /** Returns true if the source has sent no lease before its current resync. */
  public static boolean isNew(SourceOrBuilder source) {
    return !source.getFed() && !source.getPartlyFed() && source.getSyncGeneration() <= 1;
  }

  public static boolean hasOpenSync(SourceOrBuilder source) {
    for (int i = 0; i < source.getFeedersCount(); i++) {
      if (source.getFeedersOrBuilder(i).getSyncOpen()) {
        return true;
      }
    }
    return false;
  }

  public static Feeder.@Nullable Builder findFeeder(Source.Builder source, String name) {
    for (Feeder.Builder feeder : source.getFeedersBuilderList()) {
      if (feeder.getName().equals(name)) {
        return feeder;
      }
    }
    return null;
  }

  private Source.Builder addSource(String name) {
    sourceId = MetaRowCodec.readNumber(reader, MetaKey.SOURCE_ID) + 1;
    Source.Builder source = Source.newBuilder().setName(name).setId((int) sourceId);
    if (rules.tracksCoverage()) {
      coverage.onSourceAdded(source);
    }
    sources.put(name, source);
    return source;
  }

  private Feeder.Builder addFeeder(Source.Builder source, String name) {
    feederId = MetaRowCodec.readNumber(reader, MetaKey.FEEDER_ID) + 1;
    return source.addFeedersBuilder().setName(name).setId((int) feederId);
  }

  public static Refusal fenced(String message, long heldEpoch) {
    return Refusal.newBuilder()
        .setCode(Refusal.Code.FENCED)
        .setMessage(message)
        .setHeldEpoch(heldEpoch)
        .build();
  }

  public static void write(RowBatch batch, Source.Builder source) {
    batch.put(
        ColumnFamily.SOURCE,
        Keys.source(source.getName()),
        MetaRowCodec.encodeMessage(source.build()));
  }

  public void writeTo(RowBatch batch) {
    sources.values().forEach(source -> write(batch, source));
    gaps.writeTo(batch);
    if (sourceId != 0 && rules.countsLeases()) {
      LeaseCounts.create(batch, (int) sourceId);
    }
    if (sourceId != 0) {
      batch.put(MetaKey.SOURCE_ID, sourceId);
    }
    if (feederId != 0) {
      batch.put(MetaKey.FEEDER_ID, feederId);
    }
  }
}
