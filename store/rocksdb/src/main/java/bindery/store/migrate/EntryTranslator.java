package bindery.store.migrate;

import bindery.log.v1.Barrier;
import bindery.log.v1.Command;
import bindery.log.v1.Exchange;
import bindery.log.v1.Group;
import bindery.log.v1.GroupOrBuilder;
import bindery.log.v1.Item;
import bindery.log.v1.Lease;
import bindery.log.v1.OpenSession;
import bindery.log.v1.Source;
import bindery.store.model.ClusterTime;
import bindery.store.row.Schema;
import java.util.List;

/**
 * Rewrites a log entry of an old level, so that today's rules do with it what that level did.
 *
 * <p>Nodes logged each field that their version knew, even if the cluster's level ignored it, and
 * they logged commands that the level refused. Today's rules would obey both, and so end leases
 * that the old cluster kept. The numbers in this class are the levels that introduced each field.
 *
 * @param level the level at which the old cluster applied the entry
 * @param before cluster time before the entry
 * @param sources the stored sources before the entry
 */
record EntryTranslator(long level, ClusterTime before, List<Source> sources) {
  Command translate(Command logged) {
    Command.Builder command = logged.toBuilder();
    if (level < 6) {
      // Cluster time never went back.
      command.setProposedAtMillis(Math.max(before.unixMillis(), logged.getProposedAtMillis()));
    }
    if (level < firstLevelOf(logged)) {
      command.setBarrier(Barrier.getDefaultInstance());
    }
    if (Schema.isOld(command.getSetCluster().getLevel())) {
      command.getSetClusterBuilder().setLevel(Schema.LEVEL_MIN);
    }
    if (level < 2 && command.hasPutLink()) {
      command.getPutLinkBuilder().clearExpectedLinksChanged();
    }
    if (command.hasOpenSession()) {
      translate(command.getOpenSessionBuilder());
    }
    if (command.hasApply()) {
      long now = Math.max(before.unixMillis(), logged.getProposedAtMillis()) / 1_000;
      command.getApplyBuilder().getGroupsBuilderList().forEach(group -> translate(group, now));
    }
    return command.build();
  }

  private static int firstLevelOf(Command command) {
    return switch (command.getKindCase()) {
      case REMOVE_FEEDER, FORCE_RESYNC -> 6;
      case REPORT_FINDINGS -> 7;
      case CHANGE_LINKS -> 8;
      default -> 0;
    };
  }

  private void translate(OpenSession.Builder open) {
    if (level < 5) {
      open.clearLongRunning();
    }
    if (level < 10) {
      open.clearGuestOf().clearTakesOver().clearFormerGuest().clearAwaitsRepair();
    }
    if (level < 11) {
      // A requested takeover by an unknown host leaves no record of the former owner.
      open.clearHost().setIsRequested(true).clearFormerAddress();
    }
  }

  private void translate(Group.Builder group, long now) {
    if (level < 6 || (level < 11 && isGuest(group))) {
      group.clearSourceClockMillis();
    }
    if (level < 11) {
      group.clearHost();
    }
    for (Item.Builder item : group.getItemsBuilderList()) {
      if ((level < 5 && item.hasUnchanged()) || (level < 6 && item.hasCoverage())) {
        item.setVoid(bindery.log.v1.Void.getDefaultInstance());
      } else if (item.hasUnchanged()) {
        // The count depends on the rules, and a wrong one would refuse all later items.
        item.getUnchangedBuilder().setSweepSteps(sourceOf(group).getSweepSteps());
      } else if (level < 6 && item.hasBeginSync()) {
        item.getBeginSyncBuilder().clearReplaysJournal();
      } else if (item.hasExchange()) {
        translate(item.getExchangeBuilder(), now);
      }
    }
  }

  private boolean isGuest(GroupOrBuilder group) {
    return sourceOf(group).getFeedersList().stream()
        .anyMatch(feeder -> feeder.hasGuest() && feeder.getName().equals(group.getFeeder()));
  }

  private Source sourceOf(GroupOrBuilder group) {
    return sources.stream()
        .filter(source -> source.getName().equals(group.getSource()))
        .findAny()
        .orElse(Source.getDefaultInstance());
  }

  private void translate(Exchange.Builder exchange, long now) {
    if (level < 6) {
      exchange.clearRelaysUnknown().clearOneLeasePerAddress();
    }
    if (level < 7) {
      exchange.clearCurrent();
    }
    if (level < 8) {
      exchange.clearReportConflicts();
    }
    for (Lease.Builder lease : exchange.getLeasesBuilderList()) {
      if (level < 6) {
        lease.clearRegistered().clearEndedAt();
        // Without the server's clock, a lifetime counted from cluster time at the latest.
        lease.setGranted(Math.min(lease.getGranted(), now));
      }
      if (level < 7) {
        lease.clearEndReasonAssumed();
      }
      if (level < 8) {
        lease.clearExpectedVersion();
      }
    }
  }
}
