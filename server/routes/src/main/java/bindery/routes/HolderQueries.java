package bindery.routes;

import bindery.client.QueryFailedException;
import bindery.client.Requestor;
import bindery.model.Ipv6Prefix;
import bindery.wire.ClientData;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Asks a fallback server who holds the prefixes that its bulk answers omit. The prefixes take
 * turns, so a server that has lost all its leases gets a limited load. A newly omitted prefix goes
 * first, because the other subnets of a shared network are omitted in every round. Not thread-safe.
 */
final class HolderQueries {
  /** The number of omitted prefixes that one poll asks about. */
  static final int QUERIES_PER_ROUND = 100;

  private final RelayScope scope;
  private final NodeDetector nodes;

  // In the order of the next queries.
  private Set<Ipv6Prefix> waiting = new LinkedHashSet<>();

  HolderQueries(RelayScope scope, NodeDetector nodes) {
    this.scope = scope;
    this.nodes = nodes;
  }

  /** Queries the next prefixes by address, until one query fails. */
  void run(
      Requestor requestor, Set<Ipv6Prefix> omitted, BiConsumer<Ipv6Prefix, ClientData> receiver)
      throws InterruptedException {
    Set<Ipv6Prefix> queue = new LinkedHashSet<>(omitted);
    queue.removeAll(waiting);
    waiting.stream().filter(omitted::contains).forEach(queue::add);
    waiting = queue;
    try {
      for (Ipv6Prefix prefix : waiting.stream().limit(QUERIES_PER_ROUND).toList()) {
        waiting.remove(prefix);
        waiting.add(prefix);
        requestor.fetch(
            List.of(scope.holderQuery(prefix)).iterator(),
            (query, time, data) -> {
              // A node that is back answers the next round in full.
              if (nodes.isLastFromFallback()) {
                receiver.accept(prefix, data);
              }
            });
      }
    } catch (QueryFailedException e) {
      // The routes stay, and the next round continues with the next prefix.
    } finally {
      requestor.hangUp();
    }
  }
}
