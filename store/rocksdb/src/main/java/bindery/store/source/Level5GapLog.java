package bindery.store.source;

import bindery.log.v1.Feeder;
import bindery.log.v1.FeederOrBuilder;
import bindery.log.v1.Item;
import bindery.log.v1.Source;
import bindery.log.v1.SourceGap;
import bindery.log.v1.SourceGap.Reason;
import bindery.log.v1.SourceOrBuilder;
import bindery.store.model.ClusterTime;
import bindery.store.model.LevelRules;
import bindery.store.rocks.RowReader;
import bindery.store.rocks.StoreSettings;

/**
 * Derives gaps from a source's silence at level 5, and records none at lower levels. These rules
 * are frozen; {@link SourceGapLog} has the current ones.
 */
final class Level5GapLog extends SourceGapLog {
  private final boolean isEnabled;

  Level5GapLog(RowReader reader, LevelRules rules, ClusterTime time) {
    super(reader, time);
    isEnabled = rules.recordsSourceGaps();
  }

  @Override
  void beforeItem(SourceOrBuilder source, FeederOrBuilder feeder, Item item) {
    if (!isEnabled) {
      return;
    }
    if (isSilent(source)) {
      add(source, Reason.SILENT, ClusterTime.ofLastItem(source).unixSeconds(), now);
    } else if (source.getFed() && item.hasBeginSync() && feeder.getLastSequence() == 0) {
      // The feeder could not resume, so it sends only the leases that exist now.
      add(source, Reason.MISSED, ClusterTime.ofLastItem(source).unixSeconds(), now);
    }
  }

  @Override
  void beforeFed(SourceOrBuilder source) {
    if (isEnabled) {
      add(source, Reason.NOT_FED, source.getRestoredUntil(), now);
    }
  }

  @Override
  public void onRemoved(Source source) {
    if (!isEnabled) {
      return;
    }
    if (isSilent(source)) {
      add(source, Reason.SILENT, ClusterTime.ofLastItem(source).unixSeconds(), now);
    } else if (!source.getFed() && source.getLastItemMillis() != 0) {
      add(source, Reason.NOT_FED, source.getRestoredUntil(), now);
    }
    for (Feeder feeder : source.getFeedersList()) {
      if (feeder.getMissingSince() != 0) {
        add(source, Reason.MISSED, feeder.getMissingSince(), now);
      }
    }
  }

  // Unlike for answers, a one-time import counts too: its server has continued to grant leases.
  private boolean isSilent(SourceOrBuilder source) {
    return source.getFed()
        && StoreSettings.isSilentSince(ClusterTime.ofLastItem(source), settings, time);
  }

  @Override
  long keptFrom() {
    return now - StoreSettings.retainHistorySeconds(settings);
  }

  // An import that runs every few minutes then leaves one gap instead of one for each run.
  @Override
  long joinSeconds() {
    return 60;
  }

  @Override
  SourceGap joined(SourceGap first, SourceGap second) {
    return second.toBuilder()
        .setSince(Math.min(first.getSince(), second.getSince()))
        .setReason(first.getReason() == second.getReason() ? second.getReason() : Reason.MISSED)
        .build();
  }
}
