package bindery.kea.ha;

/**
 * Selects whether the response to one of Kea's updates waits until the cluster has committed it.
 */
public enum CommitWait {
  /** Waits if Kea's configuration has {@code wait-backup-ack}, or cannot be read. */
  AUTO,
  ALWAYS,
  NEVER
}
