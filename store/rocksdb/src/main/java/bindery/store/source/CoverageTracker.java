package bindery.store.source;

import bindery.log.v1.Coverage;
import bindery.log.v1.Feeder;
import bindery.log.v1.FeederCoverage;
import bindery.log.v1.FeederFinding;
import bindery.log.v1.FeederOrBuilder;
import bindery.log.v1.Item;
import bindery.log.v1.Source;
import bindery.log.v1.SourceGap.Reason;
import bindery.model.DhcpTime;
import bindery.store.model.ClusterTime;
import bindery.store.model.FeederState;
import bindery.store.model.LevelRules;
import bindery.store.model.ServerClock;
import java.util.List;

/**
 * Advances the time up to which each live feeder has confirmed its server's changes, and stores
 * each interruption in the {@link SourceGapLog}. The time after a feeder's last confirmation is
 * unknown, so a feeder that dies or freezes needs no detection.
 *
 * <p>For level 6 and above. Times are seconds since 1970. Serves one log entry.
 */
public final class CoverageTracker {
  // If a server's clock is further behind cluster time than this, cluster time itself may be wrong,
  // and so may the times in the history.
  private static final long CLOCK_BEHIND_SECONDS_MAX = 300;
  // A clock report takes time to arrive, so the server's clock seems earlier than it is. This
  // margin allows for that delay.
  private static final long DELIVERY_SECONDS = 5;

  // How long a feeder may keep sending confirmations before it notices that it misses updates.
  private static final long FINDING_DELAY_SECONDS_MAX = 60;

  private final SourceGapLog gaps;
  private final long now;

  public CoverageTracker(SourceGapLog gaps, ClusterTime time) {
    this.gaps = gaps;
    now = time.unixSeconds();
  }

  public static FeederState stateOf(FeederOrBuilder feeder, LevelRules rules) {
    FeederCoverage coverage = feeder.getCoverage();
    long ahead = ServerClock.secondsAhead(feeder);
    return new FeederState(
        // Ignore the offset of a server that is far behind, because cluster time may be wrong.
        ahead < -CLOCK_BEHIND_SECONDS_MAX ? 0 : ahead,
        rules.followsServerClock() && Math.abs(ahead) * 1_000 > ClusterTime.STEP_MILLIS
            ? ahead + DELIVERY_SECONDS
            : 0,
        coverage.getConfirmed() ? DhcpTime.ofUnixSeconds(coverage.getAccountedUntil()) : 0,
        coverage.getInterrupted()
            ? DhcpTime.ofUnixSeconds(coverage.getAccountedUntil())
            : FeederState.NO_GAP,
        feeder.getSyncOpen() && feeder.getReplayBegan() != 0
            ? DhcpTime.ofUnixSeconds(feeder.getReplayBegan())
            : 0,
        feeder.hasCoverage() && !feeder.getSyncOpen(),
        feeder.hasCoverage() && feeder.hasClock());
  }

  /** Notes a new session, after its epoch was stored. */
  public void onOpen(
      Source.Builder source, Feeder.Builder feeder, boolean isLive, boolean isNewEpoch) {
    if (isLive) {
      markLive(source, feeder);
    }
    if (isNewEpoch && feeder.hasCoverage()) {
      feeder.getCoverageBuilder().setInterrupted(true).setExplicit(false);
    }
  }

  // For a source's first live feeder, the unconfirmed time begins when the source was last covered.
  // For a further feeder, it begins now.
  private void markLive(Source.Builder source, Feeder.Builder feeder) {
    if (!feeder.hasCoverage()) {
      boolean isFirst =
          source.getFeedersBuilderList().stream().noneMatch(Feeder.Builder::hasCoverage);
      feeder
          .getCoverageBuilder()
          .setAccountedUntil(isFirst ? source.getUncoveredSince() : now)
          .setInterrupted(true);
    }
  }

