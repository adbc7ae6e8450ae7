package bindery.store.source;

import static bindery.store.apply.ApplyFixture.BEGIN_SYNC;
import static bindery.store.apply.ApplyFixture.END_SYNC;
import static bindery.store.apply.ApplyFixture.NOW;
import static bindery.store.apply.TwoHosts.GRANTED;
import static bindery.store.apply.TwoHosts.put;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Apply;
import bindery.log.v1.Command;
import bindery.log.v1.Feeder;
import bindery.store.apply.ApplyFixture.Feed;
import bindery.store.apply.ExchangeBuilder;
import bindery.store.apply.TwoHosts;
import bindery.store.model.Guests;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the hold and the former owner after a feeder's name has moved to another machine. */
final class HostChangeRulesTest {
  private static final long FIRST = 1;
  private static final long SECOND = 2;
  private static final String FORMER_OWNER = "a.former-owner";

  private final TwoHosts hosts;
  private final int link;

  HostChangeRulesTest(@TempDir Path directory) {
    hosts = new TwoHosts(directory);
    link = hosts.store.addLink("second", "2001:db8:2::/64");
    hosts.store.addLink("unused", "2001:db8:3::/64");
    hosts.store.stepAll();
    hosts.owner.send(onSecondLink(NOW));
    // The session names no host, so only its batches name the machine.
    long next = hosts.source().getFeeders(0).getLastSequence() + 1;
    hosts.store.apply(
        Command.newBuilder()
            .setApply(
                Apply.newBuilder()
                    .addGroups(hosts.owner.group(next, put(0, GRANTED).item()).setHost(FIRST))));
  }

  @AfterEach
  void close() {
    hosts.close();
  }

  private static ExchangeBuilder onSecondLink(long cltt) {
    return put(4, cltt).linkAddress("2001:db8:2::1");
  }

  private Feed start(long host) {
    return hosts.store.feed(
        TwoHosts.session("a").setHost(host).setIsRequested(true).setFormerAddress("192.0.2.1"));
  }

  private List<String> doubts() {
    return hosts.source().getFeedersList().stream()
        .filter(Guests::mayServeClients)
        .map(Feeder::getName)
        .toList();
  }

  @Test
  void otherMachine_holdsWhatItLacks() {
    hosts.resync(start(SECOND), 0, 1, 2);

    assertThat(hosts.onHold()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(longs = {FIRST, 0})
  void sameOrUnknownMachine_resyncsAsASingleServer(long host) {
    hosts.resync(start(host), 0, 1, 2);

    assertThat(hosts.served()).containsExactly(0, 1, 2);
    assertThat(doubts()).isEmpty();
  }

  @Test
  void formerOwner_staysUntilTheNewOneHasServedEachLinkWithLeases() {
    Feed next = start(SECOND);
    next.send(BEGIN_SYNC);
    next.send(onSecondLink(NOW + 1));
    next.send(END_SYNC);
    next.send(put(0, NOW + 5));

    assertThat(doubts()).containsExactly(FORMER_OWNER);
    assertThat(hosts.source().getFeeders(1).getGuest().getUnservedLinksList())
        .containsExactly(link);
    assertThat(hosts.source().getFeeders(1).getGuest().getFormerAddress()).isEqualTo("192.0.2.1");

    next.send(onSecondLink(NOW + 6));
    assertThat(hosts.source().getFeedersList()).hasSize(1);
  }

  @Test
  void formerOwner_passesItsDoubtToItsGuest() {
    Feed next = start(SECOND);

    hosts.guest();
    assertThat(doubts()).containsExactly("guest");

    next.send(put(0, NOW + 5));
    next.send(onSecondLink(NOW + 6));
    assertThat(doubts()).isEmpty();
    assertThat(hosts.source().getFeedersList()).hasSize(2);
  }

  @Test
  void formerOwner_endsWithThePartnersGrants() {
    start(SECOND);
    Feed partner = hosts.store.feed(TwoHosts.session("partner"));

    partner.send(put(0, NOW + 5));
    partner.send(onSecondLink(NOW + 6));

    assertThat(doubts()).isEmpty();
  }

  @Test
  void guestWithTheGrantsOfAnother_replacesItUntilThatOneServesAgain() {
    Feed first = hosts.guest();
    first.send(put(0, NOW + 5));

    hosts.store.feed(TwoHosts.session("restarted").setGuestOf("a")).send(put(0, NOW + 5).copy());
    assertThat(doubts()).containsExactly("restarted");

    first.send(put(0, NOW + 6));
    assertThat(doubts()).contains("guest");
  }

  @Test
  void owner_replacesAGuestWithItsGrantButNotWithANewerOne() {
    Feed guest = hosts.guest();
    guest.send(put(0, NOW + 5));
    guest.send(put(1, NOW + 5));

    hosts.owner.send(put(0, NOW + 6));
    assertThat(doubts()).containsExactly("guest");

    hosts.owner.send(put(1, NOW + 5));
    assertThat(doubts()).isEmpty();
  }

  @Test
  void takeoverThatNobodyAskedFor_leavesAFormerOwner_whichAnOperatorCanRemove() {
    hosts.guest();
    hosts.takeOver();
    assertThat(doubts()).containsExactly(FORMER_OWNER);
    assertThat(hosts.store.open("kea", FORMER_OWNER, 1).getRefusal().getMessage())
        .contains("stands for a former owner");

    hosts.removeFeeder(FORMER_OWNER);

    assertThat(doubts()).isEmpty();
    assertThat(hosts.served()).containsExactly(0, 1, 2, 3, 4);
  }
}
