package bindery.store;

import java.time.Duration;

/** Notifies registered listeners of each applied log entry. Thread-safe. */
public interface ChangeSource {
  /** How long cluster time may stall. With a quorum, it advances on all nodes every 5 s. */
  Duration STALL_TIMEOUT = Duration.ofSeconds(15);

  String STALL_REASON =
      "this node is not applying changes: it cannot reach a quorum, or replication has stalled";

  /** Registers a listener for all entries applied after this call. */
  void addListener(ChangeListener listener);

  void removeListener(ChangeListener listener);
}
