package bindery.client;

import static bindery.client.LeasequeryClientTest.query;
import static bindery.client.RequestorFixture.FAST_RETRIES;
import static bindery.client.RequestorFixture.answer;
import static bindery.client.RequestorFixture.runQueries;
import static bindery.client.RequestorFixture.unusedAddress;
import static bindery.client.ScriptedLeasequeryServer.data;
import static bindery.client.ScriptedLeasequeryServer.done;
import static bindery.client.ScriptedLeasequeryServer.reply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.TestThreads;
import bindery.client.QueryResult.Outcome;
import bindery.model.HostPort;
import bindery.wire.ClientData;
import bindery.wire.LeaseQuery;
import bindery.wire.MessageBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a requestor's reconnects and retries, and that each query gets exactly one result. */
@Timeout(60)
final class RequestorTest {
  private final RecordingAnswerReceiver recorder = new RecordingAnswerReceiver();

  @Test
  @DisplayName("R-09, R-16 the requestor reconnects to a server that closes after each answer")
  void ask_serverClosesBetweenAnswers_resendsUnanswered() throws Exception {
    ScriptedLeasequeryServer.Script one = session -> answer(session, "2001:db8::1");
    try (ScriptedLeasequeryServer server =
        ScriptedLeasequeryServer.start(one, one, one, one, one)) {
      runQueries(recorder, server.addresses(), 5);
      server.await();
    }

    assertThat(recorder.results.values()).allMatch(result -> result.outcome() == Outcome.COMPLETE);
    assertThat(recorder.addresses).hasSize(5);
    assertThat(recorder.retries).isEmpty(); // each connection yielded an answer, so no backoff
  }

  @Test
  @DisplayName("R-16 an interrupted answer is not written twice")
  void ask_closedInsideAnswer_isIncompleteWithoutRetry() throws Exception {
    try (ScriptedLeasequeryServer server =
        ScriptedLeasequeryServer.start(
            session -> session.send(reply(session.readQuery(), "2001:db8::1")))) {
      runQueries(recorder, server.addresses(), 1);
    }

    assertThat(recorder.outcome(0)).isEqualTo(Outcome.INCOMPLETE);
    assertThat(recorder.result(0).reason()).contains("before the answer was complete");
    assertThat(recorder.addresses).containsExactly("0 2001:db8::1");
  }

  @Test
  void ask_closedInsideRestartableAnswer_restartsQuery() throws Exception {
    recorder.allowsRestart = true;
    try (ScriptedLeasequeryServer server =
        ScriptedLeasequeryServer.start(
            session -> session.send(reply(session.readQuery(), "2001:db8::1")),
            session -> {
              LeaseQuery query = session.readQuery();
              session.send(reply(query, "2001:db8::1"), data(query, "2001:db8::2"), done(query));
            })) {
      runQueries(recorder, server.addresses(), 1);
    }

    assertThat(recorder.outcome(0)).isEqualTo(Outcome.COMPLETE);
    assertThat(recorder.addresses).containsExactly("0 2001:db8::1", "0 2001:db8::2");
    assertThat(recorder.retries).hasSize(1);
  }

  @Test
  @DisplayName("R-20 a query that ends with QueryTerminated is retried after a delay")
  void ask_queryTerminated_retriesWithBackoff() throws Exception {
    List<Long> times = new ArrayList<>();
    ScriptedLeasequeryServer.Script terminated =
        session -> {
          times.add(System.nanoTime());
          session.send(reply(session.readQuery()).option(13, "000b627573"));
        };
    RetryOptions retries = new RetryOptions(3, Duration.ofMillis(60), Duration.ofSeconds(1));
    try (ScriptedLeasequeryServer server =
        ScriptedLeasequeryServer.start(
            terminated,
            terminated,
            session -> {
              times.add(System.nanoTime());
              answer(session, "2001:db8::1");
            })) {
      runQueries(recorder, server.addresses(), retries, 1);
    }

    assertThat(recorder.outcome(0)).isEqualTo(Outcome.COMPLETE);
    assertThat(recorder.retries)
        .containsExactly("QueryTerminated(11): bus", "QueryTerminated(11): bus");
    assertThat(times.get(1) - times.get(0)).isGreaterThanOrEqualTo(60_000_000L);
    assertThat(times.get(2) - times.get(1)).isGreaterThanOrEqualTo(120_000_000L); // doubled
  }

