package bindery.node;

import bindery.leasequery.admission.LeasequeryLimits;
import bindery.util.Plural;
import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.util.Optional;

/**
 * Checks that the JVM's direct memory can hold all answer pages that requestors may leave unread at
 * one time. Otherwise a few stalled requestors could bring the node down.
 */
public final class DirectMemoryCheck {
  // Depending on the page size, up to half of the allocated memory is unused.
  private static final int OVERHEAD_FACTOR = 2;

  private DirectMemoryCheck() {}

  /** Returns this process's direct memory limit in bytes. */
  public static long maxDirectMemory() {
    long configured =
        Long.parseLong(
            ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .getVMOption("MaxDirectMemorySize")
                .getValue());
    return configured == 0 ? Runtime.getRuntime().maxMemory() : configured;
  }

  /**
   * Returns an error message if the answers alone may exceed the direct memory.
   *
   * @param directBytes the direct memory limit in bytes
   */
  public static Optional<String> findError(long directBytes, LeasequeryLimits limits) {
    return limits.maxPageMemoryBytes() > directBytes
        ? Optional.of(shortageMessage(directBytes, limits))
        : Optional.empty();
  }

  /**
   * Returns a warning if the answers fit but leave too little memory for everything else.
   *
   * @param subscriptions how many active leasequery subscriptions can exist; each holds one page
   */
  static Optional<String> findWarning(
      long directBytes, LeasequeryLimits limits, int subscriptions) {
    if (findError(directBytes, limits).isPresent()) {
      return Optional.empty();
    }
    if (limits.maxPageMemoryBytes() * OVERHEAD_FACTOR > directBytes) {
      return Optional.of(shortageMessage(directBytes, limits));
    }
    long totalBytes = limits.maxPageMemoryBytes() + (long) subscriptions * limits.pageBytes();
    if (totalBytes * OVERHEAD_FACTOR <= directBytes) {
      return Optional.empty();
    }
    return Optional.of(
        "leasequery.max-active: "
            + Plural.of(subscriptions, "subscription")
            + " and the bulk queries can buffer "
            + mebibytes(totalBytes)
            + " MiB of answers, but this process has only "
            + (directBytes >> 20)
            + " MiB of direct memory (expected twice the buffer size); lower the option, or set"
            + " BINDERY_JAVA_OPTS=-XX:MaxDirectMemorySize="
            + mebibytes(totalBytes * OVERHEAD_FACTOR)
            + "m");
  }

  private static String shortageMessage(long directBytes, LeasequeryLimits limits) {
    long needed = mebibytes(limits.maxPageMemoryBytes() * OVERHEAD_FACTOR);
    return "leasequery.max-connections times leasequery.output-memory: "
        + Plural.of(limits.maxConnections(), "connection")
        + " can buffer "
        + mebibytes(limits.maxPageMemoryBytes())
        + " MiB of answers, but this process has only "
        + (directBytes >> 20)
        + " MiB of direct memory (expected twice the buffer size); lower one of the two options, or"
        + " set BINDERY_JAVA_OPTS=-XX:MaxDirectMemorySize="
        + needed
        + "m";
  }

  private static long mebibytes(long bytes) {
    return (bytes + (1 << 20) - 1) >> 20;
  }
}
