package bindery.deploy.judge;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.client.DhcpLease;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.load.DhcpLoadGenerator;
import bindery.deploy.testbed.load.LoadClient;
import bindery.deploy.testbed.router.NodeLeaseQueries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;

/**
 * Checks that the store already reflects the reply that a client has just received. It queries the
 * nodes in turn by the client's DUID and uses the first answer.
 *
 * <p>The store may lag only while the connector has a gap open, because the connector then
 * acknowledges Kea immediately and reconciles later.
 */
public final class StoredReplyChecker implements DhcpLoadGenerator.ReplyChecker {
  // A node that was just killed does not answer, and an election may take a few seconds.
  private static final long QUERY_TIMEOUT_SECONDS = 20;

  private final Testbed testbed;
  private final Path gapFile;
  private final AtomicInteger nextNode = new AtomicInteger();
  private final LongAdder toleratedMismatches = new LongAdder();

  /**
   * Creates a checker.
   *
   * @param gapFile the file that exists while a gap is open
   */
  public StoredReplyChecker(Testbed testbed, Path gapFile) {
    this.testbed = testbed;
    this.gapFile = gapFile;
  }

  /** Returns the number of replies that the store did not reflect while a gap was open. */
  public long toleratedMismatches() {
    return toleratedMismatches.sum();
  }

  @Override
  public void check(LoadClient client, List<DhcpLease> granted, List<DhcpLease> released)
      throws IOException {
    boolean isGapOpen = Files.exists(gapFile);
    Set<String> found = queryLeases(client);
    List<String> missing = keys(granted).stream().filter(key -> !found.contains(key)).toList();
    List<String> extra = keys(released).stream().filter(found::contains).toList();
    if (missing.isEmpty() && extra.isEmpty()) {
      return;
    }
    toleratedMismatches.increment();
    if (!isGapOpen && !Files.exists(gapFile)) {
      throw new AssertionError(
          client.dhcp().duid()
              + " got a reply, but of the leases in it "
              + missing
              + " is missing, "
              + extra
              + " is still stored; found: "
              + found);
    }
  }

  private static Set<String> keys(List<DhcpLease> leases) {
    return leases.stream().map(DhcpLease::key).collect(Collectors.toSet());
  }

  private Set<String> queryLeases(LoadClient client) throws IOException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(QUERY_TIMEOUT_SECONDS);
    IOException lastError = new IOException("no node is running");
    while (System.nanoTime() < deadline) {
      List<Node> running = testbed.cluster().runningNodes();
      Node node = running.get(Math.floorMod(nextNode.getAndIncrement(), running.size()));
      try {
        return NodeLeaseQueries.byClient(node, HexFormat.of().parseHex(client.dhcp().duid()));
      } catch (IOException e) {
        lastError = e;
      }
    }
    throw lastError;
  }
}
