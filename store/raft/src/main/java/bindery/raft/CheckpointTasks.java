package bindery.raft;

import bindery.raft.checkpoint.CheckpointFetcher;
import bindery.raft.ratis.RatisServer;
import bindery.raft.storage.DataDirectory;
import java.io.IOException;
import java.util.OptionalLong;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Completes the installation of a fetched checkpoint. Confined to the housekeeping thread. */
final class CheckpointTasks {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointTasks.class);

  private final RatisServer ratis;
  private final DataDirectory directory;
  private final CheckpointFetcher fetcher;

  CheckpointTasks(RatisServer ratis, DataDirectory directory, CheckpointFetcher fetcher) {
    this.ratis = ratis;
    this.directory = directory;
    this.fetcher = fetcher;
  }

  /**
   * Clears the marker that says the store came from a checkpoint, once the log holds a committed
   * entry after it. From then on the log contains entries that this node acknowledged, so an empty
   * log at startup means that it was lost.
   */
  void clearMarker() throws IOException {
    long checkpointIndex = directory.marker().checkpoint();
    TermIndex last = ratis.log().getLastEntryTermIndex();
    long committed = ratis.log().getLastCommittedIndex();
    if (checkpointIndex >= 0
        && committed > checkpointIndex
        && last != null
        && last.getIndex() >= committed) {
      directory.updateMarker(
          marker -> marker.checkpoint() == checkpointIndex ? marker.withCheckpoint(-1) : marker);
    }
  }

  /**
   * Makes Ratis install a fetched checkpoint when the leader does not ask for it.
   *
   * <p>Ratis installs a checkpoint at the leader's next notification, and rejects all log entries
   * until then. If leadership moves during the download to a node that has a longer log, no usable
   * notification follows. This task repeats the notification locally.
   */
  void installOverdue() {
    OptionalLong index = fetcher.overdueIndex();
    if (index.isEmpty()) {
      return;
    }
    try {
      ratis.installFetchedCheckpoint(index.getAsLong());
    } catch (IOException e) {
      // Not an error of the data directory, which would stop the node. The next run retries.
      LOG.debug(
          "event=checkpoint_install_deferred cannot yet replace this node's store with the"
              + " checkpoint fetched from another member; retrying automatically: {}",
          e.toString());
    }
  }
}
