package bindery.routes;

import static bindery.routes.RouteSamples.direct;
import static bindery.routes.RouteSamples.hop;
import static bindery.routes.RouteSamples.lease;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.logging.LogRateLimitFilter;
import bindery.model.Duid;
import bindery.routes.kernel.InterfaceSnapshot;
import bindery.wire.ClientData;
import bindery.wire.MessageBuilder;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests which bindings of the shared subscription belong to a relay. */
final class ScopeFilterTest {
  private static final QuerySubject LINK = RouteSamples.link("2001:db8:a::1");
  private static final String OTHER = "2001:db8:ff::3";

  private final InterfaceSnapshot host =
      RouteSamples.host(RouteSamples.port("up", 2, "2001:db8:ff::2/64"));
  private final ScopeFilter filter = new ScopeFilter(() -> host);

  private static ClientData from(String source, MessageBuilder hop) {
    return RouteSamples.relayed(1, source, hop, lease("3fff::/56", 60));
  }

  @Test
  void binding_belongsToALinkByLinkAddressOrLeasedAddress() {
    filter.select(Set.of(LINK));

    assertThat(filter.subjectOf(from(OTHER, hop("2001:db8:a::2", "fe80::1")))).contains(LINK);
    assertThat(filter.subjectOf(from(OTHER, hop("2001:db8:b::1", "fe80::1")))).isEmpty();
    assertThat(filter.subjectOf(direct(1, lease("2001:db8:a::10", 60)))).contains(LINK);
    assertThat(filter.subjectOf(direct(1, lease("2001:db8:b::10", 60)))).isEmpty();
    assertThat(filter.subjectOf(from("2001:db8:ff::2", hop("::", "fe80::1")))).contains(LINK);
    assertThat(filter.subjectOf(from(OTHER, hop("::", "fe80::1")))).isEmpty();
  }

  @Test
  void linkAddress_fromABulkAnswer_countsWhileItsLinkIsSelected() {
    ClientData data = from(OTHER, hop("fd00::1", "fe80::1"));
    filter.select(Set.of(LINK));
    filter.learn(LINK, data);
    assertThat(filter.subjectOf(data)).contains(LINK);

    filter.select(Set.of());
    assertThat(filter.subjectOf(data)).isEmpty();
  }

  @Test
  void binding_belongsToARelayIdOfAnyHop() {
    Duid id = Duid.parse("0003000102005e1000aa");
    filter.select(Set.of(QuerySubject.ofRelay(id)));
    MessageBuilder inner =
        hop("2001:db8:b::1", "fe80::1")
            .option(53, MessageBuilder.options().octets(id.octets().toArray()));

    assertThat(filter.subjectOf(from(OTHER, hop("::", "2001:db8:d::2").option(9, inner))))
        .contains(QuerySubject.ofRelay(id));
    assertThat(filter.subjectOf(from(OTHER, hop("2001:db8:b::1", "fe80::1")))).isEmpty();
  }

  @Test
  void learn_beyondTheLimit_warnsOnce_andStillMovesKnownAddresses() {
    QuerySubject otherLink = RouteSamples.link("2001:db8:b::1");
    ClientData known = from(OTHER, hop("fd00::1", "fe80::1"));
    Logger logger = (Logger) LoggerFactory.getLogger(ScopeFilter.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    logger.getLoggerContext().addTurboFilter(new LogRateLimitFilter(() -> 0));
    try {
      for (int i = 0; i < ScopeFilter.LEARNED_MAX; i++) {
        filter.learn(LINK, from(OTHER, hop("fd00::" + Integer.toHexString(i), "fe80::1")));
      }
      filter.learn(otherLink, known);
      assertThat(filter.subjectOf(known)).contains(otherLink);
      assertThat(log.list).isEmpty();

      filter.learn(LINK, from(OTHER, hop("fd01::1", "fe80::1")));
      filter.learn(LINK, from(OTHER, hop("fd01::2", "fe80::1")));

      assertThat(log.list)
          .singleElement()
          .asString()
          .startsWith("[WARN] event=too_many_link_addresses");
    } finally {
      logger.detachAppender(log);
      logger.getLoggerContext().resetTurboFilterList();
    }
  }
}
