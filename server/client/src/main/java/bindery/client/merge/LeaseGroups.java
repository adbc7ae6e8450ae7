package bindery.client.merge;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the answers of several servers in ascending lease order, and groups each server's
 * newest version (by CLT) of each lease.
 *
 * <p>Not thread-safe. Holds one row of each underlying file in memory.
 *
 * <p>Servers send leases in any order, so no lease can be compared until every server has finished
 * its answer.
 */
public final class LeaseGroups implements Closeable {
  private final List<CollectedLeases> answers;
  private final ExternalSorter.Cursor rows;
  private @Nullable ToldLease lookahead;

  private LeaseGroups(List<CollectedLeases> answers, ExternalSorter.Cursor rows)
      throws IOException {
    this.answers = List.copyOf(answers);
    this.rows = rows;
    this.lookahead = read();
  }

  /**
   * Opens an iteration over these answers.
   *
   * @param answers in the order of the servers; they must stay open until this is closed
   * @throws IOException if the stored leases cannot be read
   */
  public static LeaseGroups of(List<CollectedLeases> answers) throws IOException {
    List<ExternalSorter.Cursor> cursors = new ArrayList<>();
    for (CollectedLeases answer : answers) {
      cursors.add(answer.sorted());
    }
    return new LeaseGroups(answers, new ExternalSorter.MergingCursor(cursors));
  }

  private @Nullable ToldLease read() throws IOException {
    for (byte[] row = rows.next(); row != null; row = rows.next()) {
      ToldLease lease = LeaseSortCodec.read(row);
      if (!answers.get(lease.server()).isSuperseded(lease)) {
        return lease;
      }
    }
    return null;
  }

  /**
   * Returns the versions of the next lease: at most one for each server, in the order of the
   * servers. The list is empty after the last lease.
   *
   * @throws IOException if the stored leases cannot be read
   */
  public List<ToldLease> next() throws IOException {
    List<ToldLease> group = new ArrayList<>();
    ToldLease first = lookahead;
    while (first != null
        && lookahead != null
        && lookahead.lease().key().equals(first.lease().key())) {
      int last = group.size() - 1;
      if (last < 0 || group.get(last).server() != lookahead.server()) {
        group.add(lookahead);
      } else if (lookahead.cltInstant() >= group.get(last).cltInstant()) {
        group.set(last, lookahead); // a duplicate: the later one wins unless its CLT is older
      }
      lookahead = read();
    }
    return List.copyOf(group);
  }

  @Override
  public void close() throws IOException {
    rows.close();
  }
}
