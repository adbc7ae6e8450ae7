package bindery.routes;

import static bindery.routes.RouteSamples.hop;
import static bindery.routes.RouteSamples.index;
import static bindery.routes.RouteSamples.lease;
import static bindery.routes.RouteSamples.port;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.routes.kernel.HostInterface;
import bindery.routes.kernel.InterfaceSnapshot;
import bindery.routes.kernel.Neighbor;
import bindery.routes.kernel.Route;
import bindery.routes.kernel.RouteChange;
import bindery.wire.MessageBuilder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how the answers to probes decide routes, and which probes are sent. */
final class PortChecksTest {
  private static final int BATCH = 8;
  private static final QuerySubject SUBJECT = RouteSamples.link("2001:db8:a::1");
  private static final String ROUTE = "3fff:1::/56 via fe80::1 dev ";

  private final RoutePipelineFixture relay =
      new RoutePipelineFixture(
          1_000,
          port("bare", 2),
          port("uplink", 9),
          port("own", 3, "2001:db8:a::1/64"),
          port("twin1", 4, "2001:db8:b::1/64"),
          port("twin2", 5, "2001:db8:b::1/64"),
          port("near1", 6, "2001:db8:c::1/64"),
          port("near2", 7, "2001:db8:c::2/64"),
          RouteSamples.device(
              "lo", 1, HostInterface.Kind.LOOPBACK, Route.MAIN_TABLE, "2001:db8:d::1/128"),
          RouteSamples.device(
              "tunnel", 8, HostInterface.Kind.TUNNEL, Route.MAIN_TABLE, "2001:db8:b::1/64"));
  private final List<Neighbor> sent = new ArrayList<>();

  private void grant(int client, String link, int number, String nextHop) {
    grant(client, link, index(number), nextHop);
  }

  private void grant(int client, String link, MessageBuilder interfaceId, String nextHop) {
    relay.table.onChange(
        SUBJECT,
        RouteSamples.relayed(
            client,
            "::",
            hop("2001:db8:" + link, nextHop).option(18, interfaceId),
            lease("3fff:" + client + "::/56", 86_400)));
    if (relay.table.checks().start()) {
      relay.table.recompute();
    }
  }

  /** Sends one batch each second. Every address answers on the given ports. */
  private void probeFor(int seconds, String... ports) {
    for (int i = 0; i < seconds; i++, relay.now++) {
      Set<Neighbor> batch = relay.table.checks().takeProbes(relay.host, BATCH);
      assertThat(batch).hasSizeLessThanOrEqualTo(BATCH);
      sent.addAll(batch);
      relay.table.onProbed(
          batch.stream()
              .filter(probe -> List.of(ports).contains(probe.port().name()))
              .collect(Collectors.toSet()));
    }
  }

  @ParameterizedTest(name = "{0} with number {1}, answers on {2}")
  @CsvSource({
    "a::1, 2, own, own",
    "a::1, 2, -, none",
    "a::1, 2, bare, none",
    "a::1, 2, bare own, none",
    "a::1, 2, twin1, none",
    "b::1, 4, twin1 twin2, twin1",
    "b::1, 4, -, twin1",
    "b::1, 4, own bare tunnel, twin1",
    "b::1, 4, twin2, none",
    "c::1, 7, near1, near1",
    "c::1, 7, near2, near2",
    "c::1, 7, -, near2",
    "c::1, 7, near1 near2, near2",
    "d::1, 2, bare, bare",
    "d::1, 2, uplink, bare"
  })
  void answers_decideThePort(String link, int number, String answering, String expected) {
    grant(1, link, number, "fe80::1");
    assertThat(relay.table.takeUnreported()).isEmpty();
    assertThat(relay.table.checks().isSettled()).isFalse();

    probeFor(2, answering.split(" ", -1));

    assertThat(relay.table.checks().isSettled()).isTrue();
    if (expected.equals("none")) {
      assertThat(relay.routes()).isEmpty();
      assertThat(relay.table.takeUnreported())
          .singleElement()
          .asString()
          .contains("3fff:1::/56", "-l port#INDEX");
    } else {
      assertThat(relay.routes()).containsExactly(ROUTE + expected);
      assertThat(relay.table.skippedCount()).isZero();
    }
  }

  @ParameterizedTest
  @CsvSource({"a::1, 3, own", "a::1, 4, own", "a::1, 99, own", "b::1, 8, tunnel"})
  void otherCases_areNotProbed(String link, int number, String expected) {
    grant(1, link, number, "fe80::1");

    assertThat(relay.table.checks().hasDueProbes()).isFalse();
    assertThat(relay.routes()).containsExactly(ROUTE + expected);
  }

  @ParameterizedTest
  @CsvSource({"a::1, 2, own", "b::1, 4, twin1"})
  void withheldRoute_isAddedWhenTheClientAnswers_andThenStays(
      String link, int number, String port) {
    grant(1, link, number, "fe80::1");
    probeFor(600, "twin2");
    assertThat(relay.routes()).isEmpty();

    probeFor(16, port);
    sent.clear();
    grant(1, link, number, "fe80::1");
    relay.table.recompute();
    probeFor(600, "twin2");

    assertThat(relay.routes()).containsExactly(ROUTE + port);
    assertThat(sent).isEmpty();
  }

  @Test
  void restart_keepsAConfirmedRoute() throws IOException {
    relay.kernel.put(ROUTE + "own", FakeKernelRoutes.PROTOCOL, RouteChange.METRIC, 600);
    relay.read();
    grant(1, "a::1", 2, "fe80::1");

    assertThat(relay.routes()).containsExactly(ROUTE + "own");
  }

