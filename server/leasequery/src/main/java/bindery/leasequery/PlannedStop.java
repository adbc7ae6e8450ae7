package bindery.leasequery;

import bindery.leasequery.admission.ConnectionRegistry;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a leasequery server out of service without losing a query. It keeps serving until load
 * balancers have noticed that the node is not ready, then closes the ports and waits for the open
 * connections to finish.
 *
 * <p>The delay is configured, not detected, because monitoring also polls {@code /readyz} and must
 * not slow a stop. The cost is that users of keepalived set one option.
 */
public final class PlannedStop {
  private static final Logger LOG = LoggerFactory.getLogger(PlannedStop.class);

  /** The default delay with proxies. The shipped HAProxy configuration needs up to 2.5 s. */
  public static final Duration PROXY_DELAY = Duration.ofSeconds(5);

  /** The longest delay that fits into the stop timeouts of the shipped service files. */
  public static final Duration DELAY_MAX = Duration.ofSeconds(30);

  /** How long running answers get after the delay. */
  public static final Duration FINISH_TIMEOUT = Duration.ofSeconds(15);

  /** The status text of the answers that a stop terminates. */
  static final String REASON = "the node is stopping";

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final LeasequeryPorts ports;
  private final ConnectionRegistry connections;
  private final BooleanSupplier isAborted;

  PlannedStop(LeasequeryPorts ports, ConnectionRegistry connections, BooleanSupplier isAborted) {
    this.ports = ports;
    this.connections = connections;
    this.isAborted = isAborted;
  }

  /** Blocks until no connection is left, the time is up, or the stop is aborted. */
  void run(Duration delay) {
    if (isAborted.getAsBoolean()) {
      return;
    }
    LOG.info(
        "event=leasequery_draining delay_ms={} the node reports that it is not ready, and keeps"
            + " answering for this long while load balancers move to other nodes",
        delay.toMillis());
    try {
      long deadline = System.nanoTime() + delay.toNanos();
      while (mayWaitUntil(deadline)) {
        TimeUnit.NANOSECONDS.sleep(Math.min(POLL_INTERVAL.toNanos(), deadline - System.nanoTime()));
      }
      ports.close();
      finishConnections();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void finishConnections() throws InterruptedException {
    long deadline = System.nanoTime() + FINISH_TIMEOUT.toNanos();
    while (mayWaitUntil(deadline)) {
      // In each round, because a connection is registered only after its PROXY header.
      connections.all().forEach(connection -> connection.finish(REASON));
      if (connections.awaitEmpty(POLL_INTERVAL)) {
        return;
      }
    }
    if (!isAborted.getAsBoolean()) {
      LOG.warn(
          "event=leasequery_drain_timeout count={} limit_ms={} this many leasequery connections did"
              + " not finish before the node stopped; their answers end with QueryTerminated, and"
              + " the requestors must query again",
          connections.all().size(),
          FINISH_TIMEOUT.toMillis());
    }
  }

  private boolean mayWaitUntil(long deadlineNanos) {
    return System.nanoTime() - deadlineNanos < 0 && !isAborted.getAsBoolean();
  }
}
