package bindery.raft.model;

import java.io.IOException;

/** A task that {@code Housekeeping} runs periodically on its thread. */
public interface PeriodicTask {
  /** Does the due work without blocking for long. An {@link IOException} stops the replica. */
  void run() throws IOException;
}
