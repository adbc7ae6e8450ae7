package bindery.grpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.netty.channel.Channel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks and limits the open connections to the API port. Even an idle connection uses a file
 * descriptor, and without descriptors the node cannot write its Raft log.
 *
 * <p>The last {@value #RESERVED_SLOTS} slots are reserved for addresses with few connections, so
 * that one client cannot lock out the operators. Thread-safe.
 */
final class ApiConnectionLimiter {
  static final int RESERVED_SLOTS = 64;

  /** Only an address with fewer connections may use a reserved slot. */
  static final int RESERVED_PER_ADDRESS_MAX = 8;

  private static final Logger LOG = LoggerFactory.getLogger(ApiConnectionLimiter.class);
  private static final int COMMANDS_MAX = 256;

  private final int limit;
  private final ChannelGroup channels = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);

  @GuardedBy("this") private final Map<String, Integer> countByAddress = new HashMap<>();

  @GuardedBy("this") private int open;

  @GuardedBy("this") private long refused;

  ApiConnectionLimiter(int limit) {
    this.limit = limit;
  }

  /**
   * Returns the limit for a number of feed streams: each feeder may use a second connection for
   * other calls, and commands need some.
   */
  static int limitFor(int streams) {
    return 2 * streams + COMMANDS_MAX;
  }

  /** Registers a new connection, or returns false if the caller must close it. */
  boolean admit(Channel connection) {
    InetSocketAddress from = (InetSocketAddress) connection.remoteAddress();
    String address = addressKey(from.getAddress());
    if (!tryAcquire(address)) {
      // The logging setup rate-limits repeated warnings.
      LOG.warn(
          "event=api_connections_exhausted from={} limit={}: refused an API connection because too"
              + " many are open; close unused connections",
          from,
          limit);
      return false;
    }
    channels.add(connection); // removed automatically on close
    connection.closeFuture().addListener(closed -> release(address));
    return true;
  }

  /**
   * Queues an action on each connection's event loop. Skips a new connection that has no event loop
   * yet, and so has read nothing.
   */
  void forEachOnEventLoop(Consumer<Channel> action) {
    for (Channel channel : channels) {
      if (channel.isRegistered()) {
        channel.eventLoop().execute(() -> action.accept(channel));
      }
    }
  }

  /** Returns the key to count by: an IPv6 host can use any address of its /64. */
  static String addressKey(InetAddress address) {
    byte[] bytes = address.getAddress();
    return HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, Long.BYTES));
  }

  synchronized boolean tryAcquire(String from) {
    int addressCount = countByAddress.getOrDefault(from, 0);
    if (open >= limit
        || (open >= limit - RESERVED_SLOTS && addressCount >= RESERVED_PER_ADDRESS_MAX)) {
      refused++;
      return false;
    }
    open++;
    countByAddress.put(from, addressCount + 1);
    return true;
  }

  synchronized void release(String from) {
    open--;
    countByAddress.computeIfPresent(from, (key, count) -> count == 1 ? null : count - 1);
  }

  synchronized int openCount() {
    return open;
  }

  synchronized long refusedCount() {
    return refused;
  }
}
