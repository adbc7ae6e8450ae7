package bindery.client;

import static bindery.client.ScriptedLeasequeryServer.data;
import static bindery.client.ScriptedLeasequeryServer.done;
import static bindery.client.ScriptedLeasequeryServer.reply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.client.QueryResult.Outcome;
import bindery.model.HostPort;
import bindery.wire.ClientData;
import bindery.wire.LeaseQuery;
import bindery.wire.MessageBuilder;
import bindery.wire.QueryKey;
import bindery.wire.Status;
import bindery.wire.StatusCode;
import bindery.wire.WireVectors;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the client's results against servers that follow the protocol. */
@Timeout(60)
final class LeasequeryClientTest {
  private static final LeaseQuery QUERY = query(0xfedcba);

  private final List<String> addresses = new ArrayList<>();

  static LeaseQuery query(int transactionId) {
    return LeaseQuery.of(
        transactionId, WireVectors.REQUESTOR, new QueryKey.ByRelayId(WireVectors.RELAY));
  }

  private void collect(LeaseQuery query, OptionalLong baseTime, ClientData data) {
    data.leases().forEach(lease -> addresses.add(lease.key().toString()));
  }

  private static LeasequeryClient connect(ScriptedLeasequeryServer server) throws IOException {
    return LeasequeryClient.connect(server.addresses(), ClientOptions.DEFAULTS);
  }

  private QueryResult ask(ScriptedLeasequeryServer.Script script) throws Exception {
    try (ScriptedLeasequeryServer server = ScriptedLeasequeryServer.start(script);
        LeasequeryClient client = connect(server)) {
      QueryResult result = client.ask(QUERY, this::collect);
      server.await();
      return result;
    }
  }

  @Test
  @DisplayName("R-13, R-16 REPLY, DATA, DONE; one message for each lease, as Kea sends")
  void ask_severalMessages_isComplete() throws Exception {
    QueryResult result =
        ask(
            session -> {
              LeaseQuery query = session.readQuery();
              assertThat(query).isEqualTo(QUERY);
              session.send(
                  reply(query, "2001:db8::1").option(13, "0000"),
                  data(query, "2001:db8::2"),
                  data(query, "2001:db8::3"),
                  done(query));
            });

    assertThat(result)
        .isEqualTo(new QueryResult(Outcome.COMPLETE, Status.SUCCESS, "", OptionalLong.empty(), 3));
    assertThat(addresses).containsExactly("2001:db8::1", "2001:db8::2", "2001:db8::3");
  }

  @Test
  void ask_byteByByte_isComplete() throws Exception {
    QueryResult result =
        ask(
            session -> {
              LeaseQuery query = session.readQuery();
              ByteArrayOutputStream bytes = new ByteArrayOutputStream();
              bytes.writeBytes(reply(query, "2001:db8::1").frame());
              bytes.writeBytes(data(query, "2001:db8::2").frame());
              bytes.writeBytes(done(query).frame());
              session.sendByteByByte(bytes.toByteArray());
            });

    assertThat(result.outcome()).isEqualTo(Outcome.COMPLETE);
    assertThat(addresses).containsExactly("2001:db8::1", "2001:db8::2");
  }

  @Test
  @DisplayName("R-11 REPLY without CLIENT_DATA, with and without status Success")
  void ask_emptyReply_isNothingFound() throws Exception {
    for (MessageBuilder reply :
        List.of(reply(QUERY), reply(QUERY).option(13, "0000"), reply(QUERY).option(13, "00006f"))) {
      QueryResult result =
          ask(
              session -> {
                session.readQuery();
                session.send(reply);
              });
      assertThat(result.outcome()).isEqualTo(Outcome.NOTHING_FOUND);
      assertThat(result.reason()).isEmpty();
    }
  }

  @Test
  @DisplayName("R-10 an error status refuses the query; the connection stays open")
  void ask_refusedThenAnswered_keepsTheConnection() throws Exception {
    try (ScriptedLeasequeryServer server =
            ScriptedLeasequeryServer.start(
                session -> {
                  session.send(reply(session.readQuery()).option(13, "00096e6f"));
                  LeaseQuery second = session.readQuery();
                  session.send(reply(second, "2001:db8::1"), done(second));
                });
        LeasequeryClient client = connect(server)) {
      QueryResult refused = client.ask(QUERY, this::collect);
      QueryResult second = client.ask(query(client.nextTransactionId()), this::collect);

      assertThat(refused.outcome()).isEqualTo(Outcome.REFUSED);
      assertThat(refused.status()).isEqualTo(new Status(StatusCode.NOT_CONFIGURED, "no"));
      assertThat(second.outcome()).isEqualTo(Outcome.COMPLETE);
    }
  }

