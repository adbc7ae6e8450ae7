package bindery.feed;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.v1.BeginSync;
import bindery.v1.EndSync;
import bindery.v1.Exchange;
import bindery.v1.Item;
import bindery.v1.LeaseUpdate;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests what a node remembers about a session's grants. */
final class GrantCounterTest {
  private static final long OPENED = 1_800_000_000;

  private final GrantCounter counter = new GrantCounter(OPENED);

  private static Item item(long cltt, LeaseUpdate.Operation operation) {
    LeaseUpdate.Builder lease = LeaseUpdate.newBuilder().setOperation(operation);
    return Item.newBuilder()
        .setExchange(Exchange.newBuilder().setCltt(cltt).addLeases(lease))
        .build();
  }

  private void endSync(boolean isIncomplete) {
    counter.observe(
        Item.newBuilder().setEndSync(EndSync.newBuilder().setIncomplete(isIncomplete)).build(), 0);
  }

  @Test
  void newestCltt_ignoresEndsAndLeasesFromTheFuture() {
    long anHourLater = TimeUnit.HOURS.toNanos(1);
    counter.observeClock(OPENED * 1_000, 0);
    counter.observeClock(0, anHourLater);

    counter.observe(item(OPENED + 3_600, LeaseUpdate.Operation.PUT), anHourLater);
    counter.observe(item(OPENED, LeaseUpdate.Operation.PUT), anHourLater);
    counter.observe(item(OPENED + 3_601, LeaseUpdate.Operation.END), anHourLater);
    counter.observe(item(OPENED + 86_400, LeaseUpdate.Operation.PUT), anHourLater);

    assertThat(counter.describe().getNewestCltt()).isEqualTo(OPENED + 3_600);
    assertThat(counter.describe().getGrantCount()).isEqualTo(3);
  }

  @Test
  void earlierGrants_areKnownOnlyAfterAWholeResync() {
    endSync(false); // of a resync that began in another session
    counter.observe(Item.newBuilder().setBeginSync(BeginSync.getDefaultInstance()).build(), 0);
    endSync(true);
    assertThat(counter.describe().getGrantsObservedSince()).isEqualTo(OPENED);

    endSync(false);

    assertThat(counter.describe().getGrantsObservedSince()).isZero();
  }
}
