package bindery.leasequery.udp;

import bindery.leasequery.answer.ServerContext;
import bindery.query.AdmissionListener;
import bindery.query.CacheResult;
import bindery.query.CachedAnswers;
import bindery.query.QueryScope;
import bindery.query.UdpReply;
import bindery.query.UdpReplyFactory;
import bindery.store.ReadPoint;
import bindery.wire.LeaseQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the replies to UDP queries that were read together. They share one read barrier. The event
 * loop then answers them from memory if it can, and the others share one task on a scan thread.
 * Thread-safe.
 */
final class UdpBatchAnswerer implements AdmissionListener<UdpBatchAnswerer.Request> {
  private static final Logger LOG = LoggerFactory.getLogger(UdpBatchAnswerer.class);

  /** A query that has passed the access list and the limits. */
  record Request(UdpQuery datagram, LeaseQuery query, QueryScope scope, long startNanos) {}

  /** The reply to a request or, if that is null, the reason why there is none. */
  record Outcome(Request request, @Nullable UdpReply reply, String failure) {}

  private final ServerContext server;
  private final UdpReplyFactory replies;
  private final Executor loop;
  private final Consumer<List<Outcome>> receiver;

  /** Creates an answerer whose receiver gets the outcome of each request once, on the loop. */
  UdpBatchAnswerer(ServerContext server, Executor loop, Consumer<List<Outcome>> receiver) {
    this.server = server;
    this.loop = loop;
    this.receiver = receiver;
    replies = new UdpReplyFactory(server.answers());
  }

  void answer(List<Request> batch) {
    server.answers().admit(batch, Request::query, this);
  }

  @Override
  public void onAdmitted(List<Request> batch, ReadPoint point) {
    onLoop(() -> answerFromCache(batch, point));
  }

  private void answerFromCache(List<Request> batch, ReadPoint point) {
    List<Outcome> outcomes = new ArrayList<>(batch.size());
    List<Request> missed = new ArrayList<>();
    byte[] page = server.scanExecutor().page();
    try (CachedAnswers cached = server.cachedAnswers(point)) {
      for (Request request : batch) {
        CacheResult<UdpReply> result =
            cached.udpReply(
                request.query(), request.scope(), page, request.datagram().maxReplySize());
        if (result instanceof CacheResult.Hit<UdpReply> hit) {
          outcomes.add(new Outcome(request, hit.value(), ""));
        } else {
          missed.add(request);
        }
      }
    }
    if (!missed.isEmpty()) {
      answerFromDisk(missed, point);
    }
    receiver.accept(outcomes);
  }

  private void answerFromDisk(List<Request> batch, ReadPoint point) {
    submit(
        batch,
        (request, page) ->
            replies.answer(
                request.query(), request.scope(), point, page, request.datagram().maxReplySize()));
  }

  @Override
  public void onRefused(List<Request> batch, String reason) {
    submit(batch, (request, page) -> replies.terminated(request.query(), reason, page));
  }

  private void submit(List<Request> batch, BiFunction<Request, byte[], UdpReply> builder) {
    try {
      server
          .scanExecutor()
          .execute(() -> deliver(batch.stream().map(request -> build(request, builder)).toList()));
    } catch (RejectedExecutionException e) {
      String reason = String.valueOf(e.getMessage());
      deliver(batch.stream().map(request -> new Outcome(request, null, reason)).toList());
    }
  }

  private Outcome build(Request request, BiFunction<Request, byte[], UdpReply> builder) {
    try {
      return new Outcome(request, builder.apply(request, server.scanExecutor().page()), "");
    } catch (RuntimeException | Error e) {
      LOG.error(
          "event=answer_failed xid={} internal error; the leasequery answer with this"
              + " transaction ID is aborted, so the requestor must query again; report a bug",
          request.query().transactionId(),
          e);
      return new Outcome(request, null, "cannot build the reply");
    }
  }

  private void deliver(List<Outcome> outcomes) {
    onLoop(() -> receiver.accept(outcomes));
  }

  private void onLoop(Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException e) {
      LOG.debug("event=stopping the node is stopping; a UDP query gets no reply", e);
    }
  }
}
