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
 * Holds a model of Kea and a real feeder, with their disk and their clock. A program runs while it
 * is enabled, its host has power, and no failure of its own keeps it down.
 */
final class Host {
  private final String name;
  private final Site site;
  private final Disk disk;
  private final KeaModel kea;
  private final FeederService feeder;
  private final UnreadRows unread;
  private final Outage powerFailure;
  private final Outage keaFailure;
  private final Outage rejectedUpdates;
  private final Outage wrongClock;
  private final Outage slowResponses;
  private boolean isKeaEnabled;
  private long secondsAhead;
  private int reinstallations;

  Host(String name, Site site, Promises promises) {
    this.name = name;
    this.site = site;
    Day day = site.day();
    InstantSource keaClock = site.keaClock(() -> secondsAhead);
    disk = new Disk(site.directory().resolve(name), keaClock);
    KeaSettings settings =
        new KeaSettings(
            day.lifetime(),
            day.hasAffinity(),
            day.pool(),
            Site.INITIAL_LINKS,
            day.setup().relationshipOn(name));
    kea = new KeaModel(settings, disk, keaClock, site::keaMillis);
    feeder = new FeederService(this, site);
    unread = new UnreadRows(kea, promises);
    Agenda agenda = site.agenda();
    powerFailure = new Outage(agenda, this::onPowerReturned);
    keaFailure = new Outage(agenda, this::startKeaIfDue);
    rejectedUpdates =
        new Outage(
            agenda,
            () ->
                site.story().addEvent("Kea's updates reach the feeder on host " + name + " again"));
    wrongClock = new Outage(agenda, this::correctClock);
    slowResponses = new Outage(agenda, () -> {});
    if (day.setup().usesHa()) {
      kea.onUpdate(this::sendToFeeder);
    } else {
      kea.onRow(unread::addAvailable);
    }
  }

  // Kea does not repeat a rejected update, and nothing shows it to the feeder, so it is never
  // readable.
  private void sendToFeeder(HaUpdate update) {
    if (rejectedUpdates.isActive()) {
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

  /** Returns what the feeder derives from the machine ID, which each installation changes. */
  long machineId() {
    return name.hashCode() + 1_000L * reinstallations;
  }

  InstantSource clock() {
    return site.loop().clock(() -> secondsAhead);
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

  Path positionFile() {
    return stateDirectory().resolve("position");
  }

  /** Returns the feeder's environment variables. */
  Map<String, String> variables() {
    Map<String, String> variables = new HashMap<>(kea.variables());
    variables.put("PATH", KeaProgram.directory().toString());
    return variables;
  }

  boolean hasPower() {
    return !powerFailure.isActive();
  }

  // What an operator does

  void powerOn() {
    powerFailure.end();
  }

  /** Enables Kea, and repairs whatever keeps it down. */
  void enableKea() {
    isKeaEnabled = true;
    powerOn();
    keaFailure.end();
    startKeaIfDue();
  }

  void disableKea() {
    isKeaEnabled = false;
    kea.stop();
  }

  /** Runs an action that replaces the lease files. A feeder can then read only their leases. */
  void replaceLeaseFiles(Runnable action) {
    action.run();
    unread.clear();
    kea.leases().values().forEach(unread::addMissed);
  }

  /** Installs the stopped host again. It keeps its address and Kea's configuration. */
  void reinstall(boolean keepsLeases) {
    reinstallations++;
    disk.removeFilesIn(stateDirectory());
    replaceLeaseFiles(keepsLeases ? kea::restoreLeaseFiles : kea::deleteLeaseFiles);
  }

  // Failures

  void stopKeaFor(int seconds) {
    if (!isKeaEnabled) {
      site.story().addNoEffect("Kea is not in use on that host");
    }
    kea.stop();
    keaFailure.lastFor(seconds);
  }

  private void startKeaIfDue() {
    if (isKeaEnabled && hasPower() && !keaFailure.isActive() && !kea.isRunning()) {
      site.story().addEvent("Kea starts on host " + name);
      kea.start();
    }
  }

  void powerOffFor(int seconds) {
    powerFailure.lastFor(seconds);
    kea.stop();
    feeder.onPowerLost();
  }

  /** Like {@link #powerOffFor}, but Kea's last rows have not reached the disk. */
  void cutPowerFor(int seconds, int secondsOfRows) {
    powerOffFor(seconds);
    int lost = kea.loseLastRows(secondsOfRows);
    site.story()
        .addEvent("Host " + name + " loses power, and " + lost + (lost == 1 ? " row" : " rows"));
    if (lost > 0) {
      replaceLeaseFiles(() -> {});
    }
  }

  private void onPowerReturned() {
    site.story().addEvent("Host " + name + " boots");
    startKeaIfDue();
    feeder.startIfDue();
  }

  void loseLeaseFile() {
    stopKeaFor(0);
    replaceLeaseFiles(kea::deleteLeaseFiles);
  }

  void rejectUpdatesFor(int seconds) {
    rejectedUpdates.lastFor(seconds);
  }

  Outage slowResponses() {
    return slowResponses;
  }

  void loseFeederStateFor(int seconds) {
    feeder.killFor(seconds);
    disk.removeFilesIn(stateDirectory());
  }

  /** Replaces any earlier error of the clock. */
  void shiftClockFor(int ahead, int seconds) {
    wrongClock.end();
    secondsAhead = ahead;
    wrongClock.lastFor(seconds);
  }

  private void correctClock() {
    site.story().addEvent("The clock of host " + name + " is corrected");
    secondsAhead = 0;
  }

  // Each tick

  /** Runs Kea's timers, and returns whether they have replaced the lease file. */
  boolean runKeaTimers() {
    if (!kea.isRunning()) {
      return false;
    }
    kea.reclaim();
    boolean isCleanedUp = kea.cleanUpIfDue();
    if (isCleanedUp && !feeder.shouldRun() && !site.day().setup().usesHa()) {
      unread.onCleanup();
    }
    return isCleanedUp;
  }

  void afterTick() {
    disk.dateIfNew(positionFile());
    unread.update(feeder.isConnected());
  }
}
