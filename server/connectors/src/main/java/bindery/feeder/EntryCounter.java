package bindery.feeder;

import bindery.feeder.FeedEntry.Ignored;
import bindery.feeder.FeedEntry.LineRange;
import bindery.feeder.FeedEntry.Skipped;
import bindery.feeder.FeedEntry.Update;
import bindery.model.Ipv6Address;
import bindery.v1.Exchange;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Map;
import java.util.TreeMap;

/**
 * Counts the lines of a feeder's input by their outcome, and reports the failed ones. Thread-safe.
 */
public final class EntryCounter {
  private final RejectListener rejectListener;
  private final WarningListener warningListener;

  @GuardedBy("this") private final Map<String, Long> ignored = new TreeMap<>();

  @GuardedBy("this") private long rejectedFile;

  @GuardedBy("this") private long read;

  @GuardedBy("this") private long accepted;

  @GuardedBy("this") private long stale;

  @GuardedBy("this") private long rejected;

  @GuardedBy("this") private long malformed;

  @GuardedBy("this") private long skipped;

  @GuardedBy("this") private long warned;

  @GuardedBy("this") private long seenBefore;

  @GuardedBy("this") private long waiting;

  /** Receives each item that the cluster rejects; must not block. */
  @FunctionalInterface
  public interface RejectListener {
    /**
     * Reports a rejected item.
     *
     * @param lease its first lease; empty for a control item
     */
    void rejected(LineRange lines, String lease, String reason);
  }

  /** Receives the problems that do not make a resync incomplete; must not block. */
  @FunctionalInterface
  public interface WarningListener {
    /** Reports an entry that was skipped, or fed without some part; the message says which. */
    void warn(LineRange lines, String message);
  }

  /**
   * A snapshot of the counters, in lines.
   *
   * @param rejected rejected by the cluster
   * @param malformed invalid or too large
   * @param skipped with a client that the cluster cannot store
   * @param warned partly ignored by the node; also counted under their outcome
   * @param seenBefore already applied before a resend
   * @param waiting sent, but without an outcome so far
   * @param ignored ignored lines by kind
   */
  public record Counts(
      long read,
      long accepted,
      long stale,
      long rejected,
      long malformed,
      long skipped,
      long warned,
      long seenBefore,
      long waiting,
      Map<String, Long> ignored) {
    public Counts {
      ignored = Map.copyOf(ignored);
    }

    public long failures() {
      return rejected + malformed;
    }

    public String summary() {
      return "rows "
          + read
          + ", accepted "
          + (accepted + seenBefore)
          + ", already known "
          + stale
          + ", rejected "
          + rejected
          + ", malformed "
          + malformed
          + ", left out "
          + ignored.values().stream().mapToLong(Long::longValue).sum()
          + (skipped == 0 ? "" : ", skipped " + skipped)
          + (warned == 0 ? "" : ", with warnings " + warned);
    }
  }

  public EntryCounter(RejectListener rejectListener, WarningListener warningListener) {
    this.rejectListener = rejectListener;
    this.warningListener = warningListener;
  }

  static String firstLease(Exchange exchange) {
    return exchange.getLeasesCount() == 0
        ? ""
        : Ipv6Address.of(exchange.getLeases(0).getAddress().toByteArray()).toString();
  }

  public synchronized void recordMalformed(LineRange lines) {
    read += lines.count();
    malformed += Math.max(1, lines.count());
  }

  synchronized void recordSkipped(Skipped entry) {
    read += entry.lines().count();
    skip(entry.lines(), entry.reason());
  }

  @GuardedBy("this") private void skip(LineRange lines, String reason) {
    skipped += lines.count();
    warningListener.warn(lines, reason + "; skipped");
  }

  synchronized void recordIgnored(Ignored entry) {
    read += entry.lines().count();
    ignored.merge(entry.kind(), (long) entry.lines().count(), Long::sum);
  }

  synchronized void recordSent(LineRange lines) {
    read += lines.count();
    waiting += lines.count();
  }

  synchronized void recordLost(LineRange lines) {
    waiting -= lines.count();
  }

  synchronized void recordWarning(LineRange lines, String message) {
    warned += lines.count();
    warningListener.warn(lines, message + "; the lease is kept");
  }

  synchronized void recordOutcome(Update update, long fileNumber, ItemOutcome outcome) {
    int lines = update.lines().count();
    waiting -= lines;
    if (outcome.isSkipped()) {
      skip(update.lines(), outcome.reason());
    } else if (outcome.isRejected()) {
      rejectedFile = fileNumber;
      recordRejected(update.lines(), firstLease(update.exchange()), outcome.reason());
    } else if (outcome.isSeenBefore()) {
      seenBefore += lines;
    } else if (outcome.isStale()) {
      // If no lease is listed as stale, the leases were accepted and only the client's CLT was not
      // newer.
      boolean hasNoLease = update.exchange().getLeasesCount() == 0;
      int staleLines = hasNoLease ? lines : Math.min(lines, outcome.result().getStaleLeasesCount());
      stale += staleLines;
      accepted += lines - staleLines;
    } else {
      accepted += lines;
    }
  }

  synchronized void recordRejected(LineRange lines, String lease, String reason) {
    rejected += Math.max(1, lines.count()); // the start and end of a resync have no lines
    rejectListener.rejected(lines, lease, reason);
  }

  /** Returns the file number of the last rejected entry, or 0. */
  public synchronized long rejectedFile() {
    return rejectedFile;
  }

  /** Returns whether every line read so far could be fed. */
  public synchronized boolean isClean() {
    return rejected + malformed == 0
        && !ignored.containsKey(Ignored.UNFINISHED)
        && !ignored.containsKey(Ignored.EMPTY);
  }

  public synchronized Counts counts() {
    return new Counts(
        read, accepted, stale, rejected, malformed, skipped, warned, seenBefore, waiting, ignored);
  }
}
