package bindery.feed;

import bindery.feed.Piece.Commit;
import bindery.grpc.GrpcErrors;
import bindery.log.v1.GroupResult;
import bindery.log.v1.Refusal;
import bindery.log.v1.Result;
import bindery.model.DaemonThreads;
import bindery.raft.ProposalPriority;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The gatherer of what is waiting from all streams: it makes log entries of it, and proposes a few
 * at a time.
 *
 * <p>While nothing is in flight, whatever waits goes at once; else an entry waits until it is worth
 * its cost or one in flight comes back, so that many small feeders share entries and one fast
 * feeder keeps the log busy. Feeders that shared an entry hear of it together and go on together:
 * so the next entry waits for as many of them, for a moment, lest the first one have it alone. Each
 * lane gets its turn. What was not taken for overload, or came back as a gap because something
 * before it was not taken, is proposed again for a short while.
 *
 * <p>Live and bulk pieces never share an entry or a limit, so a live update does not wait for the
 * entries of an import.
 *
 * <p>Memory is bounded by the streams' budgets. Lanes are told by this gatherer's one thread, which
 * is never blocked by them. Closed by who made it, after all streams.
 */
final class EntryGatherer implements AutoCloseable {
  /** The most entries of one priority in flight. */
  static final int ENTRIES_MAX = 6;

  /** The least octets of an entry that is proposed while others are in flight. */
  static final int ENTRY_BYTES_MIN = 48 << 10;

  /** An entry of that size takes no further piece. */
  static final int ENTRY_BYTES_TARGET = 96 << 10;

  /** How long a piece that is not taken is proposed again. */
  static final Duration RETRY_MAX = Duration.ofSeconds(3);

  private static final long GATHER_NANOS_MAX = Duration.ofMillis(10).toNanos();

  private static final int GAPS_MAX = 3;
  private static final Duration OVERLOAD_PAUSE = Duration.ofMillis(50);

  private final EntryProposer proposals;
  private final FeedMetrics metrics;
  private final LongUnaryOperator gathering;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(new DaemonThreads("feed-acks"));

  @GuardedBy("this") private final PieceQueue live = new PieceQueue(ProposalPriority.LIVE);

  @GuardedBy("this") private final PieceQueue bulk = new PieceQueue(ProposalPriority.BULK);

  @GuardedBy("this") private boolean proposing;

  @GuardedBy("this") private boolean paused;

  @GuardedBy("this") private boolean closed;

  /** That proposes to this log. */
  EntryGatherer(EntryProposer proposals, FeedMetrics metrics) {
    // So whoever is waited for in vain makes an entry twice as long at most.
    this(proposals, metrics, took -> Math.min(took, GATHER_NANOS_MAX));
  }

  /**
   * That waits another while for those that shared the last entry.
   *
   * @param gathering nanoseconds to wait at most, of those that the last entry took
   */
  EntryGatherer(EntryProposer proposals, FeedMetrics metrics, LongUnaryOperator gathering) {
    this.proposals = proposals;
    this.metrics = metrics;
    this.gathering = gathering;
  }

  /** Takes pieces of a lane, in the order of their sequences. {@link #drain} proposes them. */
  synchronized void add(Lane lane, List<Piece> pieces) {
    for (Piece piece : pieces) {
      lane.add(piece);
      queue(piece.priority()).count(piece);
    }
    offer(lane);
  }

  /** Forgets a lane whose session has ended. What is in flight of it may still be committed. */
  synchronized void abandon(Lane lane) {
    uncount(lane.abandon());
    live.remove(lane);
    bulk.remove(lane);
  }

  /** Octets that wait to be proposed. */
  synchronized long waitingBytes() {
    return live.waitingBytes() + bulk.waitingBytes();
  }

  /** Proposes what may be proposed. One thread at a time does, so that entries leave in order. */
  void drain() {
    synchronized (this) {
      if (proposing) {
        return; // who proposes now looks again before leaving
      }
      proposing = true;
    }
    for (Entry entry = next(); entry != null; entry = next()) {
      Entry proposed = entry;
      long begunNanos = System.nanoTime();
      CompletableFuture<Result> outcome;
      try {
        outcome = proposals.propose(entry.command(), entry.priority());
      } catch (RuntimeException e) {
        outcome = CompletableFuture.failedFuture(e);
      }
      var unused =
          outcome.whenCompleteAsync(
              (result, error) -> settled(proposed, begunNanos, result, error), thread);
    }
  }

  private synchronized @Nullable Entry next() {
    Entry entry = null;
    if (!paused && !closed) {
      entry = live.next();
      entry = entry == null ? bulk.next() : entry;
    }
    if (entry == null) {
      proposing = false;
    } else {
      metrics.proposed(entry.parts().size());
    }
    return entry;
  }

