package bindery.client;

import static bindery.client.LeasequeryClientTest.query;
import static bindery.client.RequestorFixture.FAST_RETRIES;
import static bindery.client.RequestorFixture.answer;
import static bindery.client.RequestorFixture.unusedAddress;
import static bindery.client.ScriptedLeasequeryServer.reply;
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
  private final RecordingAnswerReceiver receiver = new RecordingAnswerReceiver();

  private void fetch(List<HostPort> servers) throws Exception {
    try (Requestor requestor =
        new Requestor(servers, ClientOptions.DEFAULTS, FAST_RETRIES, ExchangeObserver.NONE)) {
      requestor.fetch(List.of(query(0)).iterator(), receiver);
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
    assertThat(receiver.outcome(0)).isEqualTo(outcome);
  }

  @Test
  void fetch_noServer_throws() throws Exception {
    HostPort unreachable = unusedAddress();

    assertFails(List.of(unreachable), Outcome.UNREACHABLE, unreachable.toString());
    assertThat(receiver.retries).hasSize(2);
  }

  @Test
  void fetch_refused_throws() throws Exception {
    try (ScriptedLeasequeryServer server =
        ScriptedLeasequeryServer.start(
            session -> session.send(reply(session.readQuery()).option(13, "000a")))) {
      assertFails(server.addresses(), Outcome.REFUSED, "NotAllowed");
    }
  }

  @Test
  void fetch_terminatedEachTime_throws() throws Exception {
    ScriptedLeasequeryServer.Script terminated =
        session -> session.send(reply(session.readQuery()).option(13, "000b"));
    try (ScriptedLeasequeryServer server =
        ScriptedLeasequeryServer.start(terminated, terminated, terminated)) {
      assertFails(server.addresses(), Outcome.REFUSED, "QueryTerminated");
    }
  }

  @Test
  void fetch_partialAnswer_throws() throws Exception {
    try (ScriptedLeasequeryServer server =
        ScriptedLeasequeryServer.start(
            session -> session.send(reply(session.readQuery(), "2001:db8::1")))) {
      assertFails(server.addresses(), Outcome.INCOMPLETE, "before the answer was complete");
    }
  }

  @Test
  void fetch_partialAnswerThatIsRestarted_returns() throws Exception {
    receiver.allowsRestart = true;
    try (ScriptedLeasequeryServer server =
        ScriptedLeasequeryServer.start(
            session -> session.send(reply(session.readQuery(), "2001:db8::1")),
            session -> answer(session, "2001:db8::2"))) {
      fetch(server.addresses());
    }

    assertThat(receiver.addresses).containsExactly("0 2001:db8::2");
  }

  @Test
  void fetch_emptyAnswer_returns() throws Exception {
    try (ScriptedLeasequeryServer server =
        ScriptedLeasequeryServer.start(session -> session.send(reply(session.readQuery())))) {
      fetch(server.addresses());
    }

    assertThat(receiver.outcome(0)).isEqualTo(Outcome.NOTHING_FOUND);
  }

  @Test
  void fetch_onOneConnection_throwsOnceTheServerHasClosed() throws Exception {
    try (ScriptedLeasequeryServer server =
            ScriptedLeasequeryServer.start(session -> answer(session, "2001:db8::1"));
        LeasequeryClient client =
            LeasequeryClient.connect(server.addresses(), ClientOptions.DEFAULTS)) {
      client.fetch(query(0), receiver);

      assertThat(receiver.addresses).hasSize(1);
      assertThatThrownBy(() -> client.fetch(query(1), receiver))
          .isInstanceOf(QueryFailedException.class);
    }
  }
}
