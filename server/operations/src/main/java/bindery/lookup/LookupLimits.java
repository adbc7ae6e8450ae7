package bindery.lookup;

import java.util.concurrent.Semaphore;

/**
 * Holds the permits that all lookups of a node share, whichever protocol they arrive by.
 *
 * <p>Any lookup may use {@link #SMALL_RESULT_BYTES} of heap. A result that grows further needs one
 * of the {@link #largeResults} until it has been sent, and is truncated at {@link
 * #LARGE_RESULT_BYTES}. Small lookups therefore never wait for memory, and a large one waits once.
 *
 * <p>A node runs 2 searches, histories or relay lists that scan, and 2 exports, at a time. The
 * default heap has room for 4 large results. Up to 64 lookups wait for a permit, each for up to 2
 * minutes, and the node refuses others as busy. HTTP and gRPC each accept 96 lookups at a time.
 */
final class LookupLimits {
  static final long SMALL_RESULT_BYTES = 512 << 10;
  static final long LARGE_RESULT_BYTES = 40 << 20;

  /** Fewer than the threads of either protocol, so that some remain for small lookups. */
  static final int WAITING_MAX = 64;

  private static final int SCANS_MAX = 2;
  private static final int EXPORTS_MAX = 2;
  private static final int LARGE_RESULTS_MAX = 8;
  private static final double HEAP_BYTES_PER_LARGE_RESULT = 128 << 20;

  // Separate, so that exports to slow clients do not block searches.
  final Semaphore scans = new Semaphore(SCANS_MAX, true);
  final Semaphore exports = new Semaphore(EXPORTS_MAX, true);

  final Semaphore largeResults;

  /** A lookup holds one of these while it waits for any other permit. */
  final Semaphore waiting = new Semaphore(WAITING_MAX);

  LookupLimits() {
    long count = Math.round(Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_LARGE_RESULT);
    largeResults = new Semaphore((int) Math.max(1, Math.min(LARGE_RESULTS_MAX, count)), true);
  }
}