  @Test
  void ask_queryTerminatedEachTime_isRefusedAfterTheAttempts() throws Exception {
    ScriptedLeasequeryServer.Script terminated =
        session -> session.send(reply(session.readQuery()).option(13, "000b"));
    try (ScriptedLeasequeryServer server =
        ScriptedLeasequeryServer.start(terminated, terminated, terminated)) {
      runQueries(recorder, server.addresses(), 1);
      server.await();
    }

    assertThat(recorder.outcome(0)).isEqualTo(Outcome.REFUSED);
    assertThat(recorder.retries).hasSize(2);
  }

  @Test
  @DisplayName("R-20 a terminated query waits although others on the connection were answered")
  void ask_oneOfSeveralTerminated_backsOffBeforeRetry() throws Exception {
    try (ScriptedLeasequeryServer server =
        ScriptedLeasequeryServer.start(
            session -> {
              LeaseQuery first = session.readQuery();
              LeaseQuery second = session.readQuery();
              session.send(reply(second), reply(first).option(13, "000b"));
              session.awaitDisconnect(); // the requestor closes, as the server is about to
            },
            session -> answer(session, "2001:db8::1"))) {
      runQueries(recorder, server.addresses(), 2);
      server.await();
    }

    assertThat(recorder.outcome(0)).isEqualTo(Outcome.COMPLETE);
    assertThat(recorder.outcome(1)).isEqualTo(Outcome.NOTHING_FOUND);
    assertThat(recorder.retries).hasSize(1);
  }

  @Test
  void ask_connectionClosedWhileIdle_reconnectsImmediately() throws Exception {
    try (ScriptedLeasequeryServer server =
            ScriptedLeasequeryServer.start(
                session -> answer(session, "2001:db8::1"),
                session -> answer(session, "2001:db8::2"));
        Requestor requestor =
            new Requestor(
                server.addresses(),
                ClientOptions.DEFAULTS,
                FAST_RETRIES.withAttempts(1),
                ExchangeObserver.NONE)) {
      requestor.ask(List.of(query(0)).iterator(), recorder);
      requestor.ask(List.of(query(1)).iterator(), recorder);
    }

    assertThat(recorder.addresses).containsExactly("0 2001:db8::1", "1 2001:db8::2");
    assertThat(recorder.retries).isEmpty();
  }

  @Test
  @DisplayName("T-05 one client on two links comes in two messages, both delivered")
  void ask_clientOnTwoLinks_deliversBoth() throws Exception {
    try (ScriptedLeasequeryServer server =
        ScriptedLeasequeryServer.start(
            session -> {
              LeaseQuery query = session.readQuery();
              session.send(
                  reply(query, "2001:db8:a::1"), data(query, "2001:db8:b::1"), done(query));
            })) {
      runQueries(recorder, server.addresses(), 1);
    }

    assertThat(recorder.addresses).containsExactly("0 2001:db8:a::1", "0 2001:db8:b::1");
    assertThat(recorder.result(0).clientDataCount()).isEqualTo(2);
  }

  @Test
  @DisplayName("R-09, R-18 thousands of keys over one connection, each with its own transaction-id")
  void ask_severalBatches_useOneConnection() throws Exception {
    int count = Requestor.BATCH_MAX * 2 + 5;
    Set<Integer> ids = new HashSet<>();
    try (ScriptedLeasequeryServer server =
        ScriptedLeasequeryServer.start(
            session -> {
              for (int i = 0; i < count; i++) {
                LeaseQuery query = session.readQuery();
                ids.add(query.transactionId());
                session.send(reply(query));
              }
            })) {
      runQueries(recorder, server.addresses(), count);
    }

    assertThat(ids).hasSize(count);
    assertThat(recorder.results.values())
        .allMatch(result -> result.outcome() == Outcome.NOTHING_FOUND);
  }

