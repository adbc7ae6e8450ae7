package bindery.feeder;

import bindery.base.Scheduler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds what a long-running feeder takes from its host and its process. The simulator replaces it.
 *
 * @param variables the environment variables, which locate Kea's files
 * @param installation maps a path of the feeder to a number that distinguishes it from other
 *     feeders behind the same IP address, and that is the same after a restart
 * @param random supplies numbers that differ in each process, even in a clone of a running VM
 */
public record FeederEnvironment(
    Scheduler scheduler,
    Map<String, String> variables,
    ToLongFunction<Path> installation,
    LongSupplier random) {
  private static final Logger LOG = LoggerFactory.getLogger(FeederEnvironment.class);

  /** Returns the environment of this process. */
  public static FeederEnvironment system() {
    return of(Scheduler.system(), System.getenv());
  }

  /** Returns the environment of this process, with other clocks or variables. */
  public static FeederEnvironment of(Scheduler scheduler, Map<String, String> variables) {
    return new FeederEnvironment(
        scheduler, variables, FeederEnvironment::installationOf, new SecureRandom()::nextLong);
  }

  private static long installationOf(Path path) {
    String host = "";
    try {
      // InetAddress would ask DNS, which may be down during an outage.
      host = Files.readString(Path.of("/proc/sys/kernel/hostname"));
    } catch (IOException e) {
      LOG.debug("cannot read the host name: {}", e.toString());
    }
    return (host + path.toAbsolutePath()).hashCode();
  }
}
