package bindery.leasequery.answer;

import bindery.query.Answer;
import bindery.query.AnswerFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Warms up the JIT compiler at startup by building and discarding answers for up to 1.5 s. Relays
 * query rarely, and their routes wait for that first answer.
 */
public final class JitWarmup {
  /** A smaller store is answered quickly even without compiled code. */
  public static final long BINDINGS_MIN = 5_000;

  private static final long DURATION_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(1_500);

  private JitWarmup() {}

  /**
   * Fills pages until the time is up or another step is queued. Call it on a scan thread.
   *
   * @return the number of bindings encoded
   */
  public static long run(AnswerFactory answers, ScanExecutor scanExecutor, LongSupplier nanoClock) {
    long startNanos = nanoClock.getAsLong();
    long bindings = 0;
    while (shouldContinue(scanExecutor, nanoClock.getAsLong() - startNanos)) {
      try (Answer answer = answers.startWarmup()) {
        while (!answer.hasEnded()
            && shouldContinue(scanExecutor, nanoClock.getAsLong() - startNanos)) {
          answer.fill(scanExecutor.page());
        }
        if (answer.hasEnded() && answer.bindings() < BINDINGS_MIN) {
          return bindings;
        }
        bindings += answer.bindings();
        if (answer.result() == Answer.Result.TERMINATED) {
          return bindings; // an error, which every repetition would log again
        }
      }
    }
    return bindings;
  }

  private static boolean shouldContinue(ScanExecutor scanExecutor, long elapsedNanos) {
    return scanExecutor.isQueueEmpty()
        && !scanExecutor.isClosed()
        && elapsedNanos < DURATION_NANOS_MAX;
  }
}
