package bindery.deploy.testbed.load;

import bindery.deploy.testbed.client.DhcpLease;
import bindery.deploy.testbed.client.DhcpTransport;
import bindery.deploy.testbed.client.RawDhcpMessage;
import bindery.deploy.testbed.client.RawDhcpOption;
import bindery.deploy.testbed.kea.KeaConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/**
 * Sends new clients to the local server of the {@link LoadNetwork}. Each gets its leases and
 * releases them at once. Each relay has a thread, and serves one client at a time. Nothing is
 * retransmitted, so a client whose Release is lost keeps its leases.
 */
public final class BriefClientLoad implements AutoCloseable {
  // Above the numbers of a DhcpLoadGenerator's clients.
  private static final int FIRST_CLIENT = 1_000_000;
  private static final int CLIENTS_MAX = 10_000_000;
  // A client whose number is a multiple of this is on the east link, which has large pools.
  private static final int CLIENT_STEP = 4;
  private static final Duration REPLY_TIMEOUT = Duration.ofMillis(300);
  private static final long STOP_TIMEOUT_SECONDS = 60;

  private final long intervalNanos;
  private final AtomicInteger started = new AtomicInteger();
  private final LongAdder released = new LongAdder();
  private final List<FutureTask<Boolean>> relays = new ArrayList<>();
  private volatile boolean isStopping;

  private BriefClientLoad(long intervalNanos) {
    this.intervalNanos = intervalNanos;
  }

  /**
   * Starts the load.
   *
   * @param firstRelay the number of the first relay; no other load may use these relays
   * @param maxPerSecond the maximum number of new clients per second
   */
  public static BriefClientLoad start(int firstRelay, int relayCount, int maxPerSecond) {
    BriefClientLoad load = new BriefClientLoad(TimeUnit.SECONDS.toNanos(relayCount) / maxPerSecond);
    for (int i = 0; i < relayCount; i++) {
      int relay = firstRelay + i;
      FutureTask<Boolean> task =
          new FutureTask<>(
              () -> {
                load.runRelay(relay);
                return true;
              });
      load.relays.add(task);
      new Thread(task, "relay-" + relay).start();
    }
    return load;
  }

  private void runRelay(int number) throws IOException, InterruptedException {
    try (DhcpTransport relay = DhcpTransport.ofRelay(number, List.of(KeaConfig.LOCAL_ADDRESS))) {
      while (!isStopping && started.get() < CLIENTS_MAX) {
        long nextNanos = System.nanoTime() + intervalNanos;
        LoadClient client = new LoadClient(FIRST_CLIENT + CLIENT_STEP * started.getAndIncrement());
        List<DhcpLease> leases = client.applyReply(send(relay, client.buildSolicit()));
        if (!leases.isEmpty()
            && !send(relay, client.buildMessage(RawDhcpMessage.RELEASE, leases)).isEmpty()) {
          released.increment();
        }
        TimeUnit.NANOSECONDS.sleep(nextNanos - System.nanoTime());
      }
    }
  }

  private static List<RawDhcpOption> send(DhcpTransport relay, RawDhcpMessage message)
      throws IOException {
    return relay.sendOnce(List.of(message), REPLY_TIMEOUT).get(0);
  }

  /** Returns the number of clients whose Release got a reply. */
  public long released() {
    return released.sum();
  }

  /** Stops the load and waits until no exchange is in progress. Fails if a relay has failed. */
  public void stop() throws InterruptedException, ExecutionException, TimeoutException {
    close();
    for (FutureTask<Boolean> relay : relays) {
      relay.get(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
  }

  @Override
  public void close() {
    isStopping = true;
  }
}
