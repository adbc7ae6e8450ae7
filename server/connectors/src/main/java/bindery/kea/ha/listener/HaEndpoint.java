package bindery.kea.ha.listener;

import bindery.feeder.ArrivalDelay;
import bindery.feeder.GapTracker;
import bindery.http.HttpListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.timeout.IdleStateHandler;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the HTTP or HTTPS server that receives Kea's HA commands. One thread reads all requests, so
 * they are processed in arrival order; it never waits for the cluster. Connections beyond {@value
 * #CONNECTIONS_MAX} are closed immediately, a request body is limited to {@value #BODY_BYTES_MAX}
 * bytes, and idle connections are closed after an hour.
 */
public final class HaEndpoint implements HaListener {
  private static final int CONNECTIONS_MAX = 128;
  // Enough for 2,000 leases with two relay hops each.
  private static final int BODY_BYTES_MAX = 4 << 20;
  private static final int IDLE_SECONDS_MAX = 3_600;
  private static final int PROBE_TIMEOUT_MILLIS = 5_000;

  private final HttpListener listener;

  private HaEndpoint(HttpListener listener) {
    this.listener = listener;
  }

  /**
   * Starts listening.
   *
   * @param tls null for plain HTTP
   * @param handlers creates the handlers of one connection
   * @param gaps notified when a connection or an oversized request is refused
   * @throws IOException if the address cannot be bound
   */
  public static HaEndpoint start(
      InetSocketAddress address,
      @Nullable Supplier<SslContext> tls,
      Supplier<Handlers> handlers,
      GapTracker gaps)
      throws IOException {
    try {
      return new HaEndpoint(
          HttpListener.start(
              address,
              "kea-ha",
              CONNECTIONS_MAX,
              () ->
                  gaps.open(
                      "refused a connection because the HA listener has reached its limit of "
                          + CONNECTIONS_MAX
                          + " connections"),
              pipeline -> {
                if (tls != null) {
                  pipeline.addLast(tls.get().newHandler(pipeline.channel().alloc()));
                }
                Handlers connectionHandlers = handlers.get();
                pipeline
                    .addLast(new IdleStateHandler(IDLE_SECONDS_MAX, 0, 0, TimeUnit.SECONDS))
                    .addLast(new HttpServerCodec())
                    .addLast(new HttpServerKeepAliveHandler())
                    .addLast(connectionHandlers.filter())
                    .addLast(new RequestAggregator(gaps))
                    .addLast(connectionHandlers.handler());
              }));
    } catch (IOException e) {
      throw new IOException(
          "cannot listen for Kea on "
              + address
              + ": "
              + e.getMessage()
              + " (choose another address with --listen, and set it as"
              + " this peer's url in Kea's configuration)",
          e);
    }
  }

  /** Times the stalls of the thread that reads the requests, until the endpoint is closed. */
  public HaEndpoint reportingStallsTo(ArrivalDelay delay) {
    listener.repeat(ArrivalDelay.TIMER_INTERVAL, delay::onTimer);
    return this;
  }

  public record Handlers(KeaRequestFilter filter, HaHttpHandler handler) {}

  private static final class RequestAggregator extends HttpObjectAggregator {
    private final GapTracker gaps;

    private RequestAggregator(GapTracker gaps) {
      super(BODY_BYTES_MAX, true);
      this.gaps = gaps;
    }

    @Override
    protected void handleOversizedMessage(ChannelHandlerContext context, HttpMessage oversized)
        throws Exception {
      gaps.open("refused a request larger than " + BODY_BYTES_MAX + " bytes");
      super.handleOversizedMessage(context, oversized);
    }
  }

  /**
   * Opens a connection, sends its end, and returns whether the listener closes it in time. This
   * needs no credentials and no certificate, but the same thread and steps as a request.
   */
  @Override
  public boolean isResponding() {
    InetSocketAddress address = address();
    InetAddress host =
        address.getAddress().isAnyLocalAddress()
            ? InetAddress.getLoopbackAddress()
            : address.getAddress();
    try (Socket probe = new Socket(Proxy.NO_PROXY)) {
      probe.connect(new InetSocketAddress(host, address.getPort()), PROBE_TIMEOUT_MILLIS);
      probe.setSoTimeout(PROBE_TIMEOUT_MILLIS);
      probe.shutdownOutput();
      probe.getInputStream().transferTo(OutputStream.nullOutputStream()); // at most a TLS alert
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public void stopListening() {
    listener.stopListening();
  }

  @Override
  public InetSocketAddress address() {
    return listener.address();
  }

  @Override
  public void close() {
    listener.close();
  }
}
