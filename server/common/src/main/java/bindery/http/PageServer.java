package bindery.http;

import bindery.model.DaemonThreads;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Serves read-only HTTP pages, one request for each connection.
 *
 * <p>A request must arrive within 5 s, and 1,024 connections may be open, so idle clients cannot
 * lock others out. On loopback, {@link HostHeaderCheck} validates the Host header. Two requests run
 * at a time, 64 more wait, and further ones get 503. {@code /livez} never waits, so a slow page is
 * not mistaken for a hung process.
 */
public final class PageServer implements AutoCloseable {
  public static final int CONNECTIONS_MAX = 1_024;

  public static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

  private static final int THREADS = 2;
  private static final int WAITING_MAX = 64;
  private static final int LINE_BYTES_MAX = 4_096;
  private static final int HEADER_BYTES_MAX = 8_192;
  private static final int BODY_BYTES_MAX = 1_024;

  private final HttpListener listener;
  private final ExecutorService workers;

  private PageServer(HttpListener listener, ExecutorService workers) {
    this.listener = listener;
    this.workers = workers;
  }

  /**
   * Starts listening.
   *
   * @param requestTimeout the limit for receiving a request
   * @throws IOException see {@link HttpListener#start}
   */
  public static PageServer start(
      InetSocketAddress address, PageProvider pages, Duration requestTimeout) throws IOException {
    ExecutorService workers =
        new ThreadPoolExecutor(
            THREADS,
            THREADS,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(WAITING_MAX),
            new DaemonThreads("http-answer"));
    HostHeaderCheck hostCheck = HostHeaderCheck.forListener(address);
    try {
      HttpListener listener =
          HttpListener.start(
              address,
              "http",
              CONNECTIONS_MAX,
              () -> {},
              pipeline ->
                  pipeline
                      .addLast(new HttpServerCodec(decoderConfig()))
                      .addLast(new HttpObjectAggregator(BODY_BYTES_MAX, true))
                      .addLast(new PageRequestHandler(hostCheck, pages, workers, requestTimeout)));
      return new PageServer(listener, workers);
    } catch (IOException e) {
      workers.shutdownNow();
      throw e;
    }
  }

  private static HttpDecoderConfig decoderConfig() {
    return new HttpDecoderConfig()
        .setMaxInitialLineLength(LINE_BYTES_MAX)
        .setMaxHeaderSize(HEADER_BYTES_MAX);
  }

  /** Returns the bound address, with the actual port. */
  public InetSocketAddress address() {
    return listener.address();
  }

  @Override
  public void close() {
    listener.close();
    workers.shutdownNow();
  }
}
