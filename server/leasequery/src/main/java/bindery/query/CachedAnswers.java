package bindery.query;

import bindery.store.ReadPoint;
import bindery.store.StoreView;
import bindery.store.model.SlowReadException;
import bindery.store.model.StoreException;
import bindery.wire.LeaseQuery;
import bindery.wire.QueryKey;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the small queries of one admitted batch from memory, on one snapshot. It never reads from
 * the disk, so an event loop can use it and save two thread handoffs.
 *
 * <p>The result is a {@link CacheResult.Miss} for queries by link and by relay-ID, and for any
 * query whose rows are many or not in memory. The caller passes those to a scan thread, which also
 * fills the cache. After one attempt has missed, the rest of the batch misses too, so a cold cache
 * wastes little work.
 *
 * <p>A failure is also a miss, so that it cannot abort the other queries of the batch.
 *
 * <p>Not thread-safe. Pins its snapshot from the first query until {@link #close}.
 */
public final class CachedAnswers implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CachedAnswers.class);

  /** An answer that has ended and is closed, and the number of bytes that it wrote to the page. */
  public record Completed(Answer answer, int size) {}

  private final AnswerFactory answers;
  private final Supplier<StoreView> cacheOnlyViews;
  private final ReadPoint point;
  private final CacheOnlySource source = new CacheOnlySource();
  private @Nullable StoreView view;
  private boolean hasMissed;

  /** Creates the answers of queries that were admitted at the read point. */
  public CachedAnswers(AnswerFactory answers, Supplier<StoreView> cacheOnlyViews, ReadPoint point) {
    this.answers = answers;
    this.cacheOnlyViews = cacheOnlyViews;
    this.point = point;
  }

  /** Builds the reply of {@link UdpReplyFactory#answer}. */
  public CacheResult<UdpReply> udpReply(
      LeaseQuery query, QueryScope scope, byte[] page, int maxSize) {
    return attempt(
        query,
        () ->
            new CacheResult.Hit<>(
                new UdpReplyFactory(answers).answer(query, scope, source, page, maxSize)));
  }

  /** Writes a whole answer to the page. An answer that needs several pages is a miss. */
  public CacheResult<Completed> tcpAnswer(LeaseQuery query, QueryScope scope, byte[] page) {
    return attempt(
        query,
        () -> {
          try (Answer answer = source.start(query, scope)) {
            int size = source.fill(answer, page);
            return answer.hasEnded() ? new CacheResult.Hit<>(new Completed(answer, size)) : miss();
          }
        });
  }

  private <T> CacheResult<T> attempt(LeaseQuery query, Supplier<CacheResult<T>> builder) {
    if (hasMissed
        || query.key() instanceof QueryKey.ByLink
        || query.key() instanceof QueryKey.ByRelayId) {
      return new CacheResult.Miss<>();
    }
    try {
      return builder.get();
    } catch (SlowReadException e) {
      return miss();
    } catch (StoreException e) {
      // Reporting it can block. The scan thread reads the same rows, and reports what it finds.
      return miss();
    } catch (RuntimeException | Error e) {
      LOG.error(
          "event=answer_fault internal error; cannot answer a leasequery from memory, so a scan"
              + " thread repeats it; report a bug",
          e);
      return miss();
    }
  }

  private <T> CacheResult<T> miss() {
    hasMissed = true;
    return new CacheResult.Miss<>();
  }

  /** Reads the batch's snapshot, and leaves each failure to {@link #attempt}. */
  private final class CacheOnlySource implements UdpReplyFactory.AnswerSource {
    @Override
    public Answer start(LeaseQuery query, QueryScope scope) {
      if (view == null) {
        view = cacheOnlyViews.get();
      }
      return answers.startOrThrow(view::duplicate, query, scope, point);
    }

    @Override
    public int fill(Answer answer, byte[] page) {
      return answer.fillOrThrow(page);
    }
  }

  @Override
  public void close() {
    if (view != null) {
      view.close();
    }
  }
}
