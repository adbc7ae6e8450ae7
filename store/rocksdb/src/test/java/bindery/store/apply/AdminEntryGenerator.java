package bindery.store.apply;

import static bindery.store.apply.LogEntryArbitraries.FEEDERS;
import static bindery.store.apply.LogEntryArbitraries.LINKS;

import bindery.log.v1.ChangeLinks;
import bindery.log.v1.Command;
import bindery.log.v1.DeleteLink;
import bindery.log.v1.Link;
import bindery.log.v1.PutLink;
import bindery.log.v1.Settings;
import bindery.log.v1.Skipped;
import bindery.store.StoreView;
import com.google.protobuf.ByteString;

/** Generates the log entries that change links, sources and settings. */
final class AdminEntryGenerator {
  private final Dice dice;

  AdminEntryGenerator(Dice dice) {
    this.dice = dice;
  }

  Command.Builder bootstrap(int level) {
    Command.Builder command = ApplyFixture.level(level);
    command
        .getSetClusterBuilder()
        .setSettings(settings())
        .getIdentityBuilder()
        .setCluster("random")
        .setDuid(ByteString.copyFromUtf8("server"))
        .setIncarnation(incarnation());
    return command;
  }

  Command.Builder next(StoreView view) {
    LogEntryArbitraries.FeederName name = dice.pick(FEEDERS);
    Command.Builder command = Command.newBuilder();
    switch (dice.below(16)) {
      case 0, 1 -> command.getAcceptSweepBuilder().setSource(name.source());
      case 2 -> command.getRemoveSourceBuilder().setSource(name.source());
      case 3 -> command.getRemoveFeederBuilder().setSource(name.source()).setFeeder(name.feeder());
      case 4 -> command.getForceResyncBuilder().setIncarnation(incarnation());
      case 5 ->
          command
              .getReportFindingsBuilder()
              .setSource(name.source())
              .setFeeder(name.feeder())
              .addFindingsBuilder()
              .setName("check")
              .setMessage("failed")
              .setHidesLeases(dice.oneIn(2))
              .setMissesUpdates(dice.oneIn(2));
      case 6 -> command.getSetClusterBuilder().setSettings(settings());
      case 7 -> command.getBarrierBuilder().setKeep(dice.below(2));
      case 8 -> command.setSkipped(Skipped.getDefaultInstance());
      case 9 -> command.setDeleteLink(deleteLink());
      case 10, 11, 12 -> command.setChangeLinks(changeLinks(view));
      default -> command.setPutLink(putLink(1 + dice.below(LINKS.size()), view));
    }
    return command;
  }

  private Settings.Builder settings() {
    return Settings.newBuilder()
        .setRetainEndedSeconds(dice.pick(30, 3_600))
        .setRetainHistorySeconds(dice.pick(120, 1_000_000, 1_000_000))
        .setSourceSilentAfterSeconds(dice.pick(60, 900))
        .setSweepLimitPermille(RandomLog.SWEEP_LIMIT_PERMILLE);
  }

  private ByteString incarnation() {
    return ByteString.copyFromUtf8("incarnation no " + dice.below(10));
  }

  private ChangeLinks.Builder changeLinks(StoreView view) {
    ChangeLinks.Builder batch =
        ChangeLinks.newBuilder().setExpectedLinksChanged(view.linksChanged());
    for (int number = 1 + dice.below(LINKS.size()); number > 0; number--) {
      if (dice.oneIn(4)) {
        batch.addChangesBuilder().setDelete(deleteLink());
      } else {
        batch.addChangesBuilder().setPut(putLink(number, view));
      }
    }
    return batch;
  }

  private DeleteLink.Builder deleteLink() {
    DeleteLink.Builder delete = DeleteLink.newBuilder().setName(dice.pick(LINKS));
    return dice.oneIn(4) ? delete.setExpectedVersion(1) : delete;
  }

  PutLink.Builder putLink(int number, StoreView view) {
    Link.Builder link = LogEntryArbitraries.link(number, dice.below(6)).toBuilder();
    if (!dice.oneIn(3)) {
      link.addSubnets(ApplyFixture.subnet("kea", number));
    }
    if (dice.oneIn(4)) {
      link.addInterfaceIdsBuilder()
          .setSource("kea")
          .setInterfaceId(ByteString.copyFromUtf8("port" + dice.below(3)));
    }
    PutLink.Builder put = PutLink.newBuilder().setLink(link);
    return dice.oneIn(8)
        ? put.setExpectedVersion(dice.below(2))
            .setExpectedLinksChanged(view.linksChanged() + dice.below(2))
        : put;
  }
}
