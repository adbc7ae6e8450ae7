package bindery.dhcpd;

import bindery.feeder.FeedEntry;
import bindery.model.DhcpTime;
import bindery.model.Ipv6Address;
import bindery.v1.Exchange;
import bindery.v1.LeaseUpdate;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Finds live leases that dhcpd has dropped at its start. It drops those outside its ranges, and
 * writes no end for them. Needs 16 bytes of memory for each lease of the new file.
 */
final class DroppedLeases {
  private static final int CANDIDATES_MAX = 10_000;

  private DroppedLeases() {}

  /**
   * Returns the address of a lease that is live in the old file, and missing from the new one.
   *
   * @param fixed the entries of the fixed hosts, which dhcpd still serves
   */
  static Optional<Ipv6Address> findAny(
      Path oldFile, Path newFile, List<FeedEntry> fixed, Instant now) throws IOException {
    LongStream.Builder hashes = LongStream.builder();
    Consumer<Exchange> collect = ia -> ia.getLeasesList().forEach(lease -> hashes.add(hash(lease)));
    fixed.forEach(entry -> acceptUpdate(entry, collect));
    forEachIa(newFile, collect);
    long[] kept = hashes.build().toArray();
    Arrays.sort(kept);

    Map<List<Object>, Ipv6Address> dropped = new LinkedHashMap<>();
    forEachIa(
        oldFile,
        ia -> {
          // dhcpd knows only the last declaration of an IA. A client has given up the earlier ones.
          LeaseUpdate first = ia.getLeases(0);
          List<Object> key = List.of(ia.getClient(), first.getKind(), first.getIaid());
          dropped.remove(key);
          for (LeaseUpdate lease : ia.getLeasesList()) {
            if (isLive(lease, now)
                && Arrays.binarySearch(kept, hash(lease)) < 0
                && dropped.size() < CANDIDATES_MAX) {
              dropped.put(key, address(lease));
            }
          }
        });
    return dropped.values().stream().findFirst();
  }

  private static void forEachIa(Path file, Consumer<Exchange> action) throws IOException {
    try (DhcpdLeaseFileReader reader = DhcpdLeaseFileReader.open(file)) {
      for (FeedEntry entry = reader.next(); entry != null; entry = reader.next()) {
        acceptUpdate(entry, action);
      }
    }
  }

  private static void acceptUpdate(FeedEntry entry, Consumer<Exchange> action) {
    if (entry instanceof FeedEntry.Update update) {
      action.accept(update.exchange());
    }
  }

  private static boolean isLive(LeaseUpdate lease, Instant now) {
    long valid = Integer.toUnsignedLong(lease.getValid());
    return valid == DhcpTime.INFINITY || lease.getGranted() + valid > now.getEpochSecond();
  }

  private static Ipv6Address address(LeaseUpdate lease) {
    return Ipv6Address.of(lease.getAddress().toByteArray());
  }

  // A collision only hides one dropped lease.
  private static long hash(LeaseUpdate lease) {
    Ipv6Address address = address(lease);
    return address.high() * 0x9e3779b97f4a7c15L + address.low() + lease.getPrefixLength();
  }
}
