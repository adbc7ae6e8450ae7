package bindery.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.timeout.WriteTimeoutHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Serves read-only HTTP pages, one request for each connection. With {@link PageTls}, the same port
 * also accepts HTTPS.
 *
 * <p>A request must arrive within 5 s, each write must complete within 30 s, and 1,024 connections
 * may be open, so idle clients cannot lock others out. On loopback, {@link HostHeaderCheck}
 * validates the Host header. {@link PageWorkers} limits the concurrent requests. {@code /livez}
 * never waits, so a slow page is not mistaken for a hung process.
 */
public final class PageServer implements AutoCloseable {
  public static final int CONNECTIONS_MAX = 1_024;

  public static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

  private static final int WRITE_TIMEOUT_SECONDS = 30;
  static final int LINE_BYTES_MAX = 4_096;
  static final int HEADER_BYTES_MAX = 8_192;
  static final int BODY_BYTES_MAX = 1_024;

  private final HttpListener listener;
  private final PageWorkers workers;

  /** States the limit in the response to a large body. Netty's own response is empty. */
  private static final class RequestAggregator extends HttpObjectAggregator {
    private final AtomicLong unsentBytes;

    RequestAggregator(AtomicLong unsentBytes) {
      super(BODY_BYTES_MAX, true);
      this.unsentBytes = unsentBytes;
    }

    @Override
    protected void handleOversizedMessage(ChannelHandlerContext context, HttpMessage oversized) {
      new ResponseWriter(context.channel(), unsentBytes).send(PageResponse.BODY_TOO_LARGE);
    }
  }

  private PageServer(HttpListener listener, PageWorkers workers) {
    this.listener = listener;
    this.workers = workers;
  }

  /**
   * Starts listening.
   *
   * @param tls empty for plain HTTP only
   * @param requestTimeout the limit for receiving a request
   * @throws IOException see {@link HttpListener#start}
   */
  public static PageServer start(
      InetSocketAddress address, Optional<PageTls> tls, PageProvider pages, Duration requestTimeout)
      throws IOException {
    PageWorkers workers = new PageWorkers(pages);
    HostHeaderCheck hostCheck = HostHeaderCheck.forListener(address);
    AtomicLong unsentBytes = new AtomicLong();
    Consumer<ChannelPipeline> handlers =
        pipeline -> {
          tls.ifPresent(enabled -> pipeline.addLast(new TlsDetector(enabled)));
          pipeline
              .addLast(new WriteTimeoutHandler(WRITE_TIMEOUT_SECONDS))
              .addLast(new HttpServerCodec(decoderConfig()))
              .addLast(new RequestAggregator(unsentBytes))
              .addLast(new PageRequestHandler(hostCheck, workers, requestTimeout, unsentBytes));
        };
    try {
      return new PageServer(
          HttpListener.start(address, "http", CONNECTIONS_MAX, () -> {}, handlers), workers);
    } catch (IOException e) {
      workers.close();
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
    workers.close();
  }
}
