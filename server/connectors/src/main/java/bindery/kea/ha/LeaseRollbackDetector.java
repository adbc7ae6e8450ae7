package bindery.kea.ha;

import bindery.base.DurableFiles;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.v1.Exchange;
import bindery.v1.LeaseKind;
import bindery.v1.LeaseUpdate;
import bindery.v1.LeaseUpdate.Operation;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the last update that Kea reported for each lease, to detect when Kea reverts to an
 * older lease. While an HA pair is partitioned, one server may grant an address that the other has
 * leased, or end a lease that the other keeps. After they reconnect, both may hold the older lease,
 * which the cluster ignores as stale although a client uses it. If a reconciliation finds only
 * older versions of a lease, the lease is queued for a recheck.
 *
 * <p>The most recent reports are also stored in a file, because this process may restart before the
 * servers reconnect. Each line has the lease, its CLT in seconds since 1970, and its state.
 *
 * <pre>{@code
 * 2001:db8::1 1800000000 held
 * 3fff:a::/56 1800000001 ended
 * 3fff:b::/56 1700000000 copied
 * }</pre>
 *
 * <p>Thread-safe.
 */
final class LeaseRollbackDetector implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseRollbackDetector.class);

  /** Maximum time for an update to reach the partner; Kea times out after 10 s. */
  static final Duration PROPAGATION_DELAY_MAX = Duration.ofSeconds(15);

  private final Path file;
  private final TrackingLimits limits;
  private final LongSupplier nanoClock;
  private final AsyncFileWriter writer = new AsyncFileWriter("kea-reports", Scheduler.SYSTEM);

  @GuardedBy("this") private final Map<LeaseKey, Report> lastReports =
      new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<LeaseKey, Report> eldest) {
          return size() > limits.reported();
        }
      };

  // Leases that the current or last reconciliation found as reported, or only in an older version.
  @GuardedBy("this") private final Set<LeaseKey> confirmed = new HashSet<>();

  @GuardedBy("this") private final Map<LeaseKey, Report> rolledBack = new LinkedHashMap<>();

  // When to recheck leases that are dated ahead, earliest first. No reconciliation cancels these.
  @GuardedBy("this") private final Map<LeaseKey, Long> aheadDueNanos = new LinkedHashMap<>();

  @GuardedBy("this") private final Map<LeaseKey, StaleEnd> staleEnds = new LinkedHashMap<>();

  @GuardedBy("this") private StringBuilder unwritten = new StringBuilder();

  @GuardedBy("this") private long fileLines;

  // The CLT of the last grant in the file of an earlier run, until a reconciliation is complete.
  @GuardedBy("this") private OptionalLong lastSavedCltt = OptionalLong.empty();

  /** What a report says about a lease. The file has the names in lower case. */
  enum State {
    HELD,
    ENDED,
    /** Held, but read by a reconciliation, so the cluster may have ignored it. */
    COPIED;

    static State of(LeaseUpdate lease) {
      return lease.getOperation() == Operation.END ? ENDED : HELD;
    }
  }

  /**
   * The last report of a lease.
   *
   * @param cltt the CLT sent to the cluster, in seconds since 1970
   * @param rollbackCltt the real CLT of the lease that Kea reverted to, which was fed with {@code
   *     cltt}; {@link #NONE} if there was no rollback
   * @param dueNanos the time by which both servers have the update
   */
  record Report(long cltt, State state, long rollbackCltt, long dueNanos) {
    private static final long NONE = -1;

    boolean isEnd() {
      return state == State.ENDED;
    }

    /** Returns whether an active lease with that CLT matches this report or is newer. */
    boolean isConfirmedBy(long heldCltt) {
      return heldCltt > cltt || (heldCltt == cltt && !isEnd());
    }
  }

  /** An end that the cluster considered stale, and the time by which both servers have it. */
  private record StaleEnd(Exchange end, long dueNanos) {}

  /** Loads the file of an earlier run; unreadable content is ignored. */
  LeaseRollbackDetector(Path directory, TrackingLimits limits, LongSupplier nanoClock) {
    file = directory.resolve("reports");
    this.limits = limits;
    this.nanoClock = nanoClock;
    if (Files.exists(file)) {
      try {
        Files.readAllLines(file, StandardCharsets.ISO_8859_1).forEach(this::parseLine);
      } catch (IOException e) {
        LOG.warn(
            "event=kea_alone_unreadable cannot read {}: {}; ignoring this record of Kea's"
                + " recent lease updates, so the feeder may not notice if Kea reverts one of"
                + " them to an older lease; check the file",
            file,
            e.toString());
      }
    }
  }

  private synchronized void parseLine(String line) {
    fileLines++;
    String[] words = line.split(" ", -1);
    try {
      LeaseKey key =
          words[0].contains("/")
              ? LeaseKey.ofPrefix(Ipv6Prefix.parse(words[0]))
              : LeaseKey.ofAddress(Ipv6Address.parse(words[0]));
      if (words.length == 3) {
        long cltt = Long.parseLong(words[1]);
        State state = State.valueOf(words[2].toUpperCase(Locale.ROOT));
        putUnlessOlder(key, cltt, state, nanoClock.getAsLong());
        lastSavedCltt = state == State.HELD ? OptionalLong.of(cltt) : lastSavedCltt;
      }
    } catch (IllegalArgumentException e) {
      LOG.debug(
          // a process that was killed may leave a partial last line
          "event=kea_report_unreadable skipping an invalid line of the reports file: {}", line);
    }
  }

  @GuardedBy("this") private void put(LeaseKey key, long cltt, State state, long dueNanos) {
    lastReports.remove(key); // reinserted as the newest entry
    lastReports.put(key, new Report(cltt, state, Report.NONE, dueNanos));
    rolledBack.remove(key);
  }

  @GuardedBy("this") private void putUnlessOlder(LeaseKey key, long cltt, State state, long dueNanos) {
    Report previous = lastReports.get(key);
    if (previous == null || cltt >= previous.cltt()) {
      put(key, cltt, state, dueNanos);
    }
  }

  private long propagationDeadline() {
    return nanoClock.getAsLong() + PROPAGATION_DELAY_MAX.toNanos();
  }

  /**
   * Records an exchange reported by Kea and returns the exchange to feed. The end of a rolled-back
   * lease gets the CLT with which that lease was fed.
   */
  synchronized Exchange recordUpdate(Exchange exchange) {
    long cltt = exchange.getCltt();
    for (LeaseUpdate lease : exchange.getLeasesList()) {
      Report previous = lastReports.get(keyOf(lease));
      boolean isEnd = lease.getOperation() == Operation.END;
      if (isEnd && previous != null && previous.rollbackCltt() == exchange.getCltt()) {
        cltt = Math.max(cltt, previous.cltt());
      }
    }
    for (LeaseUpdate lease : exchange.getLeasesList()) {
      putUnlessOlder(keyOf(lease), cltt, State.of(lease), propagationDeadline());
    }
    return cltt == exchange.getCltt() ? exchange : exchange.toBuilder().setCltt(cltt).build();
  }

  /** Stores an exchange that {@link #recordUpdate} returned, once the cluster may have it. */
  synchronized void save(Exchange exchange) {
    for (LeaseUpdate lease : exchange.getLeasesList()) {
      queueLine(keyOf(lease), exchange.getCltt(), State.of(lease));
    }
  }

  /**
   * Records that a reconciliation fed the end of a lease that only one server has ended. Both
   * servers may revert to the other's version, because Kea forgets ended leases.
   */
  synchronized void recordEnd(Exchange end) {
    LeaseKey key = keyOf(end.getLeases(0));
    Report previous = lastReports.get(key);
    if (previous == null || end.getCltt() >= previous.cltt()) {
      put(key, end.getCltt(), State.ENDED, propagationDeadline());
      queueLine(key, end.getCltt(), State.ENDED);
    }
  }

  /** Records an active lease that a reconciliation fed. Kea can revert it like a reported one. */
  synchronized void recordCopy(LeaseKey key, long cltt) {
    if (recordStored(key, cltt) && confirmed.size() < limits.reported()) {
      confirmed.add(key); // saves a recheck if the partner's is older
    }
  }

  /**
   * Records an active lease that the cluster holds, and returns whether it is newer than the last
   * report. No server counts as holding it until {@link #recordFound} confirms that.
   */
  synchronized boolean recordStored(LeaseKey key, long cltt) {
    Report previous = lastReports.get(key);
    if (previous != null && previous.cltt() >= cltt) {
      return false;
    }
    put(key, cltt, State.COPIED, propagationDeadline());
    queueLine(key, cltt, State.COPIED);
    confirmed.remove(key);
    return true;
  }

  /**
   * Queues a recheck if the lease's last report is dated in the future. Once Kea's clock is
   * corrected, a renewal has an older CLT than that. The cluster may then ignore the renewal, or
   * replace it with a version that was read just before. Leases beyond the limit are left to the
   * next reconciliation.
   */
  synchronized void recheckIfAhead(LeaseKey key) {
    Report report = lastReports.get(key);
    if (report != null && isAhead(report.cltt()) && aheadDueNanos.size() < limits.reported()) {
      aheadDueNanos.putIfAbsent(key, propagationDeadline());
    }
  }

  /** Returns whether a CLT, in seconds since 1970, is in this host's future. */
  static boolean isAhead(long cltt) {
    return cltt > System.currentTimeMillis() / 1_000;
  }

  /**
   * Returns whether a lease dates from the moment at which the earlier run ended. That run may have
   * committed one update of the lease and lost another of the same second, which a copy cannot
   * repair.
   */
  synchronized boolean isFromEndOfEarlierRun(long cltt) {
    return lastSavedCltt.isPresent() && Math.abs(cltt - lastSavedCltt.getAsLong()) <= 1;
  }

  synchronized void onReconciled() {
    lastSavedCltt = OptionalLong.empty();
  }

  synchronized void begin() {
    confirmed.clear();
    rolledBack.clear();
  }

  synchronized void recordFound(LeaseKey key, long cltt) {
    Report report = lastReports.get(key);
    if (report == null || report.rollbackCltt() >= cltt) {
      return; // the other server may hold an even older one
    }
    if (report.isConfirmedBy(cltt)) {
      confirmed.add(key);
      rolledBack.remove(key);
      if (cltt > report.cltt()) { // granted by the other server; may be rolled back too
        lastReports.put(key, new Report(cltt, State.COPIED, Report.NONE, propagationDeadline()));
        queueLine(key, cltt, State.COPIED);
      }
    } else if (!confirmed.contains(key)) {
      rolledBack.put(key, report);
    }
  }

  /** Returns the leases of which only older versions were found, and keeps them queued. */
  synchronized List<LeaseKey> rolledBackLeases() {
    long now = nanoClock.getAsLong();
    return rolledBack.entrySet().stream()
        // The partner of a server that has just deleted a lease may still have it.
        .filter(each -> !each.getValue().isEnd() || now - each.getValue().dueNanos() >= 0)
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Removes and returns the leases due for a recheck because Kea may hold an older version. */
  synchronized Map<LeaseKey, Report> takeRollbacks() {
    Map<LeaseKey, Report> taken = new HashMap<>();
    long now = nanoClock.getAsLong();
    Iterator<Map.Entry<LeaseKey, Report>> iterator = rolledBack.entrySet().iterator();
    while (iterator.hasNext()) {
      Map.Entry<LeaseKey, Report> entry = iterator.next();
      if (now - entry.getValue().dueNanos() >= 0) {
        taken.put(entry.getKey(), entry.getValue());
        iterator.remove();
      }
    }
    List<LeaseKey> due =
        aheadDueNanos.entrySet().stream()
            .takeWhile(entry -> now - entry.getValue() >= 0)
            .map(Map.Entry::getKey)
            .toList();
    for (LeaseKey key : due) {
      aheadDueNanos.remove(key);
      taken.computeIfAbsent(key, lastReports::get);
    }
    return taken;
  }

  /** Records that a rolled-back lease is fed with a CLT one second after the report. */
  synchronized void recordRollback(LeaseKey key, Report report, long rollbackCltt) {
    if (report.equals(lastReports.get(key))) {
      lastReports.put(
          key, new Report(report.cltt() + 1, State.HELD, rollbackCltt, report.dueNanos()));
      recheckIfAhead(key);
    }
  }

  /**
   * Records that the cluster ignores an active lease as stale.
   *
   * @param until an upper bound of the CLT that the cluster has, in seconds since 1970
   */
  synchronized void recordStale(LeaseKey key, long until) {
    Report previous = lastReports.get(key);
    if (previous == null
        || previous.cltt() < until
        || (previous.cltt() == until && previous.state() == State.COPIED)) {
      put(key, until, State.ENDED, propagationDeadline());
      queueLine(key, until, State.ENDED);
      rolledBack.put(key, new Report(until, State.ENDED, Report.NONE, propagationDeadline()));
    }
  }

  /**
   * Queues ends that the cluster considered stale, for example because the pair's other feeder fed
   * a rollback.
   *
   * @return false if the queue is full
   */
  synchronized boolean addStaleEnd(Exchange end) {
    for (LeaseUpdate lease : end.getLeasesList()) {
      if (staleEnds.size() >= limits.staleEnds()) {
        return false;
      }
      Exchange singleEnd = end.toBuilder().clearLeases().addLeases(lease).build();
      staleEnds.put(keyOf(lease), new StaleEnd(singleEnd, propagationDeadline()));
    }
    return true;
  }

  /** Removes and returns the stale ends that have had time to reach both servers. */
  synchronized Map<LeaseKey, Exchange> takeStaleEnds() {
    Map<LeaseKey, Exchange> taken = new HashMap<>();
    long now = nanoClock.getAsLong();
    staleEnds
        .values()
        .removeIf(
            entry -> {
              boolean isDue = now - entry.dueNanos() >= 0;
              if (isDue) {
                taken.put(keyOf(entry.end().getLeases(0)), entry.end());
              }
              return isDue;
            });
    return taken;
  }

  static LeaseUpdate.Builder toLeaseUpdate(LeaseKey key) {
    return LeaseUpdate.newBuilder()
        .setKind(key.kind() == LeaseKey.Kind.PREFIX ? LeaseKind.PREFIX : LeaseKind.ADDRESS)
        .setAddress(ByteString.copyFrom(key.prefix().address().toArray()))
        .setPrefixLength(key.prefix().length());
  }

  static LeaseKey keyOf(LeaseUpdate lease) {
    Ipv6Address address = Ipv6Address.of(lease.getAddress().toByteArray());
    return lease.getKind() == LeaseKind.PREFIX
        ? LeaseKey.ofPrefix(new Ipv6Prefix(address, lease.getPrefixLength()))
        : LeaseKey.ofAddress(address);
  }

  // Lines are batched while the disk is busy.
  @GuardedBy("this") private void queueLine(LeaseKey key, long cltt, State state) {
    if (unwritten.length() == 0) {
      writer.submit(this::flush);
    }
    fileLines++;
    if (!needsCompaction()) {
      append(unwritten, key, cltt, state);
    }
  }

  // Compact once obsolete lines make up half of the file.
  @GuardedBy("this") private boolean needsCompaction() {
    return fileLines > 2L * limits.reported();
  }

  @Override
  public void close() {
    writer.close();
  }

  private static void append(StringBuilder text, LeaseKey key, long cltt, State state) {
    text.append(key)
        .append(' ')
        .append(cltt)
        .append(' ')
        .append(state.name().toLowerCase(Locale.ROOT))
        .append('\n');
  }

  private void flush() {
    StringBuilder text;
    boolean isRewrite;
    synchronized (this) {
      text = unwritten;
      unwritten = new StringBuilder();
      isRewrite = needsCompaction();
      if (isRewrite) {
        text = new StringBuilder();
        for (Map.Entry<LeaseKey, Report> entry : lastReports.entrySet()) {
          append(text, entry.getKey(), entry.getValue().cltt(), entry.getValue().state());
        }
        fileLines = lastReports.size();
      }
    }
    try {
      if (isRewrite) {
        DurableFiles.write(file, text.toString());
      } else {
        Files.writeString(
            file,
            text,
            StandardCharsets.ISO_8859_1,
            StandardOpenOption.CREATE,
            StandardOpenOption.APPEND);
      }
    } catch (IOException e) {
      LOG.warn(
          "event=kea_alone_unwritten cannot write {}: {}; this file records Kea's"
              + " recent lease updates; feeding continues, but after a restart the feeder may"
              + " not notice if Kea reverts one of them to an older lease; check its"
              + " directory's space and permissions",
          file,
          e.toString());
    }
  }
}
