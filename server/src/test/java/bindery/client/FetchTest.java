package bindery.client;

import static bindery.client.FakeServer.reply;
import static bindery.client.LeasequeryClientTest.query;
import static bindery.client.RequestorScene.QUICK;
import static bindery.client.RequestorScene.answer;
import static bindery.client.RequestorScene.unusedAddress;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.client.QueryResult.Outcome;
import bindery.model.HostPort;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that {@code fetch} returns normally only after a complete answer. */
@Timeout(60)
final class FetchTest {
  private final Told told = new Told();

  private void fetch(List<HostPort> servers) throws Exception {
    try (Requestor requestor =
        new Requestor(servers, ClientOptions.DEFAULTS, QUICK, ExchangeObserver.NONE)) {
      requestor.fetch(List.of(query(0)).iterator(), told);
    }
  }

  private void assertFails(List<HostPort> servers, Outcome outcome, String cause) {
    assertThatThrownBy(() -> fetch(servers))
        .hasMessageContaining(cause)
        .isInstanceOfSatisfying(
            QueryFailedException.class,
            e -> {
              assertThat(e.result().outcome()).isEqualTo(outcome);
              assertThat(e.query()).isEqualTo(query(0));
            });
    assertThat(told.outcome(0)).isEqualTo(outcome);
  }

  @Test
  void fetch_noServer_throws() throws Exception {
    HostPort nowhere = unusedAddress();

    assertFails(List.of(nowhere), Outcome.UNREACHABLE, nowhere.toString());
    assertThat(told.retries).hasSize(2);
  }

  @Test
  void fetch_refused_throws() throws Exception {
    try (FakeServer server =
        FakeServer.start(session -> session.send(reply(session.readQuery()).option(13, "000a")))) {
      assertFails(server.addresses(), Outcome.REFUSED, "NotAllowed");
    }
  }

  @Test
  void fetch_terminatedEachTime_throws() throws Exception {
    FakeServer.Script terminated =
        session -> session.send(reply(session.readQuery()).option(13, "000b"));
    try (FakeServer server = FakeServer.start(terminated, terminated, terminated)) {
      assertFails(server.addresses(), Outcome.REFUSED, "QueryTerminated");
    }
  }

  @Test
  void fetch_partialAnswer_throws() throws Exception {
    try (FakeServer server =
        FakeServer.start(session -> session.send(reply(session.readQuery(), "2001:db8::1")))) {
      assertFails(server.addresses(), Outcome.INCOMPLETE, "before the answer was complete");
    }
  }

  @Test
  void fetch_partialAnswerThatIsRestarted_returns() throws Exception {
    told.takesBack = true;
    try (FakeServer server =
        FakeServer.start(
            session -> session.send(reply(session.readQuery(), "2001:db8::1")),
            session -> answer(session, "2001:db8::2"))) {
      fetch(server.addresses());
    }

    assertThat(told.addresses).containsExactly("0 2001:db8::2");
  }

  @Test
  void fetch_emptyAnswer_returns() throws Exception {
    try (FakeServer server =
        FakeServer.start(session -> session.send(reply(session.readQuery())))) {
      fetch(server.addresses());
    }

    assertThat(told.outcome(0)).isEqualTo(Outcome.NOTHING_FOUND);
  }

  @Test
  void fetch_onOneConnection_throwsOnceTheServerHasClosed() throws Exception {
    try (FakeServer server = FakeServer.start(session -> answer(session, "2001:db8::1"));
        LeasequeryClient client =
            LeasequeryClient.connect(server.addresses(), ClientOptions.DEFAULTS)) {
      client.fetch(query(0), told);

      assertThat(told.addresses).hasSize(1);
      assertThatThrownBy(() -> client.fetch(query(1), told))
          .isInstanceOf(QueryFailedException.class);
    }
  }
}
