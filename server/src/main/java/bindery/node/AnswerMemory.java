package bindery.node;

import bindery.leasequery.LeasequeryLimits;
import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.util.Optional;

/**
 * The direct memory for answers: whether it holds all that requestors may leave unread at one time.
 * Without it, a few that stall would end the node.
 */
final class AnswerMemory {
  // Pages of an awkward size leave up to half of the memory that they are cut from unused.
  private static final int ROOM = 2;

  private AnswerMemory() {}

  /** Octets of direct memory that this process may have. */
  static long direct() {
    long given =
        Long.parseLong(
            ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .getVMOption("MaxDirectMemorySize")
                .getValue());
    return given == 0 ? Runtime.getRuntime().maxMemory() : given;
  }

  /**
   * What is wrong where the answers alone may be larger than the memory; empty if they are not.
   *
   * @param direct octets of direct memory
   */
  static Optional<String> excess(long direct, LeasequeryLimits limits) {
    return limits.pagesBytesMax() > direct ? Optional.of(text(direct, limits)) : Optional.empty();
  }

  /**
   * Returns a warning if the answers fit but leave too little memory for everything else.
   *
   * @param subscriptions how many active leasequery subscriptions can exist; each holds one page
   */
  static Optional<String> tightness(long direct, LeasequeryLimits limits, int subscriptions) {
    if (excess(direct, limits).isPresent()) {
      return Optional.empty();
    }
    if (limits.pagesBytesMax() * ROOM > direct) {
      return Optional.of(text(direct, limits));
    }
    long all = limits.pagesBytesMax() + (long) subscriptions * limits.pageBytes();
    if (all * ROOM <= direct) {
      return Optional.empty();
    }
    return Optional.of(
        "leasequery.max-active: "
            + subscriptions
            + " subscriptions and the bulk queries may hold "
            + mebibytes(all)
            + " MiB of answers, and this process has "
            + (direct >> 20)
            + " MiB of direct memory (expected twice what the answers take: lower the option, or"
            + " set BINDERY_JAVA_OPTS=-XX:MaxDirectMemorySize="
            + mebibytes(all * ROOM)
            + "m)");
  }

  private static String text(long direct, LeasequeryLimits limits) {
    long needed = mebibytes(limits.pagesBytesMax() * ROOM);
    return "leasequery.max-connections times leasequery.output-memory: "
        + limits.maxConnections()
        + " connections may hold "
        + mebibytes(limits.pagesBytesMax())
        + " MiB of answers, and this process has "
        + (direct >> 20)
        + " MiB of direct memory (expected twice what the answers take: lower one of the two"
        + " options, or set BINDERY_JAVA_OPTS=-XX:MaxDirectMemorySize="
        + needed
        + "m)";
  }

  private static long mebibytes(long octets) {
    return (octets + (1 << 20) - 1) >> 20;
  }
}
