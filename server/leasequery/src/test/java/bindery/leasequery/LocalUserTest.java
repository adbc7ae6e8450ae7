package bindery.leasequery;

import static bindery.leasequery.RawRequestor.frame;
import static bindery.leasequery.RawRequestor.option;
import static bindery.leasequery.RawRequestor.query;
import static bindery.query.QueryStoreFixture.address;
import static bindery.query.QueryStoreFixture.exchange;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.base.HostUsers;
import bindery.base.LocalUsers;
import bindery.leasequery.RawRequestor.Message;
import bindery.leasequery.active.ActiveQueryOptions;
import bindery.leasequery.admission.RequestorRule;
import bindery.query.QueryStoreFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how queries from the server's own host wait for the check of their user. */
final class LocalUserTest {
  private static final String LINK = "20010db8000a00000000000000000000";
  private static final String BULK = query(1, 4, LINK, "");
  private static final String ACTIVE = frame(22, 1, option(1, RawRequestor.REQUESTOR));
  private static final int CLIENT_DATA = 45;
  private static final int NOT_ALLOWED = 10;
  private static final int QUERY_TERMINATED = 11;

  private final ScriptedLocalUsers users = new ScriptedLocalUsers();
  private QueryStoreFixture store;
  private LeasequeryFixture fixture;

  @BeforeEach
  void setUp(@TempDir Path directory) {
    store =
        QueryStoreFixture.open(directory)
            .link("a", List.of("2001:db8:a::/64"), List.of())
            .feed(exchange(1, "a").addLeases(address("2001:db8:a::1", 3_600, 7_200)));
    fixture = new LeasequeryFixture(store);
    fixture.active = ActiveQueryOptions.of(ActiveQueryOptions.Offer.ANY, 10, false);
    fixture.udp = RawUdpRequestor.options(false, 1, 1, 500);
    fixture.localUsers = users;
  }

  @AfterEach
  void close() {
    fixture.close();
    store.close();
    assertThat(fixture.stats().connectionsOpen.get()).isZero();
  }

  @Test
  void twoHundredLocalRelays_connectAtOnce_areAllAnswered() throws IOException {
    List<RawRequestor> relays = new ArrayList<>();
    try (HostUsers real = HostUsers.start((refusal, canCostRoutes) -> {})) {
      fixture.localUsers = real;
      fixture.start();
      for (int i = 0; i < 200; i++) {
        relays.add(fixture.connect());
      }
      for (RawRequestor relay : relays) {
        relay.send(BULK).halfClose();
      }

      for (RawRequestor relay : relays) {
        assertThat(relay.read().has(CLIENT_DATA)).isTrue();
      }
      try (RawUdpRequestor udp = RawUdpRequestor.connect(fixture)) {
        assertThat(udp.send(RawUdpRequestor.byClient(1, LINK, 1)).read().has(CLIENT_DATA)).isTrue();
      }
    } finally {
      for (RawRequestor relay : relays) {
        relay.close();
      }
    }
  }

  @Test
  void admittedUser_pipelinedQueries_shareOneCheck() throws IOException {
    try (RawRequestor relay = fixture.start().connect()) {
      List<Message> replies = relay.send(BULK + query(2, 4, LINK, "")).halfClose().readAll();

      assertThat(replies).filteredOn(reply -> reply.has(CLIENT_DATA)).hasSize(2);
      assertThat(users.checks).hasValue(1);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void refusedUser_pipelinedQueries_getOnlyTheReason(boolean isActive) throws IOException {
    users.refuse(ScriptedLocalUsers.NOBODY);
    try (RawRequestor relay = fixture.start().connect()) {
      List<Message> replies =
          relay.send((isActive ? ACTIVE : BULK) + query(2, 4, LINK, "")).readAll();

      assertThat(replies)
          .isNotEmpty()
          .allMatch(reply -> reply.status() == NOT_ALLOWED && !reply.has(CLIENT_DATA));
      assertThat(replies.get(0).statusText()).isEqualTo("the reason; the remedy");
      assertThat(users.reports).hasPositiveValue();
    }
  }

  @Test
  void refusedUser_overUdp_getsTheReasonAndIsCheckedAgain() throws IOException {
    users.refuse(ScriptedLocalUsers.NOBODY);
    try (RawUdpRequestor relay = RawUdpRequestor.connect(fixture.start())) {
      String query = RawUdpRequestor.byClient(1, LINK, 1);
      Message refusal = relay.send(query).read();
      assertThat(refusal.status()).isEqualTo(NOT_ALLOWED);
      assertThat(refusal.has(CLIENT_DATA)).isFalse();

      users.result = CompletableFuture.completedFuture(Optional.empty());
      assertThat(relay.send(query).read().has(CLIENT_DATA)).isTrue();
    }
  }

  @Test
  void unidentifiedUser_getsAStatusThatRelaysRetry() throws IOException {
    users.refuse(
        new LocalUsers.Refusal(LocalUsers.Port.LEASEQUERY_TCP, Optional.empty(), "why", "retry"));
    try (RawRequestor relay = fixture.start().connect()) {
      assertThat(relay.send(BULK).read().status()).isEqualTo(QUERY_TERMINATED);
    }
  }

  @Test
  void healthCheck_withoutQuery_isNotChecked() throws IOException {
    try (RawRequestor probe = fixture.start().connect()) {
      assertThat(probe.halfClose().readAll()).isEmpty();
      assertThat(users.checks).hasValue(0);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void connectionStopped_duringTheCheck_terminatesTheQuery(boolean isActive) throws IOException {
    users.result = new CompletableFuture<>();
    try (RawRequestor relay = fixture.start().connect()) {
      relay.send(isActive ? ACTIVE : BULK);
      await().until(() -> users.checks.get() == 1);

      fixture.server().setRequestors(List.of(RequestorRule.of("192.0.2.7")));

      assertThat(relay.readAll()).extracting(Message::status).containsExactly(QUERY_TERMINATED);
    }
  }
}
