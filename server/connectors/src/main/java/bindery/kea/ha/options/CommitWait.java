package bindery.kea.ha.options;

/** Selects whether the response to Kea waits until the cluster has committed the update. */
public enum CommitWait {
  /** Waits if Kea's configuration has {@code wait-backup-ack}, or cannot be read. */
  AUTO,
  ALWAYS,
  NEVER
}
