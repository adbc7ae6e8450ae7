package bindery.simulator.day;

import bindery.simulator.kea.HaUpdate;

/** Runs one real feeder process on a {@link Host}, from its start until it exits. */
interface Feeder {
  /** Runs on the process's main thread, until it exits. */
  void run() throws Exception;

  /** Acts as on SIGTERM. */
  void stop();

  /** Acts as on SIGHUP. */
  void reload();

  /** Returns whether the feeder looks where Kea now has its leases. */
  boolean seesKea();

  /** Offers an update of Kea, and returns whether the feeder was listening for it. */
  boolean receive(HaUpdate update);
}
