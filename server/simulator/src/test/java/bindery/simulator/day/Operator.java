package bindery.simulator.day;

import bindery.log.v1.AcceptSweep;
import bindery.log.v1.Command;
import bindery.log.v1.RemoveFeeder;
import bindery.simulator.cluster.SimulatedNode;
import bindery.simulator.day.Clients.Reaction;
import bindery.simulator.kea.Disk;
import bindery.simulator.kea.KeaModel;
import java.nio.file.Files;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/**
 * Carries out an operator's procedures, which take several steps. The <em>idle</em> host is the one
 * that no router uses. A procedure that needs one does nothing while both hosts have a router.
 */
final class Operator {
  private static final int LAB_CLIENTS = 5;
  private static final int RESTORE_SECONDS = 120;

  private final Site site;
  private final Agenda agenda;
  private int imports;
  private boolean hasAddedSubnet;

  Operator(Site site) {
    this.site = site;
    agenda = site.agenda();
  }

  void copyLeasesTo(Host host) {
    host.replaceLeaseFiles(() -> host.kea().copyLeaseFilesFrom(site.otherThan(host).kea()));
  }

  private Optional<Host> findIdleHost() {
    Optional<Host> idle = site.idleHost();
    if (idle.isEmpty()) {
      site.story().addNoEffect(" both hosts are in use");
    }
    return idle;
  }

  void prepareSpare(boolean hasCopy, boolean startsKea) {
    Host spare = findIdleHost().orElse(null);
    if (spare == null) {
      return;
    }
    spare.disableKea();
    if (hasCopy) {
      copyLeasesTo(spare);
    } else {
      spare.replaceLeaseFiles(spare.kea()::deleteLeaseFiles);
      spare.kea().start(); // creates the empty file
      spare.kea().stop();
    }
    if (startsKea) {
      spare.enableKea();
    }
    spare.feeder().enable();
  }

  void testSpare(int clients, boolean releases, boolean wipes) {
    Optional<Host> spare = findIdleHost();
    if (spare.isPresent() && !spare.get().kea().isRunning()) {
      site.story().addNoEffect("its Kea is not running");
    }
    for (int i = 0; i < clients && spare.flatMap(Host::runningKea).isPresent(); i++) {
      Runnable release = site.clients().test(spare.get());
      if (releases) {
        agenda.after(2 * Day.TICK, release);
      }
    }
    if (wipes) {
      agenda.after(
          2 * Day.TICK,
          () ->
              spare
                  .filter(host -> site.idleHost().equals(spare))
                  .flatMap(Host::runningKea)
                  .ifPresent(KeaModel::wipe));
    }
  }

  /** Moves one router. An idle host whose Kea is stopped first gets a copy of the lease file. */
  void moveRouter(int router, Reaction reaction) {
    Host target = site.otherThan(site.hostOf(router));
    if (!target.kea().isRunning() && site.idleHost().isPresent()) {
      copyLeasesTo(target);
    }
    target.enableKea();
    target.feeder().enable();
    agenda.after(Day.TICK, () -> site.pointRouter(router, target, reaction));
  }

  /** Ends Kea on the host of router 1. The other host starts with the lease file that it has. */
  void failOver(boolean losesPower, boolean stopsFeeder, Reaction reaction, boolean reloads) {
    Host failed = site.hostOf(1);
    Host target = site.otherThan(failed);
    failed.disableKea();
    if (losesPower) {
      failed.powerOffFor(Choice.FOREVER);
    } else if (stopsFeeder) {
      failed.feeder().disable();
    }
    agenda.after(
        Day.TICK,
        () -> {
          if (!Files.exists(target.kea().leaseFile())) {
            copyLeasesTo(target); // as with a shared disk
          }
          target.enableKea();
          target.feeder().enable();
          site.pointRouter(1, target, reaction);
          site.pointRouter(2, target, reaction);
        });
    if (reloads) {
      agenda.after(
          6 * Day.TICK,
          () -> {
            if (site.idleHost().equals(Optional.of(failed))) {
              site.story()
                  .addEvent(
                      "The operator stops the old feeder, and reloads the one on host "
                          + target.name());
              failed.feeder().disable();
              target.feeder().reload();
            }
          });
    }
  }

