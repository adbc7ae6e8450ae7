package bindery.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import org.junit.jupiter.api.Test;

/** Tests the API's connection limit and its reserved slots. */
final class ApiConnectionLimiterTest {
  private static final int LIMIT = 100;

  private static String host(int number) throws IOException {
    return ApiConnectionLimiter.addressKey(
        InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) number}));
  }

  @Test
  void addressKey_ipv6_isTheSlash64() throws IOException {
    String one = ApiConnectionLimiter.addressKey(InetAddress.getByName("2001:db8:0:1::1"));

    assertThat(ApiConnectionLimiter.addressKey(InetAddress.getByName("2001:db8:0:1:ffff::2")))
        .isEqualTo(one);
    assertThat(ApiConnectionLimiter.addressKey(InetAddress.getByName("2001:db8:0:2::1")))
        .isNotEqualTo(one);
    assertThat(host(1)).isNotEqualTo(host(2));
  }

  private static void acquire(ApiConnectionLimiter connections, String from, int count) {
    for (int i = 0; i < count; i++) {
      assertThat(connections.tryAcquire(from)).isTrue();
    }
  }

  @Test
  void tryAcquire_oneAddressAtItsLimit_leavesSlotsForOthers() throws IOException {
    ApiConnectionLimiter connections = new ApiConnectionLimiter(LIMIT);
    acquire(connections, host(1), LIMIT - ApiConnectionLimiter.RESERVED_SLOTS);

    assertThat(connections.tryAcquire(host(1))).isFalse();
    acquire(connections, host(2), ApiConnectionLimiter.RESERVED_PER_ADDRESS_MAX);
    assertThat(connections.tryAcquire(host(2))).isFalse();
    assertThat(connections.tryAcquire(host(3))).isTrue();
    assertThat(connections.refusedCount()).isEqualTo(2);
  }

  @Test
  void tryAcquire_allSlotsUsed_failsUntilOneIsReleased() throws IOException {
    ApiConnectionLimiter connections = new ApiConnectionLimiter(LIMIT);
    for (int i = 0; i < LIMIT; i++) {
      acquire(connections, host(i), 1);
    }

    assertThat(connections.tryAcquire(host(LIMIT))).isFalse();
    connections.release(host(1));
    assertThat(connections.tryAcquire(host(LIMIT))).isTrue();
    assertThat(connections.openCount()).isEqualTo(LIMIT);
  }
}
