package bindery.simulator.day;

import bindery.log.v1.AcceptSweep;
import bindery.log.v1.Command;
import bindery.log.v1.RemoveFeeder;
import bindery.simulator.cluster.SimulatedNode;
import bindery.simulator.day.Clients.Reaction;
import bindery.simulator.kea.KeaModel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * Carries out an operator's procedures, which take several steps. The <em>idle</em> host is the one
 * that no router uses. A procedure that needs one does nothing while both hosts have a router.
 */
final class Operator {
  private static final int LAB_CLIENTS = 5;

  private final Site site;
  private final Agenda agenda;
  private int imports;

  Operator(Site site) {
    this.site = site;
    agenda = site.agenda();
  }

  private void copyLeasesTo(Host host) {
    host.replaceDisk(() -> host.kea().copyLeaseFilesFrom(site.otherThan(host).kea()));
  }

  private Optional<Host> findIdleHost() {
    Optional<Host> idle = site.idleHost();
    if (idle.isEmpty()) {
      site.story().addEvent("Nothing comes of that, because both hosts are in use");
    }
    return idle;
  }

  void prepareSpare(boolean hasCopy, boolean startsKea) {
    Host spare = findIdleHost().orElse(null);
    if (spare == null) {
      return;
    }
    if (hasCopy) {
      copyLeasesTo(spare);
    } else {
      spare.replaceDisk(spare.kea()::deleteLeaseFiles);
    }
    if (startsKea) {
      spare.kea().start();
    }
    spare.startFeeder();
  }

  void testSpare(int clients, boolean releases, boolean wipes) {
    Optional<Host> spare = findIdleHost();
    for (int i = 0; i < clients && spare.flatMap(Host::runningKea).isPresent(); i++) {
      Runnable release = site.clients().test(spare.get());
      if (releases) {
        agenda.after(2 * Day.BEAT, release);
      }
    }
    if (wipes) {
      agenda.after(
          2 * Day.BEAT,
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
    target.kea().start();
    target.startFeeder();
    agenda.after(Day.BEAT, () -> site.pointRouter(router, target, reaction));
  }

  /** Ends Kea on the host of router 1. The other host starts with the lease file that it has. */
  void failOver(boolean losesPower, boolean stopsFeeder, Reaction reaction, boolean reloads) {
    Host failed = site.hostOf(1);
    Host target = site.otherThan(failed);
    failed.kea().stop();
    if (losesPower) {
      failed.powerOff();
    } else if (stopsFeeder) {
      failed.stopFeeder();
    }
    agenda.after(
        Day.BEAT,
        () -> {
          if (!Files.exists(target.kea().leaseFile())) {
            copyLeasesTo(target); // as with a shared disk
          }
          target.kea().start();
          target.startFeeder();
          site.pointRouter(1, target, reaction);
          site.pointRouter(2, target, reaction);
        });
    if (reloads) {
      agenda.after(6 * Day.BEAT, failed::stopFeeder);
      agenda.after(6 * Day.BEAT, target::reloadFeeder);
    }
  }

  void retireSpare(boolean removesGuest) {
    Host spare = findIdleHost().orElse(null);
    if (spare == null) {
      return;
    }
    spare.kea().stop();
    spare.stopFeeder();
    if (removesGuest) {
      RemoveFeeder.Builder removal =
          RemoveFeeder.newBuilder().setSource(SimulatedNode.SOURCE).setFeeder(guestName(spare));
      site.node().execute(Command.newBuilder().setRemoveFeeder(removal));
    }
    site.otherThan(spare).reloadFeeder();
  }

  // An operator would read this name from the node, which an event must not do.
  static String guestName(Host host) {
    String owner = "kea-csv";
    CRC32 checksum = new CRC32();
    checksum.update(
        (owner + " " + host.name() + " " + host.installation()).getBytes(StandardCharsets.UTF_8));
    return "%s.guest-%08x".formatted(owner, checksum.getValue());
  }

  void revertAfter(Host host, int seconds) {
    Runnable revert = host.kea().snapshot();
    agenda.after(
        seconds,
        () -> {
          site.story().addEvent("Host " + host.name() + " reverts to its snapshot");
          host.powerOffFor(Day.BEAT);
          host.replaceDisk(revert);
        });
  }

  /** Copies the lease file of a host, or else of a lab with the same pool, and imports it later. */
  void importAfter(Optional<Host> origin, int seconds) {
    KeaModel copy = new Host("import-" + imports++, site, site.hostOf(1).kea().settings()).kea();
    if (origin.isPresent()) {
      copy.copyLeaseFilesFrom(origin.get().kea());
    } else {
      copy.start();
      for (int i = 0; i < LAB_CLIENTS; i++) {
        var unused = copy.grant(site.clients().newTestClient(), 2, KeaModel.NO_HINT, 0);
      }
    }
    agenda.after(
        seconds,
        () -> {
          site.story().addEvent("The operator imports the copy");
          FileImport.start(copy.leaseFile(), site);
        });
  }

  void acceptSweep() {
    site.node()
        .execute(
            Command.newBuilder()
                .setAcceptSweep(AcceptSweep.newBuilder().setSource(SimulatedNode.SOURCE)));
  }
}
