package bindery.admin.health;

import bindery.peer.v1.RequestorListReport;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.zip.CRC32;

/**
 * Holds a node's {@code leasequery.requestors}, and compares it with the lists of other members.
 * Members exchange checksums, and only the prefixes whose checksums differ. Immutable.
 */
public final class RequestorList {
  private static final int BUCKETS = 64;
  private static final int REPORTED_PREFIXES_MAX = 256;

  private final Set<String> prefixes;
  private final Predicate<String> admits;
  private final List<Integer> checksums;

  /**
   * Creates a list.
   *
   * @param admits tests whether the node admits an address, or all addresses of a prefix
   */
  public RequestorList(List<String> prefixes, Predicate<String> admits) {
    this.prefixes = new TreeSet<>(prefixes);
    this.admits = admits;
    int[] sums = new int[BUCKETS];
    this.prefixes.forEach(prefix -> sums[bucket(prefix)] += checksum(prefix));
    checksums = Arrays.stream(sums).boxed().toList();
  }

  private static int checksum(String prefix) {
    CRC32 crc = new CRC32();
    crc.update(prefix.getBytes(StandardCharsets.UTF_8));
    return (int) crc.getValue();
  }

  private static int bucket(String prefix) {
    return Math.floorMod(checksum(prefix), BUCKETS);
  }

  boolean admits(String prefix) {
    return prefixes.contains(prefix) || admits.test(prefix);
  }

  /** Returns this node's report, given those of the other members. */
  RequestorListReport report(List<RequestorListReport> others) {
    // A member that is starting reports no checksums.
    List<RequestorListReport> differing =
        others.stream()
            .filter(
                other ->
                    other.getChecksumsCount() == BUCKETS
                        && !other.getChecksumsList().equals(checksums))
            .toList();
    RequestorListReport.Builder report =
        RequestorListReport.newBuilder().addAllChecksums(checksums);
    if (!differing.isEmpty()) {
      // Whole buckets come first, because each differing bucket contains a difference.
      prefixes.stream()
          .filter(prefix -> differs(bucket(prefix), differing))
          .sorted(Comparator.comparingInt(RequestorList::bucket))
          .limit(REPORTED_PREFIXES_MAX)
          .forEach(report::addPrefixes);
    }
    return report.build();
  }

  private boolean differs(int bucket, List<RequestorListReport> others) {
    return others.stream().anyMatch(other -> other.getChecksums(bucket) != checksums.get(bucket));
  }

  /** Returns the prefixes in another member's report that this node does not admit. */
  List<String> lacking(RequestorListReport other) {
    return other.getPrefixesList().stream()
        .filter(prefix -> !isLoopback(prefix) && !admits(prefix))
        .toList();
  }

  // These mean another host on each node.
  private static boolean isLoopback(String prefix) {
    return prefix.startsWith("127.") || prefix.equals("::1") || prefix.equals("::1/128");
  }
}
