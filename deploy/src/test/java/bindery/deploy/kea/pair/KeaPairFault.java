package bindery.deploy.kea.pair;

import bindery.deploy.testbed.kea.KeaHostNamespaces;
import bindery.deploy.testbed.kea.KeaServer;
import bindery.deploy.testbed.load.DhcpLoadGenerator;
import bindery.deploy.testbed.process.SystemCommands;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;

/**
 * Lists the faults that a test injects into a Kea HA pair and later repairs. Test arguments select
 * the constants by name.
 */
enum KeaPairFault {
  /** The servers are partitioned, and both serve all clients. */
  CUT(false) {
    @Override
    void inject(KeaHaPair pair, DhcpLoadGenerator load) {
      KeaHostNamespaces.partition(1, 2);
      pair.awaitStates(KeaHaStates.PARTNER_DOWN, KeaHaStates.PARTNER_DOWN);
    }

    @Override
    void repair(KeaHaPair pair) {
      KeaHostNamespaces.heal(1, 2);
    }
  },

  /** The servers are partitioned again right after they reconnect. */
  CUT_TWICE(false) {
    @Override
    void inject(KeaHaPair pair, DhcpLoadGenerator load) throws IOException {
      CUT.inject(pair, load);
      load.awaitExchanges(EXCHANGES_BETWEEN_STEPS);
      CUT.repair(pair);
      pair.awaitNormalStates();
      load.awaitExchanges(EXCHANGES_BETWEEN_STEPS);
      CUT.inject(pair, load);
    }

    @Override
    void repair(KeaHaPair pair) throws IOException {
      CUT.repair(pair);
    }
  },

  /** The servers are partitioned in a mode where only the first one ever serves. */
  PARTING(true) {
    @Override
    void inject(KeaHaPair pair, DhcpLoadGenerator load) {
      KeaHostNamespaces.partition(1, 2);
    }

    @Override
    void repair(KeaHaPair pair) {
      KeaHostNamespaces.heal(1, 2);
    }
  },

  /** The first server is killed. */
  DEATH(true) {
    @Override
    void inject(KeaHaPair pair, DhcpLoadGenerator load) {
      pair.judge().kill(pair.kea(1));
      pair.awaitStates(KeaHaStates.DEAD, KeaHaStates.PARTNER_DOWN);
    }

    @Override
    void repair(KeaHaPair pair) {
      pair.kea(1).start();
    }
  },

  /** The first server is killed, in a mode where it has no partner. */
  LONE_DEATH(false) {
    @Override
    void inject(KeaHaPair pair, DhcpLoadGenerator load) {
      pair.kea(1).process().kill();
    }

    @Override
    void repair(KeaHaPair pair) throws IOException {
      DEATH.repair(pair);
    }
  },

  /** All servers are killed, and no client is served until they restart. */
  OUTAGE(false) {
    @Override
    void inject(KeaHaPair pair, DhcpLoadGenerator load) {
      pair.testbed().keaServers().forEach(server -> server.process().kill());
      pair.awaitOutageDetected();
    }

    @Override
    void repair(KeaHaPair pair) {
      pair.testbed().keaServers().forEach(KeaServer::start);
    }

    @Override
    boolean servesClients() {
      return false;
    }
  },

  /** The second server is killed and restarts with an outdated lease file. */
  OLD_FILE(true) {
    @Override
    void inject(KeaHaPair pair, DhcpLoadGenerator load) {
      Path leases = pair.kea(2).leaseDirectory();
      SystemCommands.run("cp -a " + leases + " " + leases.resolveSibling("old"));
      load.awaitExchanges(EXCHANGES_BETWEEN_STEPS);
      pair.judge().kill(pair.kea(2));
      pair.awaitStates(KeaHaStates.PARTNER_DOWN, KeaHaStates.DEAD);
    }

    @Override
    void repair(KeaHaPair pair) {
      Path leases = pair.kea(2).leaseDirectory();
      SystemCommands.run("find " + leases + " -mindepth 1 -delete");
      SystemCommands.run("cp -a " + leases.resolveSibling("old") + "/. " + leases);
      SystemCommands.run("rm -r " + leases.resolveSibling("old"));
      // A copy made during a cleanup has its PID file. Nothing reaps that process in this
      // namespace, so Kea would take it for running and never start.
      SystemCommands.run("find " + leases + " -name *.pid -delete");
      pair.judge().recordOutdatedServer();
      pair.kea(2).start();
    }
  },

  /** The second server is shut down through Kea's maintenance procedure and restarted. */
  MAINTENANCE(true) {
    @Override
    void inject(KeaHaPair pair, DhcpLoadGenerator load) throws IOException {
      pair.kea(1).command("ha-maintenance-start");
      pair.awaitStates("partner-in-maintenance", "in-maintenance");
      load.awaitExchanges(EXCHANGES_BETWEEN_STEPS);
      pair.kea(2).process().stop();
      pair.awaitStates(KeaHaStates.PARTNER_DOWN, KeaHaStates.DEAD);
    }

    @Override
    void repair(KeaHaPair pair) {
      pair.kea(2).start();
    }
  },

  /**
   * The second server's clock jumps ahead, so both servers terminate HA until they are restarted.
   */
  SKEW(true) {
    @Override
    void inject(KeaHaPair pair, DhcpLoadGenerator load) throws IOException {
      pair.setClockSkew(KeaHaPair.SKEW_SECONDS);
      pair.awaitStates("terminated", "terminated");
    }

    @Override
    void repair(KeaHaPair pair) throws IOException {
      pair.kea(1).process().stop();
      pair.kea(2).process().stop();
      pair.setClockSkew(0);
      pair.kea(1).start();
      pair.kea(2).start();
    }
  };

  private static final long EXCHANGES_BETWEEN_STEPS = 200;

  private final boolean isVerifiedWhileActive;

  KeaPairFault(boolean isVerifiedWhileActive) {
    this.isVerifiedWhileActive = isVerifiedWhileActive;
  }

  /** Returns true if every node must also match the servers while the fault is active. */
  boolean isVerifiedWhileActive() {
    return isVerifiedWhileActive;
  }

  /** Returns true if clients get replies while the fault is active. */
  boolean servesClients() {
    return true;
  }

  /** Injects the fault and waits until the servers are in the resulting state. */
  abstract void inject(KeaHaPair pair, DhcpLoadGenerator load) throws IOException;

  /** Removes the fault, without waiting for the servers to reconnect. */
  abstract void repair(KeaHaPair pair) throws IOException;

  static KeaPairFault of(String name) {
    return valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_'));
  }
}
