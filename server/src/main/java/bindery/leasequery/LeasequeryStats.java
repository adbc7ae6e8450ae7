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
 * The front's counters. Any thread reads them; sums, so that a reading may be behind by what is
 * under way.
 */
public final class LeasequeryStats {
  private final QueryCounts queries = new QueryCounts();
  private final DatagramStats datagrams = new DatagramStats();
  private final Map<FrontCount, LongAdder> counts = new EnumMap<>(FrontCount.class);
  private final AtomicInteger held = new AtomicInteger();
  private final AtomicLong outputBytes = new AtomicLong();
  private final AtomicInteger connections = new AtomicInteger();
  private final AtomicInteger waiting = new AtomicInteger();
  private final AtomicInteger slots = new AtomicInteger();
  // As many as connections times queries may be.
  private final Set<AnswerPump> answers = ConcurrentHashMap.newKeySet();
  private final AtomicInteger snapshots = new AtomicInteger();
  private final AtomicInteger activeQueries = new AtomicInteger();

  private final Timings firstOctets = new Timings();
  private final Timings answered = new Timings();
  private final Timings slotWaits = new Timings();

  LeasequeryStats() {
    for (FrontCount what : FrontCount.values()) {
      counts.put(what, new LongAdder());
    }
  }

  private LongAdder counter(FrontCount what) {
    LongAdder counter = counts.get(what);
    if (counter == null) {
      throw new IllegalStateException("no counter for " + what);
    }
    return counter;
  }

  void count(FrontCount what) {
    counter(what).increment();
  }

  void count(FrontCount what, long more) {
    counter(what).add(more);
  }

  /** How many since the start. */
  public long sum(FrontCount what) {
    return counter(what).sum();
  }

  void firstOctetAfter(long nanos) {
    firstOctets.add(nanos);
  }

  void countAccepted() {
    count(FrontCount.CONNECTIONS);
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

  void queryHeld() {
    held.incrementAndGet();
  }

  void queryLetGo() {
    held.decrementAndGet();
  }

  /** Octets of answers came into memory, or left it if negative. */
  void outputChanged(int octets) {
    outputBytes.addAndGet(octets);
  }

  void countPage(long bindingsMoved, long octets) {
    count(FrontCount.BINDINGS, bindingsMoved);
    count(FrontCount.BYTES, octets);
  }

  void answerBegun(AnswerPump pump) {
    answers.add(pump);
  }

  void answerEnded(AnswerPump pump, Outcome outcome, long nanos) {
    answers.remove(pump);
    if (outcome == Outcome.ANSWERED || outcome == Outcome.EMPTY) {
      answered.add(nanos);
    }
  }

  void snapshotPinned() {
    snapshots.incrementAndGet();
  }

  void snapshotReleased() {
    snapshots.decrementAndGet();
  }

  /** The queries that came by TCP. */
  public QueryCounts queries() {
    return queries;
  }

  /** How long queries by TCP waited for the first octet of their answer to be taken by a socket. */
  public Timings firstOctets() {
    return firstOctets;
  }

  /** How long those took that were answered to the end, or with the statement of nothing. */
  public Timings answered() {
    return answered;
  }

  /** What came by UDP. */
  public DatagramStats datagrams() {
    return datagrams;
  }

  /** Queries that wait now since their requestor has as many in work as it may have. */
  public int queriesHeld() {
    return held.get();
  }

  /** Octets of answers in memory now, on their way to sockets. */
  public long outputBytes() {
    return outputBytes.get();
  }

  /** Connections open now, those whose last snapshot is not yet released included. */
  public int connections() {
    return connections.get();
  }

  /** Returns how many connections wait for a slot now. */
  public int connectionsWaiting() {
    return waiting.get();
  }

  /** Returns how many connections hold a slot now. */
  public int slotsUsed() {
    return slots.get();
  }

  /** Returns how long connections waited for the slots that they got, including zero waits. */
  public Timings slotWaits() {
    return slotWaits;
  }

  /** Takes a place for an active query, if fewer than so many are answered. */
  boolean activeBegun(int most) {
    if (activeQueries.incrementAndGet() > most) {
      activeQueries.decrementAndGet();
      return false;
    }
    return true;
  }

  /** Gives the place back. */
  void activeEnded() {
    activeQueries.decrementAndGet();
  }

  /** Active queries that are answered now. */
  public int activeQueries() {
    return activeQueries.get();
  }

  /** Queries being worked on now. */
  public int answersInProgress() {
    return answers.size();
  }

  /** How far those are that are being worked on now, in no order. */
  public List<AnswerProgress> answersUnderWay() {
    return answers.stream().map(AnswerPump::progress).toList();
  }

  /** Snapshots of the store pinned by answers now. */
  public int snapshotsPinned() {
    return snapshots.get();
  }
}
