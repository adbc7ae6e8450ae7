package bindery.deploy.testbed.load;

import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.client.DhcpLease;
import bindery.deploy.testbed.kea.KeaConfig;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Generates DHCPv6 traffic from simulated clients until it is stopped. The clients solicit, renew,
 * rebind, move, release and decline in a seeded mix. Each relay runs one exchange at a time.
 */
public final class DhcpLoadGenerator implements AutoCloseable {
  private static final Duration EXCHANGES_TIMEOUT = Duration.ofMinutes(2);
  private static final long STOP_TIMEOUT_SECONDS = 60;
  private static final int LOW_RATE_PER_SECOND = 30;

  // A load on an HA pair needs over four minutes for this many.
  private static final int LEASE_EVENTS_MAX = 100_000;

  private final LongAdder served = new LongAdder();
  private final LongAdder abandoned = new LongAdder();
  private final LongAdder checked = new LongAdder();
  private final Set<String> releasedClients = ConcurrentHashMap.newKeySet();
  private final Set<String> returnedClients = ConcurrentHashMap.newKeySet();
  private final Map<String, Set<String>> lastGrantRemoteIds = new ConcurrentHashMap<>();
  private final Map<String, Instant> unansweredEnds = new ConcurrentHashMap<>();
  private final Queue<LeaseEvent> leaseEvents = new LinkedBlockingQueue<>(LEASE_EVENTS_MAX);
  private final AtomicBoolean isStopping = new AtomicBoolean();
  private final List<Thread> threads = new ArrayList<>();
  private volatile long intervalNanos;
  private volatile @Nullable Throwable failure;

  private DhcpLoadGenerator(long intervalNanos) {
    this.intervalNanos = intervalNanos;
  }

  /** Returns a checker that does nothing. */
  public static ReplyChecker noChecks() {
    return (client, granted, released) -> {};
  }

  /** A check that runs right after a client gets a reply. It may be called from any thread. */
  public interface ReplyChecker {
    /**
     * Checks a client that has just received a reply.
     *
     * @param granted the leases that the reply granted
     * @param released the leases that the client has just released or declined
     */
    void check(LoadClient client, List<DhcpLease> granted, List<DhcpLease> released)
        throws IOException;
  }

  /**
   * Starts the load against a single server.
   *
   * @param relayCount the number of relays, each with its own thread
   * @param clients the total number of clients
   * @param maxPerSecond the maximum number of exchanges started per second
   * @param checker checks a sample of the replies
   */
  public static DhcpLoadGenerator start(
      int relayCount, int clients, int maxPerSecond, long seed, ReplyChecker checker)
      throws IOException {
    return start(
        relay -> List.of(KeaConfig.LOCAL_ADDRESS),
        relayCount,
        clients,
        maxPerSecond,
        seed,
        checker);
  }

  /**
   * Starts the load against several servers.
   *
   * @param servers maps a relay's number to the servers that it sends every message to
   */
  public static DhcpLoadGenerator start(
      IntFunction<List<String>> servers,
      int relayCount,
      int clients,
      int maxPerSecond,
      long seed,
      ReplyChecker checker)
      throws IOException {
    DhcpLoadGenerator load =
        new DhcpLoadGenerator(TimeUnit.SECONDS.toNanos(relayCount) / maxPerSecond);
    for (int relayNumber = 0; relayNumber < relayCount; relayNumber++) {
      List<LoadClient> relayClients = new ArrayList<>();
      for (int client = 0; client < clients / relayCount; client++) {
        relayClients.add(new LoadClient(client * relayCount + relayNumber));
      }
      LoadRelay relay =
          new LoadRelay(relayNumber, servers.apply(relayNumber), relayClients, seed, load, checker);
      Thread thread = new Thread(relay, "relay-" + relayNumber);
      load.threads.add(thread);
      thread.start();
    }
    return load;
  }

  /** Returns the minimum time between the starts of two exchanges of one relay. */
  public long intervalNanos() {
    return intervalNanos;
  }

