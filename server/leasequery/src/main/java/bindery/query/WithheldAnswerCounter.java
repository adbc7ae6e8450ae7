package bindery.query;

import java.time.Duration;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts withheld answers by reason, and logs each reason at most once a minute. Thread-safe. */
public final class WithheldAnswerCounter {
  private static final Logger LOG = LoggerFactory.getLogger(WithheldAnswerCounter.class);
  private static final long LOG_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

  private final LongSupplier nanoClock;
  private final Map<WithheldReason, ReasonCounter> counters = new EnumMap<>(WithheldReason.class);

  WithheldAnswerCounter(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    long initialLogNanos = nanoClock.getAsLong() - LOG_INTERVAL_NANOS;
    for (WithheldReason reason : WithheldReason.values()) {
      counters.put(reason, new ReasonCounter(new LongAdder(), new AtomicLong(initialLogNanos)));
    }
  }

  private record ReasonCounter(LongAdder count, AtomicLong lastLogNanos) {}

  private ReasonCounter counter(WithheldReason reason) {
    ReasonCounter counter = counters.get(reason);
    if (counter == null) {
      throw new IllegalStateException("no counter for " + reason);
    }
    return counter;
  }

  void increment(WithheldReason reason) {
    ReasonCounter counter = counter(reason);
    counter.count.increment();
    long now = nanoClock.getAsLong();
    long lastLogged = counter.lastLogNanos.get();
    if (now - lastLogged >= LOG_INTERVAL_NANOS
        && counter.lastLogNanos.compareAndSet(lastLogged, now)) {
      LOG.warn(
          "event=answer_withheld reason={} count={}: sent an error status instead of an"
              + " answer that may be incomplete (count is the total since startup): {}; {}",
          reason.name().toLowerCase(Locale.ROOT),
          counter.count.sum(),
          reason.reason(),
          reason.remedy());
    }
  }

  public long count(WithheldReason reason) {
    return counter(reason).count.sum();
  }
}
