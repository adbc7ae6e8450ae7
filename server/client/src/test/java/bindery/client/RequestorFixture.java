package bindery.client;

import static bindery.client.LeasequeryClientTest.query;
import static bindery.client.ScriptedLeasequeryServer.done;
import static bindery.client.ScriptedLeasequeryServer.reply;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.FreePorts;
import bindery.model.HostPort;
import bindery.wire.LeaseQuery;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Provides helpers that run numbered queries through a requestor against scripted or absent
 * servers.
 */
final class RequestorFixture {
  /** Three attempts with short delays. */
  static final RetryOptions FAST_RETRIES =
      new RetryOptions(3, Duration.ofMillis(20), Duration.ofMillis(100));

  private RequestorFixture() {}

  /** Runs this many queries, numbered from 0, and asserts that each gets one result. */
  static void runQueries(RecordingAnswerReceiver receiver, List<HostPort> servers, int queries)
      throws InterruptedException {
    runQueries(receiver, servers, FAST_RETRIES, queries);
  }

  static void runQueries(
      RecordingAnswerReceiver receiver, List<HostPort> servers, RetryOptions retries, int queries)
      throws InterruptedException {
    List<LeaseQuery> all = new ArrayList<>();
    for (int i = 0; i < queries; i++) {
      all.add(query(i));
    }
    try (Requestor requestor =
        new Requestor(servers, ClientOptions.DEFAULTS, retries, ExchangeObserver.NONE)) {
      requestor.ask(all.iterator(), receiver);
    }
    assertThat(receiver.results).hasSize(queries);
  }

  /** Returns a loopback address with no listener. */
  static HostPort unusedAddress() throws IOException {
    return new HostPort("127.0.0.1", FreePorts.next());
  }

  /** Answers the next query with one address. */
  static void answer(ScriptedLeasequeryServer.Session session, String address) throws IOException {
    LeaseQuery query = session.readQuery();
    session.send(reply(query, address), done(query));
  }
}