  /** Lowers the rate to one that even a slow machine can feed, so that a backlog ends. */
  public void slowDown() {
    intervalNanos = TimeUnit.SECONDS.toNanos(threads.size()) / LOW_RATE_PER_SECOND;
  }

  public boolean isStopping() {
    return isStopping.get();
  }

  public void countServed() {
    served.increment();
  }

  public void countAbandoned() {
    abandoned.increment();
  }

  public void countChecked() {
    checked.increment();
  }

  /** Records that a client released or declined a lease. */
  public void recordRelease(LoadClient client) {
    releasedClients.add(client.dhcp().duid());
  }

  public void recordUnansweredEnd(String leaseKey, Instant sentAt) {
    unansweredEnds.put(leaseKey, sentAt);
  }

  /** Returns, by lease, when the last Release or Decline was sent whose first attempt timed out. */
  public Map<String, Instant> unansweredEnds() {
    return Map.copyOf(unansweredEnds);
  }

  /** Returns the hexadecimal DUIDs of the clients that released or declined a lease. */
  public Set<String> releasedClients() {
    return Set.copyOf(releasedClients);
  }

  /** Records that a client solicits again after it released or declined a lease. */
  public void recordReturn(LoadClient client) {
    returnedClients.add(client.dhcp().duid());
  }

  /**
   * Returns the hexadecimal DUIDs of the clients that solicited again after a release or decline.
   */
  public Set<String> returnedClients() {
    return Set.copyOf(returnedClients);
  }

  /** Records the client's location when its Solicit, Renew or Rebind is answered. */
  public void recordGrant(LoadClient client) {
    lastGrantRemoteIds.put(client.dhcp().duid(), client.remoteIds());
  }

  /** Returns the remote-IDs of each client's last grant, by hexadecimal DUID. */
  public Map<String, Set<String>> lastGrantRemoteIds() {
    return Map.copyOf(lastGrantRemoteIds);
  }

  void recordLeaseEvents(LeaseEvent.Type type, LoadClient client, List<DhcpLease> leases) {
    long now = Instant.now().getEpochSecond();
    for (DhcpLease lease : leases) {
      LeaseEvent event = new LeaseEvent(type, client.dhcp().duid(), lease, now);
      while (!leaseEvents.offer(event)) {
        leaseEvents.poll();
      }
    }
  }

  /** Returns the clients' latest grants and releases, oldest first. */
  public List<LeaseEvent> leaseEvents() {
    return List.copyOf(leaseEvents);
  }

  public void fail(Throwable cause) {
    failure = cause;
    isStopping.set(true);
  }

  /** Returns the number of exchanges that got a reply. */
  public long served() {
    return served.sum();
  }

  /** Returns the number of replies that were passed to the checker. */
  public long checked() {
    return checked.sum();
  }

  /** Waits until this many more exchanges get a reply, and returns their rate per second. */
  public double awaitExchanges(long exchanges) {
    long startNanos = System.nanoTime();
    long before = served();
    await()
        .atMost(EXCHANGES_TIMEOUT)
        .pollInterval(Duration.ofMillis(10))
        .failFast(this::throwIfFailed)
        .until(() -> served() >= before + exchanges);
    return (served() - before) * 1e9 / (System.nanoTime() - startNanos);
  }

  /** Fails if a relay thread has failed. */
  public void throwIfFailed() {
    Throwable cause = failure;
    if (cause != null) {
      throw new AssertionError(String.valueOf(cause.getMessage()), cause);
    }
  }

  public String summary() {
    return "served=%d abandoned=%d checked=%d".formatted(served(), abandoned.sum(), checked());
  }

  /**
   * Stops the load and waits until no exchange is in progress. Fails if a relay thread has failed.
   */
  public void stop() throws InterruptedException {
    close();
    for (Thread thread : threads) {
      thread.join(TimeUnit.SECONDS.toMillis(STOP_TIMEOUT_SECONDS));
      if (thread.isAlive()) {
        throw new AssertionError(thread.getName() + " did not stop");
      }
    }
    throwIfFailed();
  }

  @Override
  public void close() {
    isStopping.set(true);
  }
}
