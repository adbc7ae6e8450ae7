package bindery.tls;

import bindery.model.LineLimit;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the peers that TLS rejected at one port: the first time immediately, then once a minute with
 * a count.
 *
 * <p>It tracks at most {@value #KNOWN_MAX} pairs of peer and reason, and writes at most {@value
 * #LINES_MAX} lines a minute. Thread-safe.
 */
public final class TlsRejectionLog {
  private static final Logger LOG = LoggerFactory.getLogger(TlsRejectionLog.class);
  // Each attempt comes from a different source port.
  private static final Pattern PORT_SUFFIX = Pattern.compile(":[0-9]+$");
  private static final int KNOWN_MAX = 1_000;
  private static final int LINES_MAX = 60;
  private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final String port;
  private final LongSupplier nanos;
  private final LineLimit lines;

  @GuardedBy("this") private final Map<String, Rejection> known =
      new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Rejection> eldest) {
          return size() > KNOWN_MAX;
        }
      };

  private record Rejection(long loggedNanos, long count) {}

  /** Creates the log of the port with this name: api, raft or leasequery. */
  public TlsRejectionLog(String port) {
    this(port, System::nanoTime);
  }

  TlsRejectionLog(String port, LongSupplier nanos) {
    this.port = port;
    this.nanos = nanos;
    lines = new LineLimit(LINES_MAX, Duration.ofNanos(REPEAT_NANOS), nanos);
  }

  public void write(String peer, String reason) {
    long count;
    long suppressedBefore;
    synchronized (this) {
      long now = nanos.getAsLong();
      String key = PORT_SUFFIX.matcher(peer).replaceFirst("") + " " + reason;
      Rejection last = known.get(key);
      if (last != null && now - last.loggedNanos() < REPEAT_NANOS) {
        known.put(key, new Rejection(last.loggedNanos(), last.count() + 1));
        return;
      }
      if (!lines.admits()) {
        return;
      }
      suppressedBefore = lines.takeLeftOut();
      count = last == null ? 1 : last.count() + 1;
      known.put(key, new Rejection(now, 0));
    }
    LOG.warn(
        "event=tls_refused port={} from={} times={} left_out={} reason=\"{}\" refused or"
            + " closed a client's TLS connection; check the client's certificate and TLS settings"
            + " (times counts this refusal since it was last logged, left_out the lines dropped"
            + " by the rate limit)",
        port,
        peer,
        count,
        suppressedBefore,
        reason);
  }
}
