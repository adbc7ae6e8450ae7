package bindery.query;

import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts withheld answers by reason, and logs them. Thread-safe. */
public final class WithheldAnswerCounter {
  private static final Logger LOG = LoggerFactory.getLogger(WithheldAnswerCounter.class);

  private final Map<WithheldReason, LongAdder> counts = new ConcurrentHashMap<>();

  WithheldAnswerCounter() {}

  private LongAdder counter(WithheldReason reason) {
    return counts.computeIfAbsent(reason, unused -> new LongAdder());
  }

  void increment(WithheldReason reason) {
    counter(reason).increment();
    LOG.warn(
        "event=answer_withheld reason={} count={}: sent an error status instead of an"
            + " answer that may be incomplete (count is the total since startup): {}; {}",
        reason.name().toLowerCase(Locale.ROOT),
        count(reason),
        reason.reason(),
        reason.remedy());
  }

  public long count(WithheldReason reason) {
    return counter(reason).sum();
  }
}