  @Test
  @DisplayName("S-45 DONE with an error status")
  void ask_doneWithError_isIncomplete() throws Exception {
    QueryResult result =
        ask(
            session -> {
              LeaseQuery query = session.readQuery();
              session.send(
                  reply(query, "2001:db8::1").option(100, "00000005"),
                  done(query).option(13, "000b627965"));
            });

    assertThat(result)
        .isEqualTo(
            new QueryResult(
                Outcome.INCOMPLETE,
                new Status(StatusCode.QUERY_TERMINATED, "bye"),
                "the server ended the answer early with status QueryTerminated(11): bye",
                OptionalLong.of(5),
                1));
  }

  @Test
  @DisplayName("R-18, S-81 several queries, answers interleaved")
  void ask_interleavedAnswers_givesEachItsResult() throws Exception {
    try (ScriptedLeasequeryServer server =
            ScriptedLeasequeryServer.start(
                session -> {
                  LeaseQuery first = session.readQuery();
                  LeaseQuery second = session.readQuery();
                  LeaseQuery third = session.readQuery();
                  session.send(
                      reply(third, "2001:db8::31"),
                      reply(first, "2001:db8::11"),
                      reply(second),
                      data(first, "2001:db8::12"),
                      done(third),
                      done(first));
                });
        LeasequeryClient client = connect(server)) {
      List<QueryResult> results =
          client.ask(List.of(query(1), query(2), query(0x10002)), this::collect);

      assertThat(results)
          .extracting(QueryResult::outcome)
          .containsExactly(Outcome.COMPLETE, Outcome.NOTHING_FOUND, Outcome.COMPLETE);
      assertThat(results).extracting(QueryResult::clientDataCount).containsExactly(2L, 0L, 1L);
      assertThat(addresses).containsExactly("2001:db8::31", "2001:db8::11", "2001:db8::12");
    }
  }

  @Test
  void ask_moreQueriesThanMayBeOutstanding_sendsTheNextWhenOneEnds() throws Exception {
    List<LeaseQuery> queries = new ArrayList<>();
    for (int xid = 0; xid < 50; xid++) {
      queries.add(query(xid));
    }
    try (ScriptedLeasequeryServer server =
            ScriptedLeasequeryServer.start(
                session -> {
                  LeaseQuery pending = session.readQuery();
                  for (int xid = 1; xid < 50; xid++) {
                    LeaseQuery next = session.readQuery();
                    if (xid == 1) { // two are outstanding now, and a third must wait
                      assertThat(session.isSilent()).isTrue();
                    }
                    session.send(reply(pending));
                    pending = next;
                  }
                  session.send(reply(pending));
                });
        LeasequeryClient client =
            LeasequeryClient.connect(
                server.addresses(), ClientOptions.DEFAULTS.withOutstandingMax(2))) {
      assertThat(client.ask(queries, this::collect))
          .hasSize(50)
          .allMatch(result -> result.outcome() == Outcome.NOTHING_FOUND);
    }
  }

  @Test
  @DisplayName("R-19 half-close after the last query")
  void ask_withHalfClose_closesTheSendingEnd() throws Exception {
    try (ScriptedLeasequeryServer server =
            ScriptedLeasequeryServer.start(
                session -> {
                  LeaseQuery query = session.readQuery();
                  assertThat(session.isAtEof()).isTrue();
                  session.send(reply(query, "2001:db8::1"), done(query));
                });
        LeasequeryClient client =
            LeasequeryClient.connect(
                server.addresses(), ClientOptions.DEFAULTS.withHalfClose(true))) {
      assertThat(client.ask(QUERY, this::collect).outcome()).isEqualTo(Outcome.COMPLETE);
      QueryResult late = client.ask(query(1), this::collect);
      assertThat(late.outcome()).isEqualTo(Outcome.INCOMPLETE);
      assertThat(late.reason()).contains("not sent").contains("connection was half-closed");
    }
  }

