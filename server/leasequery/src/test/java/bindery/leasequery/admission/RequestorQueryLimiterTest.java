package bindery.leasequery.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.leasequery.stats.LeasequeryStats;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how query permits are granted when the limit changes. */
final class RequestorQueryLimiterTest {
  private static final InetAddress REQUESTOR = InetAddress.getLoopbackAddress();

  private final LeasequeryStats stats = new LeasequeryStats();
  private final RequestorQueryLimiter limiter = new RequestorQueryLimiter(stats);
  private final List<RecordingWaiter> granted = new ArrayList<>();

  /** Records that it was granted a permit. */
  private final class RecordingWaiter implements RequestorQueryLimiter.Waiter {
    @Override
    public void onPermitGranted() {
      granted.add(this);
    }
  }

  private boolean acquire(int limit) {
    return limiter.acquireOrEnqueue(REQUESTOR, limit, new RecordingWaiter());
  }

  @Test
  void release_limitRaised_grantsAllFreePermits() {
    assertThat(acquire(1)).isTrue();
    for (int i = 0; i < 5; i++) {
      assertThat(acquire(1)).isFalse();
    }
    limiter.release(REQUESTOR, 3);

    assertThat(granted).hasSize(3);
    assertThat(stats.deferredQueries.get()).isEqualTo(2);
  }

  @Test
  void release_limitLowered_grantsNothingUntilBelowLimit() {
    for (int i = 0; i < 3; i++) {
      assertThat(acquire(3)).isTrue();
    }
    assertThat(acquire(3)).isFalse();
    limiter.release(REQUESTOR, 1);
    limiter.release(REQUESTOR, 1);
    assertThat(granted).isEmpty();
    limiter.release(REQUESTOR, 1);

    assertThat(granted).hasSize(1);
    assertThat(stats.deferredQueries.get()).isZero();
  }

  @Test
  void limitsChanged_grantsInFifoOrder() {
    assertThat(acquire(1)).isTrue();
    RecordingWaiter first = new RecordingWaiter();
    assertThat(limiter.acquireOrEnqueue(REQUESTOR, 1, first)).isFalse();
    assertThat(acquire(1)).isFalse();
    limiter.limitsChanged(address -> 1);
    assertThat(granted).isEmpty();
    limiter.limitsChanged(address -> 2);

    assertThat(granted).containsExactly(first);
  }

  @Test
  void release_withoutAcquire_throws() {
    assertThatThrownBy(() -> limiter.release(REQUESTOR, 1))
        .isInstanceOf(IllegalStateException.class);
  }
}
