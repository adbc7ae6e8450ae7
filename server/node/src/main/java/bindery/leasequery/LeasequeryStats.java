package bindery.leasequery;

import bindery.model.Timings;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Holds the leasequery server's counters, gauges and timings. Thread-safe; a reading may lag
 * concurrent updates.
 */
public final class LeasequeryStats {
  private final QueryCounts queries = new QueryCounts();
  private final LastQueries lastQueries = new LastQueries();
  private final UdpStats udp = new UdpStats();
  private final Map<LeasequeryCounter, LongAdder> counts = new EnumMap<>(LeasequeryCounter.class);
  private final AtomicInteger deferred = new AtomicInteger();
  private final AtomicLong outputBytes = new AtomicLong();
  private final AtomicInteger connections = new AtomicInteger();
  private final AtomicInteger waiting = new AtomicInteger();
  private final AtomicInteger slots = new AtomicInteger();
  // Bounded by connections times queries per connection.
  private final Set<AnswerPump> answers = ConcurrentHashMap.newKeySet();
  private final AtomicInteger snapshots = new AtomicInteger();
  private final AtomicInteger activeQueries = new AtomicInteger();

  private final Timings firstByteTimes = new Timings();
  private final Timings answerTimes = new Timings();
  private final Timings slotWaits = new Timings();

  LeasequeryStats() {
    for (LeasequeryCounter kind : LeasequeryCounter.values()) {
      counts.put(kind, new LongAdder());
    }
  }

  private LongAdder counter(LeasequeryCounter kind) {
    LongAdder counter = counts.get(kind);
    if (counter == null) {
      throw new IllegalStateException("no counter for " + kind);
    }
    return counter;
  }

  void count(LeasequeryCounter kind) {
    counter(kind).increment();
  }

  void count(LeasequeryCounter kind, long delta) {
    counter(kind).add(delta);
  }

  public long sum(LeasequeryCounter kind) {
    return counter(kind).sum();
  }

  void recordFirstByteTime(long nanos) {
    firstByteTimes.add(nanos);
  }

  void countAccepted() {
    count(LeasequeryCounter.CONNECTIONS);
    connections.incrementAndGet();
  }

  void countClosed() {
    connections.decrementAndGet();
  }

  void waitingChanged(int delta) {
    waiting.addAndGet(delta);
  }

  void slotsChanged(int delta) {
    slots.addAndGet(delta);
  }

  void queryDeferred() {
    deferred.incrementAndGet();
  }

  void deferredQueryRemoved() {
    deferred.decrementAndGet();
  }

  void addOutputBytes(int bytes) {
    outputBytes.addAndGet(bytes);
  }

  void countPage(long bindings, long bytes) {
    count(LeasequeryCounter.BINDINGS, bindings);
    count(LeasequeryCounter.BYTES, bytes);
  }

  void answerStarted(AnswerPump pump) {
    answers.add(pump);
  }

  void answerEnded(AnswerPump pump, QueryOutcome outcome, long nanos) {
    answers.remove(pump);
    if (outcome == QueryOutcome.ANSWERED || outcome == QueryOutcome.EMPTY) {
      answerTimes.add(nanos);
    }
  }

  void snapshotPinned() {
    snapshots.incrementAndGet();
  }

  void snapshotReleased() {
    snapshots.decrementAndGet();
  }

  public LastQueries lastQueries() {
    return lastQueries;
  }

  public QueryCounts queries() {
    return queries;
  }

  /** Returns the times from a TCP query until the socket accepted the first byte of its answer. */
  public Timings firstByteTimes() {
    return firstByteTimes;
  }

  /** Returns the durations of complete answers, including empty ones. */
  public Timings answerTimes() {
    return answerTimes;
  }

  public UdpStats udp() {
    return udp;
  }

  /** Returns how many queries are waiting for their requestor's query limit. */
  public int deferredQueries() {
    return deferred.get();
  }

  /** Returns the bytes of answers that are buffered for sockets. */
  public long outputBytes() {
    return outputBytes.get();
  }

  /** Returns the open connections, including closed ones that still pin a snapshot. */
  public int connections() {
    return connections.get();
  }

  public int connectionsWaiting() {
    return waiting.get();
  }

  public int slotsUsed() {
    return slots.get();
  }

  /** Returns how long connections waited for the slots that they got, including zero waits. */
  public Timings slotWaits() {
    return slotWaits;
  }

  boolean tryStartActiveQuery(int limit) {
    if (activeQueries.incrementAndGet() > limit) {
      activeQueries.decrementAndGet();
      return false;
    }
    return true;
  }

  void activeQueryEnded() {
    activeQueries.decrementAndGet();
  }

  public int activeQueries() {
    return activeQueries.get();
  }

  public int answersInProgress() {
    return answers.size();
  }

  /** Returns the progress of the running answers, in no particular order. */
  public List<AnswerProgress> runningAnswers() {
    return answers.stream().map(AnswerPump::progress).toList();
  }

  public int snapshotsPinned() {
    return snapshots.get();
  }
}
