package bindery.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class TlsRejectionLogTest {
  private final AtomicLong clock = new AtomicLong();
  private final TlsRejectionLog log = new TlsRejectionLog("api", clock::get);

  @Test
  void repeatedRejections_areLoggedOnceAMinuteWithCount() {
    try (CapturedLog lines = CapturedLog.ofTlsRejections()) {
      for (int i = 0; i < 500; i++) {
        log.write("10.0.0.1:" + (40_000 + i), "no certificate");
      }
      assertThat(lines.lines())
          .containsExactly(
              "WARN event=tls_refused port=api from=10.0.0.1:40000 times=1 left_out=0"
                  + " reason=\"no certificate\" refused or closed a client's TLS connection;"
                  + " check the client's certificate and TLS settings (times counts this refusal"
                  + " since it was last logged, left_out the lines dropped by the rate limit)");
      clock.addAndGet(TimeUnit.MINUTES.toNanos(1));
      log.write("10.0.0.1", "no certificate");
      assertThat(lines.lines()).hasSize(2).last().asString().contains("times=500");
    }
  }

  @Test
  void distinctRejections_areLoggedUpToLimit() {
    try (CapturedLog lines = CapturedLog.ofTlsRejections()) {
      for (int i = 0; i < 5_000; i++) {
        log.write("10.0.0." + i, "no certificate");
      }
      assertThat(lines.lines()).hasSize(60);
      clock.addAndGet(TimeUnit.MINUTES.toNanos(1));
      log.write("10.0.0.1", "another reason");
      assertThat(lines.lines()).hasSize(61).last().asString().contains("left_out=4940");
    }
  }
}
