package bindery.simulator.day;

import bindery.simulator.judge.Promises;
import bindery.simulator.kea.Disk;
import bindery.simulator.kea.HaUpdate;
import bindery.simulator.kea.KeaModel;
import bindery.simulator.kea.KeaSettings;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Holds a model of Kea and a real feeder, with their disk and their clock. After a failure, what
 * was running starts again.
 */
final class Host {
  private final String name;
  private final Site site;
  private final InstantSource clock;
  private final Disk disk;
  private final KeaModel kea;
  private final FeederService feeder;
  private final UnreadRows unread;
  private long secondsAhead;
  private int powerReturnsAt = Integer.MIN_VALUE;
  private boolean dropsUpdates;

  Host(String name, Site site, Promises promises) {
    this.name = name;
    this.site = site;
    Day day = site.day();
    clock = site.loop().clock(() -> secondsAhead);
    disk = new Disk(site.directory().resolve(name), clock);
    KeaSettings settings =
        new KeaSettings(
            day.lifetime(),
            day.hasAffinity(),
            day.pool(),
            Site.INITIAL_LINKS,
            day.setup().relationshipOn(name));
    kea = new KeaModel(settings, disk, clock, site.loop()::millis);
    feeder = new FeederService(this, site);
    unread = new UnreadRows(kea, promises);
    if (day.setup().usesHa()) {
      kea.onUpdate(this::sendToFeeder);
    } else {
      kea.onRow(unread::addAvailable);
    }
  }

  // Nothing tells a feeder that an update was dropped on its way, so that update is never readable.
  private void sendToFeeder(HaUpdate update) {
    if (dropsUpdates) {
      return;
    }
    if (feeder.receive(update)) {
      unread.addAvailable(update.row());
    } else {
      unread.addMissed(update.row());
    }
  }

  String name() {
    return name;
  }

  InstantSource clock() {
    return clock;
  }

  KeaModel kea() {
    return kea;
  }

  Optional<KeaModel> runningKea() {
    return Optional.of(kea).filter(KeaModel::isRunning);
  }

  FeederService feeder() {
    return feeder;
  }

  Path stateDirectory() {
    return disk.directory("feeder");
  }

  /** Returns the feeder's environment variables. */
  Map<String, String> variables() {
    Map<String, String> variables = new HashMap<>(kea.variables());
    variables.put("PATH", KeaProgram.directory().toString());
    return variables;
  }

  boolean hasPower() {
    return site.agenda().now() >= powerReturnsAt;
  }

  void stopKeaFor(int seconds) {
    if (kea.isRunning()) {
      kea.stop();
      site.agenda().after(seconds, "Kea starts on host " + name, kea::start);
    }
  }

  void powerOffFor(int seconds) {
    powerReturnsAt = site.agenda().now() + seconds;
    stopKeaFor(seconds);
    feeder.powerOffFor(seconds);
  }

  void dropUpdatesFor(int seconds) {
    dropsUpdates = true;
    site.agenda()
        .after(
            seconds,
            "Kea's updates reach the feeder on host " + name + " again",
            () -> dropsUpdates = false);
  }

  void setClock(long ahead) {
    secondsAhead = ahead;
  }

  void shiftClockFor(int ahead, int seconds) {
    setClock(ahead);
    site.agenda().after(seconds, "The clock of host " + name + " is corrected", () -> setClock(0));
  }

  void loseLeaseFile() {
    stopKeaFor(0);
    replaceLeaseFiles(kea::deleteLeaseFiles);
  }

  /** Runs an action that replaces the lease files. Their unread rows are then lost. */
  void replaceLeaseFiles(Runnable action) {
    action.run();
    unread.clear();
  }

  void afterBeat() {
    unread.update(feeder.isConnected());
  }
}
