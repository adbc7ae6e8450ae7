package bindery.raft.model;

import java.io.IOException;

/** A task that {@code Housekeeping} runs periodically on its thread. */
public interface PeriodicTask {
  /**
   * Does the work that is due, without blocking for long.
   *
   * @throws IOException if the data directory cannot be written, which stops the replica
   */
  void run() throws IOException;
}
