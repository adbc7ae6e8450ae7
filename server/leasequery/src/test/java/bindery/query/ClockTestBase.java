package bindery.query;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.store.ReadPoint;
import bindery.store.StoreView;
import bindery.wire.ClientData;
import bindery.wire.LeaseQuery;
import bindery.wire.ServerMessage;
import bindery.wire.Status;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;

/** Provides a real store with a settable clock, and decodes its answers. */
abstract class ClockTestBase {
  static final int HOUR = 3_600;
  static final int YEAR = 365 * 24 * HOUR;
  static final Duid REQUESTOR = QueryStoreFixture.client(0);

  final QueryStoreFixture store;
  final RequestorMirror.Node node;
  final List<ClockedServer> servers = new ArrayList<>();
  private final byte[] page = new byte[Answer.PAGE_BYTES_MIN];
  long nodeClock = QueryStoreFixture.NOW + 3L * YEAR;

  ClockTestBase(Path directory) {
    store = QueryStoreFixture.withoutIdentity(directory).at(nodeClock).bootstrap();
    node = RequestorMirror.Node.on(store);
  }

  @AfterEach
  void close() {
    node.active().close();
    store.close();
  }

  <T> T read(Function<StoreView, T> reader) {
    try (StoreView view = store.view()) {
      return reader.apply(view);
    }
  }

  void pass(int seconds) {
    nodeClock += seconds;
    store.at(nodeClock);
    servers.forEach(server -> server.advance(seconds));
  }

  Optional<Map<Integer, ClientData>> byLink(ClockedServer server) {
    return ask(linkQuery(server));
  }

  static LeaseQuery linkQuery(ClockedServer server) {
    return LeaseQuery.byLink(1, REQUESTOR, Ipv6Address.parse(server.address(1)));
  }

  /** Returns the client of each host number; empty if the answer ends with an error. */
  Optional<Map<Integer, ClientData>> ask(LeaseQuery query) {
    return ask(query, new ReadPoint(0, nodeClock * 1_000, 0));
  }

  Optional<Map<Integer, ClientData>> ask(LeaseQuery query, ReadPoint point) {
    List<ClientData> clients = new ArrayList<>();
    try (Answer answer = node.bulk().start(query, QueryScope.ALL, point)) {
      for (ServerMessage message : RequestorMirror.decode(page, answer.fill(page), REQUESTOR)) {
        if (message instanceof ServerMessage.Reply reply) {
          reply.clientData().ifPresent(clients::add);
        } else if (message instanceof ServerMessage.Data data) {
          clients.add(data.clientData());
        }
      }
      assertThat(answer.hasEnded()).isTrue();
      return answer.status().equals(Status.SUCCESS)
          ? Optional.of(
              clients.stream()
                  .collect(
                      Collectors.toMap(
                          client -> (int) client.leases().get(0).key().prefix().address().low(),
                          client -> client)))
          : Optional.empty();
    }
  }
}
