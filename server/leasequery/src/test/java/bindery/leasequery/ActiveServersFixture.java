package bindery.leasequery;

import bindery.leasequery.active.ActiveQueryOptions;
import bindery.query.QueryStoreFixture;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Runs several active leasequery servers on one store, to simulate the nodes of a cluster. */
public final class ActiveServersFixture implements AutoCloseable {
  private final List<LeasequeryFixture> servers = new ArrayList<>();

  public ActiveServersFixture(QueryStoreFixture store, int count) throws IOException {
    this(store, count, 10);
  }

  /** Starts the servers with a connection limit per requestor. */
  public ActiveServersFixture(QueryStoreFixture store, int count, int connections)
      throws IOException {
    for (int i = 0; i < count; i++) {
      LeasequeryFixture server = new LeasequeryFixture(store);
      server.maxConnectionsPerRequestor = connections;
      server.active = ActiveQueryOptions.of(ActiveQueryOptions.Offer.ANY, 100, false);
      servers.add(server.start());
    }
  }

  /** Returns the listen addresses in command-line form. */
  public List<String> addresses() {
    return servers.stream().map(server -> "127.0.0.1:" + server.address().getPort()).toList();
  }

  /** Returns the number of active queries on all servers. */
  public int activeQueries() {
    return servers.stream().mapToInt(server -> server.stats().activeQueries.intValue()).sum();
  }

  /** Stops the first running server. */
  public void closeFirst() {
    servers.remove(0).close();
  }

  @Override
  public void close() {
    servers.forEach(LeasequeryFixture::close);
  }
}
