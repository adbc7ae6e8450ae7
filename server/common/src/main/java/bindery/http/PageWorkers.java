package bindery.http;

import bindery.util.DaemonThreads;
import java.io.IOException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Computes the pages of a {@link PageServer} on threads that may block.
 *
 * <p>Two requests run at a time, {@value #WAITING_MAX} more wait, and further ones get 503. Up to
 * {@value #STREAMS_MAX} streamed pages run on separate threads, so that they never delay a health
 * check.
 */
final class PageWorkers implements AutoCloseable {
  /** More than the lookups that may wait on a node, so that those cannot block a quick one. */
  static final int STREAMS_MAX = 96;

  private static final Logger LOG = LoggerFactory.getLogger(PageWorkers.class);
  private static final int THREADS = 2;
  private static final int WAITING_MAX = 2 * STREAMS_MAX;

  private final PageProvider pages;
  private final ExecutorService requests =
      new ThreadPoolExecutor(
          THREADS,
          THREADS,
          0,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(WAITING_MAX),
          new DaemonThreads("http-answer"));
  private final ExecutorService streams =
      new ThreadPoolExecutor(
          0,
          STREAMS_MAX,
          1,
          TimeUnit.MINUTES,
          new SynchronousQueue<>(),
          new DaemonThreads("http-stream"));

  PageWorkers(PageProvider pages) {
    this.pages = pages;
  }

  /** Starts to compute and send the response. Does not block. */
  void respond(PageRequest request, ResponseWriter writer) {
    submit(requests, writer, () -> render(request, writer));
  }

  private static void submit(ExecutorService threads, ResponseWriter writer, Runnable task) {
    try {
      threads.execute(task);
    } catch (RejectedExecutionException e) {
      writer.send(PageResponse.BUSY);
    }
  }

  private void render(PageRequest request, ResponseWriter writer) {
    try {
      Page page = pages.page(request);
      if (page instanceof StreamedPage streamed) {
        submit(streams, writer, () -> stream(request, streamed, writer));
      } else {
        writer.send((PageResponse) page);
      }
    } catch (IOException | RuntimeException e) {
      logFailure(request, e);
      writer.send(PageResponse.INTERNAL_ERROR);
    }
  }

  private static void stream(PageRequest request, StreamedPage page, ResponseWriter writer) {
    try {
      writer.stream(page, request.version());
    } catch (IOException e) {
      LOG.debug("event=http_failed {}; the response is incomplete", e.toString());
    } catch (RuntimeException e) {
      logFailure(request, e);
    }
  }

  // Omits the query string, which can contain a search term.
  private static void logFailure(PageRequest request, Exception e) {
    LOG.warn(
        "event=http_answer_failed cannot serve the HTTP request for {} because of an internal"
            + " error; the client gets status 500 or an incomplete response; report this as a bug",
        request.path(),
        e);
  }

  @Override
  public void close() {
    requests.shutdownNow();
    streams.shutdownNow();
  }
}
