package bindery.client;

import static bindery.client.LeasequeryClientTest.query;
import static bindery.client.RequestorFixture.FAST_RETRIES;
import static bindery.client.RequestorFixture.answer;
import static bindery.client.RequestorFixture.runQueries;
import static bindery.client.RequestorFixture.unusedAddress;
import static bindery.client.ScriptedLeasequeryServer.reply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.client.QueryResult.Outcome;
import bindery.model.HostPort;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests how a requestor fails over between several servers. */
@Timeout(60)
final class RequestorFailoverTest {
  private final RecordingAnswerReceiver receiver = new RecordingAnswerReceiver();

  @Test
  @DisplayName(
      "R-10 a refused query goes to the next server, and never again to the one that refused it")
  void ask_firstRefuses_failsOverForThatQuery() throws Exception {
    try (ScriptedLeasequeryServer refusing =
            ScriptedLeasequeryServer.start(
                session -> {
                  session.send(reply(session.readQuery()).option(13, "0009"));
                  answer(session, "2001:db8::1");
                  assertThat(session.isAtEof()).isTrue(); // the refused query is not repeated
                });
        ScriptedLeasequeryServer answering =
            ScriptedLeasequeryServer.start(session -> answer(session, "2001:db8::2"))) {
      runQueries(receiver, List.of(refusing.address(), answering.address()), 2);
      refusing.await();

      assertThat(receiver.addresses).containsExactly("1 2001:db8::1", "0 2001:db8::2");
      assertThat(receiver.servers.get(0)).isEqualTo(answering.address());
    }
    assertThat(receiver.results.values()).allMatch(result -> result.outcome() == Outcome.COMPLETE);
    assertThat(receiver.retries).isEmpty();
  }

  @Test
  @DisplayName("R-10, R-23 a refusal is final when no other server can answer")
  void ask_refusedAndOthersUnreachable_failsWithoutRetry() throws Exception {
    try (ScriptedLeasequeryServer server =
        ScriptedLeasequeryServer.start(
            session -> session.send(reply(session.readQuery()).option(13, "000a")))) {
      runQueries(receiver, List.of(server.address(), unusedAddress()), 1);

      assertThat(receiver.servers.get(0)).isEqualTo(server.address());
    }
    assertThat(receiver.outcome(0)).isEqualTo(Outcome.REFUSED);
    assertThat(receiver.retries).isEmpty();
  }

  @Test
  void ask_malformedQuery_doesNotFailOver() throws Exception {
    try (ScriptedLeasequeryServer server =
        ScriptedLeasequeryServer.start(
            session -> session.send(reply(session.readQuery()).option(13, "0008")))) {
      runQueries(receiver, List.of(server.address(), unusedAddress()), 1);
    }

    assertThat(receiver.outcome(0)).isEqualTo(Outcome.REFUSED);
  }

  @Test
  @DisplayName("R-07 a stalled server causes failover to the next")
  void ask_firstStalls_failsOver() throws Exception {
    try (ScriptedLeasequeryServer stalling =
            ScriptedLeasequeryServer.start(
                session -> {
                  session.readQuery();
                  session.awaitDisconnect();
                });
        ScriptedLeasequeryServer answering =
            ScriptedLeasequeryServer.start(session -> answer(session, "2001:db8::2"));
        Requestor requestor =
            new Requestor(
                List.of(stalling.address(), answering.address()),
                ClientOptions.DEFAULTS.withDataTimeout(Duration.ofSeconds(2)),
                FAST_RETRIES,
                ExchangeObserver.NONE)) {
      requestor.ask(List.of(query(0)).iterator(), receiver);
    }

    assertThat(receiver.addresses).containsExactly("0 2001:db8::2");
  }

  @Test
  @DisplayName("R-03 a server that cannot be reached is tried as often as allowed")
  void ask_noServerReachable_isUnreachableAfterTheAttempts() throws Exception {
    HostPort first = unusedAddress();
    HostPort second = unusedAddress();

    runQueries(receiver, List.of(first, second), 2);

    assertThat(receiver.outcome(0)).isEqualTo(Outcome.UNREACHABLE);
    assertThat(receiver.outcome(1)).isEqualTo(Outcome.UNREACHABLE);
    assertThat(receiver.result(0).reason())
        .contains("refused")
        .containsOnlyOnce(first + ": ")
        .containsOnlyOnce(second + ": ");
    assertThat(receiver.servers).isEmpty();
    assertThat(receiver.retries).hasSize(2);
  }

  @Test
  void requestor_serversOutOfRange_throws() throws Exception {
    HostPort one = new HostPort("h", 547);
    for (List<HostPort> servers :
        List.of(List.<HostPort>of(), java.util.Collections.nCopies(17, one))) {
      assertThatThrownBy(
              () ->
                  new Requestor(
                      servers, ClientOptions.DEFAULTS, FAST_RETRIES, ExchangeObserver.NONE))
          .hasMessageContaining("expected 1..16");
    }
  }
}
