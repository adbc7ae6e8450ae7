package bindery.kea.ha.state;

import bindery.kea.config.BackupAck;
import bindery.kea.ha.options.CommitWait;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether responses to Kea wait for the commit, and logs each change.
 *
 * <p>Kea sends one update at a time on each connection and queues the rest without limit, so
 * waiting limits the feed to Kea's threads divided by the commit time. It is needed only if Kea's
 * clients wait for the response too. Until that is known, responses wait. One thread updates the
 * policy, and any thread reads it.
 */
public final class CommitWaitPolicy {
  private static final Logger LOG = LoggerFactory.getLogger(CommitWaitPolicy.class);

  private final CommitWait option;
  private volatile @Nullable BackupAck backupAck;

  CommitWaitPolicy(CommitWait option) {
    this.option = option;
  }

  public boolean waitsForCommit() {
    return option == CommitWait.AUTO
        ? backupAck != BackupAck.NOT_AWAITED
        : option == CommitWait.ALWAYS;
  }

  /** Takes the setting from the latest reading of Kea's configuration. */
  public void update(BackupAck next) {
    if (next == backupAck) {
      return;
    }
    backupAck = next;
    if (option == CommitWait.AUTO && next == BackupAck.UNKNOWN) {
      LOG.warn(
          "event=kea_commit_wait waits=true cannot determine if Kea uses wait-backup-ack, because"
              + " its configuration cannot be read or has no HA hook yet; each response waits for"
              + " the commit, which limits the feed to one update per commit for each of Kea's"
              + " threads, and Kea queues the rest in memory; set --kea-config to Kea's file, or"
              + " --wait-for-commit never");
    } else if (option == CommitWait.NEVER && next == BackupAck.AWAITED) {
      LOG.warn(
          "event=kea_commit_wait waits=false Kea uses wait-backup-ack, but wait-for-commit is"
              + " never, so Kea may reply to a client before the cluster has stored the lease");
    } else if (waitsForCommit()) {
      LOG.info("event=kea_commit_wait waits=true responding to each update after its commit");
    } else {
      LOG.info("event=kea_commit_wait waits=false responding to each update once it is queued");
    }
  }
}
