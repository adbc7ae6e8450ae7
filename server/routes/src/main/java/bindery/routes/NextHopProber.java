package bindery.routes;

import bindery.routes.kernel.InterfaceSnapshot;
import bindery.routes.kernel.Neighbor;
import bindery.routes.kernel.NeighborProbe;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the probes that {@link PortChecks} schedules, one batch at a time. One thread runs it; any
 * thread may close it.
 */
final class NextHopProber implements AutoCloseable {
  /** How long the first report of the routes waits for probes. */
  static final long SETTLE_NANOS = TimeUnit.MILLISECONDS.toNanos(2_800);

  private static final Logger LOG = LoggerFactory.getLogger(NextHopProber.class);
  private static final long IDLE_MILLIS = 100;

  private final NeighborProbe probe;
  private final Supplier<InterfaceSnapshot> interfaces;
  private final DelegationTracker delegations;
  private final CountDownLatch closed = new CountDownLatch(1);

  NextHopProber(
      NeighborProbe probe, Supplier<InterfaceSnapshot> interfaces, DelegationTracker delegations) {
    this.probe = probe;
    this.interfaces = interfaces;
    this.delegations = delegations;
  }

  /** Runs until it is closed. */
  void run() throws InterruptedException {
    while (!closed.await(IDLE_MILLIS, TimeUnit.MILLISECONDS)) {
      probeBatch();
    }
  }

  /** Probes until every check has a result, but starts no batch after {@link #SETTLE_NANOS}. */
  void settle() throws InterruptedException {
    delegations.startProbes();
    long start = System.nanoTime();
    while (!delegations.areProbesSettled() && System.nanoTime() - start < SETTLE_NANOS) {
      probeBatch();
    }
  }

  private void probeBatch() throws InterruptedException {
    if (!delegations.hasDueProbes()) {
      return;
    }
    try {
      Set<Neighbor> batch = delegations.takeProbes(interfaces.get(), probe.batchSize());
      delegations.onProbed(probe.probe(batch));
    } catch (IOException e) {
      LOG.warn(
          "event=probes_failed cannot check next hops by neighbor discovery; treating them as"
              + " offline and retrying: {}",
          e.getMessage());
      delegations.onProbed(Set.of());
      TimeUnit.SECONDS.sleep(1);
    }
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
