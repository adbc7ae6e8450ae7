package bindery.http;

import bindery.net.ListeningSockets;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Accepts a limited number of HTTP connections on one port, and passes them to the owner's
 * handlers. One event loop serves all connections, so handlers must not block.
 */
// Nothing needs to wait for a close.
@SuppressWarnings("FutureReturnValueIgnored")
public final class HttpListener implements AutoCloseable {
  public static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

  private static final int BACKLOG = 128;

  private final EventLoopGroup loops;
  private final ChannelGroup connections;
  private final Channel listener;

  private HttpListener(EventLoopGroup loops, ChannelGroup connections, Channel listener) {
    this.loops = loops;
    this.connections = connections;
    this.listener = listener;
  }

  /**
   * Starts listening.
   *
   * @param connectionsMax further connections are closed immediately
   * @param onRejected runs for each of those
   * @param handlers sets up the pipeline of a new connection
   * @throws IOException if binding fails; it has only the system's message, so the caller should
   *     name the option to change
   */
  public static HttpListener start(
      InetSocketAddress address,
      String threadName,
      int connectionsMax,
      Runnable onRejected,
      Consumer<ChannelPipeline> handlers)
      throws IOException {
    EventLoopGroup loops =
        new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory(threadName, true), NioIoHandler.newFactory());
    ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loops)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel channel) {
                    if (connections.size() >= connectionsMax) {
                      onRejected.run();
                      channel.close();
                      return;
                    }
                    connections.add(channel);
                    handlers.accept(channel.pipeline());
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      loops.shutdownGracefully();
      throw new IOException(bound.cause().getMessage(), bound.cause());
    }
    return new HttpListener(loops, connections, bound.channel());
  }

  /** Returns the bound address, with the actual port. */
  public InetSocketAddress address() {
    return (InetSocketAddress) listener.localAddress();
  }

  /**
   * Repeats a task on the event loop until the listener is closed, even after the task has thrown.
   * The task must not block.
   */
  public void repeat(Duration interval, Runnable task) {
    var unused =
        loops.schedule(
            () -> {
              repeat(interval, task);
              task.run();
            },
            interval.toNanos(),
            TimeUnit.NANOSECONDS);
  }

  /** Stops accepting connections, and leaves existing ones open. */
  public void stopListening() {
    ListeningSockets.close(List.of(listener), CLOSE_TIMEOUT.dividedBy(2));
  }

  @Override
  public void close() {
    stopListening();
    connections.close().awaitUninterruptibly(CLOSE_TIMEOUT.toMillis() / 2);
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }
}
