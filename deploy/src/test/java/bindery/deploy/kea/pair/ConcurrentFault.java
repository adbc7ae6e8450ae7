package bindery.deploy.kea.pair;

import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SystemCommands;
import java.util.Locale;

/**
 * Lists the Bindery failures that a test injects while a Kea HA pair is already faulty. Test
 * arguments select the constants by name.
 */
enum ConcurrentFault {
  /** No additional failure. */
  CALM {
    @Override
    void inject(KeaHaPair pair) {}
  },

  /** One connector is killed and restarted. */
  CONNECTOR {
    @Override
    void inject(KeaHaPair pair) {
      RestartableProcess last = pair.connectors().get(pair.connectors().size() - 1);
      last.kill();
      last.start();
    }
  },

  /** All connectors are killed and restarted without their saved state. */
  CONNECTORS_ANEW {
    @Override
    void inject(KeaHaPair pair) {
      pair.connectors().forEach(RestartableProcess::kill);
      SystemCommands.run("rm -rf " + pair.testbed().stateDirectory());
      pair.connectors().forEach(RestartableProcess::start);
    }
  },

  /** One node is killed and restarted. */
  NODE {
    @Override
    void inject(KeaHaPair pair) {
      Node node = pair.testbed().nodes().get(0);
      node.process().kill();
      node.process().start();
      node.awaitReady();
    }
  };

  abstract void inject(KeaHaPair pair);

  static ConcurrentFault of(String name) {
    return valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_'));
  }
}
