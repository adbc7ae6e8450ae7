package bindery.feeder;

import bindery.base.Scheduler;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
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
 * @param host identifies the machine; 0 if unknown, as in most containers
 * @param random supplies numbers that differ in each process, even in a clone of a running VM
 */
public record FeederEnvironment(
    Scheduler scheduler,
    Map<String, String> variables,
    ToLongFunction<Path> installation,
    long host,
    LongSupplier random) {
  private static final Logger LOG = LoggerFactory.getLogger(FeederEnvironment.class);
  private static final Path MACHINE_ID = Path.of("/etc/machine-id");
  private static final int MACHINE_ID_BYTES_MAX = 64;

  /** Returns the environment of this process. */
  public static FeederEnvironment system() {
    return of(Scheduler.system(), System.getenv());
  }

  /** Returns the environment of this process, with other clocks or variables. */
  public static FeederEnvironment of(Scheduler scheduler, Map<String, String> variables) {
    return new FeederEnvironment(
        scheduler,
        variables,
        FeederEnvironment::installationOf,
        hostOf(MACHINE_ID),
        new SecureRandom()::nextLong);
  }

  // A container gets a new host name and address at each start, but never a new machine ID. That ID
  // is confidential, so only a short checksum of it leaves the host.
  static long hostOf(Path machineId) {
    try (InputStream file = Files.newInputStream(machineId)) {
      String id =
          new String(file.readNBytes(MACHINE_ID_BYTES_MAX), StandardCharsets.ISO_8859_1).strip();
      return id.matches("\\p{XDigit}{32}")
          ? 1L << Integer.SIZE | Integer.toUnsignedLong(id.hashCode())
          : 0;
    } catch (IOException e) {
      LOG.debug("cannot read the machine ID: {}", e.toString());
      return 0;
    }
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