  @Test
  void ask_manyMessages_areAllDeliveredAndCounted() throws Exception {
    try (ScriptedLeasequeryServer server =
            ScriptedLeasequeryServer.start(
                session -> {
                  LeaseQuery query = session.readQuery();
                  session.send(reply(query, "2001:db8::1"));
                  for (int i = 0; i < 1_000; i++) {
                    session.send(data(query, "2001:db8::2"));
                  }
                  session.send(done(query));
                });
        LeasequeryClient client = connect(server)) {
      QueryResult result = client.ask(QUERY, this::collect);

      assertThat(result.outcome()).isEqualTo(Outcome.COMPLETE);
      assertThat(result.clientDataCount()).isEqualTo(1_001);
      assertThat(addresses).hasSize(1_001);
    }
  }

  @Test
  void ask_largestMessages_areReadWhole() throws Exception {
    QueryResult result =
        ask(
            session -> {
              LeaseQuery query = session.readQuery();
              session.send(reply(query, "2001:db8::1"));
              for (int i = 0; i < 40; i++) { // several buffers full
                MessageBuilder data = data(query, "2001:db8::" + i);
                int padding = 65_535 - data.build().length - 4;
                session.send(data.option(65_000, new byte[padding]));
              }
              session.send(done(query));
            });

    assertThat(result.outcome()).isEqualTo(Outcome.COMPLETE);
    assertThat(addresses).hasSize(41);
  }

  @Test
  void ask_receiverThrows_closesTheConnection() throws Exception {
    try (ScriptedLeasequeryServer server =
            ScriptedLeasequeryServer.start(
                session -> {
                  session.send(reply(session.readQuery(), "2001:db8::1"));
                  session.awaitDisconnect();
                });
        LeasequeryClient client = connect(server)) {
      assertThatThrownBy(
              () ->
                  client.ask(
                      QUERY,
                      (query, time, data) -> {
                        throw new IllegalStateException("full");
                      }))
          .hasMessage("full");
      server.await();
      assertThat(client.ask(query(1), this::collect).reason())
          .isEqualTo("the query was not sent: the answer receiver threw an exception");
    }
  }

  @Test
  void ask_sameTransactionIdTwice_throws() throws Exception {
    try (ScriptedLeasequeryServer server =
            ScriptedLeasequeryServer.start(ScriptedLeasequeryServer.Session::awaitDisconnect);
        LeasequeryClient client = connect(server)) {
      assertThatThrownBy(() -> client.ask(List.of(QUERY, QUERY), this::collect))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining(
              "two queries have the same transaction-id " + QUERY.transactionId());
    }
  }

  @Test
  void nextTransactionId_many_areDifferentAndInRange() throws Exception {
    try (ScriptedLeasequeryServer server =
            ScriptedLeasequeryServer.start(ScriptedLeasequeryServer.Session::awaitDisconnect);
        LeasequeryClient client = connect(server)) {
      List<Integer> ids = new ArrayList<>();
      for (int i = 0; i < 1_000; i++) {
        ids.add(client.nextTransactionId());
      }
      assertThat(ids).doesNotHaveDuplicates().allMatch(id -> id >= 0 && id <= 0xff_ffff);
    }
  }

  @Test
  void connect_firstServerUnreachable_failsOver() throws Exception {
    HostPort unreachable = RequestorFixture.unusedAddress();
    try (ScriptedLeasequeryServer server =
            ScriptedLeasequeryServer.on(
                "::1", session -> session.send(reply(session.readQuery())));
        LeasequeryClient client =
            LeasequeryClient.connect(
                List.of(unreachable, server.address()),
                ClientOptions.DEFAULTS.withConnectTimeout(Duration.ofSeconds(5)))) {
      assertThat(client.server()).isEqualTo(server.address());
      assertThat(client.ask(QUERY, this::collect).outcome()).isEqualTo(Outcome.NOTHING_FOUND);
    }
  }

  @Test
  void connect_noServerReachable_namesEach() throws IOException {
    HostPort first = RequestorFixture.unusedAddress();
    HostPort second = RequestorFixture.unusedAddress();

    assertThatThrownBy(
            () -> LeasequeryClient.connect(List.of(first, second), ClientOptions.DEFAULTS))
        .isInstanceOf(UnreachableException.class)
        .hasMessageContaining(first.toString())
        .hasMessageContaining(second.toString())
        .hasMessageContaining("refused");
    assertThatThrownBy(() -> LeasequeryClient.connect(List.of(), ClientOptions.DEFAULTS))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
