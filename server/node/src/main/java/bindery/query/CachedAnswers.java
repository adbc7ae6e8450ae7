package bindery.query;

import bindery.store.ReadPoint;
import bindery.store.StoreView;
import bindery.store.model.SlowReadException;
import bindery.wire.LeaseQuery;
import bindery.wire.QueryKey;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers the small queries of one admitted batch from memory, on one snapshot. It never reads from
 * the disk, so an event loop can use it and save two thread handoffs.
 *
 * <p>It declines queries by link and by relay-ID, and any query whose rows are many or not in
 * memory. The caller passes those to a scan thread, which also fills the cache and reports any
 * failure of the store. After one failed attempt it declines the rest of the batch, so a cold cache
 * wastes little work.
 *
 * <p>Not thread-safe. Pins its snapshot from the first query until {@link #close}.
 */
public final class CachedAnswers implements AutoCloseable {
  /** An answer that has ended and is closed, and the number of bytes that it wrote to the page. */
  public record Completed(Answer answer, int size) {}

  private final AnswerFactory answers;
  private final Supplier<StoreView> cacheOnlyViews;
  private final ReadPoint point;
  private @Nullable StoreView view;
  private boolean hasFailed;

  /** Creates the answers of queries that were admitted at the read point. */
  public CachedAnswers(AnswerFactory answers, Supplier<StoreView> cacheOnlyViews, ReadPoint point) {
    this.answers = answers;
    this.cacheOnlyViews = cacheOnlyViews;
    this.point = point;
  }

  /** Returns the reply of {@link UdpReplyFactory#answer}, or null to decline the query. */
  public @Nullable UdpReply udpReply(LeaseQuery query, QueryScope scope, byte[] page, int maxSize) {
    return attempt(
        query, () -> new UdpReplyFactory(answers).answer(query, scope, this::start, page, maxSize));
  }

  /** Writes a whole answer to the page, or returns null to decline the query. */
  public @Nullable Completed tcpAnswer(LeaseQuery query, QueryScope scope, byte[] page) {
    return attempt(
        query,
        () -> {
          try (Answer answer = start(query, scope)) {
            int size = answer.fill(page);
            if (!answer.hasEnded()) {
              throw new SlowReadException("the answer needs several pages");
            }
            return new Completed(answer, size);
          }
        });
  }

  private <T> @Nullable T attempt(LeaseQuery query, Supplier<T> builder) {
    if (hasFailed
        || query.key() instanceof QueryKey.ByLink
        || query.key() instanceof QueryKey.ByRelayId) {
      return null;
    }
    try {
      return builder.get();
    } catch (RuntimeException | Error e) {
      hasFailed = true;
      return null;
    }
  }

  private Answer start(LeaseQuery query, QueryScope scope) {
    if (view == null) {
      view = cacheOnlyViews.get();
    }
    return answers.start(view::duplicate, query, scope, point);
  }

  @Override
  public void close() {
    if (view != null) {
      view.close();
    }
  }
}
