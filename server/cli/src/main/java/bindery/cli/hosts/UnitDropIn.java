package bindery.cli.hosts;

import java.nio.file.Path;
import java.util.Map;

/** Writes drop-in files for the packaged services, which are named without {@code .service}. */
final class UnitDropIn {
  private UnitDropIn() {}

  /** Lets a service write to a directory, and makes it wait for the directory's disk. */
  static Map<Path, String> directory(String unit, String name, Path directory) {
    String quoted =
        '"' + directory.toString().replaceAll("[\"\\\\]", "\\\\$0").replace("%", "%%") + '"';
    return of(
        unit,
        name,
        "[Unit]\nRequiresMountsFor=%1$s\n\n[Service]\nReadWritePaths=%1$s\n".formatted(quoted));
  }

  static Map<Path, String> user(String unit, String user) {
    return of(unit, "user", "[Service]\nUser=" + user + "\n");
  }

  private static Map<Path, String> of(String unit, String name, String text) {
    return Map.of(
        Path.of("/etc/systemd/system", unit + ".service.d", "hosts-" + name + ".conf"),
        Program.HEADER + text);
  }

  /** Returns the command that restarts a service with its current drop-in files. */
  static String restartCommand(String unit) {
    return "systemctl daemon-reload && systemctl restart " + unit;
  }
}
