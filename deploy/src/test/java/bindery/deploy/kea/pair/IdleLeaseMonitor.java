package bindery.deploy.kea.pair;

import bindery.deploy.judge.KeaLeaseSnapshot;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.load.LoadClient;
import bindery.deploy.testbed.router.NodeLeaseQueries;
import bindery.deploy.testbed.router.ParsedClientData;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Continuously queries the nodes in turn to check that the leases of idle clients never disappear,
 * whatever fails.
 */
final class IdleLeaseMonitor implements AutoCloseable {
  private static final long MIN_REMAINING_SECONDS = 3_600;
  private static final int PAUSE_MILLIS = 250;

  private final Testbed testbed;
  private final Map<String, KeaLeaseSnapshot.Lease> leases;
  private final Thread thread = new Thread(this::poll, "idle-lease-monitor");
  private volatile boolean isStopping;
  private volatile @Nullable String failure;
  private volatile int lastAnsweredAttempt;
  private volatile int lastFailedAttempt;

  private IdleLeaseMonitor(Testbed testbed, Map<String, KeaLeaseSnapshot.Lease> leases) {
    this.testbed = testbed;
    this.leases = leases;
  }

  /**
   * Starts monitoring the long-lived leases of all clients from this number on. Every node must
   * already have them.
   */
  static IdleLeaseMonitor start(Testbed testbed, KeaLeaseSnapshot keaLeases, int firstClient) {
    Map<String, KeaLeaseSnapshot.Lease> leases = new java.util.TreeMap<>(keaLeases.leases());
    leases
        .values()
        .removeIf(
            lease ->
                LoadClient.numberOf(lease.client()) < firstClient
                    || !lease.isValidAt(keaLeases.takenAt() + MIN_REMAINING_SECONDS));
    if (leases.isEmpty()) {
      throw new AssertionError("no client from " + firstClient + " on holds a lease");
    }
    IdleLeaseMonitor monitor = new IdleLeaseMonitor(testbed, leases);
    monitor.thread.setDaemon(true);
    monitor.thread.start();
    return monitor;
  }

  private void poll() {
    Set<String> links = new HashSet<>();
    leases.values().forEach(lease -> links.add(lease.link()));
    for (int attempt = 0; !isStopping && failure == null; attempt++) {
      Node node = testbed.nodes().get(attempt % Testbed.NODE_COUNT);
      try {
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        Set<String> missing = new TreeSet<>(leases.keySet());
        for (String link : links) {
          for (ParsedClientData binding : NodeLeaseQueries.byLink(node, link)) {
            missing.removeAll(binding.leases().keySet());
          }
        }
        lastAnsweredAttempt = attempt + 1;
        if (!missing.isEmpty()) {
          List<String> examples = new ArrayList<>(missing).subList(0, Math.min(5, missing.size()));
          failure =
              "%s at %s omits %d of %d active leases: %s"
                  .formatted(
                      node.leasequeryAddress(),
                      java.time.Instant.now(),
                      missing.size(),
                      leases.size(),
                      examples);
        }
      } catch (IOException e) {
        lastFailedAttempt = attempt + 1; // the node is down or not ready yet
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  /** Fails if a node ever omitted one of the leases, or if no node answered. */
  void assertNoLeaseLost() {
    String missing = failure;
    if (missing != null) {
      throw new AssertionError(missing);
    }
    if (lastAnsweredAttempt == 0) {
      throw new AssertionError("no node answered in " + lastFailedAttempt + " attempts");
    }
  }

  @Override
  public void close() {
    isStopping = true;
    thread.interrupt();
  }
}