  /**
   * Notes an item before it is applied.
   *
   * @param isSweeping true while the source may have leases that its last resync omitted
   */
  public void beforeItem(
      Source.Builder source, Feeder.Builder feeder, Item item, boolean isSweeping) {
    if (item.hasBeginSync()) {
      feeder.setReplayBegan(item.getBeginSync().getReplaysJournal() ? now : 0);
    } else if (item.hasAlive() || item.hasCoverage()) {
      markLive(source, feeder);
    }
    if (!feeder.hasCoverage()) {
      return;
    }
    FeederCoverage.Builder coverage = feeder.getCoverageBuilder();
    boolean canConfirm = source.getFed() && !isSweeping;
    if (item.hasBeginSync()) {
      coverage.setInterrupted(true);
    } else if (item.hasEndSync()) {
      coverage.setIncomplete(item.getEndSync().getIncomplete());
    } else if (item.hasCoverage()) {
      coverage.setExplicit(true);
      if (canConfirm) {
        confirm(source, feeder, item.getCoverage());
      }
    } else if (item.hasAlive() && !coverage.getExplicit()) {
      if (canConfirm && !feeder.getSyncOpen() && !coverage.getIncomplete()) {
        boolean isUnbroken =
            !coverage.getInterrupted()
                && !missesUpdates(feeder.getFindingsList())
                && !gaps.isSilentSince(ClusterTime.ofUnixSeconds(coverage.getAccountedUntil()));
        advance(source, coverage, isUnbroken ? 0 : now, now);
      }
    }
  }

  private void confirm(Source.Builder source, Feeder.Builder feeder, Coverage report) {
    long ahead = ServerClock.secondsAhead(feeder);
    long until = Math.min(now, report.getUntil() - ahead);
    long since = report.getSince() == 0 ? 0 : report.getSince() - ahead;
    if (ahead < -CLOCK_BEHIND_SECONDS_MAX
        || missesUpdates(feeder.getFindingsList())
        || (since == 0 && feeder.getCoverage().getInterrupted())) {
      since = until;
    }
    advance(source, feeder.getCoverageBuilder(), since, until);
  }

  /** Notes new findings. While one says that updates are missed, confirmations cover no time. */
  public void beforeFindings(
      Source.Builder source, Feeder.Builder feeder, List<FeederFinding> next) {
    if (missesUpdates(next) != missesUpdates(feeder.getFindingsList())) {
      gaps.add(source, Reason.MISSED, now - FINDING_DELAY_SECONDS_MAX, now);
    }
  }

  private static boolean missesUpdates(List<FeederFinding> findings) {
    return findings.stream().anyMatch(FeederFinding::getMissesUpdates);
  }

  /**
   * Records that the feeder has sent all changes from {@code since} to {@code until}. Any time
   * between its previous confirmation and {@code since} becomes a gap. A {@code since} of 0
   * continues from the previous confirmation.
   */
  private void advance(
      Source.Builder source, FeederCoverage.Builder coverage, long since, long until) {
    long from = coverage.getAccountedUntil();
    if (until < from || since > until) {
      return;
    }
    if (since >= from) {
      gaps.add(source, reason(from), from, since);
    }
    coverage.setAccountedUntil(until).setConfirmed(true).setInterrupted(false);
  }

  private static Reason reason(long gapStart) {
    return gapStart == 0 ? Reason.NOT_FED : Reason.MISSED;
  }

  /** Stores the open gaps of a feeder that has just been removed from its source. */
  public void onFeederRemoved(Source.Builder source, Feeder feeder) {
    if (feeder.hasCoverage()) {
      long from = feeder.getCoverage().getAccountedUntil();
      gaps.add(source, reason(from), from, now);
      source.setUncoveredSince(now);
    }
    if (feeder.getMissingSince() != 0) {
      gaps.add(source, Reason.MISSED, feeder.getMissingSince(), now);
    }
  }

  /** Stores the open gaps of a source that is being removed, and its removal. */
  public void onSourceRemoved(Source source) {
    if (source.getFeedersList().stream().noneMatch(Feeder::hasCoverage)) {
      gaps.add(source, reason(source.getUncoveredSince()), source.getUncoveredSince(), now);
    }
    source.getFeedersList().forEach(feeder -> onFeederRemoved(source.toBuilder(), feeder));
    gaps.addRemoval(source);
  }

  /** Lets a new source continue the history of a removed one with its name. */
  public void onSourceAdded(Source.Builder source) {
    source.setUncoveredSince(gaps.lastRemoval(source.getName()));
  }
}
