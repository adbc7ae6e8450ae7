package bindery.raft.ratis;

import bindery.util.DaemonThreads;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.util.LifeCycle;

/**
 * Closes a Ratis server without waiting for its idle event loop.
 *
 * <p>Ratis 3.3.0 closes the port and the connections, and then shuts down the event loop of its
 * outgoing connections. That takes Netty's quiet period of two seconds, which no setting changes
 * and which would delay every restart of a node. Meanwhile another thread closes the group: it
 * applies the remaining committed entries, and closes the log. Either can finish first.
 */
final class RatisShutdown {
  private static final long POLL_MILLIS = 10;

  private RatisShutdown() {}

  /**
   * Returns when the server has released its files and sockets, and applies no more entries. Ratis
   * can hang before that, so the caller must limit the wait.
   */
  static void close(RaftServer server, RaftGroupId group) throws IOException {
    Optional<DivisionInfo> division = findDivision(server, group);
    FutureTask<Boolean> closing =
        new FutureTask<>(
            () -> {
              server.close();
              return true;
            });
    Thread thread = new DaemonThreads("ratis-close-" + server.getId()).newThread(closing);
    thread.start();
    EventLoopGroup eventLoop = RatisTransport.clientEventLoop(server);
    try {
      while (thread.isAlive() && !(eventLoop.isShuttingDown() && isClosed(division))) {
        thread.join(POLL_MILLIS);
      }
      if (closing.isDone()) {
        var unused = closing.get();
      }
    } catch (ExecutionException e) {
      throw new IOException("cannot close the Raft server: " + e.getCause(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while closing the Raft server");
    }
  }

  /** Returns nothing if the group has failed to start. The whole close is then awaited. */
  private static Optional<DivisionInfo> findDivision(RaftServer server, RaftGroupId group) {
    try {
      return Optional.of(server.getDivision(group).getInfo());
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static boolean isClosed(Optional<DivisionInfo> division) {
    return division.isPresent() && division.get().getLifeCycleState() == LifeCycle.State.CLOSED;
  }
}