  @Test
  @DisplayName("R-08 unsolicited messages are counted over all connections")
  void ask_strayMessages_areCounted() throws Exception {
    MessageBuilder stray = reply(query(0xabcdef), "2001:db8::66");
    try (ScriptedLeasequeryServer server =
            ScriptedLeasequeryServer.start(
                session -> {
                  session.send(stray);
                  answer(session, "2001:db8::1");
                },
                session -> {
                  session.send(stray, stray);
                  answer(session, "2001:db8::1");
                });
        Requestor requestor =
            new Requestor(
                server.addresses(), ClientOptions.DEFAULTS, FAST_RETRIES, ExchangeObserver.NONE)) {
      requestor.ask(List.of(query(0), query(1)).iterator(), recorder);

      assertThat(requestor.strayMessages()).isEqualTo(3);
    }
    assertThat(recorder.addresses).doesNotContain("0 2001:db8::66");
  }

  @Test
  void close_duringBackoff_abortsQueries() throws Exception {
    RetryOptions longBackoff = new RetryOptions(5, Duration.ofMinutes(1), Duration.ofMinutes(1));
    CompletableFuture<Void> waiting = new CompletableFuture<>();
    AnswerReceiver receiver =
        new AnswerReceiver() {
          @Override
          public void clientData(LeaseQuery query, OptionalLong baseTime, ClientData data) {
            throw new IllegalStateException("nobody answers");
          }

          @Override
          public void retrying(String reason, Duration wait) {
            waiting.complete(null);
          }

          @Override
          public void ended(LeaseQuery query, QueryResult result, Optional<HostPort> server) {
            recorder.ended(query, result, server);
          }
        };
    Requestor requestor =
        new Requestor(
            List.of(unusedAddress()), ClientOptions.DEFAULTS, longBackoff, ExchangeObserver.NONE);
    CompletableFuture<Void> queryTask =
        CompletableFuture.runAsync(
            () -> {
              try {
                requestor.ask(List.of(query(0)).iterator(), receiver);
              } catch (InterruptedException e) {
                throw new IllegalStateException(e);
              }
            },
            TestThreads.NEW_THREAD);
    waiting.get(20, TimeUnit.SECONDS);
    requestor.close();
    queryTask.get(20, TimeUnit.SECONDS);

    assertThat(recorder.outcome(0)).isEqualTo(Outcome.UNREACHABLE);
  }

  @Test
  void ask_duplicateTransactionId_throws() throws Exception {
    try (Requestor requestor =
        new Requestor(
            List.of(unusedAddress()),
            ClientOptions.DEFAULTS,
            FAST_RETRIES,
            ExchangeObserver.NONE)) {
      assertThatThrownBy(() -> requestor.ask(List.of(query(7), query(7)).iterator(), recorder))
          .hasMessageContaining("two queries have the same transaction-id 7");
    }
  }

  @Test
  void pipelinePolicy_appliesAfterTheFirstReplyOfEachConnection() throws Exception {
    ScriptedLeasequeryServer.Script script =
        session -> {
          LeaseQuery first = session.readQuery();
          assertThat(session.isSilent()).isTrue();
          session.send(reply(first));
          List<LeaseQuery> pipelined = new ArrayList<>();
          while (pipelined.size() < 199) {
            pipelined.add(session.readQuery());
          }
          for (LeaseQuery query : pipelined) {
            session.send(reply(query));
          }
        };
    try (ScriptedLeasequeryServer server = ScriptedLeasequeryServer.start(script, script);
        Requestor requestor =
            new Requestor(
                server.addresses(),
                ClientOptions.DEFAULTS.withOutstandingMax(1),
                RetryOptions.DEFAULTS.withAttempts(1),
                ExchangeObserver.NONE,
                (query, reply) -> 199)) {
      for (int connection = 0; connection < 2; connection++) {
        requestor.fetch(
            IntStream.range(0, 200).mapToObj(i -> query(i)).iterator(), (query, time, data) -> {});
        requestor.hangUp();
      }
      server.await();
    }
  }
}
