package bindery.raft;

import bindery.model.FutureFailure;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The step down of a leader that had better not lead: another member does. Tells the log what came.
 */
final class StepDown {
  private static final Logger LOG = LoggerFactory.getLogger(StepDown.class);
  private static final Duration LEAVE_EVERY = Duration.ofMinutes(1);

  private final HandOver handOver;
  private final Engine engine;
  // When another was last to lead for this node's disk; also written by whoever hands over.
  private volatile @Nullable Long leftNanos;

  StepDown(HandOver handOver, Engine engine) {
    this.handOver = handOver;
    this.engine = engine;
  }

  /**
   * For a fault of this node's disk, once a minute at most.
   *
   * @param fitMin how many others have to be fit to lead
   */
  void forDisk(int fitMin, String fault) {
    long now = System.nanoTime();
    Long left = leftNanos;
    if (left == null || now - left > LEAVE_EVERY.toNanos()) {
      leftNanos = now;
      begin(Set.of(), fitMin, fault);
    }
  }

  /** For members that stand still under this leader; none of them shall lead. */
  void forStuck(Set<String> stuck) {
    begin(stuck, 1, "of " + stuck);
  }

  /** Transfers leadership during a partial network partition, to a voter that is not excluded. */
  void forPartition(Set<String> excluded) {
    begin(excluded, 1, "this node is connected to fewer voters");
  }

  private void begin(Set<String> except, int fitMin, String why) {
    var unused =
        handOver
            .toBest(except, fitMin)
            .whenComplete(
                (successor, failure) -> {
                  if (failure == null) {
                    LOG.warn(
                        "event=leader-leaves {} leads instead of this node: {}", successor, why);
                  } else if (FutureFailure.cause(failure) instanceof ChangeRefusedException e) {
                    leftNanos = null; // somebody may be fit in a second
                    LOG.debug("event=leader-alone {}: {}", e.getMessage(), why);
                  } else if (!engine.isLeader()) {
                    // A successor that cannot connect to this node cannot announce itself either.
                    LOG.warn(
                        "event=leader-leaves this node no longer leads, and no new leader has contacted it yet: {}",
                        why);
                  } else {
                    LOG.warn(
                        "event=leader-stays {}, though another node should lead: {}",
                        FutureFailure.cause(failure).getMessage(),
                        why);
                  }
                });
  }
}
