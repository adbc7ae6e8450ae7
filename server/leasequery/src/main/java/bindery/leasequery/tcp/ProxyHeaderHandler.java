package bindery.leasequery.tcp;

import bindery.base.FutureFailure;
import bindery.leasequery.admission.ConnectionRegistry;
import bindery.leasequery.answer.ServerContext;
import bindery.leasequery.stats.RequestorAddress;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyProxiedProtocol;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for the PROXY header of a connection from a listed proxy, and passes on the requestor that
 * it names. Closes the connection if the header is missing, invalid or late.
 *
 * <p>A header without addresses (LOCAL, UNKNOWN) is a health check, and its connection is closed
 * without a warning. The protocol would allow serving it under the proxy's address, but HAProxy
 * also sends LOCAL for clients that it cannot identify.
 *
 * <p>Follows {@link ProxyHeaderDecoder} in the pipeline; confined to the event loop.
 *
 * <p>The header is required from listed proxies and refused from others. An optional header would
 * let any host behind the proxy use the proxy's address. The cost is that the proxy's host must
 * send its own queries through the proxy. Loopback in a header means the proxy's host, so it does
 * not get the rights of the node's host.
 */
// The result of closing a rejected connection does not matter.
@SuppressWarnings("FutureReturnValueIgnored")
final class ProxyHeaderHandler extends SimpleChannelInboundHandler<HAProxyMessage> {
  private static final Logger LOG = LoggerFactory.getLogger(ProxyHeaderHandler.class);

  // Allows for two TCP retransmissions, after 1 s and after 3 s.
  private static final Duration TIMEOUT_MAX = Duration.ofSeconds(5);

  private final InetSocketAddress proxy;
  private final ServerContext serverContext;
  private final Consumer<RequestorAddress> listener;
  private @Nullable ScheduledFuture<?> timeout;
  private boolean isRefused;

  /**
   * Creates the handler of a connection that {@link ConnectionRegistry#addPending} has admitted.
   *
   * @param listener adds the handlers that serve the requestor, or closes the channel
   */
  ProxyHeaderHandler(
      InetSocketAddress proxy, ServerContext serverContext, Consumer<RequestorAddress> listener) {
    this.proxy = proxy;
    this.serverContext = serverContext;
    this.listener = listener;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    long millis = Math.min(TIMEOUT_MAX.toMillis(), serverContext.limits().dataTimeout().toMillis());
    timeout =
        context
            .executor()
            .schedule(
                () -> refuseMissing(context, "no complete header within " + millis + " ms"),
                millis,
                TimeUnit.MILLISECONDS);
    context.read();
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, HAProxyMessage header) {
    HAProxyProxiedProtocol protocol = header.proxiedProtocol();
    if (protocol == HAProxyProxiedProtocol.UNKNOWN) {
      context.close();
    } else if (protocol == HAProxyProxiedProtocol.TCP4 || protocol == HAProxyProxiedProtocol.TCP6) {
      listener.accept(new RequestorAddress(source(header), proxy));
      context.fireChannelActive();
      context.pipeline().remove(this);
    } else {
      refuseInvalid(context, "the client's protocol is " + protocol + " (expected TCP4 or TCP6)");
    }
  }

  private InetSocketAddress source(HAProxyMessage header) {
    // Converts an IPv4-mapped address to IPv4, as the JDK does for a direct connection.
    InetAddress address =
        Objects.requireNonNull(
            NetUtil.createInetAddressFromIpAddressString(header.sourceAddress()));
    // Loopback in the header is the proxy's host, which must not get the rights of this host.
    return new InetSocketAddress(
        address.isLoopbackAddress() ? proxy.getAddress() : address, header.sourcePort());
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      context.close(); // a TCP health check
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (cause instanceof IOException) {
      context.close(); // HAProxy ends a TCP health check with a reset
    } else if (cause instanceof ProxyHeaderDecoder.MissingHeaderException) {
      refuseMissing(context, "the connection starts with other data");
    } else {
      refuseInvalid(context, FutureFailure.rootText(cause));
    }
  }

  private void refuseMissing(ChannelHandlerContext context, String reason) {
    if (refuse(context)) {
      LOG.warn(
          "event=proxy_header_missing from={} reason=\"{}\" refused a leasequery connection from a"
              + " listed proxy, because it sent no PROXY header; enable the header in the proxy"
              + " (HAProxy: send-proxy-v2), send this host's own queries through the proxy, or"
              + " remove the address from leasequery.proxies",
          RequestorAddress.direct(proxy),
          reason);
    }
  }

  private void refuseInvalid(ChannelHandlerContext context, String reason) {
    if (refuse(context)) {
      LOG.warn(
          "event=proxy_header_invalid from={} reason=\"{}\" refused a leasequery connection with an"
              + " invalid PROXY header; configure the proxy to send version 2 for TCP clients"
              + " (HAProxy: send-proxy-v2)",
          RequestorAddress.direct(proxy),
          reason.replace("\"", "'"));
    }
  }

  /** Counts and closes the connection, once. Returns false if it was already refused. */
  private boolean refuse(ChannelHandlerContext context) {
    if (isRefused) {
      return false;
    }
    isRefused = true;
    serverContext.stats().proxyHeaderErrors.incrementAndGet();
    context.close();
    return true;
  }

  // Netty also calls this when the channel has closed.
  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    if (timeout != null) {
      timeout.cancel(false);
    }
    serverContext.connections().removePending(context.channel());
  }
}
