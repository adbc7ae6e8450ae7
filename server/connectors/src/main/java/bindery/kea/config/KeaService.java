package bindery.kea.config;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads {@code KEA_DHCP_DATA_DIR} from the systemd service that runs Kea with a configuration file.
 * The feeder's user may not read the environment of Kea's process. systemd shows only the variables
 * of {@code Environment=}, and shows a change before Kea has restarted, so the result is a guess.
 *
 * <p>One thread at a time may call {@link #update}. Any thread may read the result.
 */
final class KeaService {
  private static final int OUTPUT_BYTES_MAX = 32 << 10;

  // systemctl puts quotes around an assignment with a space.
  private static final Pattern ASSIGNMENT =
      Pattern.compile(
          "(?m)^Environment=(?:.* )?(?:\"%1$s=(/[^\"\\n]*)\"|%1$s=(/\\S*))"
              .formatted(KeaPaths.DATA_DIRECTORY_VARIABLE));

  private long queriedForMillis = -1;
  private volatile Optional<String> dataDirectory = Optional.empty();

  /** Queries systemd once after each start of Kea, unless the feeder has the variable itself. */
  void update(KeaPaths paths, Path configFile) throws InterruptedException {
    if (!paths.assumesDataDirectory()) {
      return;
    }
    long loadedMillis = paths.loadedMillis(configFile);
    if (loadedMillis == queriedForMillis) {
      return;
    }
    queriedForMillis = loadedMillis;
    Optional<LocalProgram> systemctl =
        LocalProgram.find("systemctl", paths.environment().getOrDefault("PATH", ""));
    if (systemctl.isPresent()) {
      // Debian, ISC and Red Hat give the service different names.
      String services =
          systemctl
              .get()
              .run(
                  OUTPUT_BYTES_MAX,
                  "show",
                  "--property=ExecStart,Environment",
                  "*kea-dhcp6*.service");
      dataDirectory = parse(services, configFile);
    }
  }

  private static Optional<String> parse(String services, Path configFile) {
    String argument = " " + configFile.toAbsolutePath().normalize() + " ";
    for (String service : List.of(services.split("\n\n"))) {
      Matcher assignment = ASSIGNMENT.matcher(service);
      if (service.contains(argument) && assignment.find()) {
        return Optional.ofNullable(assignment.group(1)).or(() -> Optional.of(assignment.group(2)));
      }
    }
    return Optional.empty();
  }

  /** Returns the paths with the service's data directory; empty if it is unknown. */
  Optional<KeaPaths> apply(KeaPaths paths) {
    return dataDirectory
        .filter(directory -> paths.usesDataDirectoryVariable())
        .map(
            directory -> {
              Map<String, String> environment = new HashMap<>(paths.environment());
              environment.put(KeaPaths.DATA_DIRECTORY_VARIABLE, directory);
              return new KeaPaths(paths.global(), environment);
            });
  }
}