  @Test
  void offlineClient_withTheAddressOfAnotherClient_keepsItsRoute() {
    grant(1, "b::1", 4, "fe80::1");
    grant(2, "b::1", 5, "fe80::1");
    probeFor(60, "twin2");

    assertThat(relay.routes()).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({"near1", "near1 near2"})
  void answerOnTheLinkPort_thatAnotherLeaseExplains_movesNoRoute(String answering) {
    grant(1, "c::1", 7, "fe80::1");
    grant(2, "c::1", 6, "fe80::1");
    probeFor(60, answering.split(" ", -1));

    assertThat(relay.routes())
        .containsExactly(ROUTE + "near2", "3fff:2::/56 via fe80::1 dev near1");
  }

  @ParameterizedTest
  @CsvSource({"c::1, 7, near1 near2, also on near1", "d::1, 2, uplink, only on uplink"})
  void answer_thatProvesNothing_isReportedOnce(
      String link, int number, String answering, String reason) {
    grant(1, link, number, "fe80::1");
    probeFor(2, answering.split(" ", -1));
    assertThat(relay.table.takeUncertainPorts())
        .singleElement()
        .asString()
        .contains("3fff:1::/56", reason);

    probeFor(60, answering.split(" ", -1));
    relay.table.recompute();
    assertThat(relay.table.takeUncertainPorts()).isEmpty();
  }

  @Test
  void clients_withOneAddressAndEachOthersNumber_getTheirOwnPorts() {
    grant(1, "c::1", 7, "fe80::1");
    grant(2, "c::2", 6, "fe80::1");
    probeFor(2, "near1", "near2");

    assertThat(relay.routes())
        .containsExactly(ROUTE + "near1", "3fff:2::/56 via fe80::1 dev near2");
  }

  @Test
  void client_withANewDuid_isNotHiddenByItsOldLease() {
    grant(1, "a::1", 2, "fe80::1");
    probeFor(2, "own");
    grant(2, "a::1", 2, "fe80::1");
    probeFor(2, "own");

    assertThat(relay.routes()).hasSize(2).allMatch(route -> route.endsWith("dev own"));
  }

  @Test
  void route_thatAStrangersAnswerMoved_returnsAtTheClientsNextExchange() {
    grant(1, "c::1", 7, "fe80::1");
    probeFor(60, "near1");
    grant(1, "c::1", 7, "fe80::1");
    probeFor(1, "near1", "near2");

    assertThat(relay.routes()).containsExactly(ROUTE + "near2");
  }

  @Test
  void offlineClient_isProbedRarelyUntilItsNextExchange() {
    grant(1, "b::1", 4, "fe80::1");
    probeFor(3_000);
    assertThat(sent).hasSizeLessThan(40);

    grant(1, "b::1", 4, "fe80::1");
    probeFor(2, "twin2");
    assertThat(relay.routes()).isEmpty();
  }

  @Test
  void search_overManyPorts_spansBatches() {
    relay.host =
        new InterfaceSnapshot(
            IntStream.rangeClosed(1, 50)
                .mapToObj(i -> port("v" + i, i, "2001:db8:b::1/64"))
                .toList());
    grant(1, "b::1", 1, "fe80::1");
    probeFor(8, "v50");

    assertThat(relay.table.takeUnreported()).singleElement().asString().contains("only on v50");
  }

  @Test
  void prefixWithoutARoute_isProbedFirst() {
    IntStream.range(100, 200).forEach(client -> grant(client, "b::1", 4, "fe80::" + client));
    grant(200, "a::1", 2, "fe80::1");
    assertThat(relay.table.checks().pendingCount()).isOne();
    probeFor(1, "own");

    assertThat(relay.routes()).hasSize(101);
  }

  @Test
  void lease_thatEndsDuringItsProbe_getsNoRoute() {
    grant(1, "c::1", 7, "fe80::1");
    Set<Neighbor> batch = relay.table.checks().takeProbes(relay.host, BATCH);
    relay.table.onChange(SUBJECT, RouteSamples.direct(1, lease("3fff:1::/56", 0)));
    relay.table.onProbed(batch);
    probeFor(60);

    assertThat(relay.routes()).isEmpty();
    assertThat(sent).isEmpty();
  }

  @ParameterizedTest(name = "answers on {0}")
  @CsvSource({"own, true", "own near1, false", "near1, false", "-, false", "uplink twin1, false"})
  void name_thatContradictsTheLinkAddress_keepsTheRoute_andWarnsIfOnlyTheLinksPortAnswers(
      String answering, boolean warns) {
    grant(1, "a::1", RouteSamples.name("near1"), "fe80::1");
    assertThat(relay.routes()).containsExactly(ROUTE + "near1");
    probeFor(10, answering.split(" ", -1));

    assertThat(relay.routes()).containsExactly(ROUTE + "near1");
    assertThat(relay.table.takeUncertainPorts())
        .hasSize(warns ? 1 : 0)
        .allSatisfy(
            text ->
                assertThat(text)
                    .contains("the name of near1, but link-address 2001:db8:a::1 is on own"));
  }

  @Test
  void names_swappedBetweenClientsWithOneLinkLocalAddress_areBothReported() {
    grant(1, "a::1", RouteSamples.name("near1"), "fe80::1");
    grant(2, "c::1", RouteSamples.name("own"), "fe80::1");
    probeFor(10, "own", "near1");

    assertThat(relay.table.takeUncertainPorts()).hasSize(2);
  }

  @Test
  void name_ofAPortThatBorrowsItsLinkAddress_isNotProbed() {
    grant(1, "a::1", RouteSamples.name("bare"), "fe80::1");
    grant(2, "d::1", RouteSamples.name("own"), "fe80::2");
    probeFor(10);

    assertThat(relay.routes()).hasSize(2);
    assertThat(sent).isEmpty();
  }
}
