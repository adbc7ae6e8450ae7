package bindery.simulator.day;

import bindery.simulator.day.Clients.Reaction;

/**
 * Carries out the job of a maintenance day, in the order of the manual's steps. Each job expects
 * the site as it is at the start of the day, when both routers use host A.
 */
final class PlannedJobs {
  private static final int SECONDS_UNTIL_TEST = 4 * Day.TICK;
  private static final int WATCHED_CUSTOMERS_MIN = 3;

  private final Site site;

  PlannedJobs(Site site) {
    this.site = site;
  }

  /** Follows "Move Kea to a new host". */
  void moveToNewHost(int secondsStopped, Reaction reaction) {
    Host old = site.hostOf(1);
    Host target = site.otherThan(old);
    old.disableKea();
    old.feeder().disable();
    site.agenda()
        .after(
            secondsStopped,
            () -> {
              site.operator().copyLeasesTo(target);
              target.enableKea();
              target.feeder().enable();
              site.pointRouter(1, target, reaction);
              site.pointRouter(2, target, reaction);
              site.agenda().after(secondsUntilAllHaveRenewed(), () -> removeFormerOwner(old));
            });
  }

  private int secondsUntilAllHaveRenewed() {
    return (site.day().lifetime() / 2 / Day.TICK + 2) * Day.TICK;
  }

  // The manual's last step. It is left out where the warning must end by itself.
  private void removeFormerOwner(Host old) {
    if (site.clients().hasAbandonedLink(WATCHED_CUSTOMERS_MIN)) {
      site.story()
          .addEvent("A link has lost its customers, so the operator removes the former owner");
      site.operator().removeFeeder(old.feeder().formerOwnerName());
    }
  }

  /**
   * Installs a host again, with the same address. A single server gets its lease files back. The
   * standby of a pair starts without any, and takes its partner's leases.
   */
  void reinstallHost(int secondsStopped) {
    boolean isPair = site.day().setup().isPair();
    Host host = isPair ? site.otherThan(site.hostOf(1)) : site.hostOf(1);
    host.disableKea();
    host.feeder().disable();
    site.agenda()
        .after(
            secondsStopped,
            "Host " + host.name() + " has a new machine ID, and its feeder has no saved state",
            () -> {
              host.reinstall(/* keepsLeases= */ !isPair);
              host.enableKea();
              host.feeder().enable();
            });
  }

  /** Starts a spare with a copy of the leases, tests it, and then removes it and its guest. */
  void testAndRemoveSpare(int clients, boolean releases, int secondsUntilRemoval) {
    Operator operator = site.operator();
    operator.prepareSpare(/* hasCopy= */ true, /* startsKea= */ true);
    site.agenda()
        .after(
            SECONDS_UNTIL_TEST,
            "The test clients ask the spare for a prefix",
            () -> operator.testSpare(clients, releases, /* wipes= */ false));
    site.agenda()
        .after(
            secondsUntilRemoval,
            "The operator shuts the spare down, removes its guest, and reloads the other feeder",
            () -> operator.retireSpare(/* removesGuest= */ true));
  }
}
