package bindery.deploy.testbed.feeder;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.router.SocketRequestor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Writes a lease file the way Kea does, on a background thread, until it is stopped. It appends
 * rows, some in two writes, and performs the steps of lease file cleanup between them.
 */
public final class KeaLeaseFileWriter {
  /** A Kea configuration with the subnet of the file's leases. */
  public static final String KEA_CONFIG =
      "{ \"Dhcp6\": { \"subnet6\": [ { \"id\": 1, \"subnet\": \"2001:db8:c::/64\" } ] } }";

  private static final String HEADER =
      "address,duid,valid_lifetime,expire,subnet_id,pref_lifetime,lease_type,iaid,prefix_len,"
          + "fqdn_fwd,fqdn_rev,hostname,hwaddr,state,user_context,hwtype,hwaddr_source,pool_id\n";
  private static final long INFINITY = 0xffff_ffffL;
  private static final int CLIENTS = 3_000;
  private static final int BURST_ROWS = 40;
  private static final int BURSTS_PER_CLEANUP = 300;
  private static final long PAUSE_NANOS = 15_000_000;

  private final Path leaseFile;
  private final Random random;
  private final Thread thread = new Thread(this::writeLoop, "kea-writer");
  private final Map<Integer, Long> clttByClient = new TreeMap<>();
  private final AtomicInteger cleanupCount = new AtomicInteger();
  private long cltt = 1_764_000_000L;
  private volatile boolean isStopping;
  private volatile boolean isCleanupEnabled = true;

  private KeaLeaseFileWriter(Path leaseFile, long seed) {
    this.leaseFile = leaseFile;
    random = new Random(seed);
  }

  /** Starts writing a new file. */
  public static KeaLeaseFileWriter start(Path leaseFile, long seed) {
    KeaLeaseFileWriter writer = new KeaLeaseFileWriter(leaseFile, seed);
    writer.append(leaseFile, HEADER);
    writer.thread.setDaemon(true);
    writer.thread.start();
    return writer;
  }

  /** Stops the writer. The file no longer changes after this returns. */
  public void stop() throws InterruptedException {
    isStopping = true;
    thread.join();
  }

  /** Stops cleanups but continues to append rows. A cleanup in progress stays unfinished. */
  public void disableCleanup() {
    isCleanupEnabled = false;
  }

  /** Returns the lease that each client holds according to the file, by hexadecimal DUID. */
  public Map<String, String> expectedLeases() {
    Map<String, String> expected = new TreeMap<>();
    clttByClient.forEach(
        (number, grantTime) ->
            expected.put(duid(number).replace(":", ""), "address/" + leaseHex(number)));
    return expected;
  }

  /** Queries a node for the leases on the file's link, in the form of {@link #expectedLeases}. */
  public static Map<String, String> leasesAt(Node node) throws IOException {
    byte[] link = InetAddress.getByName("2001:db8:c::1").getAddress();
    var answer = SocketRequestor.send(node.leasequeryPort(), SocketRequestor.byLink(link, false));
    assertThat(answer.status()).isZero();
    Map<String, String> leases = new TreeMap<>();
    answer
        .clientData()
        .forEach(
            data ->
                assertThat(leases.put(data.client(), String.join(" ", data.leases().keySet())))
                    .isNull());
    return leases;
  }

  private static String leaseHex(int number) {
    return String.format("20010db8000c000000000000%08x/128", number);
  }

  /** Returns the number of finished cleanups. Any thread may call it. */
  public int cleanupCount() {
    return cleanupCount.get();
  }

  private static String duid(int number) {
    return HexFormat.ofDelimiter(":")
        .formatHex(new byte[] {0, 3, 0, 1, 2, 0, 0, 0, (byte) (number >> 8), (byte) number});
  }

  private void writeLoop() {
    for (int burst = 1; !isStopping; burst++) {
      for (int i = 0; i < BURST_ROWS; i++) {
        appendRow();
      }
      cltt++;
      if (isCleanupEnabled) {
        advanceCleanup(burst);
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }

  // During a cleanup, rows are appended to the new file. Cleanups alternate between very short and
  // several seconds long.
  private void advanceCleanup(int burst) {
    int phase = burst % BURSTS_PER_CLEANUP;
    boolean isLong = burst / BURSTS_PER_CLEANUP % 2 == 0;
    if (phase == (isLong ? BURSTS_PER_CLEANUP / 4 : BURSTS_PER_CLEANUP - 4)) {
      move(leaseFile, sibling(".1"));
      append(leaseFile, HEADER);
    } else if (phase == BURSTS_PER_CLEANUP - 1) {
      merge();
      cleanupCount.incrementAndGet();
    }
  }

  private void appendRow() {
    int number = 1 + random.nextInt(CLIENTS);
    boolean isEnd = clttByClient.containsKey(number) && random.nextInt(3) == 0;
    long valid = isEnd ? 0 : INFINITY;
    String row =
        String.format(
            "2001:db8:c::%x:%x,%s,%d,%d,1,%d,0,1,128,0,0,,,0,,0,0,0\n",
            number >> 16, number & 0xffff, duid(number), valid, cltt + valid, valid);
    int splitAt = random.nextInt(20) == 0 ? 1 + random.nextInt(row.length() - 1) : 0;
    append(leaseFile, row.substring(0, splitAt));
    append(leaseFile, row.substring(splitAt));
    if (isEnd) {
      clttByClient.remove(number);
    } else {
      clttByClient.put(number, cltt);
    }
  }

  /**
   * Merges the files as kea-lfc does: keeps the last row of each address and drops ended leases.
   */
  private void merge() {
    Map<String, String> last = new LinkedHashMap<>();
    try {
      for (Path input : new Path[] {sibling(".2"), sibling(".1")}) {
        if (Files.exists(input)) {
          Files.readAllLines(input).stream()
              .skip(1)
              .forEach(row -> last.put(row.substring(0, row.indexOf(',')), row));
        }
      }
      last.values().removeIf(row -> row.split(",", -1)[2].equals("0"));
      append(
          sibling(".output"),
          HEADER + String.join("\n", last.values()) + (last.isEmpty() ? "" : "\n"));
      move(sibling(".output"), sibling(".completed"));
      Files.deleteIfExists(sibling(".1"));
      Files.deleteIfExists(sibling(".2"));
      move(sibling(".completed"), sibling(".2"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path sibling(String suffix) {
    return leaseFile.resolveSibling(leaseFile.getFileName() + suffix);
  }

  private void append(Path file, String text) {
    try {
      Files.writeString(
          file,
          text,
          StandardCharsets.ISO_8859_1,
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void move(Path from, Path to) {
    try {
      Files.move(from, to, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
