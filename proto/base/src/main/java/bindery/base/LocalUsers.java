package bindery.base;

import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Decides which users of a node's own host may use its ports without TLS. {@link HostUsers} has the
 * rules. Thread-safe.
 */
public interface LocalUsers {
  /** Admits every user. */
  LocalUsers ALL =
      new LocalUsers() {
        @Override
        public boolean needsCheck(InetSocketAddress client, InetSocketAddress server) {
          return false;
        }

        @Override
        public CompletableFuture<Optional<Refusal>> check(
            Port port, InetSocketAddress client, InetSocketAddress server) {
          return CompletableFuture.completedFuture(Optional.empty());
        }

        @Override
        public void report(Refusal refusal, boolean canCostRoutes) {}
      };

  /** The ports that serve lease data. */
  enum Port {
    API,
    HTTP,
    RAFT,
    LEASEQUERY_TCP,
    LEASEQUERY_UDP
  }

  /**
   * States why a client is refused.
   *
   * @param user the name or ID of the client's user; empty if the node could not find it
   * @param reason names the user, and what was expected
   * @param remedy what to do, to follow the reason
   */
  record Refusal(Port port, Optional<String> user, String reason, String remedy) {
    /** Returns the reason and the remedy, for the client and for the log. */
    public String text() {
      return reason + "; " + remedy;
    }
  }

  /** Returns false if the client is admitted anyway, as from another host. Does no I/O. */
  boolean needsCheck(InetSocketAddress client, InetSocketAddress server);

  /**
   * Finds out whether a client is refused. Does not block. The result never fails, and completes on
   * another thread within 15 s.
   */
  CompletableFuture<Optional<Refusal>> check(
      Port port, InetSocketAddress client, InetSocketAddress server);

  /**
   * Records that a request was refused, for the log and the health checks. A connection without a
   * request is no refusal, because health checks open such connections.
   *
   * @param canCostRoutes whether feeders or relays send this kind of request
   */
  void report(Refusal refusal, boolean canCostRoutes);

  /**
   * Checks the user of one gRPC connection. An admission lasts as long as the connection. A refusal
   * is checked again for each call, so that a feeder continues once its user has been admitted.
   */
  final class Connection {
    private final LocalUsers users;
    private final Port port;
    private final InetSocketAddress client;
    private final InetSocketAddress server;
    private CompletableFuture<Optional<Refusal>> latest;

    /** Starts the first check. Does not block. */
    public Connection(
        LocalUsers users, Port port, InetSocketAddress client, InetSocketAddress server) {
      this.users = users;
      this.port = port;
      this.client = client;
      this.server = server;
      latest = users.check(port, client, server);
    }

    /** Returns why the next call is refused. Can block, so do not call it on an event loop. */
    public Optional<Refusal> awaitRefusal() {
      return currentCheck().join();
    }

    private synchronized CompletableFuture<Optional<Refusal>> currentCheck() {
      if (latest.isDone() && latest.join().isPresent()) {
        latest = users.check(port, client, server);
      }
      return latest;
    }
  }
}
