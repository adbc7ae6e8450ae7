package bindery.simulator.day;

/** Causes the failures that involve more than one {@link Host}'s own parts. */
record Failures(Site site) {
  private static final int STORMS = 3;

  void killNodeFor(int seconds) {
    if (site.node().isUp()) {
      site.node().kill();
      onNodeKilled(seconds);
    }
  }

  /** Breaks the feeders' connections, and starts the node again after this time. */
  void onNodeKilled(int seconds) {
    site.hosts().forEach(host -> host.feeder().breakStreams());
    site.agenda().after(seconds, "The cluster is up again", site.node()::start);
  }

  void failPrimary(boolean losesPower, int seconds) {
    Host primary = site.hosts().get(0);
    if (losesPower) {
      primary.powerOffFor(seconds);
    } else {
      primary.stopKeaFor(seconds);
    }
  }

  void overloadFeeder(Host host, int seconds) {
    host.feeder().cutOffFor(seconds);
    for (int storm = 0; storm < STORMS; storm++) {
      site.agenda().after(storm * Day.BEAT, site.clients()::rebootAll);
    }
  }

  /**
   * Causes a resync that stalls, and a beat later the crash. The crash comes even without a resync.
   */
  void crashInResync(Host host, int items, boolean isNodeCrash, int seconds) {
    host.feeder().reloadAndStall(items);
    site.agenda()
        .after(
            Day.BEAT,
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
