package bindery.leasequery.tcp;

import bindery.leasequery.admission.SlotQueue;
import bindery.leasequery.answer.AnswerPump;
import bindery.leasequery.answer.ServerContext;
import bindery.leasequery.stats.LeasequeryStats;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests, holds and releases the {@code max-connections} slot that a connection needs to send
 * answers.
 *
 * <p>A query needs the slot only after its read barrier, and until its answer is written. So
 * neither a slow barrier nor an idle connection keeps others waiting. The queries of a connection
 * share the slot. While other connections wait, a new query does not join the running ones: the
 * connection queues again when those end, so that a stream of queries cannot keep the slot.
 *
 * <p>Confined to the connection's event loop.
 */
final class ConnectionSlot {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionSlot.class);

  private final SlotQueue queue;
  private final LeasequeryStats stats;
  private final LongSupplier nanos;
  private final Executor loop;
  private final Function<Consumer<SlotQueue.Ticket>, SlotQueue.Ticket> ticketFactory;
  private final Runnable onGrant;

  // Together at most max-queries-per-connection.
  private final Set<AnswerPump> running = new HashSet<>();
  private final List<AnswerPump> waiting = new ArrayList<>();

  private SlotQueue.@Nullable Ticket ticket;
  private boolean isHeld;
  private boolean isReservationWanted;
  private boolean isReserved;
  private long requestedNanos;

  /**
   * Creates the state of a connection that has no slot.
   *
   * @param ticketFactory creates a request with the given callback, under the current access list
   * @param onGrant called when the slot is granted after a wait
   */
  ConnectionSlot(
      ServerContext server,
      Executor loop,
      Function<Consumer<SlotQueue.Ticket>, SlotQueue.Ticket> ticketFactory,
      Runnable onGrant) {
    queue = server.admission().slots();
    stats = server.stats();
    nanos = server.nanos();
    this.loop = loop;
    this.ticketFactory = ticketFactory;
    this.onGrant = onGrant;
  }

  /** Starts the answer now, or when the connection gets a slot. */
  void start(AnswerPump pump) {
    waiting.add(pump);
    advance();
  }

  /** Releases the slot if that was the last answer to use it. */
  void onAnswerEnded(AnswerPump pump) {
    running.remove(pump);
    waiting.remove(pump);
    advance();
  }

  /**
   * Requests the slot for reading a large message, and keeps it until {@link #endReservation}.
   *
   * @return whether the connection has it now
   */
  boolean reserve() {
    isReservationWanted = !isReserved;
    advance();
    return isReserved;
  }

  boolean isReserved() {
    return isReserved;
  }

  void endReservation() {
    if (isReserved || isReservationWanted) {
      isReserved = false;
      isReservationWanted = false;
      advance();
    }
  }

  boolean isQueued() {
    return ticket != null && !isHeld;
  }

  /** Leaves the queue. The caller terminates the queries that waited. */
  void cancel() {
    waiting.clear();
    isReservationWanted = false;
    advance();
  }

  private void advance() {
    boolean isWanted = !waiting.isEmpty() || isReservationWanted;
    if (isHeld && isWanted && (isReserved || !queue.hasWaiters())) {
      startWaitingAnswers();
      return;
    }
    SlotQueue.Ticket current = ticket;
    if (current != null && (isHeld ? running.isEmpty() && !isReserved : !isWanted)) {
      ticket = null;
      isHeld = false;
      queue.release(current);
    }
    if (ticket == null && isWanted) {
      SlotQueue.Ticket next = ticketFactory.apply(this::grantedOnAnyThread);
      ticket = next;
      requestedNanos = nanos.getAsLong();
      if (queue.request(next, waiting.isEmpty() ? requestedNanos : waiting.get(0).startNanos())) {
        onSlotAcquired();
      }
    }
  }

  private void grantedOnAnyThread(SlotQueue.Ticket granted) {
    try {
      loop.execute(
          () -> {
            // Otherwise the request was cancelled meanwhile, which released the slot.
            if (granted.equals(ticket)) {
              onSlotAcquired();
              onGrant.run();
            }
          });
    } catch (RejectedExecutionException e) {
      LOG.debug("event=stopping the node is stopping; a granted connection slot is not used", e);
    }
  }

  private void onSlotAcquired() {
    isHeld = true;
    stats.slotWaits.add(nanos.getAsLong() - requestedNanos);
    startWaitingAnswers();
  }

  private void startWaitingAnswers() {
    isReserved |= isReservationWanted;
    isReservationWanted = false;
    List<AnswerPump> starting = List.copyOf(waiting);
    waiting.clear();
    running.addAll(starting);
    starting.forEach(AnswerPump::proceed);
  }
}
