package bindery.leasequery;

import bindery.net.ListeningSockets;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.netty.bootstrap.AbstractBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.nio.channels.NetworkChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reserves the leasequery ports when the node starts, and listens on them once the node can answer.
 *
 * <p>An unavailable port is thus reported at startup and no other process can take it meanwhile,
 * while an early requestor gets "connection refused" and tries the next node. The UDP port is only
 * probed, because a bound socket would receive datagrams.
 *
 * <p>Thread-safe.
 */
public final class LeasequeryPorts implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeasequeryPorts.class);

  static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);

  enum Kind {
    PLAIN("leasequery.listen"),
    TLS("leasequery.tls-listen"),
    UDP("leasequery.udp-listen");

    private final String option;

    Kind(String option) {
      this.option = option;
    }
  }

  private record Port(Kind kind, InetSocketAddress address) {}

  private final List<Port> ports = new ArrayList<>();

  // Bound but not listening.
  @GuardedBy("this") private final List<SocketChannel> reserved = new ArrayList<>();

  @GuardedBy("this") private final List<Channel> listening = new ArrayList<>();

  @GuardedBy("this") private boolean closed;

  private LeasequeryPorts() {}

  /**
   * Reserves every configured port.
   *
   * @throws IOException if a port is unavailable; none stays reserved. The message names the port,
   *     the option and any missing capability
   */
  public static LeasequeryPorts reserve(LeasequeryOptions options) throws IOException {
    LeasequeryPorts result = new LeasequeryPorts();
    try {
      for (InetSocketAddress address : options.listen()) {
        result.reservePort(Kind.PLAIN, address);
      }
      if (options.tls().isPresent()) {
        result.reservePort(Kind.TLS, options.tls().get().listen());
      }
      if (options.udp().isPresent()) {
        try (DatagramChannel probe = DatagramChannel.open()) {
          result.bind(probe, Kind.UDP, options.udp().get().listen());
        }
      }
      return result;
    } catch (IOException | RuntimeException e) {
      result.close();
      throw e;
    }
  }

  private synchronized void reservePort(Kind kind, InetSocketAddress address) throws IOException {
    SocketChannel socket = SocketChannel.open();
    reserved.add(socket);
    // As for a listener, sockets left from earlier connections must not block the bind.
    socket.setOption(StandardSocketOptions.SO_REUSEADDR, true);
    bind(socket, kind, address);
  }

  private void bind(NetworkChannel channel, Kind kind, InetSocketAddress address)
      throws IOException {
    try {
      channel.bind(address);
    } catch (IOException | RuntimeException e) {
      throw new IOException(bindFailure(address, kind, e), e);
    }
    int port = ((InetSocketAddress) channel.getLocalAddress()).getPort();
    ports.add(new Port(kind, new InetSocketAddress(address.getAddress(), port)));
  }

  static String bindFailure(InetSocketAddress address, Kind kind, Throwable cause) {
    String text = String.valueOf(cause.getMessage());
    String virtualAdvice =
        text.contains("Cannot assign requested address")
            ? "; for a virtual address, set the sysctl net.ipv6.ip_nonlocal_bind=1, or"
                + " net.ipv4.ip_nonlocal_bind=1"
            : "";
    String advice =
        text.contains("Permission denied")
            ? " (a port below 1024 needs the capability CAP_NET_BIND_SERVICE; grant it to the"
                + " process, or set another port in "
                + kind.option
                + ")"
            : " (set another address or port in " + kind.option + virtualAdvice + ")";
    return "cannot listen for leasequery on " + address + ": " + text + advice;
  }

  /** Returns the TCP addresses in configuration order, TLS last; never with port 0. */
  List<InetSocketAddress> addresses() {
    return addresses(kind -> kind != Kind.UDP).toList();
  }

  Optional<InetSocketAddress> udpAddress() {
    return addresses(kind -> kind == Kind.UDP).findFirst();
  }

  private Stream<InetSocketAddress> addresses(Predicate<Kind> kinds) {
    return ports.stream().filter(port -> kinds.test(port.kind())).map(Port::address);
  }

  /**
   * Listens on all ports; does nothing after {@link #close}. Blocks, so do not call it on an event
   * loop.
   *
   * @throws IOException if a port is unavailable, as in {@link #reserve}
   */
  synchronized void listen(Function<Kind, AbstractBootstrap<?, ?>> bootstraps) throws IOException {
    if (closed) {
      return;
    }
    releaseReserved();
    for (Port port : ports) {
      ChannelFuture bound =
          bootstraps.apply(port.kind()).bind(port.address()).awaitUninterruptibly();
      if (bound.cause() != null) {
        throw new IOException(
            bindFailure(port.address(), port.kind(), bound.cause()), bound.cause());
      }
      listening.add(bound.channel());
    }
  }

  @GuardedBy("this") private void releaseReserved() {
    for (SocketChannel socket : reserved) {
      try {
        socket.close();
      } catch (IOException e) {
        LOG.debug("event=port_kept cannot release a reserved port; listening on it may fail", e);
      }
    }
    reserved.clear();
  }

  @Override
  public synchronized void close() {
    closed = true;
    ListeningSockets.close(listening, CLOSE_TIMEOUT);
    listening.clear();
    releaseReserved();
  }
}
