package bindery.store.apply.lease;

import static bindery.store.apply.ApplyFixture.BEGIN_SYNC;
import static bindery.store.apply.ApplyFixture.NOW;
import static bindery.store.apply.TwoHosts.GRANTED;
import static bindery.store.apply.TwoHosts.at;
import static bindery.store.apply.TwoHosts.lease;
import static bindery.store.apply.TwoHosts.put;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Item;
import bindery.log.v1.ItemResult;
import bindery.log.v1.Lease.EndReason;
import bindery.store.apply.ApplyFixture.Feed;
import bindery.store.apply.ExchangeBuilder;
import bindery.store.apply.TwoHosts;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests which updates count as a difference between a server and the cluster, or cause a conflict.
 * The owner has a partner, so that its current state overrules nothing.
 */
final class DifferenceRulesTest {
  private final TwoHosts hosts;
  private final Feed owner;

  DifferenceRulesTest(@TempDir Path directory) {
    hosts = new TwoHosts(directory);
    owner = hosts.owner;
    var unused = hosts.store.feed(TwoHosts.session("partner"));
  }

  @AfterEach
  void close() {
    hosts.close();
  }

  private long differencesOfResync(ExchangeBuilder exchange) {
    hosts.store.setNow(NOW + 100);
    owner.sendWithClock(BEGIN_SYNC, NOW + 100);
    owner.send(exchange);
    return hosts.source().getFeeders(0).getDifferences().getCount();
  }

  @Test
  void olderGrant_counts_butANewerOneDoesNot() {
    assertThat(differencesOfResync(put(0, GRANTED - 50))).isOne();
    assertThat(differencesOfResync(put(1, NOW))).isZero();
  }

  @Test
  void grantThatIsOlderThanAGuests_doesNotCount() {
    hosts.guest().send(put(0, NOW));

    assertThat(differencesOfResync(put(0, GRANTED))).isZero();
  }

  @Test
  void supersededGrant_doesNotCount() {
    ItemResult replaced = owner.send(at(0, NOW).put(lease(7)).reportConflicts());
    owner.send(at(0, GRANTED).end(lease(0)).expectVersion(replaced.getConflicts(0).getVersion()));

    assertThat(differencesOfResync(put(0, GRANTED).copy())).isZero();
  }

  @Test
  void earlyExpiry_doesNotCount() {
    assertThat(differencesOfResync(at(7, GRANTED).end(lease(0), EndReason.EXPIRED).reasonAssumed()))
        .isZero();
  }

  @Test
  void putWithTheFieldsOfAnExpiry_isNoEarlyExpiry() {
    Item.Builder put = at(0, GRANTED).put(lease(0), 50, 50).reasonAssumed().item().toBuilder();
    put.getExchangeBuilder().getLeasesBuilder(0).setEndReason(EndReason.EXPIRED);

    assertThat(owner.sendWithClock(put.build(), NOW + 10).getItemsList()).isEmpty();
  }

  @Test
  void guest_getsNoConflicts() {
    ItemResult result = hosts.guest().send(at(0, NOW).put(lease(7)).reportConflicts());

    assertThat(result).isEqualTo(ItemResult.getDefaultInstance());
  }
}
