package bindery.leasequery.answer;

import bindery.query.AdmissionListener;
import bindery.query.CacheResult;
import bindery.query.CachedAnswers;
import bindery.query.QueryScope;
import bindery.query.SharedBarrier;
import bindery.store.ReadPoint;
import bindery.wire.LeaseQuery;
import io.netty.channel.Channel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * Starts the answers to the queries that one connection has read together. They share one read
 * barrier, often with earlier batches. The event loop answers small queries from memory if it can.
 * The first pages of the others share one task on a scan thread and one flush. A longer answer then
 * continues on its own.
 *
 * <p>No query waits for a batch to fill. Confined to the connection's event loop.
 */
public final class AnswerBatcher {
  private record Request(AnswerPump pump, LeaseQuery query, QueryScope scope) {}

  private final ServerContext server;
  private final Channel channel;
  private final Supplier<SharedBarrier> barriers;
  private final List<Request> received = new ArrayList<>(); // at most max-queries-per-connection

  /**
   * Creates the batcher of one connection.
   *
   * @param barriers returns a barrier that is valid for all queries that have been read so far
   */
  public AnswerBatcher(ServerContext server, Channel channel, Supplier<SharedBarrier> barriers) {
    this.server = server;
    this.channel = channel;
    this.barriers = barriers;
  }

  /** Requests the query's admission as soon as the event loop has finished its current read. */
  public void add(AnswerPump pump, LeaseQuery query, QueryScope scope) {
    pump.awaitAdmission();
    received.add(new Request(pump, query, scope));
    if (received.size() == 1) {
      channel.eventLoop().execute(this::admit);
    }
  }

  private void admit() {
    List<Request> batch = List.copyOf(received);
    received.clear();
    server
        .answers()
        .admit(
            batch,
            barriers.get(),
            Request::query,
            new AdmissionListener<>() {
              @Override
              public void onAdmitted(List<Request> admitted, ReadPoint point) {
                channel.eventLoop().execute(() -> start(admitted, point));
              }

              @Override
              public void onRefused(List<Request> refused, String reason) {
                channel
                    .eventLoop()
                    .execute(() -> refused.forEach(request -> request.pump().refuse(reason)));
              }
            });
  }

  private void start(List<Request> admitted, ReadPoint point) {
    List<AnswerPump> pumps = new ArrayList<>();
    List<AnswerPump.StepResult> completed = new ArrayList<>();
    byte[] page = server.scanExecutor().page();
    try (CachedAnswers cached = server.cachedAnswers(point)) {
      for (Request request : admitted) {
        AnswerPump pump = request.pump();
        if (pump.admit(point)) {
          CacheResult<CachedAnswers.Completed> result =
              cached.tcpAnswer(request.query(), request.scope(), page);
          if (result instanceof CacheResult.Hit<CachedAnswers.Completed> hit) {
            completed.add(pump.takeCompleted(hit.value(), page));
          } else {
            pumps.add(pump);
          }
        }
      }
    }
    if (pumps.size() <= 1 || !trySubmit(pumps)) {
      pumps.forEach(AnswerPump::submit);
    }
    if (!completed.isEmpty()) {
      write(completed);
    }
  }

  private boolean trySubmit(List<AnswerPump> pumps) {
    try {
      server.scanExecutor().execute(() -> fillFirstPages(pumps));
      return true;
    } catch (RejectedExecutionException e) {
      return false; // each pump retries by itself
    }
  }

  // Runs on a scan thread.
  private void fillFirstPages(List<AnswerPump> pumps) {
    List<AnswerPump.StepResult> results =
        pumps.stream().map(pump -> pump.fillNextPage(false)).toList();
    try {
      channel.eventLoop().execute(() -> write(results));
    } catch (RejectedExecutionException e) {
      results.forEach(AnswerPump.StepResult::discard);
    }
  }

  private void write(List<AnswerPump.StepResult> results) {
    results.forEach(AnswerPump.StepResult::write);
    channel.flush();
  }
}