  void retireSpare(boolean removesGuest) {
    Host spare = findIdleHost().orElse(null);
    if (spare == null) {
      return;
    }
    spare.disableKea();
    spare.feeder().disable();
    if (removesGuest) {
      removeFeeder(spare.feeder().guestName());
    }
    site.otherThan(spare).feeder().reload();
  }

  void removeFeeder(String name) {
    execute(
        Command.newBuilder()
            .setRemoveFeeder(
                RemoveFeeder.newBuilder().setSource(SimulatedNode.SOURCE).setFeeder(name)));
  }

  void revertAfter(Host host, int seconds) {
    Runnable revert = host.kea().snapshot();
    agenda.after(
        seconds,
        "Host " + host.name() + " reverts to its snapshot",
        () -> {
          host.powerOffFor(Day.TICK);
          host.replaceLeaseFiles(revert);
        });
  }

  /** Copies the lease file of a host, or else of a lab with the same pool, and imports it later. */
  void importAfter(Optional<Host> origin, int seconds) {
    InstantSource clock = site.keaClock(() -> 0);
    Disk disk = new Disk(site.directory().resolve("import-" + imports++), clock);
    KeaModel copy = new KeaModel(site.hostOf(1).kea().settings(), disk, clock, site::keaMillis);
    if (origin.isPresent()) {
      copy.copyLeaseFilesFrom(origin.get().kea());
    } else {
      copy.start();
      for (int i = 0; i < LAB_CLIENTS; i++) {
        var unused = copy.grant(site.clients().newTestClient(), 2, KeaModel.NO_HINT, 0);
      }
    }
    agenda.after(
        seconds, "The operator imports the copy", () -> FileImport.start(copy.leaseFile(), site));
  }

  void moveLeaseFile(Host host, int secondsUntilRestart) {
    host.stopKeaFor(0);
    host.kea().moveLeaseFiles();
    agenda.after(secondsUntilRestart, () -> host.feeder().stopFor(0));
  }

  /** Adds a link with as many customers as the others, once. */
  void addSubnet(boolean isOnAllHosts) {
    if (hasAddedSubnet) {
      site.story().addNoEffect(" the link exists");
      return;
    }
    hasAddedSubnet = true;
    site.clients().populate(addLink(1, isOnAllHosts), site.day().clientsPerLink());
  }

  void addLinkThatEmpties(int customers, boolean releases) {
    int link = addLink(1, true);
    site.clients().populate(link, customers);
    agenda.after(
        4 * Day.TICK,
        "The customers of link " + link + " leave",
        () -> site.clients().leaveLink(link, releases));
  }

  /** Moves the customers of a router's first link to a new one. Kea keeps the old subnet. */
  void renumber(int router) {
    site.clients().moveAll(router, addLink(router, true));
  }

  // The two servers of a pair always get the same subnets.
  private int addLink(int router, boolean isOnAllHosts) {
    int link = site.addLink(router);
    List<Host> hosts =
        isOnAllHosts || site.day().setup().isPair() ? site.hosts() : List.of(site.hostOf(link));
    hosts.forEach(host -> host.kea().configureLinks(link));
    return link;
  }

  void restoreClusterAfter(int seconds) {
    if (!site.node().isUp()) {
      site.story().addNoEffect("the cluster is down");
      return;
    }
    Runnable restore = site.node().saveSnapshot();
    agenda.after(
        seconds,
        "The cluster is lost, and the operator restores its snapshot",
        () -> {
          restore.run();
          site.failures().killNodeFor(RESTORE_SECONDS);
        });
  }

  /** Raises the level. If the cluster is down, the operator tries again in the next tick. */
  void finalizeUpgrade() {
    if (site.node().isUp()) {
      site.story().addEvent("The operator runs bindery upgrade finalize");
      int before = site.node().level();
      site.node().finalizeUpgrade();
      site.story()
          .addReaction(
              "The cluster goes from level " + before + " to level " + site.node().level());
    } else {
      agenda.after(Day.TICK, this::finalizeUpgrade);
    }
  }

  private void execute(Command.Builder command) {
    site.node()
        .execute(command)
        .ifPresent(
            reason -> site.story().addReaction("The cluster refuses the command: " + reason));
  }

  void acceptSweep() {
    execute(
        Command.newBuilder()
            .setAcceptSweep(AcceptSweep.newBuilder().setSource(SimulatedNode.SOURCE)));
  }
}
