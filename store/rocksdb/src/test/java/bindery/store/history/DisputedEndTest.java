package bindery.store.history;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Lease.EndReason;
import bindery.log.v1.OpenSession;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests the history of a lease about which a server and the cluster disagree. The owner grants the
 * lease at time 10, and renews it at 20 until 500.
 */
final class DisputedEndTest extends TimelineTestBase {
  private static final LeaseKey OTHER = StoreSamples.prefix("3fff:0:200::/56");

  private final ApplyFixture.Feed owner;
  private final ApplyFixture.Feed guest;

  enum Dispute {
    DELETION_AT_OWNER_AFTER_RENEWAL_AT_GUEST,
    DELETION_AT_GUEST_AFTER_RENEWAL_AT_GUEST,
    RELEASE_AT_GUEST_THAT_LACKS_THE_RENEWAL,
    DELETION_AT_GUEST_THAT_SERVES_OTHER_CLIENTS,
    DELETION_OF_AN_OLDER_GRANT_AT_OWNER,
    GRANT_TO_ANOTHER_CLIENT_AT_GUEST,
    RECLAIMED_RELEASE_IN_A_RESYNC_OF_GUEST
  }

  enum Outcome {
    RENEWED,
    REASSIGNED,
    EXPIRED
  }

  DisputedEndTest(@TempDir Path directory) {
    super(new ApplyFixture(directory));
    owner = start();
    guest = reconnectGuest();
    send(owner, 10, renewal(10).item());
    send(owner, 20, renewal(20).item());
  }

  private static ExchangeBuilder renewal(long time) {
    return at(time, X).put(P, 480, 480).current();
  }

  // Without lease affinity, Kea reports a release in the same way as a deletion or a wipe.
  private static ExchangeBuilder deletion(long cltt) {
    return at(cltt, X).end(P, EndReason.RELEASED).reasonAssumed().current();
  }

  private boolean isCertain(long time) {
    return timeline(P.prefix().toString(), time, time).unknown().isEmpty();
  }

  private void play(Dispute dispute) {
    switch (dispute) {
      case DELETION_AT_OWNER_AFTER_RENEWAL_AT_GUEST -> {
        send(guest, 30, renewal(30).item());
        send(owner, 100, deletion(20).item());
      }
      case DELETION_AT_GUEST_AFTER_RENEWAL_AT_GUEST -> {
        send(guest, 30, renewal(30).item());
        send(guest, 100, deletion(30).item());
      }
      case RELEASE_AT_GUEST_THAT_LACKS_THE_RENEWAL ->
          send(guest, 100, at(10, X).end(P, EndReason.RELEASED).current().item());
      case DELETION_AT_GUEST_THAT_SERVES_OTHER_CLIENTS -> {
        moveAnotherClient();
        send(guest, 100, deletion(20).item());
      }
      case DELETION_OF_AN_OLDER_GRANT_AT_OWNER -> send(owner, 100, endedAt(100, deletion(10)));
      case GRANT_TO_ANOTHER_CLIENT_AT_GUEST -> send(guest, 100, at(100, Y).put(P).item());
      case RECLAIMED_RELEASE_IN_A_RESYNC_OF_GUEST -> {
        send(guest, 100, BEGIN_REPLAY);
        send(guest, 100, at(20, X).end(P, EndReason.EXPIRED).reasonAssumed().current().item());
      }
    }
  }

  private void moveAnotherClient() {
    send(owner, 21, at(21, Y).put(OTHER).item());
    send(guest, 22, at(22, Y).put(OTHER).item());
  }

  @ParameterizedTest
  @EnumSource(Dispute.class)
  void lease_stays_butItsHolderIsUnknownFromItsClt(Dispute dispute) {
    play(dispute);
    confirm(owner, 0, 200);

    assertThat(cluster.bindingOf(P)).isPresent();
    assertThat(isCertain(15)).isTrue();
    assertThat(isCertain(31)).isFalse();
    assertThat(isCertain(150)).isFalse();
  }

  @ParameterizedTest
  @EnumSource(Outcome.class)
  void doubt_outlastsTheStoredLease_andEndsWithIt(Outcome outcome) {
    play(Dispute.DELETION_AT_OWNER_AFTER_RENEWAL_AT_GUEST);

    switch (outcome) {
      case RENEWED -> send(guest, 300, renewal(300).item());
      case REASSIGNED -> send(owner, 300, at(300, Y).put(P, 480, 480).item());
      case EXPIRED -> send(owner, 540, at(540, Y).put(P, 480, 480).item());
    }
    confirm(owner, 0, 600);

    assertThat(isCertain(15)).isTrue();
    assertThat(isCertain(150)).isFalse();
    assertThat(isCertain(550)).isTrue();
  }

  @Test
  void expiryOrOldRowAtTheHostThatTheClientHasLeft_causesNoDoubt() {
    send(guest, 30, renewal(30).item());

    send(owner, 100, at(20, X).end(P, EndReason.EXPIRED).reasonAssumed().current().item());
    resync(owner, 110, at(5, X).end(P, EndReason.RELEASED).reasonAssumed(), renewal(20));
    confirm(owner, 110, 200);

    assertThat(isCertain(150)).isTrue();
  }

  @Test
  void leaseThatAnOlderFileRestores_isUnknownUntilItsClientRenews() {
    send(owner, 100, endedAt(100, deletion(20)));
    confirm(owner, 0, 150);

    send(owner, 200, BEGIN_REPLAY);
    send(owner, 200, renewal(20).item());
    send(owner, 200, ApplyFixture.END_SYNC);
    var unused = cluster.stepAll();
    confirm(owner, 200, 300);
    assertThat(isCertain(250)).isFalse();

    send(owner, 310, renewal(310).item());
    confirm(owner, 200, 400);
    assertThat(isCertain(250)).isFalse();
    assertThat(isCertain(350)).isTrue();
  }

  @Test
  void guestThatHasServedClientsWhileAway_makesThatTimeUnknown() {
    moveAnotherClient();
    confirm(owner, 0, 200);
    assertThat(isCertain(150)).isTrue();

    resync(reconnectGuest(), 200, at(160, Y).put(OTHER).copy());

    assertThat(isCertain(150)).isFalse();
    assertThat(isCertain(15)).isTrue();
  }

  @Test
  void guestThatWasIdleWhileAway_causesNoDoubt() {
    moveAnotherClient();
    confirm(owner, 0, 200);

    resync(reconnectGuest(), 200, at(22, Y).put(OTHER).copy(), renewal(20).copy());

    assertThat(isCertain(150)).isTrue();
  }

  private ApplyFixture.Feed reconnectGuest() {
    return cluster.feed(
        OpenSession.newBuilder().setSource("kea").setFeeder("guest").setGuestOf("one"));
  }

  @Test
  void wipeOfACopy_causesNoDoubt() {
    send(guest, 100, deletion(20).item());
    confirm(owner, 0, 200);

    assertThat(isCertain(150)).isTrue();
  }
}
