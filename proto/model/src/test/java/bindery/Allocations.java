package bindery;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Objects;
import java.util.function.Supplier;

/** Measures work by the bytes that it allocates, which a busy machine does not change. */
public final class Allocations {
  private Allocations() {}

  /** Runs the work twice, because the first run loads classes and fills caches. */
  public static long ofSecondRun(Supplier<?> work) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    Objects.requireNonNull(work.get());
    long before = threads.getCurrentThreadAllocatedBytes();
    Objects.requireNonNull(work.get());
    return threads.getCurrentThreadAllocatedBytes() - before;
  }
}
