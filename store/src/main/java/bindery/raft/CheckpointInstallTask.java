package bindery.raft;

import java.io.IOException;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes Ratis install a fetched checkpoint when the leader does not ask for it.
 *
 * <p>Ratis installs a checkpoint at the leader's next notification, and rejects all log entries
 * until then. If leadership moves during the download to a node that has a longer log, no usable
 * notification follows. This task repeats the notification locally.
 */
final class CheckpointInstallTask implements Duty {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointInstallTask.class);

  private final CatchUp catchUp;
  private final Engine engine;

  CheckpointInstallTask(CatchUp catchUp, Engine engine) {
    this.catchUp = catchUp;
    this.engine = engine;
  }

  @Override
  public void beat() {
    OptionalLong index = catchUp.overdueIndex();
    if (index.isEmpty()) {
      return;
    }
    try {
      engine.installFetchedCheckpoint(index.getAsLong());
    } catch (IOException e) {
      // Not an error of the data directory, which would stop the node. The next run retries.
      LOG.debug("event=checkpoint_install_deferred {}", e.toString());
    }
  }
}
