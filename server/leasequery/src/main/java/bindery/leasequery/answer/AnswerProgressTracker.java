package bindery.leasequery.answer;

import bindery.leasequery.stats.AnswerProgress;
import bindery.leasequery.stats.QueryAudit;
import bindery.query.Answer;
import bindery.store.scan.BindingSelector;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Tracks the age, bytes sent and binding count of one TCP answer. Any thread may read it. */
final class AnswerProgressTracker {
  private final LongSupplier nanos;
  private final long startNanos;
  // Written only on the connection's event loop.
  private volatile long bytesSent;
  // Written only by the step that fills pages.
  private volatile long bindings;
  private volatile Optional<BindingSelector> selector = Optional.empty();

  AnswerProgressTracker(LongSupplier nanos) {
    this.nanos = nanos;
    startNanos = nanos.getAsLong();
  }

  long startNanos() {
    return startNanos;
  }

  long ageNanos() {
    return nanos.getAsLong() - startNanos;
  }

  long bytesSent() {
    return bytesSent;
  }

  /** Records the total that the socket has accepted; returns true for the first bytes. */
  boolean recordBytesSent(long totalBytes) {
    boolean isFirst = bytesSent == 0 && totalBytes > 0;
    bytesSent = totalBytes;
    return isFirst;
  }

  void recordPage(Answer answer) {
    bindings = answer.bindings();
    selector = answer.fullScanSelector();
  }

  AnswerProgress progress(QueryAudit audit) {
    return new AnswerProgress(
        audit.from(), audit.description(), ageNanos(), bytesSent, bindings, selector);
  }
}
