package bindery.simulator.day;

import java.util.List;
import java.util.Optional;

/** Causes the failures that involve the cluster, the clients or a pair. */
final class Failures {
  private static final int STORMS = 3;
  private static final int NEWCOMERS_BEFORE_POWER_CUT = 3;

  private final Site site;
  private final Outage clusterFailure;
  private final Outage partition;
  private final Outage lostResults;
  private Optional<Host> synchronizing = Optional.empty();

  /** Says what the clients do just before a power cut. */
  enum Activity {
    QUIET,
    NEWCOMERS,
    STORM;

    static Activity of(Event event) {
      return event.has("quiet") ? QUIET : event.has("newcomers") ? NEWCOMERS : STORM;
    }
  }

  Failures(Site site) {
    this.site = site;
    clusterFailure = new Outage(site.agenda(), this::startNode);
    partition = new Outage(site.agenda(), this::endPartition);
    lostResults = new Outage(site.agenda(), () -> site.node().setLosesResults(false));
  }

  void loseResultsFor(int seconds) {
    site.node().setLosesResults(true);
    lostResults.lastFor(seconds);
  }

  void killNodeFor(int seconds) {
    site.node().kill();
    site.hosts().forEach(host -> host.feeder().breakStreams());
    clusterFailure.lastFor(seconds);
  }

  private void startNode() {
    site.story().addEvent("The cluster is up again");
    site.node().start();
  }

  void partitionFor(int seconds, Host synchronizesAfterwards) {
    synchronizing = Optional.of(synchronizesAfterwards);
    site.pair().partition();
    partition.lastFor(seconds);
  }

  private void endPartition() {
    site.story().addEvent("The two hosts can reach each other again");
    site.pair().reconnect(synchronizing.orElseThrow().kea());
  }

  void failPrimary(boolean losesPower, int seconds) {
    Host primary = site.hosts().get(0);
    if (losesPower) {
      primary.powerOffFor(seconds);
    } else {
      primary.stopKeaFor(seconds);
    }
  }

  /** Lets the clients act, and cuts the power a tick later, before Kea's rows are on the disk. */
  void cutPowerAfter(Activity activity, List<Host> hosts, int seconds, int secondsOfRows) {
    if (activity == Activity.STORM) {
      site.clients().rebootAll();
    }
    if (activity != Activity.QUIET) {
      site.clients().addNewcomers(NEWCOMERS_BEFORE_POWER_CUT);
    }
    site.agenda()
        .after(Day.TICK, () -> hosts.forEach(host -> host.cutPowerFor(seconds, secondsOfRows)));
  }

  void overloadFeeder(Host host, int seconds) {
    host.feeder().cutOffFor(seconds);
    for (int storm = 0; storm < STORMS; storm++) {
      site.agenda().after(storm * Day.TICK, site.clients()::rebootAll);
    }
  }

  /**
   * Causes a resync that stalls, and a tick later the crash. The crash comes even without a resync.
   */
  void crashInResync(Host host, int items, boolean isNodeCrash, int seconds) {
    host.feeder().reloadAndStall(items);
    site.agenda()
        .after(
            Day.TICK,
            () -> {
              if (isNodeCrash) {
                killNodeFor(seconds);
              } else {
                host.feeder().killFor(seconds);
              }
              host.feeder().breakStreams();
            });
  }
}
