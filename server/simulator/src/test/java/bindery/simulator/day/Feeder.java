package bindery.simulator.day;

/** Runs one real feeder process on a {@link Host}, from its start until it exits. */
interface Feeder {
  /** Runs on the process's main thread, until it exits. */
  void run() throws Exception;

  /** Acts as on SIGTERM. */
  void stop();

  /** Acts as on SIGHUP. */
  void reload();
}