  @GuardedBy("this") private PieceQueue queue(ProposalPriority priority) {
    return priority == ProposalPriority.LIVE ? live : bulk;
  }

  @GuardedBy("this") private void offer(Lane lane) {
    live.offer(lane);
    bulk.offer(lane);
  }

  @GuardedBy("this") private void uncount(List<Piece> pieces) {
    for (Piece piece : pieces) {
      queue(piece.priority()).uncount(piece);
    }
  }

  // The gatherer's thread.
  private void settled(
      Entry entry, long begunNanos, @Nullable Result result, @Nullable Throwable error) {
    List<Runnable> news = new ArrayList<>();
    synchronized (this) {
      for (Entry.Part part : entry.parts()) {
        if (part.lane().isOver()) {
          part.lane().discard();
        } else if (result == null || !entry.isAnsweredBy(result)) {
          untaken(part, result, error);
        } else {
          settle(part, result);
        }
      }
      Set<Lane> lanes = new LinkedHashSet<>();
      entry.parts().forEach(part -> lanes.add(part.lane()));
      lanes.forEach(lane -> collect(lane, news));
      int goOn = (int) lanes.stream().filter(lane -> !lane.isOver()).count();
      gather(queue(entry.priority()), goOn, System.nanoTime() - begunNanos);
    }
    news.forEach(Runnable::run);
    drain();
  }

  @GuardedBy("this") private void gather(PieceQueue queue, int lanes, long tookNanos) {
    if (queue.settled(lanes) && !closed) {
      long waits = gathering.applyAsLong(tookNanos);
      queue.gatherUntil(System.nanoTime() + waits);
      var unused = thread.schedule(this::drain, waits, TimeUnit.NANOSECONDS);
    }
  }

  // The entry was applied: one part of it.
  @GuardedBy("this") private void settle(Entry.Part part, Result result) {
    Lane lane = part.lane();
    Piece piece = part.piece();
    GroupResult group = result.getApply().getGroups(part.group());
    if (!group.hasRefusal()) {
      lane.commit(piece, new Commit(result.getRevision(), group, part.offset()));
      return;
    }
    Refusal refusal = group.getRefusal();
    boolean again =
        refusal.getCode() == Refusal.Code.GAP
            && (lane.isRewinding() || piece.gaps++ < GAPS_MAX)
            && isYoung(piece);
    if (again) {
      giveBack(lane, piece);
    } else {
      fail(lane, GrpcErrors.of(refusal));
    }
  }

  // The entry brought no result for its groups: one part of it.
  @GuardedBy("this") private void untaken(Entry.Part part, @Nullable Result result, @Nullable Throwable error) {
    Status status;
    if (error != null) {
      status = GrpcErrors.of(error);
    } else if (result != null && result.hasRefusal()) {
      status = GrpcErrors.of(result.getRefusal());
    } else {
      status = Status.INTERNAL.withDescription("a result that does not answer the entry");
    }
    if (status.getCode() == Status.Code.RESOURCE_EXHAUSTED && isYoung(part.piece())) {
      giveBack(part.lane(), part.piece());
      pause();
    } else {
      fail(part.lane(), status);
    }
  }

  private static boolean isYoung(Piece piece) {
    return System.nanoTime() - piece.firstProposedNanos < RETRY_MAX.toNanos();
  }

  @GuardedBy("this") private void giveBack(Lane lane, Piece piece) {
    lane.giveBack(piece);
    queue(piece.priority()).count(piece);
  }

  @GuardedBy("this") private void fail(Lane lane, Status status) {
    lane.discard();
    lane.fail(status);
    uncount(lane.takeWaiting());
  }

  @GuardedBy("this") private void pause() {
    if (!paused && !closed) {
      paused = true;
      var unused = thread.schedule(this::resume, OVERLOAD_PAUSE.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private void resume() {
    synchronized (this) {
      paused = false;
    }
    drain();
  }

  // What a lane is to be told, and whether it may go on.
  @GuardedBy("this") private void collect(Lane lane, List<Runnable> news) {
    for (Piece piece : lane.takeCommitted()) {
      Commit commit = piece.commit;
      if (commit != null) {
        news.add(() -> lane.receiver().committed(piece, commit));
      }
    }
    Status failure = lane.takeFailure();
    if (failure != null) {
      news.add(() -> lane.receiver().failed(failure));
    }
    offer(lane);
  }

  /** Proposes nothing more, and tells nobody anything more. */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    thread.shutdownNow();
  }
}
