package bindery.util;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DnsLookupTest {
  private static final List<InetAddress> LOOPBACK = List.of(InetAddress.getLoopbackAddress());

  private final CountDownLatch answer = new CountDownLatch(1);
  private final AtomicInteger lookups = new AtomicInteger();
  private final Callable<List<InetAddress>> silentResolver =
      () -> {
        lookups.incrementAndGet();
        answer.await();
        return LOOPBACK;
      };

  @AfterEach
  void endLookups() {
    answer.countDown();
  }

  @Test
  void silentResolver_timesOut_andRetriesShareTheLookup() throws Exception {
    for (int i = 0; i < 3; i++) {
      assertThatThrownBy(() -> DnsLookup.resolve("a.test", Duration.ofMillis(20), silentResolver))
          .isInstanceOf(UnknownHostException.class)
          .hasMessageStartingWith("no answer to the DNS lookup within 20 ms");
    }
    assertThat(lookups).hasValueLessThanOrEqualTo(1);

    answer.countDown();
    assertThat(DnsLookup.resolve("a.test", DnsLookup.TIMEOUT, silentResolver)).isEqualTo(LOOPBACK);
  }

  @ParameterizedTest
  @CsvSource({
    "b.test: Name or service not known, the DNS lookup failed: Name or service not known (check",
    "b.test, the DNS lookup failed (check"
  })
  void failure_namesDns_andIsNotRemembered(String jdkMessage, String expected) throws Exception {
    Callable<List<InetAddress>> failing =
        () -> {
          throw new UnknownHostException(jdkMessage);
        };

    assertThatThrownBy(() -> DnsLookup.resolve("b.test", DnsLookup.TIMEOUT, failing))
        .hasMessageStartingWith(expected);
    assertThat(DnsLookup.resolve("b.test", DnsLookup.TIMEOUT, () -> LOOPBACK)).isEqualTo(LOOPBACK);
  }

  @Test
  void interrupt_endsTheWait_andStaysSet() {
    Thread.currentThread().interrupt();
    try {
      assertThatThrownBy(() -> DnsLookup.resolve("c.test", DnsLookup.TIMEOUT, silentResolver))
          .isInstanceOf(InterruptedIOException.class);
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
  }

  @Test
  void unknownInterface_doesNotBlameDns() {
    assertThatThrownBy(() -> DnsLookup.resolve("fe80::1%missing0"))
        .hasMessageStartingWith("the network interface does not exist");
  }
}
