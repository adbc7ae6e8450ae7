package bindery.store.apply.lease;

import static bindery.store.apply.ApplyFixture.END_SYNC;
import static bindery.store.apply.ApplyFixture.NOW;
import static bindery.store.apply.TwoHosts.GRANTED;
import static bindery.store.apply.TwoHosts.at;
import static bindery.store.apply.TwoHosts.lease;
import static bindery.store.apply.TwoHosts.put;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.BeginSync;
import bindery.log.v1.Item;
import bindery.log.v1.Lease.EndReason;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ApplyFixture.Feed;
import bindery.store.apply.ExchangeBuilder;
import bindery.store.apply.TwoHosts;
import bindery.store.model.Guests;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how level 10 remembers a guest's first refused change. Later levels mark each lease. */
final class Level10RefusalTest {
  private static final int TESTER = 99;
  private static final Item BEGIN_REPLAY =
      Item.newBuilder().setBeginSync(BeginSync.newBuilder().setReplaysJournal(true)).build();

  private final TwoHosts hosts;
  private final Feed guest;

  Level10RefusalTest(@TempDir Path directory) {
    hosts = new TwoHosts(directory, 10);
    guest = hosts.guest();
  }

  @AfterEach
  void close() {
    hosts.close();
  }

  @Test
  void refusedChange_isRemembered_unlessItWasATestLongBeforeTheMove() {
    guest.send(at(TESTER, NOW).put(lease(0)));
    long refused = ApplyFixture.START + NOW + 10;
    assertThat(Guests.firstRefusal(hosts.source().getFeeders(1).getGuest(), refused + 60))
        .hasValue(refused);
    assertThat(Guests.firstRefusal(hosts.source().getFeeders(1).getGuest(), refused + 86_400))
        .isEmpty();

    guest.send(put(1, NOW));

    assertThat(Guests.firstRefusal(hosts.source().getFeeders(1).getGuest(), refused + 86_400))
        .hasValue(refused);
  }

  @Test
  void deletionOfAnOlderGrant_countsAsARefusedChange_unlessItIsReplayed() {
    ExchangeBuilder deletion = at(0, GRANTED - 50).end(lease(0), EndReason.REMOVED);
    guest.send(BEGIN_REPLAY);
    guest.send(deletion);
    guest.send(END_SYNC);
    assertThat(hosts.source().getFeeders(1).getGuest().getFirstRefusal()).isZero();

    guest.send(deletion);

    assertThat(hosts.source().getFeeders(1).getGuest().getFirstRefusal()).isPositive();
  }
}
