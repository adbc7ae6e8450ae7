package bindery.client.merge;

import bindery.wire.ClientData;
import bindery.wire.LeaseOption;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Merges the answers of several servers into one, taking each lease from the server with the newest
 * CLT. On a tie the server listed first wins (RFC 5460 6.4, RFC 5007 4.3.4).
 *
 * <p>Runs on the calling thread, within the given memory budget.
 */
public final class MergedBindings {
  /**
   * Receives the merged bindings. Each contains the leases of one message, or of several that
   * agree.
   */
  @FunctionalInterface
  public interface Receiver {
    /**
     * Receives one binding, without the leases that another server won.
     *
     * @param origin its first lease, which identifies the server, the query and the reference time
     */
    void binding(ToldLease origin, ClientData data);
  }

  private MergedBindings() {}

  /**
   * Merges the answers and delivers the bindings, ordered by server, query and client.
   *
   * @param directory the directory for temporary files, which are deleted afterwards
   * @param bytesMax the bytes of leases in memory before they are spilled to a file
   * @return the number of leases for which two servers report different clients
   * @throws IOException if the stored leases cannot be read, or a file cannot be written
   */
  public static long merge(
      List<CollectedLeases> answers, Path directory, long bytesMax, Receiver receiver)
      throws IOException {
    long conflicts = 0;
    try (ExternalSorter byClient = new ExternalSorter(directory, bytesMax)) {
      try (LeaseGroups groups = LeaseGroups.of(answers)) {
        for (List<ToldLease> versions = groups.next();
            !versions.isEmpty();
            versions = groups.next()) {
          ToldLease newest = versions.get(0);
          boolean isConflict = false;
          for (ToldLease other : versions) {
            isConflict |= !other.client().equals(versions.get(0).client());
            newest = other.isNewerThan(newest) ? other : newest;
          }
          conflicts += isConflict ? 1 : 0;
          byClient.put(LeaseSortCodec.byClient(newest));
        }
      }
      deliver(byClient.sorted(), receiver);
    }
    return conflicts;
  }

  private static void deliver(ExternalSorter.Cursor rows, Receiver receiver) throws IOException {
    List<LeaseOption> leases = new ArrayList<>();
    ToldLease first = null;
    for (byte[] row = rows.next(); row != null; row = rows.next()) {
      ToldLease reported = LeaseSortCodec.read(row);
      if (first == null || !reported.isInSameBinding(first) || leases.size() == LEASES_MAX) {
        deliver(first, leases, receiver);
        first = reported;
      }
      leases.add(reported.lease());
    }
    deliver(first, leases, receiver);
  }

  // The maximum number of leases in one delivery: as many as fit in a message.
  private static final int LEASES_MAX = 2_335;

  private static void deliver(
      @Nullable ToldLease first, List<LeaseOption> leases, Receiver receiver) {
    if (first != null) {
      receiver.binding(
          first,
          new ClientData(
              first.client(), first.cltAge(), leases, first.relayData(), first.options()));
    }
    leases.clear();
  }
}
