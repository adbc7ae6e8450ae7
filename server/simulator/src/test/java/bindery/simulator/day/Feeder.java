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

  /** Offers an update of Kea, which is lost unless the feeder listens for it. */
  void receive(HaUpdate update);
}
